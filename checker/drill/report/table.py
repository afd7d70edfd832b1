"""The table of a drill: a row for each address and each Service, a column for each event that does harm."""

from collections.abc import Callable, Iterable, Mapping, Sequence

from clusterproof.checker.drill.model.events import Event
from clusterproof.checker.drill.model.outcome import Grade, Outcome, ServiceResult
from clusterproof.checker.drill.report.findings import Harm
from clusterproof.checker.drill.report.words import cell, plural
from clusterproof.data_classes import frozen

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
    hidden: Sequence[Event] = ()
    """The harmful events for which it has no space."""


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


def table_of(
    rows: Sequence[ServiceResult],
    events: Sequence[Event],
    names: Mapping[str, str],
    limit: int | None,
    told: Sequence[Harm] = (),
) -> Table:
    """The table of the events that do harm.

    limit: the most lines of cells. None gives each row its own, and puts further columns into a second table.
    told: the harms that the report goes on to describe. Their rows and events are the last to lose their place.
    """
    wanted = harmful(rows, events)
    if not wanted:
        return Table()
    columns = wanted if limit is None else _fitting(rows, wanted, [each.event for each in told])
    first = [row.name for each in told for row in (each.row, *each.down[:1])]
    addresses, services = [row for row in rows if row.is_address], [row for row in rows if not row.is_address]
    groups = _groups(addresses, columns, limit and max((limit + 2) // 3, limit - len(services)), first)
    groups += _groups(services, columns, limit and limit - len(groups), first)
    worst = [[max((row.outcomes[event.name] for row in group), key=_badness) for group in groups] for event in columns]
    pods = _column(("", "pods"), map(_pods, groups))
    others = [_column(event.heading, map(cell, cells)) for event, cells in zip(columns, worst, strict=True)]
    longest = MAX_LABEL if limit is None else min(MAX_LABEL, WIDTH - sum(len(each[0]) for each in (pods, *others)))
    labels = ["", "", *(_label(each, rows, columns, names, longest) for each in groups)]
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
        hidden=[event for event in wanted if event not in columns],
    )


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
    """The rows of each line, the worst first.

    Equal rows share a line. If that is not enough, rows share one whose outages differ only in their length. If that
    is not enough either, the last line takes those that show no new kind of outage, and then the mildest.
    """
    ordered = sorted(rows, key=lambda row: sorted(row.outcomes[e.name].badness for e in events)[::-1], reverse=True)

    def grouped(key: Callable[[ServiceResult], object]) -> list[Group]:
        alike: dict[object, list[ServiceResult]] = {}
        for row in ordered:
            alike.setdefault(key(row), []).append(row)
        return [sorted(each, key=lambda row: (*first, row.name).index(row.name)) for each in alike.values()]

    groups = grouped(lambda row: row.name if limit is None else _cells(row, events))
    if limit is None or len(groups) <= limit:
        return groups
    groups = grouped(lambda row: _kinds(row, events))
    if len(groups) <= limit:
        return groups
    seen, new = set[object](), list[bool]()
    for group in groups:
        new.append(not seen.issuperset(_kinds(group[0], events)))
        seen.update(_kinds(group[0], events))
    kept = sorted(range(len(groups)), key=lambda n: (not new[n], groups[n][0].name not in first))[: limit - 1]
    rest = [row for number, group in enumerate(groups) if number not in kept for row in group]
    return [*(groups[number] for number in sorted(kept)), rest]


def _cells(row: ServiceResult, events: Sequence[Event]) -> tuple[str, ...]:
    return _pods([row]), *(cell(row.outcomes[event.name]) for event in events)


def _kinds(row: ServiceResult, events: Sequence[Event]) -> frozenset[object]:
    """The outages of a row, without their lengths."""
    found = ((event.name, row.outcomes[event.name]) for event in events)
    return frozenset((name, o.badness[0], o.shown.badness[0], bool(o.stuck)) for name, o in found if o.shown.badness[0])


def _badness(outcome: Outcome) -> tuple[object, ...]:
    return outcome.badness, outcome.shown.badness, bool(outcome.may_fail_with), outcome.is_possible


def _label(group: Group, rows: Group, events: Sequence[Event], names: Mapping[str, str], longest: int) -> str:
    """The first name, and the others or their number. Only a label that is longer than a whole line is cut."""
    shown, more, sorts = [names[row.name] for row in group], len(group) - 1, {row.sort for row in group}
    many = f"{len(group)} {plural(group[0].sort) if len(sorts) == 1 else 'rows'}"
    is_all = len(group) == sum(row.sort in sorts for row in rows)
    labels = [", ".join(shown), *[f"{shown[0]} and {more} more", f"{shown[0]} +{more}"] * (more > 0)]
    if len({_cells(row, events) for row in group}) > 1:  # a name would be misleading beside an outage of another kind
        named = labels if len({_kinds(row, events) for row in group}) == 1 else ()
        labels = [f"{each}, at worst" for each in (*named, many if is_all else f"{len(group)} more")]
    elif more and is_all:
        labels.insert(1, f"both {plural(group[0].sort)}" if more == len(sorts) == 1 else f"all {many}")
    label = next((each for each in labels if len(each) <= longest), labels[-1])
    return label if len(label) <= WIDTH else f"{label[: WIDTH // 2]}...{label[3 - WIDTH // 2 :]}"


def _pods(rows: Group) -> str:
    """The number of pods, or its range."""
    counts = {row.pods for row in rows}
    if None in counts:
        return "1/node" if len(counts) == 1 else ""
    least, most = min(each or 0 for each in counts), max(each or 0 for each in counts)
    return str(least) if least == most else f"{least}-{most}" if most < 1000 else ""
