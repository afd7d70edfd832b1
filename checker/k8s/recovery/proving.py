"""`check --event`: simulates each event, runs the list of searches, and joins their results."""

import io
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from functools import partial
from itertools import takewhile
from typing import Any

import attrs
from attrs import field

from clusterproof.checker import work_clock
from clusterproof.checker.check.selection import report_refuted
from clusterproof.checker.interrupts import deferred_interrupts, dropped_when, was_interrupted
from clusterproof.checker.k8s.cluster.subjects import chosen_properties
from clusterproof.checker.k8s.recovery.alone import one_placement, played_alone, simulation_of
from clusterproof.checker.k8s.recovery.caveats.delaying_quotas import divided_under_quotas
from clusterproof.checker.k8s.recovery.caveats.guarantees import Guarantees
from clusterproof.checker.k8s.recovery.caveats.guards import Guards
from clusterproof.checker.k8s.recovery.caveats.playback import Playback
from clusterproof.checker.k8s.recovery.cells import is_false_start, joined_cells, repeats, with_one_trace_for_each_cell
from clusterproof.checker.k8s.recovery.plan import EventPlan, WorkloadGroup
from clusterproof.checker.k8s.recovery.questions import Question
from clusterproof.checker.k8s.recovery.room.drains import with_drains_of_others
from clusterproof.checker.k8s.recovery.room.new_nodes import with_new_nodes
from clusterproof.checker.k8s.recovery.room.settling import Room
from clusterproof.checker.k8s.recovery.room.sharing import in_every_placement, with_shortages, with_whole_searches
from clusterproof.checker.k8s.recovery.room.witnesses import Witnesses
from clusterproof.checker.k8s.recovery.scenarios.beside_proofs import RunsBesideProofs
from clusterproof.checker.k8s.recovery.scenarios.written import WrittenCluster
from clusterproof.checker.k8s.recovery.searches.event_search import EventResult, EventSearch
from clusterproof.checker.k8s.recovery.searches.large_searches import bounds_of_check
from clusterproof.checker.k8s.recovery.searches.long_searches import LongSearches
from clusterproof.checker.k8s.recovery.searches.unsearched import simulated_result
from clusterproof.checker.k8s.recovery.untraced_shortages import with_untraced_shortages
from clusterproof.checker.k8s.recovery.usual_placement import usual_failures, with_unusual_placements
from clusterproof.checker.reports.conclusion.withheld import unproved
from clusterproof.checker.reports.terminal.progress import ProgressLine
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.results.cell import EventCell
from clusterproof.checker.results.evidence import Kind, Source
from clusterproof.checker.results.reductions import Reduction
from clusterproof.checker.results.result import CheckResult, Exploration, PropertyResult
from clusterproof.checker.results.stop_reason import FIRST_REFUTATION, INTERRUPTED, StoppedBy, share_of
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.running.groups.joined_groups import combined_results, in_requested_order
from clusterproof.checker.running.groups.scheduler import Scheduler
from clusterproof.checker.running.groups.separate_groups import OWN_TIMERS
from clusterproof.checker.running.joined_properties import joined, with_time_limit
from clusterproof.checker.search.processes.tasks import Processes, processes_for
from clusterproof.checker.search.shared.machines import Machines
from clusterproof.checker.search.shared.memory import collect_garbage
from clusterproof.checker.search.shared.options import Options
from clusterproof.checker.search.shared.time_left import GroupTime, TimeLeft
from clusterproof.data_classes import define, frozen
from clusterproof.deadlines import Overdue
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.notices import Notice, Place, ShortForm, as_notices
from clusterproof.properties.workloads import CONVERGE
from clusterproof.system import Bounds

SIMULATED_SHARE = 0.5
"""The share of the time that simulations may take, so that a large group leaves some for the proofs of the others."""
GROUPS_PER_PROCESS = 4
"""The number of groups for which it pays to start a process that simulates them."""


@frozen
class Simulated:
    """The searches of a plan, each with what the simulator has found."""

    plan: EventPlan
    searches: Sequence[EventSearch]
    failed: set[WorkloadGroup]
    """The groups that fail a scenario."""
    simulations: _Simulations
    runs: RunsBesideProofs


def simulate_events(
    subject: Subject, check: Options, progress: ProgressLine, machines: Machines | None = None
) -> Simulated | None:
    """Play each question, and the scenarios that come before the searches; None if the plan has no question."""
    plan, bounds = EventPlan.of(subject), bounds_of_check(subject.request, subject.system.bounds)
    if plan.unplanned or not plan.groups:
        return None
    limit = TimeLeft(bounds.seconds, check.seconds_after_failure)
    scheduler = Scheduler(check=check, bounds=bounds, limit=limit, progress=progress.search, machines=machines)
    runs = RunsBesideProofs(WrittenCluster(subject), limit, partial(progress.tasks, "scenarios"))
    with deferred_interrupts() as interrupted:
        simulations = _Simulations(scheduler=scheduler, progress=progress, interrupted=interrupted)
        plan, searches = simulations.prepared(plan, subject.system.bounds)
        return Simulated(plan, searches, simulations.as_written(runs, searches), simulations, runs)


def search_events(subject: Subject, simulated: Simulated | None) -> CheckResult:
    """One verdict for each property and object, which is the most serious of all events, and the cells."""
    if simulated is None:
        return _unsearched_result(subject)
    plan, searches, failed, simulations = simulated.plan, simulated.searches, simulated.failed, simulated.simulations
    scheduler, progress, interrupted = simulations.scheduler, simulations.progress, simulations.interrupted
    limit = scheduler.limit
    if interrupted or (scheduler.check.stop_at_first and (failed or any(each.refuted for each in searches))):
        found = [each.skipped(INTERRUPTED if interrupted else FIRST_REFUTATION) for each in searches]
    else:
        long_searches = LongSearches(searches, scheduler.bounds, progress, failed, subject.asked)
        advising = attrs.evolve(scheduler, progress=long_searches.show)
        found = advising.run(searches, _progress_of(searches, progress), simulations.times_of(searches))
        search_others = partial(_searched_quietly, scheduler, subject.system.bounds)
        found = with_drains_of_others(plan, dict(zip(searches, found, strict=True)), scheduler, search_others)
        found = [each.simulated or each for each in found]
    with deferred_interrupts():
        result = simulated.runs.after_the_searches(_joined(subject, plan, searches, found))
        result = _with_simulated_steps(with_unusual_placements(subject, result, limit))
    result = with_untraced_shortages(
        plan, attrs.evolve(result, properties=(*result.properties, *simulations.without_row))
    )
    assumed = (*_stand_ins_in_findings(plan, result), *result.notices)
    result = attrs.evolve(result, notices=assumed, seconds=work_clock.now() - limit.started)
    return in_requested_order(with_time_limit(result, share_of(limit.over())), subject)


def _with_simulated_steps(result: CheckResult) -> CheckResult:
    """A counterexample of a simulation takes steps that no search has counted, and its marks are unknown."""
    taken = {f"{step.component}.{step.action}" for trace in result.traces for step in trace.steps}
    never_fired = tuple(each for each in result.never_fired if each not in taken)
    return attrs.evolve(result, never_fired=never_fired, marks_missing=() if taken else result.marks_missing)


def _stand_ins_in_findings(plan: EventPlan, result: CheckResult) -> Iterator[Notice]:
    """A finding calls the owner of some pods by the kind that the model has for it."""
    refuted = {one.object_name for one in result.properties if one.verdict is Verdict.REFUTED}
    for name, each in plan.whole.dumped.stand_ins.items():
        if name in refuted and name != str(each.owner):
            kind = Ref.named(name).kind
            short = ShortForm(f"pods of {{names}} are replaced as in a {kind}", (str(each.owner),))
            yield Notice(f"{each.owner} is assumed to replace its pods like a {kind}.", short)


def _unsearched_result(subject: Subject) -> CheckResult:
    plan, result = EventPlan.of(subject), CheckResult(engine=subject.request.engine, timing=subject.system.timing)
    if not (why := plan.unplanned):
        return result
    unknown = PropertyResult(name=CONVERGE).with_evidence(Kind.GAP, Source.SEARCH, why)
    nothing = Exploration(cut=why)
    return with_untraced_shortages(plan, attrs.evolve(result, properties=(unknown,), explorations=(nothing,)))


def _searched_quietly(scheduler: Scheduler, bounds: Bounds, plan: EventPlan) -> dict[EventSearch, EventResult]:
    """Search groups that are not reported, in the time that is left. bounds: those of the user.

    They get the same guards, simulations and capacity as in the whole check, so that a selection proves no more.
    """
    scheduler = attrs.evolve(scheduler.quiet(), limit=TimeLeft(scheduler.limit.left()))
    with deferred_interrupts() as interrupted:
        simulations = _Simulations(scheduler=scheduler, progress=ProgressLine(io.StringIO()), interrupted=interrupted)
        _, searches = simulations.prepared(plan, bounds)
    found = [each.skipped(INTERRUPTED) for each in searches] if interrupted else scheduler.run(searches)
    return dict(zip(searches, found, strict=True))


@define(eq=False, kw_only=True)
class _Simulations:
    """Turns the questions of a plan into searches, each with what the simulator has found."""

    scheduler: Scheduler
    progress: ProgressLine
    interrupted: list[bool]
    without_row: list[PropertyResult] = field(init=False, factory=list)
    """As in `Witnesses`."""
    _has_refuted: bool = field(init=False, default=False)
    _times: dict[WorkloadGroup, GroupTime] = field(init=False, factory=dict)

    def prepared(self, plan: EventPlan, bounds: Bounds) -> tuple[EventPlan, list[EventSearch]]:
        """The plan that allows for the guards of its groups, and all its searches. bounds: those of the user."""
        witnesses = None if plan.room is None else self._confirmed(plan, plan.room)
        # A client needs its server to recover, even if the user asks only whether drains end.
        guarantees = Guarantees(plan.with_default_question(), self.scheduler)
        plan = Guards(plan, guarantees, lambda: self.scheduler.limit.left(SIMULATED_SHARE) != 0).divided_plan()
        if guarantees.is_interrupted:
            self.interrupted.append(True)
        plan = with_new_nodes(plan, self._may_go_on)
        searches = self.of(plan)
        if witnesses is not None:
            searches = self.with_the_room(witnesses, searches, bounds)
        searches = divided_under_quotas(searches)
        self._times |= {e.group: self._times[e.group.under_quota] for e in searches if e.group.under_quota}
        return plan, searches

    def _confirmed(self, plan: EventPlan, room: Room) -> Witnesses:
        """Simulate the shortages that counting has found. They come first, because the report begins with them."""
        witnesses = Witnesses(plan, room, self._may_go_on, lambda: self.scheduler.limit.left() == 0)
        with suppress(KeyboardInterrupt, Overdue), dropped_when(witnesses.is_overdue):
            witnesses.confirm_the_count()
        self.without_row = witnesses.without_row
        for one in (*(each.result for each in witnesses.found), *witnesses.without_row):
            self._note(one)
        return witnesses

    def of(self, plan: EventPlan) -> list[EventSearch]:
        """The searches of all groups."""
        groups, found = plan.searched, dict[WorkloadGroup, list[EventSearch]]()
        more_seconds = self.scheduler.check.seconds_after_refutation(plan.request.more_seconds)
        self._times |= {group: GroupTime(more_seconds) for group in groups}

        def show() -> None:
            self.progress.tasks("simulations", len(found), len(groups))

        for group, searches in self._in_other_processes(plan, show):
            found[group] = searches or self._of_group(plan, group, show)
        for group in groups:
            if group not in found:
                found[group] = self._of_group(plan, group, show)
        return [each for group in groups for each in found[group]]

    def _in_other_processes(
        self, plan: EventPlan, show: Callable[[], None]
    ) -> Iterator[tuple[WorkloadGroup, list[EventSearch]]]:
        """The searches of some groups. There are none for a group that this process has to simulate again.

        Other processes could neither agree on the first finding, nor share a bound on memory.
        """
        groups, check = plan.searched, self.scheduler.check
        processes = processes_for(len(groups) // GROUPS_PER_PROCESS, check.workers)
        if processes == 1 or check.stop_at_first or self.scheduler.bounds.memory_bytes is not None:
            return
        work = partial(_without_findings, plan, self.scheduler.limit)
        numbers = takewhile(lambda _: self._may_go_on(), range(len(groups)))
        for number, found in Processes(work=work, max_processes=processes, while_waiting=show).run(numbers):
            yield groups[number], [EventSearch(plan=plan, group=groups[number], **fields) for fields in found]

    def _of_group(self, plan: EventPlan, group: WorkloadGroup, show: Callable[[], None]) -> list[EventSearch]:
        """Simulate a group. After its first finding, that counts against its own time."""
        limit, time = self.scheduler.limit, self._times[group]
        own_limit = TimeLeft(None, time.more_seconds)

        def may_go_on() -> bool:
            show()
            return self._may_go_on() and own_limit.left(SIMULATED_SHARE) != 0

        def note(one: PropertyResult) -> None:
            if not is_false_start(one, group.running):
                own_limit.note(refuted=True, resumed=False)
                self._note(one)

        searches = [EventSearch(plan=plan, group=group, question=each) for each in group.questions]
        if may_go_on() and not group.exceeds_the_model:
            searches = [*_searches_of(plan, group, limit, may_go_on, note)]
        if own_limit.refuted_at is not None:
            time.spend(work_clock.now() - own_limit.refuted_at, began_with=time.more_seconds)
        if may_go_on():
            return searches
        too_late = time.share_over() if own_limit.left(SIMULATED_SHARE) == 0 else share_of(limit.over())
        return [attrs.evolve(each, too_late=too_late) for each in searches]

    def with_the_room(self, witnesses: Witnesses, searches: list[EventSearch], bounds: Bounds) -> list[EventSearch]:
        """The searches with what simulations and searches of the whole cluster say where counting has left a doubt.

        These answer for many groups at once, so the refutation of one does not shorten them.
        bounds: those of the user. A proof for which no simulation can stand in must not stop at an allowance.
        """
        searches = with_shortages(searches, witnesses, self._note)
        prove = partial(self._proved, bounds)
        searches = with_whole_searches(searches, self.of, prove)
        return in_every_placement(searches, prove) if self.scheduler.check.is_strict else searches

    def as_written(self, runs: RunsBesideProofs, searches: Sequence[EventSearch]) -> set[WorkloadGroup]:
        """The groups that fail the scenarios of tied workloads, which a large search must not leave without time."""
        if not self._may_go_on():
            return set()
        unbroken = (each for each in searches if not each.refuted)
        groups = {(row, e.question.event): e.group for e in unbroken for row in e.group.rows(e.question)}
        refuted = runs.before_the_searches(groups, SIMULATED_SHARE)
        for one in refuted:
            self._note(one)
            for cell in one.traces[0].cells:
                self._times[groups[cell]].note_refutation()
        return {groups[cell] for one in refuted for cell in one.traces[0].cells}

    def times_of(self, searches: Sequence[EventSearch]) -> list[GroupTime]:
        """For each search, the time of its group. A simulated shortage lets it begin, too."""
        for search in searches:
            if search.refuted:
                self._times[search.group].note_refutation()
        return [self._times[each.group] for each in searches]

    def _proved(self, bounds: Bounds, whole: EventPlan) -> list[EventResult]:
        """Search the whole cluster at once, and show no finding."""
        if not self._may_go_on():
            return []
        share = TimeLeft(self.scheduler.limit.left(SIMULATED_SHARE))
        scheduler = attrs.evolve(self.scheduler.quiet(), bounds=bounds, limit=share)
        silent = _Simulations(scheduler=scheduler, progress=ProgressLine(io.StringIO()), interrupted=self.interrupted)
        found = scheduler.run(silent.of(whole))
        self.interrupted.extend(True for each in found if each.is_stopped_by(StoppedBy.USER))
        return found

    def _may_go_on(self) -> bool:
        """Whether a further simulation may begin."""
        if self.interrupted or (self.scheduler.check.stop_at_first and self._has_refuted):
            return False
        return self.scheduler.limit.left(SIMULATED_SHARE) != 0

    def _note(self, one: PropertyResult) -> None:
        """Show a finding at once."""
        self._has_refuted = True
        self.scheduler.limit.note(refuted=True, resumed=False)
        report_refuted([one], self.progress.on_refuted or self.progress.note_refuted)


def _without_findings(plan: EventPlan, limit: TimeLeft, number: int) -> list[dict[str, Any]]:
    """Simulate a group in any process, and return the fields of its searches, apart from the plan and the group.

    It gives up at a finding and returns none, because only the first process can show findings at once.
    """
    group, findings = plan.searched[number], list[PropertyResult]()

    def may_go_on() -> bool:
        return not (findings or was_interrupted()) and limit.left(SIMULATED_SHARE) != 0

    searches = [] if group.exceeds_the_model else [*_searches_of(plan, group, limit, may_go_on, findings.append)]
    own = attrs.filters.exclude("plan", "group")
    return [attrs.asdict(each, recurse=False, filter=own) for each in searches] if may_go_on() else []


def _searches_of(
    plan: EventPlan,
    group: WorkloadGroup,
    limit: TimeLeft,
    may_go_on: Callable[[], bool],
    on_refuted: Callable[[PropertyResult], None],
) -> Iterator[EventSearch]:
    """Simulate a group, and yield a search for each of its questions."""
    collect_garbage(plan.request.all_bounds().memory_bytes)
    with deferred_interrupts() as interrupted:
        simulation = simulation_of(plan, group, attrs.evolve(one_placement(limit.left()), interrupted=interrupted))
    found: list[tuple[Question | None, PropertyResult]] = []
    played: set[Question] = set()
    waiting: list[EventCell] = []

    def may_play(question: Question) -> bool:
        played.add(question)  # if it may not, the time is over, and the caller drops the whole group
        return may_go_on()

    with suppress(KeyboardInterrupt, Overdue), dropped_when(lambda: limit.left() == 0):
        for by, one in played_alone(plan, group, simulation, may_play, waiting):
            if one.object_name not in group.judged_elsewhere:
                found.append((by, one))
                on_refuted(one)
    playback, at_any_size = Playback.of(plan, group, may_go_on), [*found]
    for by, one, _ in (*playback.refuted, *usual_failures(plan, group, may_go_on)):
        known = (other for column, other in at_any_size if column is None or (by and column.column == by.column))
        if not repeats(one, known):
            at_any_size.append((by, one))
            on_refuted(one)
    for question in group.questions:
        search = EventSearch(
            plan=plan,
            group=group,
            question=question,
            waiting=tuple(e for e in waiting if e.event == question.event and e.workload in group.rows(question)),
            unanswered=tuple(playback.unanswered(question)),
            assumed=as_notices(playback.assumed()),
            is_simulated=question in played and not simulation.failure,
            instead=simulated_result(plan, simulation, question.event) if group.loses_a_zone and may_go_on() else None,
        )
        names = {each.name for each in chosen_properties(search.request)}
        own = (one for by, one in at_any_size if by is None or by.column == question.column)
        if refuted := tuple(one for one in own if one.name in names):
            asked = {each.key for each in simulation.open_instances if each.prop.name in names}
            asked -= {(name, each) for name in names for each in group.judged_elsewhere}
            search = attrs.evolve(
                search,
                refuted=refuted,
                within_reach=frozenset(one.key for by, one in found if by in (None, question)),
                is_decided=asked <= {one.key for one in refuted},
            )
        yield search


def _progress_of(searches: Sequence[EventSearch], progress: ProgressLine) -> Callable[[int, EventResult], None]:
    """The callback that shows the findings of a search, and counts the cells whose searches have all ended."""
    cells = [[(row, each.question.event) for row in each.group.rows(each.question)] for each in searches]
    waiting = Counter(cell for own in cells for cell in own)
    progress.cells = 0, len(waiting)

    def on_found(number: int, found: EventResult) -> None:
        report_refuted(found.result.properties, progress.on_refuted or progress.note_refuted)
        if not found.is_stopped_by(StoppedBy.SECONDS):
            waiting.subtract(cells[number])
        progress.cells = sum(count <= 0 for count in waiting.values()), len(waiting)

    return on_found


def _joined(
    subject: Subject, plan: EventPlan, searches: Sequence[EventSearch], found: Sequence[EventResult]
) -> CheckResult:
    are_groups = plan.groups[0].objects != subject.request.group or any(each.group.under_quota for each in searches)
    result = joined(combined_results([*_without_partial_proofs(searches, found)], are_groups=are_groups))
    if subject.shares_timers and Reduction.COMPOSITION in result.reductions and OWN_TIMERS not in result.notices:
        # One event meets a cluster at rest, so only its repair could miss a moment.
        line = OWN_TIMERS if plan.additions.has_further_events else Notice(OWN_TIMERS.text, place=Place.WITHOUT_TABLE)
        result = attrs.evolve(result, notices=(*result.notices, line))
    cells = tuple(joined_cells(plan, (cell for each in found for cell in each.cells)))
    empty = {(CONVERGE, name) for name in plan.without_pods}  # no pod is left that could fail to come back
    own = (unproved(one, "the workload has no pods") if one.key in empty else one for one in result.properties)
    properties = tuple(map(with_one_trace_for_each_cell, own))
    return attrs.evolve(result, properties=properties, cells=cells)


def _without_partial_proofs(searches: Sequence[EventSearch], found: Sequence[EventResult]) -> Iterator[CheckResult]:
    """A skipped search lists no pods and nodes. So no other proves its properties for its group, or for a node."""
    pairs = [*zip(searches, found, strict=True)]
    unsearched = {
        (one.name, group): each.unsearched
        for search, each in pairs
        if each.unsearched
        for one in each.result.properties
        for group in (search.group, None)
    }

    def without_proof(one: PropertyResult, group: WorkloadGroup) -> PropertyResult:
        is_shared = not one.object_name or one.object_name.startswith("Node/")
        reason = unsearched.get((one.name, None if is_shared else group))
        return one.with_evidence(Kind.DOUBT_ABOUT_STATES, Source.SEARCH, reason) if reason else one

    for search, each in pairs:
        properties = tuple(without_proof(one, search.group) for one in each.result.properties)
        yield attrs.evolve(each.result, properties=properties)
