"""The table of a drill: a line for each application, a column for each event that does harm."""

from collections.abc import Iterable, Mapping, Sequence

from clusterproof.checker.drill.model.events import Event
from clusterproof.checker.drill.model.outcome import Grade, Outcome, ServiceResult
from clusterproof.checker.drill.report.findings import Cell
from clusterproof.checker.drill.report.words import cell
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped

WIDTH, GAP = 100, 2
MIN_LABEL, MAX_LABEL = 27, 40
"""The limits of the first column. A longer label gets a line of its own."""

Group = Sequence[ServiceResult]
"""The rows that share a line."""


@frozen(kw_only=True)
class Table:
    """The table as text."""

    lines: Sequence[str] = ()
    cells: Sequence[Outcome] = ()
    """The outcomes that it shows."""
    hidden: Sequence[str] = ()
    """The harmful events for which it has no space, each with its worst cell."""


def harmful(rows: Sequence[ServiceResult], events: Sequence[Event]) -> list[Event]:
    """The events that get a column: those with an answer worse than a blip.

    `worker-lost-after-upgrade` gets one only if it is worse than losing a worker at any other time.
    """
    shown = [event for event in events if any(_is_harm(row.outcomes[event.name].shown) for row in rows)]
    if {"worker-lost", "worker-lost-after-upgrade"} <= {event.name for event in shown}:
        pairs = [(row.outcomes["worker-lost"], row.outcomes["worker-lost-after-upgrade"]) for row in rows]
        if not any(after.badness > before.badness for before, after in pairs):
            shown = [event for event in shown if event.name != "worker-lost-after-upgrade"]
    return shown


def _is_harm(outcome: Outcome) -> bool:
    return outcome.grade not in (Grade.OK, Grade.NOT_POSSIBLE) and not outcome.is_blip


def table_rows(rows: Sequence[ServiceResult], told: Sequence[Cell] = ()) -> list[ServiceResult]:
    """One row for each application: a Service has none if its address shows all its outages.

    told: the cells that the report describes. They keep their row unless the address has the same outage.
    """
    fronts = {row.services[0]: row for row in rows if len(row.services) == 1}

    def is_shown_by(front: ServiceResult, row: ServiceResult) -> bool:
        own = ((front.outcomes[each.event.name], each.outcome) for each in told if each.row.name == row.name)
        same = (shown.stuck if each.stuck else shown.seconds == each.seconds for shown, each in own)
        return all(same) and all(_level(front.outcomes[e]) >= _level(each) for e, each in row.outcomes.items())

    return [row for row in rows if row.name not in fronts or not is_shown_by(fronts[row.name], row)]


def _level(outcome: Outcome) -> tuple[int, int]:
    return outcome.badness[0], outcome.shown.badness[0]


def table_of(
    rows: Sequence[ServiceResult],
    events: Sequence[Event],
    names: Mapping[str, str],
    limit: int | None,
    told: Sequence[Cell] = (),
) -> Table:
    """The table of the events that do harm.

    limit: the most lines of cells. None gives each row its own, and puts further columns into a second table.
    told: the cells that the report describes. Their rows come first, and their events are the last to be left out.
    """
    wanted = harmful(rows, events)
    if not wanted:
        return Table()
    rows = rows if limit is None else table_rows(rows, told)
    columns = wanted if limit is None else _fitting(rows, wanted, [each.event for each in told])
    groups = _groups(rows, columns, limit, [each.row.name for each in told])
    worst = [[max((row.outcomes[event.name] for row in group), key=_badness) for group in groups] for event in columns]
    pods = _column(("", "pods"), map(_pods, groups))
    others = [_column(event.heading, map(cell, cells)) for event, cells in zip(columns, worst, strict=True)]
    longest = MAX_LABEL if limit is None else min(MAX_LABEL, WIDTH - sum(len(each[0]) for each in (pods, *others)))
    labels = ["", "", *(_label(each, columns, names, longest) for each in groups)]
    width, blocks = min(max(map(len, labels)), longest), [pods]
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
        cells=[each for column in worst for each in column],
        hidden=[_at_worst(event, rows) for event in wanted if event not in columns],
    )


def _at_worst(event: Event, rows: Group) -> str:
    worst = max((row.outcomes[event.name] for row in rows), key=_badness)
    return f"{' '.join(event.heading).strip()} ({cell(worst)})"


def _column(heading: Sequence[str], cells: Iterable[str]) -> list[str]:
    texts = [*heading, *cells]
    width = max(map(len, texts))
    return [" " * GAP + each.ljust(width) for each in texts]


def _fitting(rows: Sequence[ServiceResult], events: Sequence[Event], first: Sequence[Event]) -> list[Event]:
    """The most harmful events whose columns fit beside the names and the pods."""

    def harm(event: Event) -> tuple[object, ...]:
        found = [row.outcomes[event.name].badness for row in rows]
        return event in first, max(found)[0], sum(level > 0 for level, _, _ in found), max(found)[1]

    label = min(MIN_LABEL, len(rows[0].name)) if len(rows) == 1 else MIN_LABEL
    pods = "1/node" if any(row.pods is None for row in rows) else "pods"
    left, kept = WIDTH - label - GAP - len(pods), set[str]()
    for event in sorted(events, key=harm, reverse=True):
        left -= GAP + max(map(len, (*event.heading, *(cell(row.outcomes[event.name]) for row in rows))))
        kept |= {event.name} if left >= 0 else set()
    return [event for event in events if event.name in kept]


def _groups(rows: Group, events: Sequence[Event], limit: int | None, first: Sequence[str]) -> list[Group]:
    """The rows of each line: those in `first` with what they take down, and then the worst.

    Equal rows share a line. If that is not enough, the last line takes the rest.
    """

    def order(row: ServiceResult) -> tuple[object, ...]:
        needed = (name for each in row.outcomes.values() if row.pods != 1 for name in each.fails_with)
        place = min((first.index(n) for n in (row.name, *row.services, *needed) if n in first), default=len(first))
        return -place, row.is_address, sorted((row.outcomes[e.name].badness for e in events), reverse=True)

    ordered = sorted(rows, key=order, reverse=True)
    alike = grouped((row.name if limit is None else _cells(row, events), row) for row in ordered)
    groups: list[Group] = [*alike.values()]
    if limit is None or len(groups) <= limit:
        return groups
    return [*groups[: limit - 1], [row for group in groups[limit - 1 :] for row in group]]


def _cells(row: ServiceResult, events: Sequence[Event]) -> tuple[str, ...]:
    return _pods([row]), *(cell(row.outcomes[event.name]) for event in events)


def _badness(outcome: Outcome) -> tuple[object, ...]:
    is_certain = outcome.likelihood is None
    return outcome.badness, outcome.shown.badness, is_certain, bool(outcome.may_fail_with), outcome.is_possible


def _label(group: Group, events: Sequence[Event], names: Mapping[str, str], longest: int) -> str:
    """The first name, and the others or their number. Only a label that is longer than a whole line is cut."""
    if len({_cells(row, events) for row in group}) > 1:  # a name would be misleading beside the outage of another row
        return f"{len(group)} more, at worst"
    shown, more = [names[row.name] for row in group], len(group) - 1
    labels = [", ".join(shown), *[f"{shown[0]} and {more} more", f"{shown[0]} +{more}"] * (more > 0)]
    label = next((each for each in labels if len(each) <= longest), labels[-1])
    return label if len(label) <= WIDTH else f"{label[: WIDTH // 2]}...{label[3 - WIDTH // 2 :]}"


def _pods(rows: Group) -> str:
    """The number of pods, or its range."""
    counts = {row.pods for row in rows}
    if None in counts:
        return "1/node" if len(counts) == 1 else ""
    least, most = min(each or 0 for each in counts), max(each or 0 for each in counts)
    return str(least) if least == most else f"{least}-{most}" if most < 1000 else ""
