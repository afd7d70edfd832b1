"""Fits the table of events into a terminal, with one line for each workload."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from clusterproof.checker.render.escape import printable
from clusterproof.checker.reports.terminal.layout import Terminal
from clusterproof.data_classes import frozen

GAP = "  "
ELLIPSIS = "..."
MIN_LETTERS = 10
"""An abbreviation that keeps fewer letters of a name cannot be recognized."""


@frozen(kw_only=True)
class TableLayout:
    """The lines of a table, and the full name behind each abbreviation in it."""

    lines: Sequence[str]
    abbreviated: Sequence[tuple[str, str]]


def table_layout(
    events: Sequence[str], workloads: Sequence[str], cells: Sequence[Sequence[str]], terminal: Terminal
) -> TableLayout:
    """Lay out a row of cells for each workload.

    A table that is too wide names a shared namespace only once, then takes two lines for its headings, and then
    abbreviates long names. A name that cannot be abbreviated, as in a narrow terminal, gets a line of its own.
    """

    def widths_with(headings: Sequence[Sequence[str]]) -> list[int]:
        return [max(map(len, column)) for column in zip(*headings, *cells, strict=True)]

    def room_with(headings: Sequence[Sequence[str]]) -> int:
        return terminal.width - len(GAP) - sum(len(GAP) + each for each in widths_with(headings))

    corner, names, headings = "", [*map(printable, workloads)], [events]
    if max(map(len, names)) > room_with(headings):
        corner, names = _without_shared_namespace(names)
    if max(map(len, names)) > room_with(headings) and any("-" in each for each in events):
        splits = [(each, each.find("-") + 1) for each in events]  # after the first hyphen
        headings = [[name[:at] for name, at in splits], [name[at:] for name, at in splits]]
    room = room_with(headings)
    shown = [_abbreviation(each, names, room) if len(each) > room else each for each in names]
    blanks = ["" for _ in headings[1:]]
    labels = [*blanks, corner, *shown] if len(corner) <= room else [corner, *blanks, *shown]
    first = max(min(max(map(len, labels)), room), 0)
    return TableLayout(
        lines=[*_lines(labels, [*headings, *cells], [first, *widths_with(headings)], terminal)],
        abbreviated=[(short, full) for short, name, full in zip(shown, names, workloads, strict=True) if short != name],
    )


def _lines(
    labels: Sequence[str], rows: Sequence[Sequence[str]], widths: Sequence[int], terminal: Terminal
) -> Iterator[str]:
    first, *others = widths
    for label, words in zip(labels, rows, strict=True):
        if len(label) > first:
            yield GAP + label
        cells = (terminal.paint(w, w) + " " * (width - len(w)) for w, width in zip(words, others, strict=True))
        yield GAP.join(["", ("" if len(label) > first else label).ljust(first), *cells]).rstrip()


def _without_shared_namespace(names: list[str]) -> tuple[str, list[str]]:
    """The heading for the names, and the names. Those of the namespace `default` are short already."""
    shared, *others = {"".join(each.split("/")[1:-1]) for each in names if "/" in each} or {""}
    if others or not shared:
        return "", names
    return f"namespace {shared}", [each.replace(f"/{shared}/", "/", 1) for each in names]


def _abbreviation(name: str, names: Sequence[str], width: int) -> str:
    """The name without its middle, so that its kind stays and no other name fits what is left; else the whole name."""
    kind, slash, rest = name.partition("/")
    letters = width - len(kind + slash + ELLIPSIS)
    if not slash or letters < MIN_LETTERS:
        return name
    # The names of one chart begin alike, so their ends say more. Whole words are easier to read.
    lengths = sorted(range(1, letters + 1), key=lambda n: (rest[-n] not in "-/", abs(n - letters * 2 // 3)))
    for length in lengths:
        start, end = kind + slash + rest[: letters - length], rest[-length:]
        if not any(each != name and each.startswith(start) and each.endswith(end) for each in names):
            return start + ELLIPSIS + end
    return name
