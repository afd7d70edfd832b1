"""Takes back the verdicts that depend on a node of which the input does not show whether it comes."""

import attrs

from clusterproof.checker.k8s.recovery.plan import EventPlan
from clusterproof.checker.k8s.recovery.room.growth import OTHER_MACHINE
from clusterproof.checker.results.cell import EventCell, joined_cell
from clusterproof.checker.results.contradicted import cell_without_proof
from clusterproof.checker.results.evidence import Kind, Source
from clusterproof.checker.results.limit_kinds import LimitKind
from clusterproof.checker.results.result import CheckResult, PropertyResult
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.results.verdict import Verdict


def with_open_growth(plan: EventPlan, result: CheckResult) -> CheckResult:
    """No proof relies on an autoscaler that is lost, and nothing is refuted that another machine may mend."""
    if plan.room is None or plan.room.growth is None:
        return result
    result = _without_doubtful_shortages(plan, result)
    lost = {
        (e.question.event, by): one.loss.name for e in plan.counted for one in e.losses for by in one.lost_autoscalers
    }

    def without_its_condition(cell: EventCell) -> EventCell:
        for by in (each.about for each in cell.caveats if each.kind is LimitKind.NEW_NODE):
            if node := lost.get((cell.event, by)):
                reason = f"A pod may need a new node, but without {node}, {by} may have no running pod to add one."
                return cell_without_proof(cell, [reason])
        return cell

    return attrs.evolve(result, cells=tuple(map(without_its_condition, result.cells)))


def _without_doubtful_shortages(plan: EventPlan, result: CheckResult) -> CheckResult:
    def stands(trace: Trace) -> bool:
        assert plan.room is not None
        waiting = [each.workload for each in trace.shortage.waiting] if trace.shortage else []
        pods = plan.room.load.pods.get(trace.object_name)
        if pods is not None and not (waiting or pods.allowed):  # its pool may have no node yet
            waiting = [pods.name]
        return not plan.may_get_other_machines(waiting, trace.events)

    refuted = [one for one in result.properties if one.verdict is Verdict.REFUTED and one.traces]
    kept = {id(one): tuple(filter(stands, one.traces)) for one in refuted}
    before = {(one.key, cell) for one in refuted for each in one.traces for cell in each.cells}
    taken_back = before - {(one.key, cell) for one in refuted for each in kept[id(one)] for cell in each.cells}

    def of_property(one: PropertyResult) -> PropertyResult:
        return one.keeping(kept[id(one)], Source.MODEL, OTHER_MACHINE) if id(one) in kept else one

    def of_part(part: EventCell) -> EventCell:
        if (
            part.verdict is Verdict.REFUTED
            and part.keys
            and taken_back.issuperset((key, part.key) for key in part.keys)
        ):
            return part.with_evidence(Kind.DOUBT_ABOUT_TRACES, Source.MODEL, OTHER_MACHINE)
        return part

    changed = {cell for _, cell in taken_back}
    cells = (joined_cell(each.key, map(of_part, each.parts)) if each.key in changed else each for each in result.cells)
    return attrs.evolve(result, properties=tuple(map(of_property, result.properties)), cells=tuple(cells))
