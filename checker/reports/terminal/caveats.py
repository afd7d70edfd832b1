"""The caveats of a table, each with the workloads and the events whose cells it explains."""

from collections.abc import Callable, Collection, Sequence
from typing import NamedTuple

from attrs import evolve

from clusterproof.checker.results.cell import LIMITED, CellKey
from clusterproof.checker.results.result import CheckResult
from clusterproof.groups import grouped
from clusterproof.limits import BaseLimitKind, Limit
from clusterproof.wording import capitalized, series, some_of


class Caveat(NamedTuple):
    """The same limit of one or more objects."""

    kind: BaseLimitKind
    text: str
    cells: frozenset[CellKey]


def caveats_of(result: CheckResult, max_names: int, told: Callable[[Limit], Limit | None]) -> list[Caveat]:
    """The caveats of a result. told: returns a limit as it is to be shown; None if it is shown elsewhere."""
    cells = grouped((limit, each.key) for each in result.cells for limit in each.caveats)
    marked = [each.key for each in result.cells if each.printed_word == LIMITED]
    shown = ((own, cells.get(limit, [])) for limit in result.shown_caveats if (own := told(limit)))
    alike = grouped((evolve(own, about="", is_minor=False), (own, keys)) for own, keys in shown)
    return [
        _caveat([each for each, _ in own], [key for _, keys in own for key in keys], marked, max_names)
        for own in alike.values()
    ]


def _caveat(limits: Sequence[Limit], cells: Sequence[CellKey], marked: Collection[CellKey], max_names: int) -> Caveat:
    """It begins with what its sentence does not say. marked: all cells that read `PROVED, but`."""
    first, *others = dict.fromkeys(each.about for each in limits)
    limit, rows = evolve(limits[0], others=some_of(others, max_names)), dict.fromkeys(row for row, _ in cells)
    named = {name for about in (first, *others) for name in about.replace(",", " ").split()}
    where = []
    if not (limit.is_of_the_input or rows.keys() <= named):
        where.append(f"for {some_of(rows, max_names)}")
    events = dict.fromkeys(event for row, event in cells if (row, event) in marked)
    if events and not limit.is_of_the_input and any(row in rows and event not in events for row, event in marked):
        where.append(f"under {series(events)}")
    text = f"{capitalized(' '.join(where))}, {limit.after_a_comma()}" if where else str(limit)
    return Caveat(limit.kind, text, frozenset(cells))
