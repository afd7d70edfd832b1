"""Every error message of the language for wrong use, in one golden file."""

import functools
import re
from collections.abc import Callable
from typing import Any, Literal, NewType

import attrs
import pytest
from support.systems.language import HOUSE, A, B, C, House, Id, Lamp, footprint, judged, system_of

from clusterproof import (
    Component,
    Map,
    Serial,
    SetOf,
    SpecError,
    System,
    Table,
    Timer,
    Whenever,
    always,
    choose,
    claim,
    evolve,
    fresh,
    leads_to,
    require,
    state,
    step,
)
from clusterproof.errors import UserCodeError
from clusterproof.runtime.compiled import Compiled

pytestmark = pytest.mark.slow

Colour = NewType("Colour", str)


@state
class Ticking:
    """A timer that may be None, which the clock would not see."""

    lease: Timer | None = None


@state
class Counted:
    """A serial number that may be None."""

    uid: Serial | None = None


@state
class Loose:
    """A Map that may be None."""

    rooms: Map[Id, int] | None = None


@state
class Split:
    """Two maps with the same id type, but with different ids."""

    some: Map[Id, int]
    more: Map[Id, int]


class Bare:
    """A class that is not a state class."""


def paint(c: House, colour: Colour) -> None:
    """Has a parameter without listed values."""


def count(c: House, n) -> None:
    """Has a parameter without a type."""


def visit(c: House, i: Id) -> None:
    """Has an id as parameter."""


def knock(c: House) -> None:
    """Does nothing."""


def stray(c: House, n: Literal[1], i: Id) -> None:
    """Has the lane as its second parameter."""


def acting(body: Callable[[Any], object]) -> Callable[[], object]:
    """Return a function that evaluates an action with this body."""

    def act(c: House) -> None:
        body(c)

    return lambda: footprint(act)


def judging(body: Callable[[Any], object]) -> Callable[[], object]:
    """Return a function that evaluates a property with this code before its claim."""

    def look(c: House) -> Any:
        body(c)
        yield claim(c.door, "the door is open")

    return lambda: judged(always(look))


def class_with(**members: Any) -> Callable[[], object]:
    """Return a function that makes a state class with these members."""
    return lambda: state(type("House", (), {"__annotations__": {"size": int}, "__module__": __name__, **members}))


def read_late() -> object:
    """Read a view after the evaluation has ended."""
    kept: list[Any] = []
    footprint(lambda c: kept.append(c.hall))
    return kept[0].size


def refuse_by_assertion(c: House) -> None:
    raise AssertionError


def compare(before: House, after: House) -> Any:
    yield claim(before == after, "nothing changes")


def lane_second() -> object:
    """Make a component with a lane for each id, whose action has the id as its second parameter."""
    keeper = Component("keeper", each=Id)
    keeper.action(stray)
    return Compiled(System(HOUSE, components=[keeper]))


def fault_without_budget() -> object:
    """Make a system with a fault that has no budget."""
    wind = Component("wind")
    wind.fault(knock)
    return System(HOUSE, components=[wind])


def compiled(*functions: Any, start: Any = HOUSE, **options: Any) -> Callable[[], object]:
    """Return a function that compiles a system with these actions."""
    return lambda: Compiled(system_of(*functions, start=start, **options)).initial_rows()


MISUSES: dict[str, Callable[[], object]] = {
    # --- actions
    "an action returns something": lambda: footprint(lambda c: 3),
    "require() of a number": acting(lambda c: require(c.hall.size)),
    "require() of a method": acting(lambda c: require(c.hall.is_like)),
    "choose() from a set without an order": acting(lambda c: choose({object(), 2})),
    "an initial function that assigns": lambda: System(lambda: setattr(HOUSE, "door", False)),
    "choose() outside an action": lambda: choose((1, 2)),
    "choose() from a number": acting(lambda c: choose(3)),  # type: ignore[call-overload]
    "choose() with several arguments": acting(lambda c: choose(1, 2)),  # type: ignore[call-arg]
    "an assertion": acting(refuse_by_assertion),
    "an action calls another one": acting(Component("x").action(knock)),
    "an exception of its own": acting(lambda c: 1 // c.hall.size),
    "fresh in a plain field": acting(lambda c: setattr(c, "owner", fresh)),
    "calculating with fresh": acting(lambda c: setattr(c.hall, "size", fresh + 1)),
    # --- reading and writing
    "an object that does not exist": acting(lambda c: c.lamps[C]),
    "an id that does not exist": acting(lambda c: c.rooms["zz"]),
    "None as an id": acting(lambda c: c.rooms[c.owner]),
    "no member of the universe": acting(lambda c: c.lit.add("zz")),
    "a field that does not exist": acting(lambda c: setattr(c.hall, "colour", 1)),
    "reading a field that does not exist": acting(lambda c: c.hall.colour),
    "appending to a tuple": acting(lambda c: ().append(c.door)),  # type: ignore[attr-defined]
    "removing from a SetOf": acting(lambda c: c.lit.pop()),
    "removing from a Map": acting(lambda c: c.rooms.pop(A)),
    "an id that no SetOf has": acting(lambda c: setattr(c, "lit", {"zz"})),
    "a list in a slot": acting(lambda c: setattr(c, "notes", [1])),
    "a generator in a slot": acting(lambda c: setattr(c, "notes", (i for i in c.lit))),
    "a list in the first state": compiled(knock, start=evolve(HOUSE, notes=[1])),
    "a Map hidden in a tuple": acting(lambda c: setattr(c, "notes", (c.rooms,))),
    "an object assigned to another place": acting(lambda c: setattr(c, "hall", c.lamps[A])),
    "an object of another class": acting(lambda c: setattr(c, "hall", HOUSE)),
    "a Map with other ids": acting(lambda c: setattr(c, "rooms", Map({A: 1}))),
    "a dict for a SetOf": acting(lambda c: setattr(c, "lit", {A: True})),
    "an object of the state that does not fit": acting(lambda c: setattr(c, "hall", c.rooms)),
    "assigning outside an action": lambda: HOUSE.rooms.__setitem__(A, 1),
    "changing a stored object": acting(lambda c: (setattr(c, "notes", (c.hall,)), setattr(c.hall, "size", 1))),
    "changing a new object": acting(lambda c: setattr(Lamp(), "size", 1)),
    "lru_cache over the state": acting(functools.lru_cache(bool)),
    "a view kept in a global": read_late,
    "an id of another pool": acting(lambda c: c.lamps.add(Lamp(), among=("zz",))),
    "part of a pool as a set": acting(lambda c: c.lamps.add(Lamp(), among={A})),
    # --- state classes
    "cached_property": class_with(size=functools.cached_property(len)),
    "a mutable default": class_with(size=[]),
    "a converter": class_with(size=attrs.field(converter=int)),
    "an equality of its own": class_with(__eq__=lambda self, other: True),
    "a check after construction": class_with(__attrs_post_init__=lambda self: None),
    "a timer that may be missing": compiled(knock, start=Ticking()),
    "a serial that may be missing": compiled(knock, start=Counted()),
    "a Map that may be missing": compiled(knock, start=Loose()),
    "a dict for a Map in the first state": compiled(knock, start=evolve(HOUSE, rooms={A: 1})),
    "a Table without ids": lambda: Table({A: Lamp()}),
    "a class as the first state": compiled(knock, start=House),
    "a dict as the first state": compiled(knock, start={"door": True}),
    "a class that is not decorated": compiled(knock, start=Bare()),
    "an id twice": lambda: Table((A, B, A)),
    "a member outside": lambda: SetOf((A,), (B,)),
    "evolve() with a misspelt field": lambda: evolve(HOUSE, dor=1),
    "a timer of half a second": lambda: Timer(0.5),  # type: ignore[arg-type]
    # --- properties
    "a property that assigns": judging(lambda c: setattr(c, "door", False)),
    "a property that requires": judging(lambda c: require(False)),
    "a property that returns a bool": lambda: judged(always(lambda c: c.door)),
    "a property that yields a bool": lambda: judged(always(lambda c: iter([c.door]))),
    "a claim that guesses": judging(lambda c: claim(c.owner, "somebody owns it")),
    "a claim that blames an object": judging(lambda c: claim(c.door, "it is open", c.hall)),
    "a leads_to without Whenever": lambda: judged(leads_to(lambda c: True)),
    "a Whenever that guesses": judging(lambda c: Whenever(given=True, then=c.owner)),
    "a step property with one state": lambda: step(lambda before: iter(())).parameters,
    "an always property with two states": lambda: Compiled(System(HOUSE)).property_instances(always(compare)),
    "a property without decorator": lambda: System(HOUSE, properties=[knock]),
    # --- systems
    "a parameter without values": compiled(paint),
    "a parameter without type": compiled(count),
    "an id type with two universes": compiled(visit, start=Split(some=Map({A: 1}), more=Map({B: 1}))),
    "the lane comes second": lane_second,
    "a domain in a set": compiled(paint, domains={Colour: {"red"}}),
    "a fault without budget": fault_without_budget,
    "a budget for a stranger": lambda: System(HOUSE, budgets={Component("x").action(knock): 1}),
    "a component twice": lambda: System(HOUSE, components=[Component("x")], budgets={Component("x").action(knock): 1}),
    "an action twice": compiled(knock, knock),
    "two components of one name": lambda: System(HOUSE, components=[Component("x"), Component("x")]),
    "a component without a list": lambda: System(HOUSE, components=Component("x")),  # type: ignore[arg-type]
    "an action as a component": lambda: System(HOUSE, components=[Component("x").action(knock)]),  # type: ignore[list-item]
    "fairness as text": lambda: Component("x", fair="weak"),  # type: ignore[arg-type]
    "an unknown timing": lambda: System(HOUSE, timing="fast"),  # type: ignore[arg-type]
    "deadlock=True": lambda: System(HOUSE, deadlock=True),  # type: ignore[arg-type]
    "a budget by name": lambda: System(HOUSE, budgets={"knock": 1}),  # type: ignore[dict-item]
    "a domain by name": lambda: System(HOUSE, domains={"colour": ["red"]}),
    "a domain of one value": lambda: System(HOUSE, domains={int: 3}),  # type: ignore[dict-item]
    "nowhere to start": lambda: Compiled(System([])),
}


def message(misuse: Callable[[], object]) -> str:
    """Return the error message, without the number of its line."""
    with pytest.raises((SpecError, UserCodeError)) as caught:
        misuse()
    return re.sub(r"\.py:\d+$", ".py:N", str(caught.value))


def test_every_misuse_is_taught(snapshot: Callable[[str, str], None]):
    """Each message says what was wrong, and below it what to write instead."""
    page = "\n\n".join(f"# {what}\n{message(misuse)}" for what, misuse in MISUSES.items())

    snapshot("misuse.txt", page + "\n")


def test_messages_fit_a_screen():
    """No message has more than three lines or more than 140 characters in a line, and none ends with a full stop."""
    for what, misuse in MISUSES.items():
        lines = message(misuse).splitlines()

        assert len(lines) <= 3, what
        assert max(map(len, lines)) <= 140, what
        assert not lines[-1].endswith("."), what
