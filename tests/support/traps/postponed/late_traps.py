"""Small systems in which others notice that an action declared with `recomputes` acted late."""

import attrs
from support.traps.order_traps import Plant, at_the_hour, dials, no_alarm, plant
from support.traps.recomputing_traps import copying

from clusterproof import (
    Claims,
    Component,
    StepInfo,
    System,
    Timer,
    always,
    claim,
    reachable,
    require,
    state,
    step,
    weak,
)


@reachable
def y_is_one(p: Plant) -> Claims:
    """A dial can be at 1."""
    yield claim(p.y == 1, "the dial is at 1")


def passing_one(c: Component) -> None:
    """Add two steps by which a dial passes 1 on its way to 2. What acts last never sees it at 1."""
    dials(c, "first", {"x": 0}, {"x": 1})
    dials(c, "second", {"x": 1}, {"x": 2})


def copying_only_one(c: Component) -> None:
    """Add an action that sets the copy to 1 while a dial is at 1, and never corrects it."""

    @c.action(writes=("copy",), recomputes=True)
    def follow(p: Plant) -> None:
        require(p.x == 1)
        p.copy = 1


def read_by_another() -> System[Plant]:
    """Another action sees the copy of a dial that has already moved on."""
    c = Component("c", fair=weak)
    copying(c)
    passing_one(c)
    dials(c, "look", {"copy": 1}, {"alarm": True})
    return plant(c)


def written_by_another() -> System[Plant]:
    """An action that resets the copy without looking at it acts only if the copy was something else."""
    c = Component("c", fair=weak)
    copying(c, lambda p: p.x % 2)
    passing_one(c)

    @c.action
    def reset(p: Plant) -> None:
        require(p.x == 2)
        p.copy = 0

    @step
    def nobody_resets(before: Plant, after: Plant, by: StepInfo) -> Claims:
        yield claim(by.action != "reset", "nobody resets")

    return plant(c, prop=nobody_resets)


def written_in_time() -> System[Plant]:
    """The clock stops when it is time to reset the copy, unless the copy needs no reset."""
    c = Component("c", fair=weak)

    @c.action(writes=("copy",), recomputes=True)
    def follow(p: Plant) -> None:
        require(p.x < 2)
        p.copy = p.x

    passing_one(c)

    @c.action(within_seconds=2)
    def reset(p: Plant) -> None:
        require(p.x == 2)
        p.copy = 0

    @always
    def never_three(p: Plant) -> Claims:
        yield claim(p.clock != Timer(3), "the clock never shows 3 seconds")

    return plant(c, prop=never_three)


def never_at_rest() -> System[Plant]:
    """Two copies of each other stay at 0, but follow each other for ever if both act only at the end."""
    c = Component("c", fair=weak)

    @c.action(writes=("y",), recomputes=True)
    def one(p: Plant) -> None:
        p.y = 0 if p.x == 1 else (0, 2, 1)[p.z]

    @c.action(writes=("z",), recomputes=True)
    def other(p: Plant) -> None:
        p.z = p.y

    passing_one(c)
    at_the_hour(c, lambda _: True)
    return plant(c, start={"y": 1, "z": 1})


@state
class Kitchen:
    """A dial and two clocks."""

    x: int = 0
    clock: Timer = Timer(5)
    other: Timer = Timer()


def starts_a_clock() -> System[Kitchen]:
    """Nobody looks at a clock that was started early, but time stops when it is due."""
    c = Component("c", fair=weak)

    @c.action(writes=("other",), recomputes=True)
    def start(k: Kitchen) -> None:
        require(k.x == 1)
        k.other = Timer(2)

    @c.action
    def go(k: Kitchen) -> None:
        require(k.x < 2)
        k.x += 1

    @always
    def never_three(k: Kitchen) -> Claims:
        yield claim(k.clock != Timer(3), "the clock never shows 3 seconds")

    return System(Kitchen(), components=[c], properties=[never_three])


def stops_in_sight() -> System[Plant]:
    """The search goes on only where the copy is up to date."""
    c = Component("c", fair=weak)
    copying(c, lambda p: min(p.x or 0, 1))
    passing_one(c)
    at_the_hour(c, lambda p: p.x == 2)

    @always
    def in_sight(p: Plant) -> Claims:
        yield claim(p.x < 2 or p.copy == 1, "it is in sight")

    return plant(c, constraint=in_sight)


def needed_only_early() -> System[Plant]:
    """The property needs an action that never happens if it waits."""
    c = Component("c", fair=weak)
    copying_only_one(c)
    passing_one(c)

    @always(needs=["follow"])
    def below_three(p: Plant) -> Claims:
        yield claim(p.x < 3, "the dial stays below 3")

    return plant(c, prop=below_three)


def shown_after_an_hour() -> System[Plant]:
    """The shortest way to what is reachable contains a copy, because time must pass."""
    c = Component("c", fair=weak)
    copying(c)
    dials(c, "first", {"x": 0}, {"x": 1})

    @c.action
    def strike(p: Plant) -> None:
        require(p.clock.due())
        p.clock = Timer()
        p.y = 1

    return attrs.evolve(plant(c), properties=[y_is_one, no_alarm])  # the search goes on for the second one


def waits_for_a_copy() -> System[Plant]:
    """Another action waits until nothing else is urgent, not even copying."""
    c = Component("c", fair=weak)
    copying(c)
    dials(c, "first", {"x": 0}, {"x": 1})
    dials(c, "late", {"x": 1, "y": 0}, {"y": 1}, last=True)
    return attrs.evolve(plant(c), properties=[y_is_one, no_alarm])  # the search goes on for the second one


# ---------------------------------------------------------------- what properties of steps notice


def only_in_between() -> System[Plant]:
    """The property looks at the copy only while a dial is at 1, when the copy is not yet written."""
    c = Component("c", fair=weak)
    copying(c)
    passing_one(c)

    @step
    def the_copy_stays(before: Plant, after: Plant) -> Claims:
        yield claim(before.x <= after.x, "the dial grows")
        if before.x == after.x == 1:
            yield claim(after.copy == 0, "the copy stays")

    return plant(c, prop=the_copy_stays)


def who_acts_early() -> System[Plant]:
    """The property reads no copy, but forbids that anybody copies while a dial is at 1."""
    c = Component("c", fair=weak)
    copying(c)
    passing_one(c)

    @step
    def nobody_copies_one(before: Plant, after: Plant, by: StepInfo) -> Claims:
        yield claim(by.action != "copy" or before.x != 1, "nobody copies 1")

    return plant(c, prop=nobody_copies_one)


def speaks_in_between() -> System[Plant]:
    """The property says something only about steps that come early."""
    c = Component("c", fair=weak)
    copying(c)
    passing_one(c)

    @step
    def the_dial_stays(before: Plant, after: Plant, by: StepInfo) -> Claims:
        if by.action == "copy" and before.x == 1:
            yield claim(after.x == 1, "the dial stays")

    return plant(c, prop=the_dial_stays)


def fails_in_between() -> System[Plant]:
    """The property raises an exception for a step that no order of steps contains."""
    c = Component("c", fair=weak)
    copying(c)
    passing_one(c)

    @step
    def can_be_divided(before: Plant, after: Plant, by: StepInfo) -> Claims:
        yield claim(before.x <= after.x, "the dial grows")
        if by.action == "copy" and before.x < 2:
            yield claim(2 // ((before.copy or 0) + (after.copy or 0)) > 0, "it can be divided")

    return plant(c, prop=can_be_divided)
