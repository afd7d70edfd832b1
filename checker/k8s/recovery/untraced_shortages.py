"""Gives a verdict to each shortage that counting has found, and that no trace shows."""

from collections.abc import Iterator, Sequence

import attrs

from clusterproof.checker.k8s.recovery.capacity.losses import CountedEvent, CountedLoss
from clusterproof.checker.k8s.recovery.excused import excused_cells
from clusterproof.checker.k8s.recovery.plan import EventPlan
from clusterproof.checker.k8s.recovery.questions import asks_for_convergence
from clusterproof.checker.k8s.recovery.room.growth import OTHER_MACHINE
from clusterproof.checker.reports.terminal.capacity import shortage_sentence
from clusterproof.checker.results.cell import MAY_WAIT
from clusterproof.checker.results.evidence import Kind, Source
from clusterproof.checker.results.result import CheckResult, PropertyResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.properties.workloads import CONVERGE


def with_untraced_shortages(plan: EventPlan, result: CheckResult) -> CheckResult:
    """A sum refutes by itself. A single order is UNDETERMINED, because only its simulation would confirm it."""
    lasting = (each for each in plan.counted if not each.question.effects.drains)
    found = (one for each in lasting for losses in each.shortages for one in _verdict(plan, each, losses, result))
    return (
        attrs.evolve(result, properties=(*result.properties, *found)) if asks_for_convergence(plan.request) else result
    )


def _verdict(
    plan: EventPlan, counted: CountedEvent, losses: Sequence[CountedLoss], result: CheckResult
) -> Iterator[PropertyResult]:
    event = counted.question.event
    cells = {each.workload: each for each in result.cells if each.event == event}
    traces = [each for each in result.traces if event in each.events]
    shown = {each.object_name for each in traces} | {name for name, e in cells.items() if e.verdict is Verdict.REFUTED}
    struck = {n for each in traces if each.shortage for n in each.shortage.struck}
    unshown = [each for each in losses if shown.isdisjoint(each.stranded) and struck.isdisjoint(each.loss.nodes)]
    if len(unshown) < len(losses):  # the pool's finding may be accepted, and must not hide a sum about other pods
        unshown = [each for each in unshown if each.loss.is_proved_by_sum]
    # A simulation moves only the pods that are known exactly, so its finding says nothing about the others.
    unshown += (each for each in losses if each not in unshown and each.inexact - cells.keys())
    judged = plan.judged_for_room(counted.question)
    is_built_in = not plan.additions.own_components  # the count knows only Kubernetes' own components
    if not is_built_in:
        judged = {name for name in judged if not plan.whole.has_row(name)}
    excused = {each.key for each in excused_cells(plan)}  # the excuse of a single run covers no other loss
    may_wait = {name for name, each in cells.items() if each.word == MAY_WAIT and each.key in excused}

    def failing(one: CountedLoss) -> set[str]:
        """A workload may wait for its own lost node. That does not excuse its preemption after the loss of another."""
        return (one.stranded & judged) - may_wait.intersection(pods.name for pods, _ in one.removal.leaving)

    if not (own := [each for each in unshown if failing(each)]):
        return
    loss = max((each.loss for each in own), key=lambda each: each.badness)
    kind, why = Kind.COUNTEREXAMPLE, "The sum of the requests proves a shortage in every order."
    if not (loss.is_proved_by_sum and is_built_in):
        stranded = (name for each in own for name in failing(each))
        if all(name in cells and cells[name].verdict is Verdict.UNDETERMINED for name in stranded):
            return
        kind, why = Kind.GAP, "No simulation has confirmed that."
    waiting = ([pod.pods.name for pod in order.without_room] for each in own for order in each.bad_orders)
    if all(plan.may_get_other_machines(each, [event]) for each in waiting):
        kind, why = Kind.GAP, OTHER_MACHINE
    reason = f"{shortage_sentence(counted.capacity, loss)} {why}"
    about = f"{counted.capacity.unit.capitalize()}/{loss.name}"
    yield PropertyResult(name=CONVERGE, object_name=about, code="unschedulable").with_evidence(
        kind, Source.INPUT, reason
    )
