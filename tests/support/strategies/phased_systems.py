"""Random systems in which functions read more slots at some hours, and small steps interleave in many orders.

A seed determines the system. Guarded steps turn a few dials. The hour, which only the clock changes, decides which
steps read additional dials, and resets some dials.
"""

import random
from collections.abc import Callable
from typing import Any, NewType

from clusterproof import (
    Claims,
    Component,
    Map,
    Property,
    StepInfo,
    System,
    Timer,
    Whenever,
    always,
    always_eventually,
    choose,
    claim,
    eventually_always,
    leads_to,
    reachable,
    require,
    state,
    step,
    strong,
    unbounded,
    weak,
)

Dial = NewType("Dial", int)
DIALS = tuple(map(Dial, range(4)))
HOURS = 2


@state
class Hall:
    """Dials from 0 to 2, a copy of a dial, and a clock."""

    dials: Map[Dial, int]
    copy: int = 0
    hour: int = 0
    clock: Timer = Timer(5)


Spots = dict[Dial, int]
"""The positions of some dials."""


def spots(draw: random.Random, most: int) -> Spots:
    return {dial: draw.choice((0, 0, 1, 1, 2)) for dial in draw.sample(DIALS, draw.randint(1, most))}


def are(h: Hall, spots: Spots) -> bool:
    return all(h.dials[dial] == value for dial, value in spots.items())


def named(function: Any, name: str, **types: Any) -> Any:
    function.__name__, function.__annotations__ = name, types
    return function


def _turning(draw: random.Random, number: int) -> Any:
    """Return a step that turns dials; at one of the hours it also reads other dials."""
    when, besides, hour = spots(draw, 2), spots(draw, 1), draw.randint(0, HOURS)
    then, options = spots(draw, 2), draw.choice((1, 1, 1, 1, 2))
    reads_copy = draw.random() < 0.15

    def turn(h: Hall) -> None:
        require(are(h, when))
        if h.hour == hour:
            require(not are(h, besides))
        if reads_copy:
            require(h.copy == 0)
        for dial, value in then.items():
            h.dials[dial] = (value + choose(range(options))) % 3 if options > 1 else value

    return named(turn, f"turn{number}", h=Hall)


def striking(draw: random.Random) -> Any:
    resets = spots(draw, 3)

    def strike(h: Hall) -> None:
        require(h.clock.due())
        h.hour += 1
        h.clock = Timer(5) if h.hour < HOURS else Timer()
        for dial, value in resets.items():
            h.dials[dial] = value

    return named(strike, "strike", h=Hall)


def _copying(draw: random.Random) -> Any:
    source, other = draw.sample(DIALS, 2)

    def follow(h: Hall) -> None:
        h.copy = h.dials[source] if h.dials[other] != 1 else 1

    return named(follow, "follow", h=Hall)


def random_property(draw: random.Random, number: int) -> Property[Any]:
    """Return a property of any kind, about two or three dials."""
    bad, then = spots(draw, 3), spots(draw, 2)
    who, by_copy = f"turn{draw.randint(0, 4)}", draw.random() < 0.2

    def holds(h: Hall) -> bool:
        return not are(h, bad) or (by_copy and h.copy == 1)

    def of_states(h: Hall) -> Claims:
        yield claim(holds(h), "it holds")

    def of_steps(before: Hall, after: Hall) -> Claims:
        if not holds(before):
            yield claim(not are(after, then), "it is left in another way")

    def of_someone(before: Hall, after: Hall, by: StepInfo) -> Claims:
        if by.action == who:
            yield claim(holds(before) or not are(after, then), "not in this way")

    def whenever(h: Hall) -> Whenever:
        return Whenever(given=not holds(h), then=are(h, then))

    kinds: tuple[tuple[Callable[..., Any], Any, dict[str, Any]], ...] = (
        (always, of_states, {"h": Hall, "return": Claims}),
        (reachable, of_states, {"h": Hall, "return": Claims}),
        (eventually_always, of_states, {"h": Hall, "return": Claims}),
        (always_eventually, of_states, {"h": Hall, "return": Claims}),
        (step, of_steps, {"before": Hall, "after": Hall, "return": Claims}),
        (step, of_someone, {"before": Hall, "after": Hall, "by": StepInfo, "return": Claims}),
        (leads_to, whenever, {"h": Hall, "return": Whenever}),
    )
    kind, function, types = draw.choice((*kinds, kinds[0], kinds[0]))
    return kind(named(function, f"property{number}", **types))


def system_of_seed(seed: int) -> System[Hall]:
    """Return the system of a seed."""
    draw = random.Random(seed)
    hands = Component("hands", runs_when=(lambda h: h.dials[DIALS[0]] != 2) if draw.random() < 0.2 else None)
    copier = Component(
        "copier", fair=weak, runs_when=(lambda h: h.dials[DIALS[1]] != 2) if draw.random() < 0.3 else None
    )
    budgets: dict[Any, Any] = {}
    for number in range(draw.randint(3, 6)):
        kind, turn = draw.choice(("", "", "", "", "", "", "fault", "user", "strong", "nobody")), _turning(draw, number)
        if kind == "fault":
            budgets[hands.fault(turn)] = draw.choice((1, 2, unbounded))
        else:
            fair = {"strong": strong, "nobody": None}.get(kind, weak)
            hands.action(fair=fair, urgent=kind != "user")(turn)
    hands.action(fair=weak)(striking(draw))
    if draw.random() < 0.5:
        copier.action(writes=("copy",), recomputes=draw.random() < 0.7)(_copying(draw))
    return System(
        Hall(dials=Map((dial, draw.randint(0, 1)) for dial in DIALS)),
        components=[each for each in (hands, copier) if each.actions],
        properties=[random_property(draw, number) for number in range(6)],
        budgets=budgets,
        timing="timed" if draw.random() < 0.85 else "untimed",
    )
