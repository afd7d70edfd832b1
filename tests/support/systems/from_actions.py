"""A small state with fields of every kind, and systems made from given actions."""

from collections.abc import Callable, Sequence
from typing import Any, NewType

from clusterproof import (
    Claims,
    Component,
    HeldSerial,
    Serial,
    SetOf,
    System,
    Table,
    Timer,
    always,
    claim,
    require,
    state,
)

Id = NewType("Id", str)

SomeId = NewType("SomeId", Id)
"""A subset of the ids, defined by a domain."""


@state
class Thing:
    """An object of a pool."""

    old: bool = False


@state
class Plant:
    """The state. Properties are about `goal`."""

    goal: int = 0
    other: int = 0
    third: int = 0
    timer: Timer = Timer()
    alarm: Timer = Timer()
    number: Serial = 0
    last: Serial = 0
    held: HeldSerial = None
    things: Table[Id, Thing] = Table(())
    marked: SetOf[Id] = SetOf(())


Function = Callable[[Plant], None]


@always
def below_two(p: Plant) -> Claims:
    """The goal stays below two."""
    yield claim(p.goal < 2, "the goal is below two")


def planted(functions: Sequence[Function | tuple[Function, dict[str, Any]]], **options: Any) -> System[Plant]:
    """Return a system of these actions; options are those of a System, and `start` is its first state."""
    component = Component("c")
    budgets = {}
    for given in functions:
        function, how = given if isinstance(given, tuple) else (given, {})
        budget = how.pop("budget", None)
        action: Any = component.fault(function) if how.pop("fault", False) else component.action(**how)(function)
        if budget is not None:
            budgets[action] = budget
    start = options.pop("start", Plant())
    return System(start, components=[component], budgets=budgets, **options)


def rise(p: Plant) -> None:
    """Change the goal from zero to one."""
    require(p.goal == 0)
    p.goal = 1
