"""The decisions of the ReplicaSet controller: how many pods to create, and which pods to delete first.

Source: pkg/controller/replicaset/{replica_set,replica_set_utils}.go, pkg/controller/controller_utils.go
"""

import math
from collections.abc import Iterable, Sequence

from attrs import Factory

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Labels

BURST_REPLICAS = 500
"""The most pods that one sync creates or deletes."""

_PHASE_ORDINAL = {"Pending": 0, "Unknown": 1, "Running": 2}
_NANOSECONDS = 1_000_000_000


@frozen(kw_only=True)
class PodView:
    """A pod as the ReplicaSet controller sees it. Times are None if unset."""

    name: str
    node: str | None = None
    """Empty or None if it is unbound."""
    phase: str = "Pending"
    ready: bool = False
    deleting: bool = False
    labels: Labels = Factory(dict)
    ready_since_seconds: float | None = None
    created_seconds: float | None = None
    restarts: int = 0
    """The highest restart count of an application container."""
    sidecar_restarts: int = 0
    """The highest restart count of a sidecar."""
    deletion_cost: int = 0


# Which pods count


def is_pod_active(phase: str, deleting: bool) -> bool:
    """Whether a pod counts as a replica: not terminal, not being deleted. Source: controller_utils.go, IsPodActive."""
    return phase not in ("Succeeded", "Failed") and not deleting


def filter_active_pods(pods: Iterable[PodView]) -> tuple[PodView, ...]:
    """The pods that count as replicas. Source: controller_utils.go, FilterActivePods."""
    return tuple(pod for pod in pods if is_pod_active(pod.phase, pod.deleting))


def is_pod_terminating(phase: str, deleting: bool) -> bool:
    """Whether a pod is being deleted and not terminal yet. Source: controller_utils.go, IsPodTerminating."""
    return phase not in ("Succeeded", "Failed") and deleting


# The number of pods


def manage_replicas(active: int, replicas: int) -> tuple[int, int]:
    """(pods to create, pods to delete) in one sync, at most 500. Source: replica_set.go, manageReplicas."""
    difference = active - replicas
    return min(max(-difference, 0), BURST_REPLICAS), min(max(difference, 0), BURST_REPLICAS)


# The order of deletion


def pods_ranked_by_related_pods_on_same_node(pods: Iterable[PodView], related: Iterable[PodView]) -> tuple[int, ...]:
    """For each pod the number of active related pods on its node (of all ReplicaSets of the same Deployment).

    Source: replica_set.go, getPodsRankedByRelatedPodsOnSameNode
    """
    counts: dict[str, int] = {}
    for other in filter_active_pods(related):
        counts[other.node or ""] = counts.get(other.node or "", 0) + 1
    return tuple(counts.get(pod.node or "", 0) for pod in pods)


def compare_for_deletion(a: PodView, rank_a: int, b: PodView, rank_b: int, now_seconds: float | None = None) -> int:
    """Negative when a is deleted before b, positive when after, 0 when only their uids would decide.

    Ages are compared by the power of two of their nanoseconds (gate LogarithmicScaleDown, on since 1.22); pods in one
    power of two are ordered by uid alone. Without now_seconds ages are compared as they are.
    Source: controller_utils.go, ActivePodsWithRanks.Less
    """
    first = _state_key(a, rank_a)
    second = _state_key(b, rank_b)
    if first != second:
        return -1 if first < second else 1
    if a.ready and a.ready_since_seconds != b.ready_since_seconds:
        return _compare_ages(a.ready_since_seconds, b.ready_since_seconds, now_seconds)
    if a.restarts != b.restarts:
        return b.restarts - a.restarts
    if a.sidecar_restarts != b.sidecar_restarts:
        return b.sidecar_restarts - a.sidecar_restarts
    if a.created_seconds != b.created_seconds:
        return _compare_ages(a.created_seconds, b.created_seconds, now_seconds)
    return 0


def _state_key(pod: PodView, rank: int) -> tuple[bool, int, bool, int, int]:
    """The sort key. Unassigned, Pending, Unknown, unready, cheap and co-located pods are deleted first."""
    return bool(pod.node), _PHASE_ORDINAL.get(pod.phase, 0), pod.ready, pod.deletion_cost, -rank


def _compare_ages(a_seconds: float | None, b_seconds: float | None, now_seconds: float | None) -> int:
    """Order a pod without a time first, then the younger one. Source: afterOrZero, logarithmicRankDiff."""
    if a_seconds is None or b_seconds is None:
        return -1 if a_seconds is None else 1
    if now_seconds is None:
        return -1 if a_seconds > b_seconds else 1
    return _age_bucket(now_seconds - a_seconds) - _age_bucket(now_seconds - b_seconds)


def _age_bucket(seconds: float) -> int:
    return int(math.log2(seconds * _NANOSECONDS)) if seconds > 0 else -1


def pods_to_delete_candidates(
    pods: Sequence[PodView], related: Iterable[PodView], now_seconds: float | None = None
) -> tuple[PodView, ...]:
    """All pods that may be deleted first. Equally ranked ones differ only in their uids, which are random.

    Deleting n pods is choosing one of the candidates n times; ranks are computed once, before the first, as upstream.
    Source: replica_set.go, getPodsToDelete
    """
    ranked = list(zip(pods, pods_ranked_by_related_pods_on_same_node(pods, related), strict=True))
    return tuple(
        pod
        for pod, rank in ranked
        if not any(compare_for_deletion(other, other_rank, pod, rank, now_seconds) < 0 for other, other_rank in ranked)
    )
