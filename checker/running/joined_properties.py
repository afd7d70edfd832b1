"""Combines properties that consist of several functions: one verdict for each name and object."""

from collections.abc import Sequence

import attrs

from clusterproof.checker.results.cell import EventCell
from clusterproof.checker.results.evidence import Judged
from clusterproof.checker.results.reasons import in_one_text
from clusterproof.checker.results.result import CheckResult, PropertyResult
from clusterproof.checker.results.stop_reason import StopReason, seconds_bound, with_bound
from clusterproof.checker.results.verdict import Verdict, combined
from clusterproof.groups import grouped


def joined(result: CheckResult) -> CheckResult:
    """The result with one verdict for each property name and object: the most serious one of its parts."""
    groups = grouped((one.key, one) for one in result.properties)
    return attrs.evolve(result, properties=tuple(_join(parts) for parts in groups.values()))


def _join(parts: Sequence[PropertyResult]) -> PropertyResult:
    if len(parts) == 1:
        return parts[0]
    worst = combined(one.verdict for one in parts)
    decisive = [one for one in parts if one.verdict is worst]
    if worst in (Verdict.PROVED, None):  # nothing is proved if a part was only simulated
        decisive = [one for one in parts if one.is_simulated] or decisive
    if any(one.is_voided for one in decisive):  # the runs of another part do not fill that gap
        decisive = [one for one in decisive if not one.found_nothing]
    lead = next((one for one in decisive if one.found_nothing or one.is_disputed), decisive[0])
    return attrs.evolve(
        lead.explained(*(part for one in decisive for part in one.reasons)),
        doc=parts[0].doc,
        needs=in_one_text(one.needs for one in decisive),
        limits=tuple(dict.fromkeys(limit for one in decisive for limit in one.limits)),
        traces=tuple(trace for one in parts for trace in one.traces),
        reductions=frozenset().union(*(one.reductions for one in parts)),
    )


def with_whole_bound(result: CheckResult, seconds: float | None) -> CheckResult:
    """Let the reasons name the user's time limit, instead of the rest that earlier phases left."""
    return result if seconds is None else with_time_limit(result, seconds_bound(seconds))


def with_time_limit(result: CheckResult, limit: StopReason) -> CheckResult:
    """Let the reasons name this limit instead of a bound on seconds."""
    return attrs.evolve(
        result,
        properties=tuple(_naming(limit, one) for one in result.properties),
        cells=cells_with_time_limit(result.cells, limit),
        explorations=tuple(
            attrs.evolve(one, cut=one.cut and one.cut.with_time_limit(limit)) for one in result.explorations
        ),
    )


def cells_with_time_limit(cells: Sequence[EventCell], limit: StopReason) -> tuple[EventCell, ...]:
    """The same for some cells."""
    return tuple(attrs.evolve(_naming(limit, each), parts=cells_with_time_limit(each.parts, limit)) for each in cells)


def _naming[T: Judged](limit: StopReason, one: T) -> T:
    return one.explained(*(with_bound(each, limit) for each in one.reasons))
