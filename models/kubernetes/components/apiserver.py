"""kube-apiserver, the only way to the store. Every API write of every component calls a function in this file.

Writes are compare-and-swap if the client sends the resourceVersion that it has read. A client that reads and writes in
one step cannot conflict. Source: https://kubernetes.io/docs/reference/using-api/api-concepts/
"""

from __future__ import annotations

from typing import Any, Protocol, TypeVar

from clusterproof import Table, Timer, fresh, require
from clusterproof.models.kubernetes.components import admission, etcd, namespaces, ownership, rollout_progress, watch
from clusterproof.models.kubernetes.decisions.pod_lifecycle import check_graceful_delete
from clusterproof.models.kubernetes.state import (
    Cluster,
    ControllerRevision,
    DaemonSet,
    Deployment,
    Pod,
    ReplicaSet,
    StatefulSet,
)
from clusterproof.models.kubernetes.state.job_state import CronJob, Job
from clusterproof.models.kubernetes.state.names import (
    ControllerRevisionId,
    CronJobId,
    CustomObjectId,
    DaemonSetId,
    DeploymentId,
    JobId,
    NodeId,
    OwnerId,
    PodId,
    ReplicaSetId,
    StatefulSetId,
)
from clusterproof.models.kubernetes.state.static_pods import APISERVER, static_pod

COMMIT = ("etcd", "work_items.queued", "quotas")
"""The slots that every write changes besides the object: the store's revision, work queues, and quotas."""


Id = TypeVar("Id")


class _Stored(Protocol):
    resource_version: int


def answers_on(c: Cluster, n: NodeId) -> bool:
    """Whether the API server of a control-plane node answers: it runs, and its etcd member has a quorum."""
    return c.static_pods[static_pod(APISERVER, n)].running and etcd.answers_on(c, n)


def is_serving(c: Cluster) -> bool:
    """Whether requests are answered: the load balancer finds an API server that answers."""
    return any(answers_on(c, n) for n in c.scope.control_planes)


def is_reachable_from(c: Cluster, n: NodeId) -> bool:
    """Whether processes on a node can talk to the apiserver."""
    return is_serving(c) and c.machines[n].up and c.machines[n].link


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


def create_replica_set(c: Cluster, r: ReplicaSetId, *, replicas: int, revision: int = 0, desired: int = 0) -> None:
    """POST a ReplicaSet. If it belongs to a Deployment, it has a revision, and its name depends on the template."""
    require(r not in c.replica_sets)
    scope = c.scope.replica_sets[r]
    admission.admit(c, "ReplicaSet", scope.namespace, scope.template.labels)
    c.replica_sets[r] = ReplicaSet(
        uid=fresh, resource_version=etcd.commit(c), replicas=replicas, revision=revision, desired_annotation=desired
    )
    watch.send(c, c.replica_sets[r])


def create_deployment(c: Cluster, d: DeploymentId, *, manifest: int, replicas: int, template: str) -> None:
    """POST a Deployment."""
    require(d not in c.deployments)
    metadata = c.scope.deployments[d][manifest].metadata
    admission.admit(c, "Deployment", metadata.namespace, metadata.labels)
    c.deployments[d] = Deployment(
        uid=fresh, resource_version=etcd.commit(c), manifest=manifest, replicas=replicas, template=template
    )
    watch.send(c, c.deployments[d])


def create_stateful_set(
    c: Cluster, s: StatefulSetId, *, manifest: int, replicas: int, template: ControllerRevisionId
) -> None:
    """POST a StatefulSet."""
    require(s not in c.stateful_sets)
    metadata = c.scope.stateful_sets[s].manifests[manifest].metadata
    admission.admit(c, "StatefulSet", metadata.namespace, metadata.labels)
    c.stateful_sets[s] = StatefulSet(
        uid=fresh, resource_version=etcd.commit(c), manifest=manifest, replicas=replicas, template=template
    )
    watch.send(c, c.stateful_sets[s])


def create_daemon_set(c: Cluster, d: DaemonSetId, *, manifest: int, template: ControllerRevisionId) -> None:
    """POST a DaemonSet."""
    require(d not in c.daemon_sets)
    metadata = c.scope.daemon_sets[d].manifests[manifest].metadata
    admission.admit(c, "DaemonSet", metadata.namespace, metadata.labels)
    c.daemon_sets[d] = DaemonSet(uid=fresh, resource_version=etcd.commit(c), manifest=manifest, template=template)
    watch.send(c, c.daemon_sets[d])


def create_job(c: Cluster, j: JobId, *, manifest: int) -> None:
    """POST a Job."""
    require(j not in c.jobs)
    metadata = c.scope.jobs[j].manifests[manifest].metadata
    admission.admit(c, "Job", metadata.namespace, metadata.labels)
    c.jobs[j] = Job(uid=fresh, resource_version=etcd.commit(c), manifest=manifest)
    watch.send(c, c.jobs[j])


def create_cron_job(c: Cluster, k: CronJobId, *, manifest: int) -> None:
    """POST a CronJob. Its schedule runs from now on."""
    require(k not in c.cron_jobs)
    scope = c.scope.cron_jobs[k]
    metadata = scope.manifests[manifest].metadata
    admission.admit(c, "CronJob", metadata.namespace, metadata.labels)
    first = Timer(scope.seconds_between[0]) if scope.times else Timer()
    c.cron_jobs[k] = CronJob(uid=fresh, resource_version=etcd.commit(c), manifest=manifest, next=first)
    watch.send(c, c.cron_jobs[k])


def create_controller_revision(c: Cluster, r: ControllerRevisionId, *, revision: int) -> None:
    """POST a ControllerRevision, with a name that depends on its template."""
    require(r not in c.controller_revisions)
    namespaces.admit(c, c.scope.controller_revisions[r].namespace)
    c.controller_revisions[r] = ControllerRevision(resource_version=etcd.commit(c), revision=revision)


def delete_pod(c: Cluster, p: PodId) -> None:
    """DELETE a pod gracefully: it stays, marked, until its kubelet has stopped it and no finalizer holds it.

    Not enabled if it is already being deleted. Source: pkg/registry/core/pod/strategy.go (CheckGracefulDelete).
    """
    pod = require(c.pods.get(p))
    require(not pod.deleting)
    spec = c.scope.template(p, pod.owner).spec
    grace = check_graceful_delete(None, spec.termination_grace_period_seconds, pod.node, pod.phase.value)
    if grace == 0 and not is_held(c, p):
        remove_pod(c, p)
    else:
        admission.admit_deletion(c, p)
        pod.deleting = True
        update(c, pod)


def is_held(c: Cluster, p: PodId) -> bool:
    """Whether a finalizer keeps a pod: that of a Job, until the finished pod is counted."""
    return p in c.scope.job_of and p in c.job_pods and c.job_pods[p].finalizer


def remove_pod(c: Cluster, p: PodId) -> None:
    """DELETE a pod with grace period 0: the object is gone."""
    require(p in c.pods)
    admission.admit_deletion(c, p)
    _remove(c, c.pods, p)


def _remove(c: Cluster, objects: Table[Id, Any], identity: Id) -> None:
    etcd.commit(c)
    watch.send(c, objects[identity])
    del objects[identity]


def remove_replica_set(c: Cluster, r: ReplicaSetId) -> None:
    """DELETE a ReplicaSet: the object disappears, and the garbage collector deletes its dependents."""
    _remove(c, c.replica_sets, r)
    ownership.forget_replica_set(c, r)


def remove_deployment(c: Cluster, d: DeploymentId) -> None:
    """DELETE a Deployment without waiting for its dependents."""
    _remove(c, c.deployments, d)
    rollout_progress.remove(c, d)
    ownership.forget_deployment(c, d)


def remove_stateful_set(c: Cluster, s: StatefulSetId) -> None:
    """DELETE a StatefulSet in the background: it disappears, and the garbage collector deletes its dependents."""
    _remove(c, c.stateful_sets, s)


def remove_daemon_set(c: Cluster, d: DaemonSetId) -> None:
    """DELETE a DaemonSet in the background."""
    _remove(c, c.daemon_sets, d)


def remove_cron_job(c: Cluster, k: CronJobId) -> None:
    """DELETE a CronJob."""
    _remove(c, c.cron_jobs, k)


def remove_job(c: Cluster, j: JobId) -> None:
    """DELETE a Job: the object disappears, and the garbage collector deletes its dependents."""
    _remove(c, c.jobs, j)


def remove_controller_revision(c: Cluster, r: ControllerRevisionId) -> None:
    """DELETE a ControllerRevision."""
    require(r in c.controller_revisions)
    etcd.commit(c)
    del c.controller_revisions[r]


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
