"""`check --event`: simulates each event, and then searches it in every order, in each group that it touches."""

from __future__ import annotations

import io
from collections.abc import Sequence
from functools import partial

import attrs

from clusterproof.checker import work_clock
from clusterproof.checker.check.complete import with_audit
from clusterproof.checker.check.selection import report_refuted
from clusterproof.checker.inputs.targets.division import with_only_groups_of
from clusterproof.checker.inputs.targets.subject import SHARE_OF_SECONDS, Preparation, Subject
from clusterproof.checker.render.focus import is_event
from clusterproof.checker.reports.progress import ProgressLine
from clusterproof.checker.reports.shared_traces import with_relative_paths
from clusterproof.checker.results.cell import EventCell
from clusterproof.checker.results.reductions import Reduction
from clusterproof.checker.results.result import CheckResult, PropertyResult, limited
from clusterproof.checker.results.stop_reason import FIRST_REFUTATION, StoppedBy, StopReason
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.running.events.alone import one_placement, played_alone, simulation_of
from clusterproof.checker.running.events.cells import cell_parts, joined_cells, owners_in
from clusterproof.checker.running.events.plan import (
    LOSS,
    MADE_BY_OPERATOR,
    REBOOT,
    EventPlan,
    Question,
    WorkloadGroup,
    shared_control_planes,
)
from clusterproof.checker.running.joined_groups import GroupResult, combined_results, in_requested_order, stopped
from clusterproof.checker.running.joined_properties import joined, with_time_limit
from clusterproof.checker.running.one_check import OneCheck, with_time_left
from clusterproof.checker.running.separate_groups import OWN_TIMERS, check_groups
from clusterproof.checker.running.unexplored import unexplored
from clusterproof.checker.search.shared.machines import Machines, Share, ShowProgress
from clusterproof.checker.search.shared.parallel import ParallelSearches
from clusterproof.checker.search.shared.stopping import deferred_interrupts
from clusterproof.checker.search.shared.time_left import TimeLeft
from clusterproof.data_classes import frozen
from clusterproof.limits import Limit, LimitKind
from clusterproof.system import Bounds


@frozen
class _Search:
    """One question about one group."""

    group: WorkloadGroup
    question: Question
    refuted: tuple[PropertyResult, ...]
    """What the simulator has found."""


@frozen(kw_only=True)
class _Searched(GroupResult):
    """The result of such a search."""

    cells: tuple[EventCell, ...] = ()
    seconds: float | None = None
    """The time that it was given."""


def check_events(
    subject: Subject, check: OneCheck, progress: ProgressLine, machines: Machines | None = None
) -> CheckResult:
    """One verdict for each property and object, which is the most serious of all events, and the cells."""
    plan, bounds = EventPlan.of(subject), subject.system.bounds
    limit = TimeLeft(bounds.seconds, subject.request.more_seconds)
    searches = _simulated(plan, check, limit, progress)
    if not searches:
        return CheckResult(engine=subject.request.engine, timing=subject.system.timing)
    if check.stop_at_first and any(each.refuted for each in searches):
        found = [_left_out(plan, each, FIRST_REFUTATION) for each in searches]
    else:
        found = _all_searched(plan, searches, check, bounds, limit, progress, machines)
    result = joined(combined_results([each.result for each in found], are_groups=len(plan.groups) > 1))
    if subject.shares_timers and Reduction.COMPOSITION in result.reductions and OWN_TIMERS not in result.assumptions:
        result = attrs.evolve(result, assumptions=(*result.assumptions, OWN_TIMERS))
    cells = tuple(joined_cells(plan, (cell for each in found for cell in each.cells)))
    properties = tuple(map(_with_one_trace_for_each_event, result.properties))
    properties += tuple(
        PropertyResult(name=name, object_name=each, verdict=Verdict.UNDETERMINED, reason=MADE_BY_OPERATOR)
        for name in dict.fromkeys(one.name for one in properties)
        for each in plan.of_operators
    )
    result = attrs.evolve(result, properties=properties, cells=cells, seconds=work_clock.now() - limit.started)
    return in_requested_order(with_time_limit(result, limit.share_over()), subject)


def _with_one_trace_for_each_event(one: PropertyResult) -> PropertyResult:
    first: dict[object, Trace] = {}
    for trace in sorted(one.traces, key=lambda each: len(each.steps)):
        first.setdefault((trace.events, trace.says, *trace.run["request"]["group"]), trace)
    return attrs.evolve(one, traces=tuple(first.values()))


def _simulated(plan: EventPlan, check: OneCheck, limit: TimeLeft, progress: ProgressLine) -> list[_Search]:
    """All searches, each with what the simulator has found. They find it, too, so it gets only half of the time."""

    def may_go_on() -> bool:
        if check.stop_at_first and limit.refuted_at is not None:
            return False
        return limit.seconds is None or work_clock.now() < limit.started + 2 * SHARE_OF_SECONDS * limit.seconds

    searches = []
    for group in plan.groups:
        found: list[tuple[Question | None, PropertyResult]] = []
        if may_go_on():
            simulation = simulation_of(plan, group, one_placement(limit.left()))
            for question, one in played_alone(plan, group, simulation, may_go_on):
                found.append((question, one))
                limit.note(refuted=True, resumed=False)
                report_refuted([one], progress.on_refuted or progress.note_refuted)
        for question in group.questions:
            refuted = tuple(one for by, one in found if by is None or by.column == question.column)
            searches.append(_Search(group, question, refuted))
    return searches


def _all_searched(
    plan: EventPlan,
    searches: Sequence[_Search],
    check: OneCheck,
    bounds: Bounds,
    limit: TimeLeft,
    progress: ProgressLine,
    machines: Machines | None,
) -> list[_Searched]:
    """Give each search an equal share of the time. Repeat those that ran out of it, if far more is left."""
    found: dict[int, _Searched] = {}
    todo = [*range(len(searches))]
    while todo:
        parallel = ParallelSearches[_Searched](
            search=partial(_searched, plan, searches, todo, check),
            count=len(todo),
            bounds=bounds,
            limit=limit,
            stop_at_first=check.stop_at_first,
            workers=check.workers,
            apart=check.checkpoints is None,
            progress=progress.search,
            on_found=lambda each: report_refuted(each.result.properties, progress.on_refuted or progress.note_refuted),
        )
        if machines is not None:  # they have other current directories, from which traces must not name files
            portable = attrs.evolve(plan, request=with_relative_paths(plan.request))
            parallel.run_on(machines, partial(_searched, portable, searches, todo, check))
        results = parallel.run()
        for place, number in enumerate(todo):
            known = results.get(place) or found.get(number)
            found[number] = known or _left_out(plan, searches[number], parallel.reason(place))
        if parallel.interrupted or len(results) < len(todo):
            break
        late = [n for n in todo if found[n].is_stopped_by(StoppedBy.SECONDS) and not found[n].refuted]
        todo = [n for n in late if (limit.left() or 0) / len(late) > 2 * (found[n].seconds or 0)]
    return [*found.values()]


def _searched(
    plan: EventPlan,
    searches: Sequence[_Search],
    numbers: Sequence[int],
    check: OneCheck,
    share: Share,
    progress: ShowProgress,
) -> _Searched:
    """Prepare one of some searches, and run it. The audit is divided among all of them."""
    number = numbers[share.number]
    search = searches[number]
    request = plan.request_for(search.group, [search.question])
    preparation = Preparation(bounds=share.bounds, separate_groups=request.reductions and request.sliced is not False)
    if search.refuted:
        without_search = _left_out(plan, search, FIRST_REFUTATION)
        if all(one.verdict is not Verdict.UNDETERMINED for one in without_search.result.properties):
            return attrs.evolve(without_search, result=attrs.evolve(without_search.result, explorations=()))
    with deferred_interrupts() as preparation.interrupted:
        subject = with_time_left(plan.subject_for(request, preparation), share.bounds, preparation)
    kept = check.checkpoints and check.checkpoints.of_part(number + 1)
    check = attrs.evolve(check, checkpoints=kept, workers=share.workers, audit=False)
    if subject.groups:
        touched = with_only_groups_of(subject, search.question.workload) if search.question.workload else subject
        result, subject = check_groups(touched, check, ProgressLine(io.StringIO()))
    else:
        result = joined(check.result(subject, progress))
        left = with_time_left(subject, share.bounds, preparation).system.bounds
        result = with_audit(result, subject.system, left, parts=len(searches))
    return attrs.evolve(_with_cells(search, subject, GroupResult.of(subject, result)), seconds=share.bounds.seconds)


def _left_out(plan: EventPlan, search: _Search, reason: StopReason) -> _Searched:
    """The result of a search that does not begin."""
    request = plan.request_for(search.group, [search.question])
    subject = attrs.evolve(plan.subject_for(request, Preparation(bounds=Bounds(states=0))), unstarted=True)
    return _with_cells(search, subject, stopped(GroupResult.of(subject, unexplored(subject)), reason))


def _with_event(trace: Trace, question: Question) -> Trace:
    """Blame the event, unless a placement is broken without any."""
    return attrs.evolve(trace, events=(question.event,)) if any(map(is_event, trace.steps)) else trace


def _with_cells(search: _Search, subject: Subject, found: GroupResult) -> _Searched:
    """The result of a search together with that of the simulator, whose traces are real in any case."""
    simulated = {one.key for one in search.refuted}
    properties = [*search.refuted]
    limits = []
    if search.question.start in (LOSS, REBOOT):
        detail = "the loss of a worker that also runs the control plane"
        limits = [Limit(LimitKind.UNMODELLED_INPUT, name, detail) for name in shared_control_planes(subject)]
    for one in found.result.properties:
        if one.key not in simulated:
            traces = (_with_event(each, search.question) for each in one.traces)
            properties.append(limited(attrs.evolve(one, traces=tuple(traces)), limits))
    return _Searched(
        result=attrs.evolve(found.result, properties=tuple(properties)),
        initial_states=found.initial_states,
        incomplete=found.incomplete,
        independence_property="",
        cells=tuple(cell_parts(search.group, search.question, properties, owners_in(subject))),
    )
