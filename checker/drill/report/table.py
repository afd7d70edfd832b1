"""The table of a drill: a row for each address and each Service, a column for each event that does harm."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence

from clusterproof.checker.drill.model.events import Event
from clusterproof.checker.drill.model.outcome import Grade, Outcome, ServiceResult
from clusterproof.checker.drill.report.words import cell
from clusterproof.checker.render.escape import printable
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.refs import ADDRESS, Ref

MAX_NAMES = 3
MAX_NAMES_WIDTH = 34
MIN_LABEL, MAX_LABEL = 27, 40
"""The limits of the first column, where long names are cut."""
GAP = 2
PODS = "  pods"
WIDTH = 100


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
    shown = [event for event in events if any(_is_harm(row.outcomes.get(event.name)) for row in rows)]
    if {"worker-lost", "worker-lost-after-upgrade"} <= {event.name for event in shown}:
        pairs = [(row.outcomes["worker-lost"], row.outcomes["worker-lost-after-upgrade"]) for row in rows]
        if not any(after.badness > before.badness for before, after in pairs):
            shown = [event for event in shown if event.name != "worker-lost-after-upgrade"]
    return shown


def _is_harm(outcome: Outcome | None) -> bool:
    shown = outcome and outcome.shown
    return shown is not None and shown.grade not in (Grade.OK, Grade.NOT_POSSIBLE) and not shown.is_blip


def _fitting(rows: Sequence[ServiceResult], events: Sequence[Event], names: Mapping[str, str]) -> list[Event]:
    """The most harmful events whose columns fit beside the names."""

    def harm(event: Event) -> tuple[int, int, float]:
        found = [row.outcomes[event.name].badness for row in rows]
        return max(found)[0], sum(level > 0 for level, _, _ in found), max(found)[1]

    label = min(len(names[rows[0].name]), MIN_LABEL) if len(rows) == 1 else MIN_LABEL
    widths = {event: GAP + _column_width(rows, event) for event in sorted(events, key=harm, reverse=True)}
    kept = [*widths]
    while len(kept) > 1 and label + len(PODS) + sum(map(widths.__getitem__, kept)) > WIDTH:
        kept.pop()
    return [event for event in events if event in kept]


def _width(rows: Sequence[ServiceResult], events: Iterable[Event]) -> int:
    """The width of the table without its first column."""
    return len(PODS) + sum(GAP + _column_width(rows, event) for event in events)


def _column_width(rows: Sequence[ServiceResult], event: Event) -> int:
    return max(map(len, (*event.heading, *(cell(row.outcomes[event.name]) for row in rows))))


def table_of(
    rows: Sequence[ServiceResult], events: Sequence[Event], names: Mapping[str, str], limit: int | None
) -> Table:
    """The table of the events that do harm.

    limit: the most lines, where equal rows share one and the last sums up the rest. None gives each row its own line,
    and continues in a second table with the columns that do not fit.
    """
    wanted = harmful(rows, events)
    if not wanted:
        return Table()
    columns = wanted if limit is None else _fitting(rows, wanted, names)
    addresses, services = [row for row in rows if row.is_address], [row for row in rows if not row.is_address]
    groups = _groups(addresses, columns, limit and max(limit // 2, limit - len(services)))
    groups += _groups(services, columns, limit and limit - len(groups), _needed(addresses))
    longest = MAX_LABEL if limit is None else min(MAX_LABEL, WIDTH - _width(rows, columns))
    labels = [_label(each, columns, names, longest, addresses if each[0].is_address else services) for each in groups]
    first = max(map(len, labels))
    starts = [
        f"{label:<{first}}{pods:>6}"
        for label, pods in (("", ""), ("", "pods"), *zip(labels, map(_pods, groups), strict=True))
    ]
    lines, cells, block = list[str](), list[Outcome](), starts
    for event in columns:
        worst = [max((row.outcomes[event.name] for row in group), key=_badness) for group in groups]
        texts = [*event.heading, *map(cell, worst)]
        width = max(map(len, texts))
        if block is not starts and len(block[0]) + GAP + width > WIDTH:
            lines, block = [*lines, *block, ""], starts
        block = [f"{line}{'':{GAP}}{text:<{width}}" for line, text in zip(block, texts, strict=True)]
        cells += worst
    hidden = [event for event in wanted if event not in columns]
    return Table(lines=[line.rstrip() for line in (*lines, *block)], cells=cells, hidden=hidden)


def _needed(addresses: Sequence[ServiceResult]) -> set[str]:
    """The Services whose outages reach an address, or may."""
    found = {name for row in addresses for name in (*row.services, *row.controllers)}
    cells = (each for row in addresses for each in row.outcomes.values())
    return found | {name for each in cells for name in (*each.fails_with, *each.may_fail_with)}


def _groups(
    rows: Sequence[ServiceResult], events: Sequence[Event], limit: int | None, first: Collection[str] = ()
) -> list[list[ServiceResult]]:
    """The rows of each line, the worst first. first: the rows whose outages users notice, which come before others."""

    def weight(row: ServiceResult) -> tuple[object, ...]:
        badness = sorted((row.outcomes[event.name].badness for event in events), reverse=True)
        return row.name in first and any(each.is_outage for each in row.outcomes.values()), badness

    alike: dict[object, list[ServiceResult]] = {}
    for row in sorted(rows, key=weight, reverse=True):
        alike.setdefault(row.name if limit is None else _cells(row, events), []).append(row)
    groups = [*alike.values()]
    if limit is None or len(groups) <= limit:
        return groups
    return [*groups[: limit - 1], [row for group in groups[limit - 1 :] for row in group]]


def _cells(row: ServiceResult, events: Sequence[Event]) -> tuple[str, ...]:
    return _pods([row]), *(cell(row.outcomes[event.name]) for event in events)


def _badness(outcome: Outcome) -> tuple[object, ...]:
    return outcome.badness, outcome.shown.badness, bool(outcome.may_fail_with), outcome.is_possible


def _label(
    group: Sequence[ServiceResult],
    events: Sequence[Event],
    names: Mapping[str, str],
    longest: int,
    of: Sequence[ServiceResult],
) -> str:
    """As many names as fit, or the number of the rows. of: all rows of the same sort."""
    kinds = {"addresses" if row.is_address else "Services" if row.takes_requests else "workloads" for row in group}
    many = kinds.pop() if len(kinds) == 1 else "rows"
    if len({_cells(row, events) for row in group}) > 1:
        text = f"{len(group)} {'more ' * (len(group) < len(of))}{many}, at worst"
        return text if len(text) <= longest else f"{len(group)} more, at worst"
    shown = [names[row.name] for row in group]
    for count in range(min(len(shown), MAX_NAMES), 0, -1):
        text = ", ".join(shown[:count]) + f" and {len(shown) - count} more" * (count < len(shown))
        if len(text) <= longest:
            return text
    if len(group) == len(of) > 1:
        return f"both {many}" if len(group) == 2 else f"all {len(group)} {many}"
    more = f" +{len(shown) - 1}" * (len(shown) > 1)
    return cut(shown[0], longest - len(more)) + more


def _pods(rows: Sequence[ServiceResult]) -> str:
    found = {"node" if row.pods is None else str(row.pods) for row in rows}
    return found.pop() if len(found) == 1 else ""


def cut(name: str, longest: int) -> str:
    """A long name without its middle. Hosts differ at their beginning, and objects at their end.

    >>> cut("VirtualService/kubeflow/profiles/accounts", 40)
    'VirtualService/.../profiles/accounts'
    >>> cut("accounts.production.example.com", 21)
    'accounts.produ...com'
    """
    if len(name) <= longest:
        return name
    first, *parts = name.split("/")
    whole_parts = ("/".join([first, "...", *parts[start:]]) for start in range(1, len(parts)))
    head = longest * 2 // 3 if "." in first else longest // 3
    without_middle = f"{name[:head].rstrip('.')}...{name[head + 3 - longest :].lstrip('.')}"
    return next((each for each in whole_parts if len(each) <= longest), without_middle)


def some_names(names: Sequence[str]) -> str:
    """The first few names, and the number of the others."""
    shown = list(names[:MAX_NAMES] if len(names) <= MAX_NAMES + 1 else names[: MAX_NAMES - 1])
    while len(shown) > 1 and len(", ".join(shown)) > MAX_NAMES_WIDTH:
        shown.pop()
    text = ", ".join(shown)
    return text if len(shown) == len(names) else f"{text} and {len(names) - len(shown)} more"


def names_of(rows: Sequence[ServiceResult]) -> dict[str, str]:
    """The names to show for rows. A host keeps its name."""
    addresses = {row.name: printable(row.name) for row in rows if Ref.named(row.name).kind == ADDRESS}
    return addresses | short_names(row.name for row in rows if row.name not in addresses)


def short_names(names: Iterable[str]) -> dict[str, str]:
    """The names to show: a Service without its kind, and a namespace only where the name alone means several."""
    parts = {name: name.split("/") for name in names}
    namesakes = Counter((each[0], each[-1]) for each in parts.values())
    found = {}
    for name, (kind, *namespace, last) in parts.items():
        shown = [*([] if kind == "Service" else [kind]), *(namespace if namesakes[kind, last] > 1 else []), last]
        found[name] = printable("/".join(shown))
    return found
