"""The taint eviction controller: which pods a NoExecute taint evicts, and when.

It deletes pods directly and asks no PodDisruptionBudget. Its timers are in memory: a restart starts every wait anew.
Source: pkg/controller/tainteviction/taint_eviction.go,
https://kubernetes.io/docs/concepts/scheduling-eviction/taint-and-toleration/#taint-based-evictions
"""

import enum
from collections.abc import Iterable, Sequence

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Taint, Toleration
from clusterproof.models.kubernetes.decisions.tolerations import get_matching_tolerations


class Action(enum.Enum):
    """The change to the timed deletion of one pod."""

    DELETE = "delete"  # now, instead of any scheduled deletion
    SCHEDULE = "schedule"  # a new timer
    KEEP = "keep"  # the timer that runs stays as it is
    CANCEL = "cancel"  # no deletion is due, a timer that runs is stopped


@frozen
class Decision:
    """The controller's decision about one pod."""

    action: Action
    seconds: int | None = None
    """The wait; only for SCHEDULE."""


def get_no_execute_taints(taints: Iterable[Taint]) -> tuple[Taint, ...]:
    """The taints that evict pods. Source: taint_eviction.go, getNoExecuteTaints"""
    return tuple(taint for taint in taints if taint.effect == "NoExecute")


def get_min_toleration_time(tolerations: Sequence[Toleration]) -> int:
    """The shortest of the waits in seconds: 0 without tolerations, -1 forever.

    Zero and negative seconds mean at once; a toleration without seconds is forever.
    Source: taint_eviction.go, getMinTolerationTime
    """
    if not tolerations:
        return 0
    waits = [each.toleration_seconds for each in tolerations if each.toleration_seconds is not None]
    return max(0, min(waits)) if waits else -1


def process_pod_on_node(tolerations: Sequence[Toleration], taints: Iterable[Taint], scheduled: bool) -> Decision:
    """The decision about a pod whose node has these taints.

    Other tolerations or taints do not move a running timer, as long as all taints stay tolerated for a time. Upstream
    compares the timer's start plus the new wait with now plus the new wait, and the start is always earlier.

    scheduled: whether a timed deletion is running already.

    Source: taint_eviction.go, processPodOnNode and handleNodeUpdate
    """
    no_execute = get_no_execute_taints(taints)
    if not no_execute:
        return Decision(Action.CANCEL)
    all_tolerated, used = get_matching_tolerations(no_execute, tolerations)
    if not all_tolerated:
        return Decision(Action.DELETE)
    seconds = get_min_toleration_time(used)
    if seconds < 0:
        return Decision(Action.CANCEL)
    if scheduled:
        return Decision(Action.KEEP)
    return Decision(Action.SCHEDULE, seconds) if seconds > 0 else Decision(Action.DELETE)
