"""The answer about capacity: a sentence for each event, and a table with a row for each node."""

from collections.abc import Iterator, Sequence

from clusterproof.checker.render.escape import printable
from clusterproof.checker.render.shortages.text import amount_text
from clusterproof.checker.reports.terminal.layout import Terminal
from clusterproof.checker.results.capacity import Capacity, Fit, Loss
from clusterproof.groups import grouped
from clusterproof.wording import aligned, counted, some_of

COLUMN = 12
MAX_NAMES = 3
_RESULTS = {Fit.EVERY_ORDER: "fits in every order", Fit.TRIED_ORDERS: "fits in the orders tried"}


def capacity_sentence(capacity: Capacity) -> str:
    """It speaks only of room, so no later cell can contradict it."""
    worst, number = capacity.worst, len(capacity.losses)
    verb = "drained" if capacity.is_drain else "lost"
    if worst.fit is not Fit.NO:
        which = f"any one of {counted(number, capacity.unit)}" if number > 1 else worst.name
        how = "in every order" if worst.fit is Fit.EVERY_ORDER else "in the orders that were tried, which is no proof"
        return f"If {which} is {verb}, the pods that move fit {how}."
    if not (worst.without_room or worst.held):
        return f"If {worst.name} is {verb}, no other node is left for its pods."
    text = f"If {worst.name} is {verb}, placement rules allow no other node for {some_of(worst.held, MAX_NAMES)}."
    if worst.without_room:
        text = shortage_sentence(capacity, worst)
    if worst.added_by and not worst.held:
        return f"{text} All pods fit if {worst.added_by} adds {'nodes' if capacity.unit == 'zone' else 'a node'}."
    if capacity.is_drain:
        return f"{text} That is a failure only if it blocks the drain, or outlasts the uncordon."
    return text if capacity.is_asked else f"{text} To fail on that, add --event {capacity.event}."


def shortage_sentence(capacity: Capacity, loss: Loss) -> str:
    """Without a sum, another order may give each pod a node."""
    name = f"the zone {loss.name}" if capacity.unit == "zone" else loss.name
    number, names = len(loss.without_room), some_of(dict.fromkeys(loss.without_room), MAX_NAMES)
    verb = "may"
    if loss.is_proved_by_sum:
        verb = "does" if number == 1 else "do"
    return (
        f"If {name} is {'drained' if capacity.is_drain else 'lost'}, {counted(number, 'pod')} {verb} not fit ({names})."
    )


def capacity_lines(found: Sequence[Capacity], terminal: Terminal) -> Iterator[str]:
    """All sentences, and a table for the nodes and one for the zones."""
    with_table = [first for first, *_ in grouped((each.unit, each) for each in found).values()]
    for number, capacity in enumerate(found):
        sentences = [capacity_sentence(capacity), *(_about_waiting_pods(capacity) if capacity in with_table else ())]
        text = printable(terminal.names.sentence(" ".join(sentences)))
        yield from terminal.row("" if number else "CAPACITY", text, COLUMN)
    for capacity in (each for each in with_table if each.worst.left):
        yield ""
        rows = [[*map(printable, row)] for row in capacity_table(capacity)]
        yield from (f"  {line}" for line in aligned(rows))


def _about_waiting_pods(capacity: Capacity) -> Iterator[str]:
    names = dict.fromkeys(name for each in capacity.losses for name in each.waiting)
    if names and capacity.worst.left:
        yield f"This leaves out pods of {some_of(names, MAX_NAMES)}, which may wait for their {capacity.unit}."


def capacity_table(capacity: Capacity) -> list[tuple[str, ...]]:
    """The headings and the rows, the worst first."""
    losses = sorted(capacity.losses, key=lambda each: each.badness, reverse=True)
    then = ("CPU", "memory", "result")
    if capacity.unit == "zone":
        return [("zone", "nodes", *then), *((each.name, str(len(each.nodes)), *_outcome(each)) for each in losses)]
    return [("pool", "node", *then), *((each.pool or "-", each.name, *_outcome(each)) for each in losses)]


def _outcome(loss: Loss) -> tuple[str, str, str]:
    result = "needs a new node" if loss.added_by else _RESULTS.get(loss.fit, loss.fit.value)
    return _amount(loss, "cpu"), _amount(loss, "memory"), result


def _amount(loss: Loss, resource: str) -> str:
    if resource not in loss.left:
        return "-"
    amount = loss.left[resource]
    return f"{amount_text(resource, abs(amount))} {'missing' if amount < 0 else 'left'}"
