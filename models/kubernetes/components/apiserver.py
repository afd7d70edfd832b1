"""kube-apiserver, the only way to the store. Every API write of every component calls a function in this file.

Writes are compare-and-swap if the client sends the resourceVersion that it has read. A client that reads and writes in
one step cannot conflict. Source: https://kubernetes.io/docs/reference/using-api/api-concepts/

Left out: stale watches and lists, priority and fairness, authorization, API versions and audit.
"""

from typing import Any, Protocol

from clusterproof import Timer, fresh, require
from clusterproof.models.kubernetes.components import (
    admission,
    api_reach,
    etcd,
    namespaces,
    ownership,
    rollout_progress,
    watch,
)
from clusterproof.models.kubernetes.decisions.pod_lifecycle import check_graceful_delete
from clusterproof.models.kubernetes.state import (
    Cluster,
    ControllerRevision,
    Pod,
)
from clusterproof.models.kubernetes.state.names import (
    ControllerRevisionId,
    CustomObjectId,
    OwnerId,
    PodId,
)
from clusterproof.models.kubernetes.state.objects import is_rollout, metadata_of, objects_of

# Controllers ask these before they write.
answers_on = api_reach.answers_on
is_serving = api_reach.is_serving
is_reachable_from = api_reach.is_reachable_from

COMMIT = ("etcd", "work_items.queued", "quotas")
"""The slots that every write changes besides the object: the store's revision, work queues, and quotas."""


class _Stored(Protocol):
    resource_version: int


def update(c: Cluster, written: _Stored, *, read: int | None = None) -> None:
    """Commit an update of an object, after the caller has assigned its fields.

    read: the resourceVersion that the client has seen. If the object has another one, the answer is 409 Conflict, and
    the step does not happen. Source: staging/src/k8s.io/apiserver/pkg/registry/generic/registry/store.go (Update).
    """
    if read is not None:
        require(written.resource_version == read)
    written.resource_version = etcd.commit(c)
    watch.send(c, written)


def create_pod(c: Cluster, owner: OwnerId, pool: tuple[PodId, ...]) -> PodId:
    """POST a pod with a generated name, the owner reference of its controller, and a new uid."""
    if c.scope.existing_pods:
        pool = tuple(p for p in pool if p not in c.scope.existing_pods)
    admission.admit_pod(c, pool[0], owner)
    node = c.scope.named_node(pool[0], owner)
    p = c.pods.add(Pod(owner=owner, uid=fresh, resource_version=etcd.commit(c), node=node), among=pool)
    watch.send(c, c.pods[p])
    return p


def create_bare_pod(c: Cluster, p: PodId) -> None:
    """POST a pod without a controller, with its own name."""
    require(p not in c.pods)
    admission.admit_pod(c, p, None)
    c.pods[p] = Pod(uid=fresh, resource_version=etcd.commit(c), node=c.scope.named_node(p, None))
    watch.send(c, c.pods[p])


def create(c: Cluster, kind: str, identity: str, workload: object, version: int = 0) -> None:
    """POST a workload other than a pod, which gets a new uid. version: the number of its manifest."""
    objects, metadata = objects_of(c, kind), metadata_of(c.scope, kind, identity, version)
    require(identity not in objects)
    if not is_rollout(c.scope, kind, identity):
        admission.admit(c, kind, metadata.namespace, metadata.labels)
    objects[identity] = workload
    objects[identity].uid = fresh
    update(c, objects[identity])


def create_controller_revision(c: Cluster, r: ControllerRevisionId, *, revision: int) -> None:
    """POST a ControllerRevision, with a name that depends on its template."""
    require(r not in c.controller_revisions)
    namespaces.admit(c, c.scope.controller_revisions[r].namespace)
    c.controller_revisions[r] = ControllerRevision(resource_version=etcd.commit(c), revision=revision)


def delete_pod(c: Cluster, p: PodId, *, asks_webhooks: bool = True) -> None:
    """DELETE a pod gracefully: it stays, marked, until its kubelet has stopped it and no finalizer holds it.

    Not enabled if it is already being deleted. Source: pkg/registry/core/pod/strategy.go (CheckGracefulDelete).

    asks_webhooks: false for an eviction, whose handler deletes from the store, past the webhooks on DELETE. Source:
    pkg/registry/core/pod/storage/eviction.go (addConditionAndDeletePod)
    """
    pod = require(c.pods.get(p))
    require(not pod.deleting)
    spec = c.scope.template(p, pod.owner).spec
    grace = check_graceful_delete(None, spec.termination_grace_period_seconds, pod.node, pod.phase.value)
    if asks_webhooks:
        admission.admit_deletion(c, p)
    if grace == 0 and not is_held(c, p):
        remove(c, "Pod", p)
    else:
        pod.deleting = True
        update(c, pod)


def is_held(c: Cluster, p: PodId) -> bool:
    """Whether a finalizer keeps a pod: that of a Job, until the finished pod is counted."""
    return p in c.scope.job_of and p in c.job_pods and c.job_pods[p].finalizer


def remove_pod(c: Cluster, p: PodId) -> None:
    """DELETE a pod with grace period 0: the object is gone."""
    require(p in c.pods)
    admission.admit_deletion(c, p)
    remove(c, "Pod", p)


def remove(c: Cluster, kind: str, identity: Any) -> None:
    """DELETE an object in the background: it disappears, and the garbage collector deletes its dependents."""
    objects = objects_of(c, kind)
    etcd.commit(c)
    watch.send(c, objects[identity])
    del objects[identity]
    if kind == "ReplicaSet":
        ownership.forget_replica_set(c, identity)
    elif kind == "Deployment":
        rollout_progress.remove(c, identity)
        ownership.forget_deployment(c, identity)


def forget_custom_object(c: Cluster, o: CustomObjectId) -> None:
    """Remove a custom object from the store and from the work queue of its controller."""
    custom_object = c.custom_objects[o]
    custom_object.exists = False
    custom_object.uid = custom_object.resource_version = custom_object.version = 0
    for name, value in c.scope.custom_objects[o].first_status.items():
        custom_object.status[name] = value
    c.work_items[o].queued = False
    c.work_items[o].requeue = Timer()


def lose_requests(c: Cluster) -> None:
    """A stopping API server loses the requests in progress: evictions between their two writes."""
    for pod in c.pods.values():
        if pod.evicting:
            pod.evicting = False
