"""Small systems in which a new object gets another name if an action declared with `recomputes` acts late."""

from collections.abc import Callable
from typing import Any, NewType

from clusterproof import (
    Claims,
    Component,
    Property,
    System,
    Table,
    Timer,
    Whenever,
    always,
    claim,
    leads_to,
    require,
    state,
    weak,
)

Item = NewType("Item", str)
A, B, C, D = map(Item, "abcd")


@state
class Thing:
    """A thing in a shop."""

    new: bool = False


@state
class Shop:
    """Things, a dial, an alarm, and a list of things; whatever is on the list keeps its name."""

    things: Table[Item, Thing]
    x: int = 0
    listed: frozenset[Item] = frozenset()
    alarm: bool = False
    clock: Timer = Timer(5)


@always
def no_alarm(s: Shop) -> Claims:
    """The alarm is off."""
    yield claim(not s.alarm, "the alarm is off")


def _replacing(
    listed_at: int,
    prop: Property[Any],
    *,
    listed: frozenset[Item] = frozenset(),
    more: Callable[[Component], None] = lambda _: None,
    items: tuple[Item, ...] = (A, B, C),
) -> System[Shop]:
    """Return a shop that replaces a thing by a new one. All things are on the list while the dial is at `listed_at`."""
    c = Component("c", fair=weak)

    @c.action(writes=("listed",), recomputes=True)
    def enlist(s: Shop) -> None:
        s.listed = frozenset(s.things) if s.x == listed_at else frozenset()

    @c.action
    def go(s: Shop) -> None:
        require(s.x < 2)
        s.x += 1

    @c.action
    def drop(s: Shop, i: Item) -> None:
        require(s.x == 2 and i in s.things)
        del s.things[i]
        s.x = 3

    @c.action
    def add(s: Shop) -> None:
        require(s.x == 3)
        s.things.add(Thing(new=True))
        s.x = 4

    more(c)
    return System(Shop(things=Table(items, {A: Thing()}), listed=listed), components=[c], properties=[prop])


def first_the_name_then_the_value() -> System[Shop]:
    """An action reads the list to find a free name, and then once more to decide something."""

    def more(c: Component) -> None:
        @c.action
        def extra(s: Shop) -> None:
            require(s.x == 2 and len(s.things) < 2)
            s.things.add(Thing(new=True))
            if len(s.listed) > 0:
                s.alarm = True

    return _replacing(1, no_alarm, more=more)


def about_one_name() -> System[Shop]:
    """All names are alike, except to the property."""

    @always
    def a_is_never_new(s: Shop) -> Claims:
        yield claim(A not in s.things or not s.things[A].new, "a is never new")

    return _replacing(0, a_is_never_new, listed=frozenset({A}))


def answered_by_a_namesake() -> System[Shop]:
    """A thing that was deleted is replaced only if the new one has the same name."""

    @leads_to
    def is_replaced(s: Shop, i: Item) -> Whenever:
        return Whenever(given=i in s.things and not s.things[i].new, then=i in s.things and s.things[i].new)

    return _replacing(1, is_replaced)


def one_name_is_special() -> System[Shop]:
    """Some names are alike, but an action is about one of the others."""

    def more(c: Component) -> None:
        @c.action
        def warn(s: Shop) -> None:
            require(s.x == 4 and A in s.things and s.things[A].new and not s.alarm)
            s.alarm = True

        @c.action
        def other(s: Shop) -> None:
            require(s.x == 0 and len(s.things) < 2)
            s.things.add(Thing(), among=(B, C))

    return _replacing(0, no_alarm, listed=frozenset({A}), more=more, items=(A, B, C, D))


def asked_about_one() -> System[Shop]:
    """Whichever thing is new, it may have any name, and somebody asks about one name only."""

    @always
    def is_never_new(s: Shop, i: Item) -> Claims:
        yield claim(i not in s.things or not s.things[i].new, "it is never new")

    return _replacing(0, is_never_new, listed=frozenset({A}))


def replaced_in_one_step(*, at_once: bool = True) -> System[Shop]:
    """A thing that is replaced is gone, unless the new one gets its name in the same step."""
    c = Component("c", fair=weak)

    @c.action(writes=("listed",), recomputes=True)
    def enlist(s: Shop) -> None:
        s.listed = frozenset(s.things) if s.x == 0 else frozenset()

    @c.action
    def go(s: Shop) -> None:
        require(s.x < 2 and s.clock.due())
        s.x += 1

    @c.action
    def replace(s: Shop, i: Item) -> None:
        require(s.x == 2 and i in s.things)
        del s.things[i]
        if at_once:
            s.things.add(Thing(new=True))
        s.x = 3

    @c.action
    def fill(s: Shop) -> None:
        require(s.x in (0, 5) and s.clock.due())
        s.things.add(Thing())
        s.x += 5

    @c.action
    def close(s: Shop, i: Item) -> None:
        require(s.x == 10 and i in s.things)
        del s.things[i]

    @leads_to
    def is_removed(s: Shop, i: Item) -> Whenever:
        return Whenever(given=i in s.things and not s.things[i].new, then=i not in s.things)

    return System(Shop(things=Table((A, B, C), {A: Thing()})), components=[c], properties=[is_removed])


def removed_with_its_name() -> System[Shop]:
    """No trap: nobody waits for a response about a thing that does not exist any more."""
    return replaced_in_one_step(at_once=False)
