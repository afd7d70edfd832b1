"""Small systems whose functions read or say something else under other names, of which merged states show only some."""

from collections.abc import Callable
from typing import Any, NewType

from clusterproof import (
    Claims,
    Component,
    Property,
    StepInfo,
    System,
    Table,
    Timer,
    always,
    claim,
    eventually_always,
    require,
    state,
    step,
    weak,
)
from clusterproof.equal_names import ignores_names

Item = NewType("Item", str)
A, B, C, D = map(Item, "abcd")


@state
class Thing:
    """A thing with a mark and a report."""

    marked: bool = False
    copy: int = 0


@state
class Shop:
    """Two things, a dial, an alarm and a clock."""

    things: Table[Item, Thing]
    x: int = 0
    alarm: bool = False
    clock: Timer = Timer(5)


def _shop(
    prop: Property[Any],
    *more: Component,
    act: Callable[[Component], None] = lambda _: None,
    items: tuple[Item, ...] = (A, B),
) -> System[Shop]:
    """Return a shop in which one thing is marked at 1, while all reports are 1, and nothing happens to the others."""
    c = Component("c", fair=weak)

    @c.action
    def mark(s: Shop, i: Item) -> None:
        require(s.x == 0)
        s.things[i].marked = True
        s.x = 1

    @c.action
    def go(s: Shop) -> None:
        require(s.x == 1)
        s.x = 2

    act(c)
    things = Table(items, {item: Thing() for item in items})
    return System(Shop(things=things), components=[c, *more], properties=[prop])


def _reporting(c: Component) -> None:
    @c.action(writes=("things[i].copy",), recomputes=True)
    def report(s: Shop, i: Item) -> None:
        s.things[i].copy = s.x % 2


def an_action_takes_the_first() -> System[Shop]:
    """An action takes the first thing that is marked or reported."""

    def act(c: Component) -> None:
        _reporting(c)

        @c.action
        def look(s: Shop) -> None:
            require(s.x == 2)
            first = next(i for i, thing in s.things.items() if thing.marked or thing.copy == 1)
            s.x = 3
            if not s.things[first].marked:
                s.alarm = True

    @always
    def no_alarm(s: Shop) -> Claims:
        yield claim(not s.alarm, "the alarm is off")

    return _shop(no_alarm, act=act)


def a_property_takes_the_first() -> System[Shop]:
    """The same in a property."""

    @always
    def the_first_is_marked(s: Shop) -> Claims:
        if s.x == 2:
            first = next(i for i, thing in s.things.items() if thing.marked or thing.copy == 1)
            yield claim(s.things[first].marked, "the first one is marked")

    return _shop(the_first_is_marked, act=_reporting)


def an_early_step_of_the_second() -> System[Shop]:
    """Only an early report of a marked thing that is not the first one breaks the rule."""

    @step
    def only_the_first(before: Shop, after: Shop, by: StepInfo) -> Claims:
        yield claim(before.x <= after.x, "the dial grows")
        if by.action == "report" and before.x == 1 and before.things[by.arguments[0]].marked:
            yield claim(by.arguments[0] == min(before.things), "only the first one reports at 1")

    return _shop(only_the_first, act=_reporting)


def an_early_step_of_the_third() -> System[Shop]:
    """Only an early report of the third of four things breaks the rule."""

    @step
    def not_the_third(before: Shop, after: Shop, by: StepInfo) -> Claims:
        yield claim(before.x <= after.x, "the dial grows")
        if by.action == "report" and before.x == 1 and before.things[by.arguments[0]].marked:
            yield claim(by.arguments[0] != sorted(before.things)[2], "the third one reports late")

    return _shop(not_the_third, act=_reporting, items=(A, B, C, D))


def the_first_one_stops() -> System[Shop]:
    """The first thing is reported only as long as it is marked."""

    def runs(s: Shop, i: Item) -> bool:
        return s.x < 2 or s.things[i].marked or i != min(s.things)

    reporter = Component("reporter", each=Item, fair=weak, runs_when=runs)
    _reporting(reporter)

    @eventually_always
    def all_are_zero(s: Shop) -> Claims:
        yield claim(sum(thing.copy for thing in s.things.values()) == 0, "all are 0")

    return _shop(all_are_zero, reporter)


def another_component_runs_for_the_first() -> System[Shop]:
    """An action ignores names, but its component runs only if the first marked or reported thing is not marked."""

    def runs(s: Shop) -> bool:
        if s.x != 2:
            return False
        first = next(i for i, thing in s.things.items() if thing.marked or thing.copy == 1)
        return not s.things[first].marked

    watcher = Component("watcher", fair=weak, runs_when=runs)

    @watcher.action
    @ignores_names
    def ring(s: Shop) -> None:
        s.x = 3
        s.alarm = True

    @always
    def no_alarm(s: Shop) -> Claims:
        yield claim(not s.alarm, "the alarm is off")

    return _shop(no_alarm, watcher, act=_reporting)


@state
class Entry:
    """A report about a number."""

    about: int = 0


@state
class Office:
    """Reports with names from a pool, a dial and a clock."""

    reports: Table[Item, Entry]
    x: int = 0
    clock: Timer = Timer(5)


def named_after_what_was_there() -> System[Office]:
    """A report gets the first free name, which depends on the reports before it."""
    c = Component("c", fair=weak)

    @c.action(writes=("reports",), recomputes=True)
    def sync(o: Office) -> None:
        wanted = {0: (), 1: (1,), 2: (1, 2), 3: (2,)}[o.x]
        there = []
        for i, report in list(o.reports.items()):
            if report.about in wanted and report.about not in there:
                there.append(report.about)
            else:
                del o.reports[i]
        for each in wanted:
            if each not in there:
                o.reports.add(Entry(about=each))

    @c.action
    def go(o: Office) -> None:
        require(o.x < 3)
        o.x += 1

    @eventually_always
    def a_is_there(o: Office) -> Claims:
        yield claim(A in o.reports, "a is there")

    return System(Office(reports=Table((A, B, C))), components=[c], properties=[a_is_there])
