"""Small systems in which serial numbers tell whether an action declared with `recomputes` acted late."""

from typing import Any

from support.traps.order_traps import Part, Plant, at_the_hour, no_alarm, plant
from support.traps.postponed.late_traps import passing_one
from support.traps.recomputing_traps import copying

from clusterproof import (
    Claims,
    Component,
    Serial,
    System,
    Timer,
    always,
    claim,
    fresh,
    require,
    require_change,
    state,
    step,
    weak,
)


@state
class Letter:
    """A dial, its copy, and a stamp that may be missing."""

    x: int = 0
    copy: int = 0
    stamp: Serial = None
    clock: Timer = Timer(5)


def stamped_or_not() -> System[Letter]:
    """Nobody can compare the stamp with another one, but everybody can see whether there is one."""
    c = Component("c", fair=weak)

    @c.action(writes=("copy", "stamp"), recomputes=("copy",))
    def follow(p: Letter) -> None:
        p.copy = p.x
        require_change()
        if p.x == 1:
            p.stamp = fresh

    @c.action
    def go(p: Letter) -> None:
        require(p.x < 2)
        p.x += 1

    @c.action
    def look(p: Letter) -> None:
        require(p.x == 2 and p.stamp is not None)
        p.x = 3

    @always
    def below_three(p: Letter) -> Claims:
        yield claim(p.x < 3, "the dial stays below 3")

    return System(Letter(), components=[c], properties=[below_three])


def counts_the_copies() -> System[Plant]:
    """Somebody who holds a revision notices whether the copy was written before or after that."""
    c = Component("c", fair=weak)

    @c.action(writes=("copy", "revision"), recomputes=("copy",))
    def follow(p: Plant) -> None:
        p.copy = min(p.x, 1)
        require_change()
        p.revision = fresh

    passing_one(c)

    @c.action
    def hold(p: Plant) -> None:
        require(p.x == 1 and p.seen is None)
        p.seen = p.revision

    at_the_hour(c, lambda p: p.x == 2 and p.seen is not None and p.seen == p.revision)
    return plant(c)


def one_of_two_numbers() -> System[Plant]:
    """A step issues one of two serial numbers only if it comes early; later it issues both."""
    c = Component("c", fair=weak)

    @c.action(writes=("copy", "revision", "boxes.label"), recomputes=("copy",))
    def follow(p: Plant) -> None:
        p.copy = p.x
        require_change()
        p.revision = fresh
        if p.x == 2:
            p.boxes[Part("a")].label = fresh

    passing_one(c)

    @step
    def both_or_none(before: Plant, after: Plant) -> Claims:
        box = Part("a")
        same = before.revision == after.revision, before.boxes[box].label == after.boxes[box].label
        yield claim(same[0] == same[1], "both numbers are issued, or none")

    return plant(c, prop=both_or_none, boxes=("a",))


@state
class Desk:
    """A dial, three copies, and a number for each that was issued when it changed."""

    x: int = 0
    one: int = 0
    two: int = 0
    three: int = 0
    a: Serial = 0
    b: Serial = 0
    c: Serial = 0
    clock: Timer = Timer(5)


def two_of_three_numbers() -> System[Desk]:
    """A step issues two of three numbers if it comes early, and all of them if it comes last."""
    c = Component("c", fair=weak)

    @c.action(writes=("one", "two", "three", "a", "b", "c"), recomputes=("one", "two", "three"))
    def follow(d: Desk) -> None:
        d.one, d.two, d.three = min(d.x, 1), min(d.x, 1), d.x // 2
        require_change()
        d.a = d.b = fresh
        if d.x == 2:
            d.c = fresh

    @c.action
    def go(d: Desk) -> None:
        require(d.x < 2)
        d.x += 1

    @step
    def one_or_all(before: Desk, after: Desk) -> Claims:
        new = (before.a != after.a) + (before.b != after.b) + (before.c != after.c)
        yield claim(new != 2, "one or all")

    return System(Desk(), components=[c], properties=[one_or_all])


# ---------------------------------------------------------------- numbers that are taken back


@always
def numbered(p: Plant) -> Claims:
    """There is a revision."""
    yield claim(p.revision is not None, "there is a revision")


@step
def stays_numbered(before: Plant, after: Plant) -> Claims:
    """No step takes the revision back."""
    yield claim(before.x <= after.x and after.revision is not None, "there is a revision")


def taken_back_on_the_way(prop: Any = numbered) -> System[Plant]:
    """There is no revision while a dial is at 1."""
    c = Component("c", fair=weak)

    @c.action(writes=("copy", "revision"), recomputes=("copy",))
    def follow(p: Plant) -> None:
        p.copy = p.x
        require_change()
        p.revision = None if p.x == 1 else fresh

    passing_one(c)
    return plant(c, prop=prop)


def a_step_takes_it_back_on_the_way() -> System[Plant]:
    """The same for a property of steps."""
    return taken_back_on_the_way(stays_numbered)


def taken_back_by_the_second(prop: Any = no_alarm) -> System[Plant]:
    """There is no revision if the second report is written before the first."""
    c = Component("c", fair=weak)
    copying(c)

    @c.action(writes=("z", "revision"), recomputes=("z",))
    def follow(p: Plant) -> None:
        p.z = p.x
        require_change()
        p.revision = None if p.copy != p.x else fresh

    if prop is no_alarm:

        @c.action
        def look(p: Plant) -> None:
            require(p.revision is None)
            p.alarm = True

    passing_one(c)
    return plant(c, prop=prop)


def a_step_takes_it_back() -> System[Plant]:
    """The same for a property of steps, and nobody else looks."""
    return taken_back_by_the_second(stays_numbered)
