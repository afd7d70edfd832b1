"""Fits the table of events into a terminal."""

from collections.abc import Iterator, Sequence

from clusterproof.checker.render.escape import printable
from clusterproof.checker.reports.terminal.layout import Terminal

GAP = "  "


def table_lines(
    events: Sequence[str], workloads: Sequence[str], cells: Sequence[Sequence[str]], terminal: Terminal
) -> Iterator[str]:
    """Lay out a row of cells for each workload. No name is cut.

    A table that is too wide takes two lines for its headings, and then calls the workloads as sentences do. A name
    that still does not fit gets a line of its own.
    """

    def widths() -> list[int]:
        return [max(map(len, column)) for column in zip(*headings, *cells, strict=True)]

    def room() -> int:
        return max(terminal.width - len(GAP) - sum(len(GAP) + each for each in widths()), 0)

    names, headings = [*map(printable, workloads)], [events]
    if max(map(len, names)) > room() and any("-" in each for each in events):
        splits = [(each, each.find("-") + 1) for each in events]  # after the first hyphen
        headings = [[name[:at] for name, at in splits], [name[at:] for name, at in splits]]
    if max(map(len, names)) > room():
        names = [printable(terminal.names.sentence(each)) for each in workloads]
    first, others = min(max(map(len, names)), room()), widths()
    for name, words in zip([*("" for _ in headings), *names], [*headings, *cells], strict=True):
        if len(name) > first:
            yield GAP + name
        row = (terminal.paint(w, w) + " " * (width - len(w)) for w, width in zip(words, others, strict=True))
        yield GAP.join(["", ("" if len(name) > first else name).ljust(first), *row]).rstrip()
