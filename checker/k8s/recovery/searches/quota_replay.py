"""Repeats the counterexamples of a part in its whole group, under the quota that the part's search lacks.

The group is deployed with the part's pods on the same nodes, and takes the same steps as far as they are possible. That
run is judged by itself, with the fairness of the whole group, so it refutes just as a simulation does.
"""

from collections.abc import Iterable
from contextlib import suppress

import attrs

from clusterproof.checker.interrupts import dropped_when
from clusterproof.checker.k8s.cluster.placement import Placement, first_nodes
from clusterproof.checker.k8s.recovery.cells import awaited_by_drains, owners_in, workloads_behind
from clusterproof.checker.k8s.recovery.plan import EventPlan, WorkloadGroup
from clusterproof.checker.k8s.recovery.questions import Question
from clusterproof.checker.k8s.recovery.variants import deployed, within_the_allowance
from clusterproof.checker.request.request import PLACEMENT
from clusterproof.checker.results.evidence import Source
from clusterproof.checker.results.result import CheckResult, PropertyResult
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.running.groups.confirming import repeated_trace
from clusterproof.checker.search.shared.time_left import TimeLeft
from clusterproof.checker.search.walks.context import WalkContext
from clusterproof.data_classes import frozen
from clusterproof.deadlines import Overdue

NEEDS_THE_QUOTA = "The answer may depend on how long a ResourceQuota delays new pods."


@frozen(eq=False)
class QuotaReplay:
    """The replays for the search of one part: see `delaying_quotas.py`."""

    plan: EventPlan
    part: WorkloadGroup
    question: Question
    limit: TimeLeft

    def judged(self, result: CheckResult, known: Iterable[PropertyResult]) -> CheckResult:
        """The result in which only runs of the whole group refute. known: the verdicts that need no such run.

        A run without the quota may have an order that the quota forbids, or a delay that it never causes.
        """
        keys = {one.key for one in known}

        def judge(one: PropertyResult) -> PropertyResult:
            if one.verdict is not Verdict.REFUTED:
                return one
            runs = [] if one.key in keys else [*filter(None, map(self._repeated, one.traces))]
            if not runs:
                return one.keeping((), Source.REPLAY, NEEDS_THE_QUOTA)
            return attrs.evolve(runs[0], traces=tuple(trace for each in runs for trace in each.traces))

        return attrs.evolve(result, properties=tuple(map(judge, result.properties)))

    def _repeated(self, trace: Trace) -> PropertyResult | None:
        with suppress(KeyboardInterrupt, Overdue), dropped_when(lambda: self.limit.left() == 0):
            one = self._in_the_group(trace)
            if one is not None and one.verdict is Verdict.REFUTED and self._is_to_blame(one):
                return one
        return None

    def _in_the_group(self, trace: Trace) -> PropertyResult | None:
        """The request names the placement, so that `replay` begins in the same state."""
        placement = Placement(further=first_nodes(trace, self.part.constants))
        plan, group = self.plan.altered({PLACEMENT: str(placement)}), self._group
        if group.exceeds_the_model or not placement.further:
            return None
        if (simulation := deployed(plan, group, within_the_allowance())) is None:
            return None
        context = WalkContext(simulation.compiled, [])
        example = repeated_trace(context, context.starts[0], trace)
        return None if example is None else simulation.result(example)

    def _is_to_blame(self, one: PropertyResult) -> bool:
        """The same steps may also fail because another part blocks the drain, which says nothing about this one."""
        owners = owners_in(self._group.constants)
        is_own = all(awaited_by_drains(each, owners).issubset(self.part.workloads) for each in one.traces)
        return is_own and not workloads_behind(one, owners).isdisjoint(self.part.workloads)

    @property
    def _group(self) -> WorkloadGroup:
        assert self.part.under_quota is not None
        return attrs.evolve(self.part.under_quota, questions=(self.question,))
