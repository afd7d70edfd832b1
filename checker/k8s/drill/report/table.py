"""The table of a drill: a line for each row, a column for each event that does harm."""

from collections.abc import Iterable, Mapping, Sequence

from clusterproof.checker.k8s.drill.model.outcome import Grade, Outcome, ServiceResult
from clusterproof.checker.k8s.drill.report.words import cell
from clusterproof.checker.k8s.events.catalogue import Event
from clusterproof.data_classes import frozen

WIDTH, GAP = 100, 2
MAX_LABEL = 40
"""The limit of the first column. A longer label gets a line of its own."""


@frozen(kw_only=True)
class Table:
    """The table as text."""

    lines: Sequence[str] = ()
    cells: Sequence[Outcome] = ()
    """The outcomes that it shows."""


def harmful(rows: Sequence[ServiceResult], events: Sequence[Event]) -> list[Event]:
    """The events that get a column: those with an answer worse than a blip.

    An event after another one gets it only if it is worse than the same kind of event at any other time.
    """
    shown = [event for event in events if any(_is_harm(row.outcomes[event.name].shown) for row in rows)]

    def repeats(event: Event) -> bool:
        alone = (each for each in shown if event.after and not each.after and each.kind is event.kind)
        return any(all(r.outcomes[event.name].badness <= r.outcomes[each.name].badness for r in rows) for each in alone)

    return [event for event in shown if not repeats(event)]


def _is_harm(outcome: Outcome) -> bool:
    return outcome.grade not in (Grade.OK, Grade.NOT_POSSIBLE) and not outcome.is_blip


def table_of(rows: Sequence[ServiceResult], events: Sequence[Event], names: Mapping[str, str]) -> Table:
    """The table of the events that do harm, the worst row first. Further columns go into a second table."""
    columns = harmful(rows, events)
    if not columns:
        return Table()

    def order(row: ServiceResult) -> tuple[object, ...]:
        return row.is_address, sorted((row.outcomes[each.name].badness for each in columns), reverse=True)

    rows = sorted(rows, key=order, reverse=True)
    pods = _column("pods", ("1/node" if row.pods is None else str(row.pods) for row in rows))
    others = [_column(event.name, (cell(row.outcomes[event.name]) for row in rows)) for event in columns]
    labels = ["", *(names[row.name] for row in rows)]
    width, blocks = min(max(map(len, labels)), MAX_LABEL), [pods]
    for column in others:
        if width + len(blocks[-1][0] + column[0]) > WIDTH:
            blocks.append(pods)
        blocks[-1] = [*map(str.__add__, blocks[-1], column)]
    lines: list[str] = []
    for block in blocks:
        for label, line in zip(labels, block, strict=True):
            lines += [label.ljust(width) + line] if len(label) <= width else [label, " " * width + line]
        lines.append("")
    return Table(
        lines=[line.rstrip() for line in lines[:-1]],
        cells=[row.outcomes[event.name] for event in columns for row in rows],
    )


def _column(heading: str, cells: Iterable[str]) -> list[str]:
    texts = [heading, *cells]
    width = max(map(len, texts))
    return [" " * GAP + each.ljust(width) for each in texts]
