"""Small systems in which the moment matters at which an action declared with `recomputes` is taken."""

from collections.abc import Callable

from support.traps.order_traps import Box, Lane, Part, Plant, at_the_hour, dials, plant

from clusterproof import Claims, Component, System, Table, always, claim, require, state, weak


def copying(c: Component, source: Callable[[Plant], int | None] = lambda p: p.x) -> None:
    """Add an action that sets the copy to what follows from other fields."""

    def copy(p: Plant) -> None:
        p.copy = source(p)

    c.action(writes=("copy",), recomputes=True)(copy)


def read_while_behind() -> System[Plant]:
    """Another action may read a copy before it is up to date."""
    c = Component("c", fair=weak)
    copying(c)
    dials(c, "change", {"x": 0}, {"x": 1})
    dials(c, "look", {"x": 1, "copy": 0, "z": 0}, {"z": 1})
    at_the_hour(c, lambda p: p.z == 1)
    return plant(c)


def stopped_while_behind() -> System[Plant]:
    """The component that updates the copy may be stopped before it has seen a change."""
    c, copier = Component("c", fair=weak), Component("copier", fair=weak, runs_when=lambda p: p.z == 0)
    copying(copier)
    dials(c, "change", {"x": 0}, {"x": 1})
    dials(c, "stop", {"z": 0}, {"z": 1})
    at_the_hour(c, lambda p: p.copy == 0)
    return plant(copier, c)


def stopped_by_another_copy() -> System[Plant]:
    """A component that updates a copy is stopped by a field that is itself recomputed."""
    c, copier = Component("c", fair=weak), Component("copier", fair=weak, runs_when=lambda p: p.z == 0)
    copying(copier)

    @c.action(writes=("z",), recomputes=True)
    def stop(p: Plant) -> None:
        p.z = p.x

    dials(c, "change", {"x": 0}, {"x": 1})
    at_the_hour(c, lambda p: p.copy == 0)
    return plant(copier, c)


def copies_of_each_other() -> System[Plant]:
    """After a dial is turned, two copies follow each other and keep the values that they have at that moment."""
    c = Component("c", fair=weak)

    @c.action(writes=("y",), recomputes=True)
    def one(p: Plant) -> None:
        p.y = p.z if p.x == 1 else 1

    @c.action(writes=("z",), recomputes=True)
    def other(p: Plant) -> None:
        p.z = p.y if p.x == 1 else 0

    dials(c, "change", {"x": 0}, {"x": 1})
    at_the_hour(c, lambda p: p.y == 1)
    return plant(c, start={"y": 1})


def keeps_what_it_saw() -> System[Plant]:
    """An action that is declared to recompute changes nothing while there is nothing to copy."""
    c = Component("c", fair=weak)
    copying(c, lambda p: require(p.x or None))
    dials(c, "come", {"x": 0, "y": 0}, {"x": 1, "y": 1})
    dials(c, "go", {"x": 1, "y": 1}, {"x": 0, "y": 2})
    at_the_hour(c, lambda p: p.copy is None)
    return plant(c, start={"copy": None})


def notes_who_was_last() -> System[Plant]:
    """An action for each lane also records which lane was last, but only for a short time."""
    c, lanes = Component("c", fair=weak), Component("lanes", each=Lane, fair=weak)

    @lanes.action(writes=("lanes", "last"), recomputes=True)
    def follow(p: Plant, lane: Lane) -> None:
        require(p.lanes[lane] != p.x)
        p.lanes[lane] = p.x
        if p.y == 1:
            p.last = lane

    dials(c, "change", {"x": 0}, {"x": 1, "y": 1})
    dials(c, "calm", {"x": 1, "y": 1}, {"y": 0})
    at_the_hour(c, lambda p: p.last == Lane("left"))
    return plant(c, lanes)


def name_still_in_use() -> System[Plant]:
    """A new box gets the first free name, which depends on whether a reference to this name still exists."""
    c = Component("c", fair=weak)

    @c.action(writes=("favourite",), recomputes=True)
    def refer(s: Shelf) -> None:
        s.favourite = Part("a") if s.x == 1 else None

    @c.action
    def change(s: Shelf) -> None:
        require(s.x == 0)
        s.x = 1

    @c.action
    def add(s: Shelf) -> None:
        require(s.x == 1 and len(s.boxes) == 0)
        s.boxes.add(Box())

    @always
    def b_is_never_used(s: Shelf) -> Claims:
        yield claim(Part("b") not in s.boxes, "b is not used")

    start = Shelf(boxes=Table([Part("a"), Part("b")]))
    return System(start, components=[c], properties=[b_is_never_used])


@state
class Shelf:
    """Boxes, and a reference to one of them."""

    boxes: Table[Part, Box]
    favourite: Part | None = None
    x: int = 0
