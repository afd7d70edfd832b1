"""The table of a drill: a row for each address and each Service, a column for each event that does harm."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

from clusterproof.checker.drill.model.events import Event
from clusterproof.checker.drill.model.outcome import Grade, Outcome, ServiceResult
from clusterproof.checker.drill.report.words import cell
from clusterproof.checker.render.escape import printable

MAX_LINES = 14
"""The number of rows that fit on a screen with the rest of the report. The worst rows are shown."""
MAX_ADDRESSES = 6
"""The limit on addresses among these rows."""
MAX_NAMES = 3
MAX_NAMES_WIDTH = 34
MAX_NAME_WIDTH = 40
GAP = 2
WIDTH = 100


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
    return outcome is not None and outcome.grade not in (Grade.OK, Grade.NOT_POSSIBLE) and not outcome.is_blip


def table_lines(rows: Sequence[ServiceResult], events: Sequence[Event], *, everything: bool) -> Iterator[str]:
    """The table. everything: a line for each row; otherwise equal rows are combined, and only the worst are shown."""
    names = names_of(rows)
    public = [row for row in rows if row.is_address]
    addresses = _lines(public, events, names, None if everything else MAX_ADDRESSES)
    room = None if everything else MAX_LINES - len(addresses)
    services = _lines([row for row in rows if not row.is_address], events, names, room, _needed(public))
    heads = [("", pods, *(event.heading[number] for event in events)) for number, pods in enumerate(("", "pods"))]
    lines = [*heads, *addresses, *([("",)] if addresses and services else ()), *services]
    first, _, *widths = (max(map(len, column)) + GAP for column in zip(*(x for x in lines if len(x) > 1), strict=True))
    for block in _blocks(events, widths, WIDTH + GAP - first - len("pods  ")):
        yield from [""] * bool(block.start)
        for name, *cells in lines:
            if cells:
                texts = "".join(f"{cells[1 + number]:<{widths[number]}}" for number in block)
                yield f"{name:<{first}}{cells[0]:>4}  {texts}".rstrip()
            else:
                yield name


def _blocks(events: Sequence[Event], widths: Sequence[int], room: int) -> list[range]:
    """The positions of the columns. The further events get a table of their own if one would be too wide."""
    basic = sum(not event.compared_with for event in events)
    is_split = sum(widths) > room and 0 < basic < len(events)
    return [range(basic), range(basic, len(events))] if is_split else [range(len(events))]


def _needed(addresses: Sequence[ServiceResult]) -> set[str]:
    """The Services whose outages reach an address, or may."""
    found = {name for row in addresses for name in (*row.services, *row.controllers)}
    cells = (each for row in addresses for each in row.outcomes.values())
    return found | {name for each in cells for name in (*each.fails_with, *each.may_fail_with)}


def _lines(
    rows: Sequence[ServiceResult],
    events: Sequence[Event],
    names: Mapping[str, str],
    max_lines: int | None,
    first: Collection[str] = (),
) -> list[tuple[str, ...]]:
    """The cells of each line, the worst first. A remark is a single cell.

    max_lines: None gives each row its own line.
    first: the rows whose outages users notice, which come before the others.
    """
    alike: dict[tuple[str, ...], list[ServiceResult]] = {}
    for row in sorted(rows, key=lambda row: row.name not in first):
        cells = (_pods(row), *(cell(row.outcomes[event.name]) for event in events))
        alike.setdefault((row.name if max_lines is None else "", *cells), []).append(row)

    def weight(row: ServiceResult) -> tuple[object, ...]:
        return row.name in first and any(each.is_outage for each in row.outcomes.values()), _harm(row, events)

    groups = sorted(alike.items(), key=lambda group: weight(group[1][0]), reverse=True)
    lines = [
        (some_names([names[row.name] for row in found], MAX_NAME_WIDTH), *key[1:]) for key, found in groups[:max_lines]
    ]
    left = sum(len(found) for _, found in groups[len(lines) :])
    return lines + [(f"and {left} more; -v shows all",)] * bool(left)


def _pods(row: ServiceResult) -> str:
    return "node" if row.pods is None else str(row.pods)


def _harm(row: ServiceResult, events: Sequence[Event]) -> tuple[tuple[int, float, float], ...]:
    badness = sorted((row.outcomes[event.name].badness for event in events), reverse=True)
    return tuple(badness)


def _cut(name: str, longest: int) -> str:
    """A long name without its middle. Hosts differ at their beginning, and objects at their end.

    >>> _cut("VirtualService/kubeflow/profiles/accounts", 40)
    'VirtualService/.../profiles/accounts'
    >>> _cut("accounts.production.example.com", 21)
    'accounts.produ....com'
    """
    if len(name) <= longest:
        return name
    first, *parts = name.split("/")
    whole_parts = ("/".join([first, "...", *parts[start:]]) for start in range(1, len(parts)))
    head = longest * 2 // 3 if "." in first else longest // 3
    return next((each for each in whole_parts if len(each) <= longest), f"{name[:head]}...{name[head + 3 - longest :]}")


def some_names(names: Sequence[str], longest: int = 253) -> str:
    """As many names as fit into the first column, each cut to a length, and the number of the others."""
    shown = list(names[:MAX_NAMES] if len(names) <= MAX_NAMES + 1 else names[: MAX_NAMES - 1])
    shown = [_cut(name, longest) for name in shown]
    while len(shown) > 1 and len(", ".join(shown)) > MAX_NAMES_WIDTH:
        shown.pop()
    text = ", ".join(shown)
    return text if len(shown) == len(names) else f"{text} and {len(names) - len(shown)} more"


def names_of(rows: Sequence[ServiceResult]) -> dict[str, str]:
    """The names to show for rows. An address keeps its name."""
    addresses = {row.name: printable(row.name) for row in rows if row.is_address}
    return addresses | short_names(row.name for row in rows if not row.is_address)


def short_names(names: Iterable[str]) -> dict[str, str]:
    """The names to show: a Service without its kind, and nothing with a namespace that all share."""
    parts = {name: name.split("/") for name in names}
    namespaces = {tuple(each[1:-1]) for each in parts.values()}
    found = {}
    for name, (kind, *namespace, last) in parts.items():
        shown = [*([] if kind == "Service" else [kind]), *(namespace if len(namespaces) > 1 else []), last]
        found[name] = printable("/".join(shown))
    return found
