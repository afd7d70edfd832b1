"""Small systems whose properties read a report only while time passes, when its writer should have come to rest."""

from collections.abc import Callable

from support.traps.order_traps import Plant, dials, plant
from support.traps.postponed.late_traps import copying_only_one, passing_one
from support.traps.recomputing_traps import copying

from clusterproof import Claims, Component, Property, StepInfo, System, claim, step, weak


def while_time_passes(says: Callable[[Plant], bool]) -> Property[Plant]:
    """A property about the moments in which nobody has anything to do."""

    @step
    def it_is_fine(before: Plant, after: Plant, by: StepInfo) -> Claims:
        if by.component == "clock":
            yield claim(says(before), "it is fine")

    return it_is_fine


def copying_with_a_note(c: Component) -> None:
    """Add an action that copies a dial, and notes if it has seen it at 1, which never happens if it acts last."""

    @c.action(writes=("copy", "ready"), recomputes=("copy",))
    def follow(p: Plant) -> None:
        p.copy = p.x
        if p.x == 1:
            p.ready = True


def up_to_date() -> System[Plant]:
    """No trap: the copy is up to date whenever time passes."""
    c = Component("c", fair=weak)
    copying(c)
    passing_one(c)
    return plant(c, prop=while_time_passes(lambda p: p.copy == p.x))


def stays_behind() -> System[Plant]:
    """The copy is written only while a dial is at 1, and nobody corrects it before time passes."""
    c = Component("c", fair=weak)
    copying_only_one(c)
    passing_one(c)
    return plant(c, prop=while_time_passes(lambda p: p.copy == 0))


def noted_on_the_way() -> System[Plant]:
    """Nobody should ever have seen a dial at 1."""
    c = Component("c", fair=weak)
    copying_with_a_note(c)
    passing_one(c)
    return plant(c, prop=while_time_passes(lambda p: p.copy == p.x and not p.ready))


def claims_after_a_note() -> System[Plant]:
    """The property has something to say only if a dial was seen at 1."""
    c = Component("c", fair=weak)
    copying_with_a_note(c)
    passing_one(c)

    @step
    def the_copy_is_right(before: Plant, after: Plant, by: StepInfo) -> Claims:
        if by.component == "clock" and before.ready:
            yield claim(before.copy == before.x, "the copy is right")

    return plant(c, prop=the_copy_is_right)


def another_clock() -> System[Plant]:
    """A component has the name of the clock, but does not wait until the copy is up to date."""
    c, clock = Component("c", fair=weak), Component("clock", fair=weak)
    copying(c)
    passing_one(c)
    dials(clock, "advance", {"x": 2, "y": 0}, {"y": 1})
    return plant(c, clock, prop=while_time_passes(lambda p: p.copy != 1))


def before_a_step_and_a_pause() -> System[Plant]:
    """The property also reads the copy when another action acts."""
    c = Component("c", fair=weak)
    copying(c)
    passing_one(c)

    @step
    def it_is_fine(before: Plant, after: Plant, by: StepInfo) -> Claims:
        if by.component == "clock" or by.action == "second":
            yield claim(before.copy != 1, "the copy is not 1")

    return plant(c, prop=it_is_fine)
