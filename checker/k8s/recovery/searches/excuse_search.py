"""The further questions about a proof in which a worker stays lost: has it needed an excuse, and does the wait end?"""

from collections.abc import Callable, Iterator, Sequence

import attrs

from clusterproof.checker.k8s.recovery.alone import moves_for, one_placement, simulation_of
from clusterproof.checker.k8s.recovery.excused import budgets_of_losses, excused_cells, standing_excuses, waiting_cells
from clusterproof.checker.k8s.recovery.plan import EventPlan, WorkloadGroup
from clusterproof.checker.k8s.recovery.questions import LOSS, REBOOT, UNASKED_KINDS, Question, asks_for_convergence
from clusterproof.checker.k8s.simulator.scenarios import Scenario
from clusterproof.checker.request.request import FaultChoice, Request
from clusterproof.checker.results.cell import MAY_WAIT, EventCell, joined_cell
from clusterproof.checker.results.limit_kinds import LimitKind
from clusterproof.checker.results.result import CheckResult, PropertyResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.shared.time_left import TimeLeft
from clusterproof.groups import grouped
from clusterproof.limits import Limit
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.check_scope import FAULTS
from clusterproof.models.kubernetes.excuses import Excuse
from clusterproof.properties.needed_excuses import NEEDS_NO_EXCUSE, WITHOUT_EXCUSES
from clusterproof.properties.workloads import CONVERGE


def searched_excuses(
    plan: EventPlan,
    group: WorkloadGroup,
    question: Question,
    parts: Sequence[EventCell],
    search: Callable[[Request], CheckResult],
) -> Iterator[EventCell]:
    """The excuses that a proof has needed. No engine tells them, so the same model is searched for a run with one.

    parts: the cells of that proof.
    """
    doubtful = _doubtful(plan, group, question)
    cells = _cells(plan, group, question, parts) if doubtful else []
    proved = [each for each in cells if each.verdict is Verdict.PROVED and not each.excuse]
    if not (plain := [each.workload for each in proved if question.workload or each.workload in doubtful]):
        return
    request = plan.request_for(group, [question])
    found = search(attrs.evolve(request, properties=(NEEDS_NO_EXCUSE,), own_properties=WITHOUT_EXCUSES)).properties
    own = [one for one in found if one.name == NEEDS_NO_EXCUSE and one.object_name in doubtful]
    claims = ((one.object_name, trace.why.says) for one in own for trace in one.traces if trace.why)
    needed = {name: Excuse[says] for name, says in claims if says in Excuse.__members__}
    yield from waiting_cells(plan, group, question, needed)
    for row in plain:
        verdicts = {one.verdict for one in own if question.workload or one.object_name == row}
        if verdicts != {Verdict.PROVED}:  # a cell keeps its first excuse
            yield EventCell(workload=row, event=question.event, excuse_kind=Excuse.UNDECIDED)


def _doubtful(plan: EventPlan, group: WorkloadGroup, question: Question) -> set[str]:
    """The workloads of which only a search can tell whether they need an excuse."""
    names = {name for name in group.workloads if Ref.named(name).kind not in UNASKED_KINDS}
    if plan.additions.has_plain_runs:
        # No rollout runs, and no second worker is away. So a Deployment has only its standing excuses, and the pods of
        # a DaemonSet go on unless they need another pod, or one preempts them.
        may_stop = group.constants.needed or group.constants.preempting_pods
        names = {name for name in names if may_stop and Ref.named(name).kind == "DaemonSet"}
    if names and asks_for_convergence(plan.request) and budgets_of_losses(plan.request_for(group, [question])):
        return names.difference(standing_excuses(group))
    return set()


def _cells(plan: EventPlan, group: WorkloadGroup, question: Question, parts: Sequence[EventCell]) -> list[EventCell]:
    standing = excused_cells(attrs.evolve(plan, groups=(attrs.evolve(group, questions=(question,)),)))
    return [joined_cell(*each) for each in grouped((each.key, each) for each in (*standing, *parts)).items()]


def with_returning_workers(
    plan: EventPlan, group: WorkloadGroup, question: Question, parts: Sequence[EventCell]
) -> EventPlan | None:
    """The plan in which the workers return for which a rollout may wait. None if no such search is needed."""
    lost, rebooted = (plan.request.faults.get(each, FaultChoice(budget=0)) for each in (LOSS, REBOOT))
    if not (question.effects.rolls_out and lost.budget and asks_for_convergence(plan.request)):
        return None
    if rebooted.budget == "unbounded" or (lost.budget != "unbounded" and rebooted.budget >= lost.budget):
        return None  # the proof has these runs
    if all(each.word != MAY_WAIT for each in _cells(plan, group, question, parts)):
        return None
    faults = {**plan.request.faults, LOSS: FaultChoice(budget=0), REBOOT: FaultChoice(budget=lost.budget)}
    request = attrs.evolve(plan.request, faults=faults, properties=(CONVERGE,), own_properties=())
    return attrs.evolve(plan, request=request)


def simulated_returns(
    plan: EventPlan, group: WorkloadGroup, question: Question, limit: TimeLeft
) -> tuple[PropertyResult, ...]:
    """What a rollout breaks in such a plan, if a worker fails before it or during it. Its search is often too large."""
    simulation = simulation_of(plan, attrs.evolve(group, questions=(question,)), one_placement(limit.left()))
    if simulation.subject.unstarted or not simulation.subject.system.is_timed:
        return ()
    (rollout,) = moves_for(question, simulation.player())
    for failure in simulation.player().moves_of(FAULTS[REBOOT]):
        before = attrs.evolve(failure, is_repaired=False), rollout
        for moves in (before, (attrs.evolve(rollout, instants=1), failure)):
            if limit.left() != 0 and (found := simulation.broken_by(Scenario(moves))):
                return tuple(simulation.result(each, [question.event]) for each in found)
    return ()


def unsearched_return(plan: EventPlan, question: Question) -> EventCell:
    """What the cell of a rollout gets if the search of such a plan has not ended."""
    advice = f"To check that, add --fault {REBOOT}={plan.request.faults[REBOOT].budget}."
    limit = Limit(LimitKind.NOT_PLAYED_BACK, question.workload, "after the return of a lost node", advice=advice)
    return EventCell(workload=question.workload, event=question.event, limits=(limit,))
