"""The ReplicaSet controller: it keeps the wanted number of active pods. Each step writes one pod.

With caches that contain every earlier write, expectations change nothing and are not modelled. Source:
pkg/controller/replicaset/replica_set.go

Left out: adoption by labels, creation in batches, and `pod-deletion-cost`, which may affect `rollout-keeps-its-floor`.
"""

from clusterproof import Component, choose, cover, require, require_change, weak
from clusterproof.equal_names import ignores_names
from clusterproof.models.kubernetes.components import apiserver, ownership
from clusterproof.models.kubernetes.components.control_plane import controllers_run
from clusterproof.models.kubernetes.decisions import replicaset as decisions
from clusterproof.models.kubernetes.decisions.replicaset import PodView
from clusterproof.models.kubernetes.state import Cluster, Pod
from clusterproof.models.kubernetes.state.names import PodId, ReplicaSetId

controller = Component("replicaset-controller", runs_when=controllers_run, fair=weak)


def _is_active(p: PodId, c: Cluster, r: ReplicaSetId) -> bool:
    """The pod counts as a replica of a ReplicaSet."""
    pod = c.pods[p]
    return pod.owner == r and decisions.is_pod_active(pod.phase.value, pod.deleting)


def _is_ready(p: PodId, c: Cluster, r: ReplicaSetId) -> bool:
    return _is_active(p, c, r) and c.pods[p].ready


def _is_available(p: PodId, c: Cluster, r: ReplicaSetId) -> bool:
    return _is_ready(p, c, r) and not c.pods[p].until_available.armed


def active_pods(c: Cluster, r: ReplicaSetId) -> tuple[PodId, ...]:
    """The pods that count as replicas: neither finished nor being deleted."""
    return c.pods.matching(_is_active, c, r, among=c.scope.replica_sets[r].pods)


def _active_count(c: Cluster, r: ReplicaSetId) -> int:
    return c.pods.count(_is_active, c, r, among=c.scope.replica_sets[r].pods)


@controller.action(writes=("pods", *apiserver.COMMIT))
@ignores_names
def create_pod(c: Cluster, r: ReplicaSetId) -> None:
    """There are too few active pods: create one. A terminating pod is replaced at once."""
    rs = require(c.replica_sets.get(r))
    require(not ownership.is_deleting(c, r))
    creates, _ = decisions.manage_replicas(_active_count(c, r), rs.replicas)
    require(creates > 0)
    apiserver.create_pod(c, r, c.scope.replica_sets[r].pods)


@controller.action(writes=("pods", *apiserver.COMMIT))
@ignores_names
def delete_pod(c: Cluster, r: ReplicaSetId) -> None:
    """There are too many active pods: delete one that ranks first. Of equally ranked pods, any may be deleted.

    Ages are not modelled, so pods that are otherwise equal have the same rank. Upstream ranks pods once for a whole
    batch of deletions, so a pod that was just deleted may still count for the others on its node.
    """
    rs = require(c.replica_sets.get(r))
    require(not ownership.is_deleting(c, r))
    _, deletes = decisions.manage_replicas(_active_count(c, r), rs.replicas)
    require(deletes > 0)
    active = [_view(p, c.pods[p]) for p in active_pods(c, r)]
    related, deleted = _related(c, r), _just_deleted(c, r)
    victims = decisions.pods_to_delete_candidates(active, related)
    for node in dict.fromkeys(each.node for each in deleted):  # a pod ranks highest if only those on its node count
        counted = [each for each in deleted if each.node == node]
        victims += decisions.pods_to_delete_candidates(active, [*related, *counted])
    victim = choose([PodId(name) for name in dict.fromkeys(v.name for v in victims)], label="victim")
    if not c.pods[victim].ready:
        cover("an unready pod is deleted before a ready one")
    apiserver.delete_pod(c, victim)


def _view(p: PodId, pod: Pod) -> PodView:
    return PodView(name=p, node=pod.node, phase=pod.phase.value, ready=pod.ready, restarts=pod.restarts)


def _related(c: Cluster, r: ReplicaSetId) -> list[PodView]:
    """The active pods of all ReplicaSets of the same Deployment, which the ranking by node counts.

    Source: replica_set.go (getIndirectlyRelatedPods)
    """
    deployment = c.scope.replica_sets[r].deployment
    alone = deployment is None or ownership.is_orphaned(c, r)
    siblings = [r] if alone or deployment is None else ownership.owned_replica_sets(c, deployment)
    return [_view(p, c.pods[p]) for s in siblings if s in c.replica_sets for p in active_pods(c, s)]


def _just_deleted(c: Cluster, r: ReplicaSetId) -> list[PodView]:
    """The deleted pods whose kubelet has not seen the deletion yet, as they were before it."""
    found = {p: c.pods.get(p) for p in c.scope.replica_sets[r].pods}
    return [
        _view(p, pod)
        for p, pod in found.items()
        if pod is not None and pod.deleting and pod.owner == r and p in c.containers and not c.containers[p].heard
    ]


STATUS = (
    "replica_sets[r].observed",
    "replica_sets[r].status_replicas",
    "replica_sets[r].ready_replicas",
    "replica_sets[r].available_replicas",
)


@controller.action(writes=(*STATUS, "replica_sets[r].resource_version", *apiserver.COMMIT), recomputes=STATUS)
@ignores_names
def update_status(c: Cluster, r: ReplicaSetId) -> None:
    """Write the counters of the status if they have changed. Source: replica_set_utils.go (updateReplicaSetStatus)."""
    rs = require(c.replica_sets.get(r))
    pods = c.scope.replica_sets[r].pods
    ready = c.pods.count(_is_ready, c, r, among=pods)
    available = c.pods.count(_is_available, c, r, among=pods)
    rs.observed = True
    rs.status_replicas, rs.ready_replicas, rs.available_replicas = _active_count(c, r), ready, available
    require_change()
    apiserver.update(c, rs)
