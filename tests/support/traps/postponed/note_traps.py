"""Small systems in which an action declared with `recomputes` notes what it sees on the way, if it acts early."""

from typing import Any, NewType

from support.traps.order_traps import Plant, plant
from support.traps.postponed.late_traps import passing_one
from support.traps.postponed.liveness_traps import it_rings, ringing_last
from support.traps.postponed.pause_traps import copying_with_a_note, while_time_passes

from clusterproof import Claims, Component, System, Table, Timer, claim, eventually_always, require, state, weak
from clusterproof.values import Latch


@eventually_always
def the_copy_is_right(p: Plant) -> Claims:
    """In the end, the copy is up to date."""
    yield claim(p.copy == p.x, "the copy is up to date")


WHILE_TIME_PASSES = while_time_passes(lambda p: p.copy == p.x)


def copied_after_a_note(*, prop: Any = None) -> System[Plant]:
    """The copy depends on a flag, and the property reads it only if the flag is set."""
    c = Component("c", fair=weak)

    @c.action(writes=("copy", "ready"), recomputes=("copy",))
    def follow(p: Plant) -> None:
        if p.x == 1:
            p.ready = True
        p.copy = p.x if p.ready else 0

    passing_one(c)
    return plant(c, prop=prop or while_time_passes(lambda p: not p.ready or p.copy == 0))


def copied_after_a_note_for_good() -> System[Plant]:
    """The same where runs end."""

    @eventually_always
    def no_copy(p: Plant) -> Claims:
        yield claim(not p.ready or p.copy == 0, "no copy")

    return copied_after_a_note(prop=no_copy)


def two_notes(*, prop: Any = WHILE_TIME_PASSES) -> System[Plant]:
    """The copy is another one only if two flags are set."""
    c = Component("c", fair=weak)

    @c.action(writes=("copy", "ready", "alarm"), recomputes=("copy",))
    def follow(p: Plant) -> None:
        if p.x == 1:
            p.ready = p.alarm = True
        p.copy = 9 if p.ready and p.alarm else p.x

    passing_one(c)
    return plant(c, prop=prop)


def two_notes_for_good() -> System[Plant]:
    """The same where runs end."""
    return two_notes(prop=the_copy_is_right)


def stops_after_a_note(*, prop: Any = WHILE_TIME_PASSES) -> System[Plant]:
    """The copy is corrected only as long as a flag is not set."""
    c = Component("c", fair=weak)

    @c.action(writes=("copy", "ready"), recomputes=("copy",))
    def follow(p: Plant) -> None:
        require(not p.ready)
        p.copy = p.x
        if p.x == 1:
            p.ready = True

    passing_one(c)
    return plant(c, prop=prop)


def stops_after_a_note_for_good() -> System[Plant]:
    """The same where runs end."""
    return stops_after_a_note(prop=the_copy_is_right)


# ---------------------------------------------------------------- actions that go on for ever after a note


def _ringing(c: Component, x: int) -> System[Plant]:
    """A plant whose dial passes 1 and whose clock strikes, if time ever passes. Then the dial is set."""
    passing_one(c)

    @c.action
    def strike(p: Plant) -> None:
        require(p.clock.due())
        p.clock = Timer()
        p.x = x
        p.alarm = True

    return plant(c, prop=it_rings)


def restless_before_the_end() -> System[Plant]:
    """After a note, an action goes on for ever while the dial is at 2. At the end it would rest."""
    c = Component("c", fair=weak)

    @c.action(writes=("copy", "ready"), recomputes=("copy",))
    def follow(p: Plant) -> None:
        if p.x == 1:
            p.ready = True
        p.copy = 3 - (p.copy or 0) if p.x == 2 and p.ready else p.x

    return _ringing(c, 3)


def restless_after_a_note_of_another() -> System[Plant]:
    """One action makes a note, and after this another one goes on for ever."""
    c = Component("c", fair=weak)
    copying_with_a_note(c)

    @c.action(writes=("y", "z"), recomputes=("z",))
    def blink(p: Plant) -> None:
        p.z = p.x
        if p.ready:
            p.y = 1 - p.y

    return _ringing(c, 2)


def two_that_follow_each_other() -> System[Plant]:
    """Two actions follow each other's notes for ever, after one of them saw the dial at 1."""
    c = Component("c", fair=weak)

    @c.action(writes=("copy", "y"), recomputes=("copy",))
    def one(p: Plant) -> None:
        p.copy = p.x
        p.y = 1 if p.x == 1 else (0, 2, 1)[p.z]

    @c.action(writes=("last", "z"), recomputes=("last",))
    def other(p: Plant) -> None:
        p.last = None
        p.z = p.y

    return _ringing(c, 2)


def waits_for_its_turn() -> System[Plant]:
    """After a note, an action goes on for ever, so that a step with last=True never gets its turn."""
    c = Component("c", fair=weak)

    @c.action(writes=("copy", "ready", "y"), recomputes=("copy",))
    def follow(p: Plant) -> None:
        p.copy = p.x
        if p.x == 1:
            p.ready = True
        if p.x == 2 and p.ready:
            p.y = 1 - p.y

    return ringing_last(c)


def hold_each_other_up(*, prop: Any = WHILE_TIME_PASSES) -> System[Plant]:
    """After a note, two copies follow each other. They are both 2 or, if one of them was 1 on the way, both 1."""
    c = Component("c", fair=weak)

    @c.action(writes=("copy", "ready"), recomputes=("copy",))
    def one(p: Plant) -> None:
        if p.x == 1:
            p.ready = True
        p.copy = p.z if p.x == 2 and p.ready else p.x

    @c.action(writes=("z",), recomputes=True)
    def other(p: Plant) -> None:
        p.z = p.copy or 0

    passing_one(c)
    return plant(c, prop=prop)


def hold_each_other_up_for_good() -> System[Plant]:
    """The same where runs end."""
    return hold_each_other_up(prop=the_copy_is_right)


# ---------------------------------------------------------------- a Latch that is True from the beginning


Item = NewType("Item", str)
A, B = map(Item, "ab")


@state
class Thing:
    """A thing, and whether it was ever seen."""

    copy: int = 0
    early: Latch = False
    seen: Latch = False
    marked: bool = False


@state
class Shop:
    """Some things, a dial and a clock."""

    things: Table[Item, Thing]
    x: int = 0
    clock: Timer = Timer(5)


def merged_with_one_that_was_seen() -> System[Shop]:
    """One thing was seen from the beginning, and is merged with another one that is seen only if that happens late."""
    c = Component("c", fair=weak)

    @c.action(writes=("things[i].copy", "things[i].early", "things[i].seen"), recomputes=("things[i].copy",))
    def report(s: Shop, i: Item) -> None:
        thing = require(s.things.get(i))
        thing.copy = s.x
        if s.x == 1:
            thing.early = True
        if s.x == 2 and not thing.early:
            thing.seen = True

    @c.action
    def go(s: Shop) -> None:
        require(s.x < 2)
        s.x += 1

    @c.action
    def mark(s: Shop, i: Item) -> None:
        require(s.x == 2 and s.clock.due())
        s.things[i].marked = True
        s.x = 3

    @eventually_always
    def marked_ones_were_seen(s: Shop) -> Claims:
        yield claim(all(thing.seen for thing in s.things.values() if thing.marked), "marked ones were seen")

    things = Table((A, B), {A: Thing(seen=True), B: Thing()})
    return System(Shop(things=things), components=[c], properties=[marked_ones_were_seen])


def never_deletes() -> System[Shop]:
    """The action creates what is missing, and never deletes what it created on the way."""
    c = Component("c", fair=weak)

    @c.action(writes=("things",), recomputes=True)
    def follow(s: Shop) -> None:
        if s.x == 1 and B not in s.things:
            s.things[B] = Thing()

    @c.action
    def go(s: Shop) -> None:
        require(s.x < 2)
        s.x += 1

    @eventually_always
    def only_one(s: Shop) -> Claims:
        yield claim(len(s.things) == 1, "only one")

    return System(Shop(things=Table((A, B), {A: Thing()})), components=[c], properties=[only_one])
