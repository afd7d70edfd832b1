"""The pod garbage collector: which pods it deletes by force, and which of them it marks Failed first.

It looks every 20 seconds, deletes with a grace of 0 seconds, and asks no kubelet and no PodDisruptionBudget.
Source: pkg/controller/podgc/gc_controller.go
"""

from collections.abc import Callable, Collection, Iterable, Mapping

from clusterproof.data_classes import frozen

QUARANTINE_SECONDS = 40
"""How long a node must be missing before its pods count as orphaned. Source: gc_controller.go, quarantineTime"""

OUT_OF_SERVICE_TAINT_KEY = "node.kubernetes.io/out-of-service"
EVICTED_REASON = "Evicted"
"""The reason of a pod that its kubelet has evicted. Source: pkg/kubelet/eviction/eviction_manager.go, Reason"""


@frozen(kw_only=True)
class GcPod:
    """A pod as the collector sees it."""

    name: str
    node: str = ""
    """Empty for an unscheduled pod."""
    phase: str = "Pending"
    reason: str = ""
    deleting: bool = False
    created: float = 0
    """In seconds."""


@frozen(kw_only=True)
class GcNode:
    """A Node as the collector sees it."""

    ready: bool
    taint_keys: Collection[str] = ()


@frozen
class Deletion:
    """The forced deletion of a pod."""

    pod: str
    mark_failed: bool
    """Whether its phase is patched to Failed first."""


@frozen
class Orphans:
    """The result of one search for orphaned pods."""

    deletions: tuple[Deletion, ...]
    quarantine: Mapping[str, float]
    """The time at which the quarantine of each missing node ends, in seconds."""


def gc_terminating(
    pods: Iterable[GcPod], nodes: Mapping[str, GcNode], *, mark_failed: bool = True
) -> tuple[Deletion, ...]:
    """Delete terminating pods whose node is not ready and has the out-of-service taint. Source: gcTerminating"""
    lost = {name for name, node in nodes.items() if not node.ready and OUT_OF_SERVICE_TAINT_KEY in node.taint_keys}
    chosen = sorted((pod for pod in pods if pod.deleting and pod.node in lost), key=_by_eviction_and_creation_timestamp)
    return tuple(mark_failed_and_delete_pod(pod, mark_failed=mark_failed) for pod in chosen)


def gc_orphaned(
    pods: Iterable[GcPod],
    known_nodes: Collection[str],
    quarantine: Mapping[str, float],
    now_seconds: float,
    node_exists: Callable[[str], bool],
    *,
    mark_failed: bool = True,
) -> Orphans:
    """Delete the pods of nodes that have been missing for 40 seconds, from the cache and from the API server.

    known_nodes: the nodes in the cache.
    quarantine: the result of the previous call.
    node_exists: asks the API server.

    Source: gcOrphaned, discoverDeletedNodes
    """
    pods = tuple(pods)
    waits = dict(quarantine)
    for pod in pods:
        if pod.node and pod.node not in known_nodes:
            waits.setdefault(pod.node, now_seconds + QUARANTINE_SECONDS)
    over = {name for name, end in waits.items() if end <= now_seconds}
    gone = {name for name in over if name not in known_nodes and not node_exists(name)}
    deletions = tuple(mark_failed_and_delete_pod(pod, mark_failed=mark_failed) for pod in pods if pod.node in gone)
    return Orphans(deletions, {name: end for name, end in waits.items() if name not in over})


def gc_unscheduled_terminating(pods: Iterable[GcPod], *, mark_failed: bool = True) -> tuple[Deletion, ...]:
    """Delete unbound terminating pods, which no kubelet will finish. Source: gcUnscheduledTerminating"""
    return tuple(
        mark_failed_and_delete_pod(pod, mark_failed=mark_failed) for pod in pods if pod.deleting and not pod.node
    )


def mark_failed_and_delete_pod(pod: GcPod, *, mark_failed: bool = True) -> Deletion:
    """An unfinished pod becomes Failed first, because there is no kubelet to report it.

    mark_failed: the feature gate PodDisruptionConditions (on by default from 1.26, always from 1.31).

    Source: markFailedAndDeletePodWithCondition
    """
    return Deletion(pod.name, mark_failed and pod.phase not in ("Succeeded", "Failed"))


def _by_eviction_and_creation_timestamp(pod: GcPod) -> tuple[bool, float, str]:
    evicted = pod.phase == "Failed" and pod.reason == EVICTED_REASON
    return not evicted, pod.created, pod.name
