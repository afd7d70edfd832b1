"""Random systems with actions that only report what others did, and some that merely claim this.

A seed determines the system. Reports follow dials and each other; some are latches, some count or make notes, and some
are written by a component that may be stopped. A list decides which names are free for new boxes.
"""

import random
from collections.abc import Callable
from typing import Any, NewType

from support.strategies.phased_systems import DIALS, Dial, are, named, random_property, spots, striking

from clusterproof import (
    Claims,
    Component,
    Map,
    Property,
    Serial,
    StepInfo,
    System,
    Table,
    Timer,
    always,
    claim,
    eventually_always,
    fresh,
    require,
    require_change,
    state,
    step,
    weak,
)

Name = NewType("Name", str)
NAMES = tuple(map(Name, "abc"))
REPORTS = ("copy", "second", "third")


@state
class Box:
    """A box, which may be a new one."""

    new: bool = False


@state
class Office:
    """Dials, a clock, reports about them, and boxes. The names of listed boxes are not free."""

    dials: Map[Dial, int]
    boxes: Table[Name, Box]
    copy: int = 0
    second: int = 0
    third: int = 0
    listed: frozenset[Name] = frozenset()
    note: int = 0
    revision: Serial = 0
    hour: int = 0
    clock: Timer = Timer(5)


def turning(draw: random.Random, number: int, reading: float = 0.04) -> Any:
    """Return a step that turns one or two dials, depending on another one and rarely on a report."""
    when, then, reads = spots(draw, 1), spots(draw, 2), draw.random() < reading

    def turn(o: Office) -> None:
        require(are(o, when) and not (reads and o.copy == 1))
        for dial, value in then.items():
            o.dials[dial] = value

    return named(turn, f"turn{number}", o=Office)


def source_of(draw: random.Random, own: str) -> Callable[[Office], int]:
    """Return what a report follows: a dial, or rarely another report, which may follow this one."""
    dial, other = draw.choice(DIALS), draw.choice(REPORTS)
    if other != own and draw.random() < 0.25:
        return lambda o: getattr(o, other)
    return lambda o: o.dials[dial]


def _reporting(draw: random.Random, field: str) -> tuple[Any, tuple[str, ...]]:
    """Return an action that writes a report, and the names of other fields that it writes."""
    one, two = source_of(draw, field), source_of(draw, field)
    kind = draw.choice(("", "", "", "", "both", "both", "latch", "note", "issue"))
    value = draw.randint(0, 2)

    def report(o: Office) -> None:
        if kind == "latch":
            require(one(o) == value)
        if kind == "note" and one(o) == value:
            o.note = 1
        new = one(o) if kind != "both" else (one(o) + two(o)) % 3
        setattr(o, field, new)
        if kind == "issue":
            require_change()
            o.revision = fresh

    return named(report, f"report_{field}", o=Office), {"note": ("note",), "issue": ("revision",)}.get(kind, ())


def _replacing(draw: random.Random, hands: Component, copier: Component) -> None:
    """Add actions that list the boxes, delete one, and add one."""
    when, gone, back = spots(draw, 1), spots(draw, 1), spots(draw, 1)

    @copier.action(writes=("listed",), recomputes=True)
    def enlist(o: Office) -> None:
        o.listed = frozenset(o.boxes) if are(o, when) else frozenset()

    @hands.action(fair=weak)
    def drop(o: Office, n: Name) -> None:
        require(are(o, gone) and n in o.boxes and not o.boxes[n].new)
        del o.boxes[n]

    @hands.action(fair=weak)
    def add(o: Office) -> None:
        require(are(o, back) and len(o.boxes) == 0)
        o.boxes.add(Box(new=True))


def about_reports(draw: random.Random, number: int) -> Property[Any]:
    """Return a property about a report, a box, or who acts when."""
    field, value, when = draw.choice(REPORTS), draw.randint(0, 2), spots(draw, 1)

    def in_the_end(o: Office) -> Claims:
        yield claim(getattr(o, field) != value, "the report is different")

    def only_at_times(o: Office) -> Claims:
        if getattr(o, field) == value:
            yield claim(not are(o, when), "the dials are different")

    def about_a_box(o: Office, n: Name) -> Claims:
        yield claim(n not in o.boxes or not o.boxes[n].new, "it is not new")

    def about_who(before: Office, after: Office, by: StepInfo) -> Claims:
        if by.action == f"report_{field}" and are(before, when):
            yield claim(value > 0, "nobody reports this")

    kind, function = draw.choice((
        (eventually_always, in_the_end), (eventually_always, in_the_end), (eventually_always, only_at_times),
        (always, about_a_box), (eventually_always, about_a_box), (step, about_who),
    ))  # fmt: skip
    function.__name__ = f"about_report{number}"
    return kind(function)


def system_of_seed(seed: int) -> System[Office]:
    """Return the system of a seed."""
    draw = random.Random(seed)
    hands = Component("hands", fair=weak)
    stop = spots(draw, 2)
    copier = Component("copier", fair=weak, runs_when=(lambda o: not are(o, stop)) if draw.random() < 0.2 else None)
    budgets: dict[Any, Any] = {}
    for number in range(draw.randint(3, 5)):
        turn, kind = turning(draw, number), draw.random()
        if kind < 0.1:
            budgets[hands.fault(turn)] = 1
        else:
            hands.action(urgent=kind < 0.9, fair=weak if kind < 0.95 else None)(turn)
    hands.action(striking(draw))
    for field in REPORTS[: draw.randint(2, 3)]:
        report, more = _reporting(draw, field)
        copier.action(writes=(field, *more), recomputes=(field,))(report)
    if draw.random() < 0.3:
        _replacing(draw, hands, copier)
    start = Office(
        dials=Map((dial, draw.randint(0, 1)) for dial in DIALS),
        boxes=Table(NAMES, {NAMES[0]: Box()}),
        listed=frozenset(draw.sample(NAMES, draw.randint(0, 1))),
    )
    properties = [(random_property if number < 4 else about_reports)(draw, number) for number in range(8)]
    return System(start, components=[hands, copier], properties=properties, budgets=budgets)
