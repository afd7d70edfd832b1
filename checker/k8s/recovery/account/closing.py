"""Compares the account with the result of a check, and gives a verdict to each entry that is still open."""

from collections.abc import Iterator, Sequence

import attrs

from clusterproof.checker.k8s.cluster.comparison.blind_spots import BUDGET, OBSTACLES
from clusterproof.checker.k8s.recovery.account.open_growth import with_open_growth
from clusterproof.checker.k8s.recovery.caveats.spared_nodes import named_only_node
from clusterproof.checker.k8s.recovery.cells import cells_of
from clusterproof.checker.k8s.recovery.plan import EventPlan
from clusterproof.checker.k8s.recovery.questions import asks_for_convergence
from clusterproof.checker.results.account import AnsweredBy, Entry
from clusterproof.checker.results.cell import NOT_ASKED, WORKER_LOST
from clusterproof.checker.results.codes import ONLY_NODE, UNANSWERED
from clusterproof.checker.results.evidence import Kind, Source
from clusterproof.checker.results.result import CheckResult, PropertyResult
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api.manifests import is_workload
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.properties.nodes import drain_is_not_blocked
from clusterproof.properties.workloads import CONVERGE
from clusterproof.wording import series, some_of


def selected_entries(plan: EventPlan) -> tuple[Entry, ...]:
    """The account of a plan of which the user may have selected a part."""
    cells = set(cells_of(plan))
    rows, events = {row for row, _ in cells}, {event for _, event in cells}
    unselected = {name for each in plan.all_groups for name in each.workloads if plan.whole.has_row(name)} - rows
    idle_events = {each.event for group in plan.all_groups for each in group.questions} - events
    asks_for_pods = asks_for_convergence(plan.request)

    def is_selected(entry: Entry) -> bool:
        if not rows.isdisjoint(entry.affects):
            return True
        if entry.answer is None and plan.whole.has_row(entry.about) and is_workload(entry.about):
            return plan.judges_other_pods or entry.about in rows  # it may be in no group that the user could select
        if entry.about in unselected or entry.event in idle_events:
            return False
        if Ref.named(entry.about).kind in OBSTACLES:
            return True
        if not plan.whole.has_row(entry.about):
            return asks_for_pods and plan.judges_other_pods
        return asks_for_pods and (entry.answer is not AnsweredBy.VERDICT or (entry.about, entry.event) in cells)

    return tuple(
        each if is_selected(each) else Entry(each.about, each.event, AnsweredBy.SELECTION) for each in plan.account
    )


def with_closed_account(plan: EventPlan, result: CheckResult) -> CheckResult:
    """The result with a verdict on all that its searches and counts have left open."""
    if not plan.groups:
        return result
    result = with_open_growth(plan, result)
    decided = {each.key for each in result.cells if each.word != NOT_ASKED}

    def is_open(entry: Entry) -> bool:
        needs_a_cell = entry.answer is AnsweredBy.VERDICT and is_workload(entry.about)
        return entry.answer is None or (needs_a_cell and (entry.about, entry.event) not in decided)

    by_object = grouped((each.about, each) for each in selected_entries(plan) if is_open(each))
    verdicts = (*map(_unanswered, by_object.values()), *_lost_only_node(plan, result))
    return attrs.evolve(result, properties=(*result.properties, *verdicts))


def _unanswered(entries: Sequence[Entry]) -> PropertyResult:
    first = entries[0]
    ref, why = Ref.named(first.about), first.why_open.value.format(details=some_of(first.details))
    reason = (
        f"{ref} has no answer for {series(each.event for each in entries)}, because {why}. "
        f"To pass anyway, add --accept={ref.name}:{UNANSWERED}."
    )
    name = drain_is_not_blocked.name if ref.kind == BUDGET else CONVERGE
    return PropertyResult(name=name, object_name=str(ref), code=UNANSWERED).with_evidence(
        Kind.GAP, Source.INPUT, reason
    )


def _lost_only_node(plan: EventPlan, result: CheckResult) -> Iterator[PropertyResult]:
    is_asked = any(each.event == WORKER_LOST and each.word != NOT_ASKED for each in result.cells)
    if is_asked and named_only_node(plan) and asks_for_convergence(plan.request):
        node = f"Node/{named_only_node(plan)}"
        reason = f"No pod runs without {node}, because no other node is up. Add a node, or add --accept={ONLY_NODE}."
        lost = PropertyResult(name=CONVERGE, object_name=node, code=ONLY_NODE)
        yield lost.with_evidence(Kind.COUNTEREXAMPLE, Source.INPUT, reason)
