"""Narrows the verdicts of a trial to some cells, because a property may fail in several events for several reasons."""

from collections.abc import Collection

import attrs

from clusterproof.checker.results.cell import CellKey, EventCell
from clusterproof.checker.results.evidence import Kind, Source
from clusterproof.checker.results.result import CheckResult, PropertyResult
from clusterproof.checker.results.verdict import Verdict


def in_own_cells(one: PropertyResult, result: CheckResult, cells: Collection[CellKey]) -> PropertyResult:
    """The verdict on a property in the cells of a finding. It is PROVED only if each of these cells says so."""
    if not cells or one.verdict is Verdict.PROVED:
        return one
    parts = _parts(result, one.name)
    own = [parts[key] for key in cells if key in parts]
    if len(own) < len(cells) or not all(trace.cells for trace in one.traces):
        return one
    if all(each.verdict is Verdict.PROVED for each in own):
        return attrs.evolve(one, evidence=own[0].evidence, traces=())
    # A drain that another workload blocks hides these cells, and has the further fix that they need.
    events = {each.event for each in own if not each.passes}
    if traces := tuple(trace for trace in one.traces if any(event in events for _, event in trace.cells)):
        return attrs.evolve(one, traces=traces)
    if any(each.verdict is Verdict.REFUTED for each in own):
        return one
    open_parts = [each for each in own if each.event in events] or own
    reasons = (part for each in open_parts for part in each.reasons)
    is_sampled = not events and any(each.found_nothing for each in own)
    kind = Kind.PASSED_SAMPLES if is_sampled else Kind.GAP
    return attrs.evolve(one, traces=()).answered_instead(kind, Source.SEARCH, *reasons)


def in_passed_cells(one: PropertyResult, first: CheckResult, result: CheckResult) -> PropertyResult:
    """The verdict on a property in the cells that it passed in the first check. It has none if nothing is lost."""
    before = _parts(first, one.name)
    passed = {each.key for each in first.cells if before.get(each.key, each).passes}
    now = [each for key, each in _parts(result, one.name).items() if key in passed and one.key in each.keys]
    if any(each.verdict is Verdict.REFUTED for each in now):
        return attrs.evolve(one, traces=tuple(each for each in one.traces if not passed.isdisjoint(each.cells)))
    if one.is_simulated:
        return one
    kind = Kind.OUT_OF_SCOPE if all(each.passes for each in now) else Kind.GAP
    return attrs.evolve(one, traces=()).answered_instead(kind, Source.SEARCH)


def _parts(result: CheckResult, property_name: str) -> dict[CellKey, EventCell]:
    """What each cell says about a property. A cell has no part for one that was only simulated."""
    simulated = {
        each.key: EventCell(workload=each.workload, event=each.event, limits=each.limits).explained(each.why_simulated)
        for each in result.cells
        if each.is_simulated
    }
    parts = (part for each in result.cells for part in each.parts)
    return simulated | {each.key: each for each in parts if each.property_name == property_name}
