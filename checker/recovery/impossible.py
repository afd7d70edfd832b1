"""An event that cannot happen proves nothing."""

from __future__ import annotations

from collections.abc import Iterator

from clusterproof.checker.recovery.alone import action_of
from clusterproof.checker.recovery.excused import shared_control_planes
from clusterproof.checker.recovery.questions import Question
from clusterproof.checker.results.result import CheckResult
from clusterproof.limits import Limit, LimitKind
from clusterproof.models.kubernetes.state import Cluster


def limits_of_event(question: Question, result: CheckResult, first: Cluster) -> Iterator[Limit]:
    """The limits of a search in which an event spares some workers, or never happens. first: an initial state.

    Without a pod that must come back, as in a workload that is scaled to zero, there is nothing to strike.
    """
    idle = (*result.never_struck, *result.never_fired)
    effects = question.effects
    may_fail_a_worker = (effects.takes_a_worker and not effects.drains) or not effects.is_known
    if may_fail_a_worker and (spared := shared_control_planes(first.scope)):
        detail = "the loss of a worker node that also runs the control plane"
        yield from (Limit(LimitKind.UNMODELLED_INPUT, name, detail) for name in spared)
    elif result.exhaustive and str(action_of(question)) in idle and _has_replicas(first):
        yield Limit(LimitKind.IMPOSSIBLE_EVENT, detail=question.event)


def _has_replicas(c: Cluster) -> bool:
    return any(pod.owner is not None and p not in c.scope.ending_pods for p, pod in c.pods.items())
