"""The search of one question about one group, in every placement and order."""

from __future__ import annotations

import io
from collections.abc import Sequence

import attrs

from clusterproof.checker.check.complete import with_audit
from clusterproof.checker.inputs.clusters.subjects import chosen_properties
from clusterproof.checker.inputs.targets.division import with_only_groups_of
from clusterproof.checker.inputs.targets.request import Request
from clusterproof.checker.inputs.targets.subject import Preparation
from clusterproof.checker.render.focus import is_event
from clusterproof.checker.reports.progress import ProgressLine
from clusterproof.checker.results.cell import EventCell
from clusterproof.checker.results.reasons import joined_reasons
from clusterproof.checker.results.result import CheckResult, Exploration, PropertyKey, PropertyResult, limited
from clusterproof.checker.results.stop_reason import INTERRUPTED, StoppedBy, StopReason, stopped_by
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.running.events.cells import owners_in, with_cells
from clusterproof.checker.running.events.impossible import limits_of_event
from clusterproof.checker.running.events.plan import EventPlan, WorkloadGroup
from clusterproof.checker.running.events.planning import with_its_guards
from clusterproof.checker.running.events.questions import Question
from clusterproof.checker.running.joined_groups import GroupResult
from clusterproof.checker.running.joined_properties import joined
from clusterproof.checker.running.one_check import CONTRADICTED, OneCheck, with_time_left, without_proofs
from clusterproof.checker.running.separate_groups import check_groups
from clusterproof.checker.search.engines.searches import CONTRADICTION
from clusterproof.checker.search.shared.machines import ShowProgress
from clusterproof.checker.search.shared.stopping import deferred_interrupts
from clusterproof.checker.search.shared.time_left import TimeLeft
from clusterproof.data_classes import frozen
from clusterproof.limits import Limit, LimitKind
from clusterproof.models.kubernetes.state.scope import ClusterScope
from clusterproof.models.kubernetes.webhook_outages import with_delayed_creations
from clusterproof.properties.own import workload_of
from clusterproof.system import Bounds

MAX_ADDED_STATES = 100_000
"""The allowance of a search that `--event all` adds for a circular wait."""
EXCEEDS_THE_MODEL = StopReason("too many pods or objects to search or simulate; use clusterproof drill")
TOO_LARGE = (StoppedBy.STATES, StoppedBy.SECONDS, StoppedBy.MEMORY, StoppedBy.OTHER)
"""The last is also the reason if not even the placements were found."""


@frozen(kw_only=True)
class EventResult(GroupResult):
    """The result of such a search, together with that of the simulator."""

    cells: tuple[EventCell, ...] = ()
    unsearched: StopReason | None = None
    """Why its system was not built, although that could have decided something."""


@frozen(kw_only=True, eq=False)
class EventSearch:
    """One question about one group."""

    plan: EventPlan
    group: WorkloadGroup
    question: Question
    refuted: tuple[PropertyResult, ...] = ()
    """What the simulator has found for its cells."""
    within_reach: frozenset[PropertyKey] = frozenset()
    """Those of them whose runs this search has, too. It must not prove them."""
    is_decided: bool = False
    """Whether the simulator has refuted all that it asks."""
    is_simulated: bool = False
    """Whether the simulator has played an event of its group to the end."""
    too_late: StopReason | None = None
    """Why its simulations have not ended. They also try other sizes, so no cell is proved without them."""
    limits: tuple[EventCell, ...] = ()
    """The limits that simulations of other inputs put on its cells."""
    assumed: tuple[str, ...] = ()
    """Further assumptions, which come first."""

    @property
    def request(self) -> Request:
        """The ordinary request that its traces keep."""
        return self.plan.request_for(self.group, [self.question])

    def run(self, check: OneCheck, bounds: Bounds, progress: ShowProgress) -> EventResult:
        """Build its system and search it. The audit is divided among all searches of the plan."""
        if self.is_decided:
            return self._without_system(())
        if self.group.exceeds_the_model:
            return self.skipped(EXCEEDS_THE_MODEL)
        if self.too_late:
            return self.skipped(self.too_late)
        is_bounded = bounds.states is not None and bounds.states <= MAX_ADDED_STATES
        if is_bounded or not (self.question.is_added and self.is_simulated):
            return self._beside_webhooks(check, bounds, progress)
        found = self._beside_webhooks(check, attrs.evolve(bounds, states=MAX_ADDED_STATES), progress)
        verdicts = {one.verdict for one in found.result.properties} - {Verdict.PROVED, None}
        is_too_large = found.is_stopped_by(StoppedBy.STATES) and verdicts == {Verdict.UNDETERMINED}
        return self._only_simulated() if is_too_large else found

    def _only_simulated(self) -> EventResult:
        """No verdict, so that an event which the user has not named fails no run by its size."""
        event = self.question.event
        cells = (
            EventCell(workload=row, event=event, limits=(Limit(LimitKind.ONLY_SIMULATED, row, event),))
            for row in self.group.rows(self.question)
        )
        return attrs.evolve(self._without_system(()), cells=(*cells, *self.limits))

    def _beside_webhooks(self, check: OneCheck, bounds: Bounds, progress: ShowProgress) -> EventResult:
        if self.question not in self.group.delayed:
            return self._searched(check, bounds, progress)
        limit = TimeLeft(bounds.seconds, more_seconds=0.0)
        delayed = self._searched(check, bounds, progress, is_delayed=True)
        if not delayed.refuted:
            return delayed
        # No trace may rest on a delay, which the real webhook need not cause.
        check = attrs.evolve(check, checkpoints=None)
        alone = self._searched(check, attrs.evolve(bounds, seconds=limit.left()), progress)
        if _proved(alone) <= _proved(delayed):
            return alone
        together = attrs.evolve(self, group=with_its_guards(self.plan, self.group), within_reach=frozenset())
        return together.run(check, attrs.evolve(bounds, seconds=limit.left()), progress)

    def _searched(
        self, check: OneCheck, bounds: Bounds, progress: ShowProgress, *, is_delayed: bool = False
    ) -> EventResult:
        request = self.request
        preparation = Preparation(bounds=bounds, separate_groups=request.reductions and request.sliced is not False)
        with deferred_interrupts() as preparation.interrupted:
            subject = with_time_left(self.plan.subject_for(request, preparation), bounds, preparation)
        if preparation.interrupted:
            return self.skipped(INTERRUPTED)
        if is_delayed:
            subject = attrs.evolve(subject, system=with_delayed_creations(subject.system))
        check = attrs.evolve(check, audit=False)
        if self.group.judged_elsewhere:  # their refutations are dropped, so they must not end the search
            check = attrs.evolve(check, stop_at_first=False)
        if subject.groups:  # they share the resources of nodes
            touched = with_only_groups_of(subject, self.question.workload) if self.question.workload else subject
            result, subject = check_groups(touched, check, ProgressLine(io.StringIO()))
        else:
            result = joined(check.result(subject, progress))
            left = with_time_left(subject, bounds, preparation).system.bounds
            result = with_audit(result, subject.system, left, sum(len(each.questions) for each in self.plan.searched))
        first = subject.system.initial_states[0]
        limits = [*limits_of_event(self.question, result, first)]
        return self._with_cells(GroupResult.of(subject, result), first.scope, limits)

    def skipped(self, reason: StopReason) -> EventResult:
        """Each property is UNDETERMINED for each workload. No system is built, so its other objects are unknown."""
        if self.is_decided:
            return self._without_system(())
        first_parts = {each.name: each for each in reversed(chosen_properties(self.request))}
        unknown = [
            PropertyResult(
                name=name, object_name=row, kind=each.kind, doc=each.doc, verdict=Verdict.UNDETERMINED, reason=reason
            )
            for name, each in first_parts.items()
            for row in self.group.workloads
            if workload_of(each) in ("", row)
        ]
        nothing = Exploration(states=0, transitions=0, stuttering=0, depth=0, seconds=0.0, cut=reason)
        return attrs.evolve(self._without_system(unknown, nothing), unsearched=reason)

    def portable(self) -> EventSearch:
        """See `Search`."""
        return attrs.evolve(self, plan=self.plan.portable())

    def _without_system(self, properties: Sequence[PropertyResult], *explorations: Exploration) -> EventResult:
        result = CheckResult(
            engine=self.plan.request.engine,
            timing=self.group.scope.timing,
            properties=tuple(properties),
            explorations=explorations,
            assumptions=self.group.inputs.assumed,
        )
        found = GroupResult(result=result, initial_states=0, incomplete="", independence_property="")
        return self._with_cells(found, self.group.constants)

    def _with_cells(self, found: GroupResult, constants: ClusterScope, limits: Sequence[Limit] = ()) -> EventResult:
        """The result of the search together with that of the simulator, whose traces are real in any case."""
        result, properties = self._compared(found.result)
        simulated = {one.key for one in properties}
        for one in result.properties:
            if one.key not in simulated:
                traces = (_with_event(each, self.question) for each in one.traces)
                properties.append(
                    limited(attrs.evolve(one, traces=tuple(traces), reason=self._reason(one, result)), limits)
                )
        properties, cells = with_cells(self.group, self.question, properties, owners_in(constants))
        return EventResult(
            result=attrs.evolve(result, properties=tuple(properties), assumptions=(*self.assumed, *result.assumptions)),
            initial_states=found.initial_states,
            incomplete=found.incomplete,
            independence_property="",
            cells=(*cells, *self.limits),
        )

    def _reason(self, one: PropertyResult, result: CheckResult) -> str:
        """A search that is too large names what has joined its workloads."""
        is_too_large = any(stopped_by(each.cut) in TOO_LARGE for each in result.explorations)
        if one.verdict is not Verdict.UNDETERMINED or not (is_too_large and self.group.joined_by):
            return one.reason
        return joined_reasons([f"several workloads are one search, because {self.group.joined_by}", one.reason])

    def _compared(self, result: CheckResult) -> tuple[CheckResult, list[PropertyResult]]:
        """The verdicts of the search and of the simulator. A contradiction is an ERROR, and no other proof stands.

        Equal pods and nodes are searched once, so the search may have refuted the property for another of them.
        """
        unproved = {one.name for one in result.properties if one.verdict not in (Verdict.PROVED, None)}
        proved = (one for one in result.properties if one.verdict is Verdict.PROVED and one.key in self.within_reach)
        wrong = {one.key for one in proved if one.object_name in self.group.workloads or one.name not in unproved}
        simulated = [
            attrs.evolve(one, verdict=Verdict.ERROR, reason=CONTRADICTION) if one.key in wrong else one
            for one in self.refuted
        ]
        return without_proofs(result, CONTRADICTED) if wrong else result, simulated


def _proved(found: EventResult) -> set[PropertyKey]:
    return {one.key for one in found.result.properties if one.verdict is Verdict.PROVED}


def _with_event(trace: Trace, question: Question) -> Trace:
    """Blame the event, unless a placement is broken without any."""
    return attrs.evolve(trace, events=(question.event,)) if any(map(is_event, trace.steps)) else trace
