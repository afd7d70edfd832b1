"""Statements are traced wherever they may enter code that their source does not show, and only there."""

import copy
import copyreg
import enum
import functools
import sys
import weakref
from collections.abc import Callable
from typing import Any, NamedTuple

import pytest
from quality.test_false_statements import system_of
from support.harness.cuts import cutting_early

from clusterproof import Claims, Map, always, claim, field, state
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.runtime.tracing import Tracer

CELL = [0]


def exchange(number: int) -> int:
    """Keep a number, and return the one before. No action names this function."""
    CELL[0], number = number, CELL[0]
    return number


dispatched = functools.singledispatch(abs)
dispatched.register(int, exchange)


class Desk(NamedTuple):
    """A plain value with a method."""

    def swap(self, number: int) -> int:
        return exchange(number)


class Door(enum.Enum):
    """An id with a method."""

    FRONT = 1

    def swap(self, number: int) -> int:
        return exchange(number)


class Parcel(NamedTuple):
    """`copy` makes a number of it."""

    number: int


@state
class Note:
    """Its validator passes the number on."""

    number: int = field(validator=lambda note, _, number: object.__setattr__(note, "number", exchange(number)))


@state
class Office:
    """Its types do not say what it holds."""

    source: int = 0
    target: int = 0
    held: Any = None


@state
class Hall(Office):
    """Its ids are the only objects with code."""

    doors: Map[Any, int] = Map({Door.FRONT: 0})


def count_up(s: Office) -> None:
    s.source = min(s.source + 1, 3)


def bring_a_desk(s: Office) -> None:
    s.source = min(s.source + 1, 3)
    s.held = ((Desk(),),) if s.source > 1 else None


def by_dispatch(s: Office) -> None:
    dispatched(s.source)
    s.target = dispatched(0)


def by_a_stored_function(s: Office) -> None:
    s.held(s.source)
    s.target = s.held(0)


def by_a_weak_reference(s: Office) -> None:
    s.held()(s.source)
    s.target = s.held()(0)


def by_a_late_value(s: Office) -> None:
    if s.held:
        s.held[0][0].swap(s.source)
        s.target = s.held[0][0].swap(0)


def by_an_id(s: Any) -> None:
    next(iter(s.doors)).swap(s.source)
    s.target = next(iter(s.doors)).swap(0)


def by_an_argument(s: Office, desk: object) -> None:
    desk.swap(s.source)
    s.target = desk.swap(0)


def by_a_validator(s: Office) -> None:
    Note(number=s.source)
    s.target = Note(number=0).number


def by_copying(s: Office) -> None:
    copy.copy(Parcel(s.source))
    s.target = copy.copy(Parcel(0))


@always
def stays_small(s: Office) -> Claims:
    yield claim(s.target < 3, "it stays small")


def verdict_of(start: Office, *actions: Callable[..., None]) -> Verdict | None:
    CELL[0] = 0
    system = system_of(start, *actions, properties=[stays_small], domains={object: [Desk()]})
    with cutting_early():
        return check_system(system, engine="learned", audit=False).verdict


@pytest.mark.parametrize(
    ("start", "count", "action"),
    [
        (Office(), count_up, by_dispatch),
        (Office(held=exchange), count_up, by_a_stored_function),
        (Office(held=weakref.ref(exchange)), count_up, by_a_weak_reference),
        (Office(), bring_a_desk, by_a_late_value),
        (Hall(), count_up, by_an_id),
        (Office(), count_up, by_an_argument),
        (Office(), count_up, by_a_validator),
        (Office(), count_up, by_copying),
    ],
)
def test_each_way_to_unknown_code_is_traced(
    start: Office, count: Any, action: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The search finds the violation, which it misses if nothing is traced."""
    if action is by_copying:
        monkeypatch.setitem(copyreg.dispatch_table, Parcel, lambda parcel: (exchange, (parcel.number,)))

    assert verdict_of(start, count, action) is Verdict.REFUTED

    monkeypatch.setattr(Tracer, "run", lambda _, function, *arguments: function(*arguments))

    assert verdict_of(start, count, action) is Verdict.PROVED


def test_known_code_is_not_traced(monkeypatch: pytest.MonkeyPatch) -> None:
    """Tracing would double the time of its statements."""
    traced: list[object] = []
    monkeypatch.setattr(sys, "settrace", traced.append)

    assert verdict_of(Office(held=(Parcel(1),)), count_up) is Verdict.PROVED
    assert not traced
