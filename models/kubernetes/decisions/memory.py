"""What happens when memory runs out: the kernel kills a container at its limit, and the kubelet evicts pods of a node.

The scheduler adds up requests, but both of these see the use. Neither asks a PodDisruptionBudget.
Source: pkg/kubelet/eviction/{eviction_manager,helpers}.go
"""

from collections.abc import Sequence

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import PodSpec

MONITORING_SECONDS = 10
"""How often the kubelet looks. Source: pkg/kubelet/kubelet.go (evictionMonitoringPeriod)"""
PRESSURE_SECONDS = 300
"""How long a node reports pressure after the last shortage: the default of evictionPressureTransitionPeriod."""
CRITICAL_PRIORITY = 2_000_000_000
"""A pod with this priority or more is never evicted. Source: pkg/kubelet/types/pod_update.go (IsCriticalPod)"""


@frozen(kw_only=True)
class RunningPod:
    """A pod as the eviction manager sees it. Amounts are in bytes."""

    name: str
    use: int
    request: int = 0
    priority: int = 0


def is_short_of_memory(use: int, allocatable: int) -> bool:
    """Whether the pods of a node together use more than they may.

    The default threshold of 100Mi is already subtracted from the node's allocatable memory.
    Source: thresholdsMet, for the signal allocatableMemory.available
    """
    return use > allocatable


def rank_for_eviction(pods: Sequence[RunningPod]) -> list[RunningPod]:
    """The pods in the order of their eviction: use above the request, then lower priority, then the larger excess.

    Source: rankMemoryPressure
    """
    return sorted(pods, key=_rank)


def pods_to_evict(pods: Sequence[RunningPod]) -> list[RunningPod]:
    """The pods of which the kubelet evicts one. It evicts one at a time, and ties may go either way.

    Source: synchronize, evictPod
    """
    ranked = rank_for_eviction([each for each in pods if each.priority < CRITICAL_PRIORITY])
    return [each for each in ranked if _rank(each) == _rank(ranked[0])]


def _rank(pod: RunningPod) -> tuple[bool, int, int]:
    return pod.use <= pod.request, pod.priority, pod.request - pod.use


def memory_limit(spec: PodSpec) -> int | None:
    """The most that the containers of a pod can use together; None if one of them has no limit."""
    sidecars = (each for each in spec.init_containers if each.restart_policy == "Always")
    limits = [each.limits.get("memory", 0) for each in (*spec.containers, *sidecars)]
    return spec.limits.get("memory") or (sum(limits) if all(limits) else None)


def is_killed_at_limit(use: int, limit: int | None) -> bool:
    """Whether the kernel kills a container that needs this much. The kubelet then restarts it in its pod.

    Source: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
    """
    return limit is not None and use > limit
