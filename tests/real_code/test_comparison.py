"""Which values of real code equal those of a specification."""

import dataclasses
import enum
from collections import deque
from typing import Any, NewType

import pytest

from clusterproof import Component, Map, System, Table, require, state
from clusterproof.checker.conformance.comparison import Comparison, IdPair
from clusterproof.checker.logs.reading import plain
from clusterproof.checker.logs.values import fits
from clusterproof.conformance import Driver, conforms

Door = enum.Enum("Door", ["OPEN", "SHUT"])
RealDoor = enum.Enum("RealDoor", ["SHUT", "OPEN"])
Key = NewType("Key", str)


@state
class Room:
    """A room with a door."""

    door: Door = Door.OPEN


@dataclasses.dataclass
class RealRoom:
    """The same in the code."""

    door: RealDoor


@pytest.mark.parametrize(
    ("specified", "real", "is_equal"),
    [
        (1, True, False),
        (False, 0, False),
        (0, None, False),
        (1, 1.0, True),
        (Door.OPEN, True, False),
        (Door.OPEN, RealDoor.OPEN, True),
        (Door.OPEN, RealDoor.SHUT, False),
        (frozenset({1}), {True}, False),
        (frozenset({1, 2}), [2, 1], True),
        (frozenset({1, 2}), [1, 1], False),
        (frozenset({Door.OPEN}), {"OPEN"}, True),
        (frozenset({Room()}), [RealRoom(RealDoor.OPEN)], True),
        ((1, 2), deque([1, 2]), True),
        (Map({Door.OPEN: 1}), {RealDoor.OPEN: 1}, True),
    ],
)
def test_code_and_logs_have_the_same_rules(specified: Any, real: Any, *, is_equal: bool) -> None:
    """An answer is judged alike when a driver returns it and when it is logged."""
    differences = list(Comparison({}, frozenset()).differences(specified, real, Any, "it"))

    assert (not differences, fits(specified, plain(real))) == (is_equal, is_equal)


@pytest.mark.parametrize(
    ("specified", "real", "is_equal"),
    [
        (Table(["a", "b"], {"a": Room()}), {"a": {}}, True),
        (Table(["a", "b"], {"a": Room()}), {}, False),
        (Map({"a": 1, "b": None}), {"a": 1}, True),
        (Map({"a": 1, "b": 2}), {"a": 1}, False),
    ],
)
def test_an_observed_dict_has_all_keys(specified: Any, real: Any, *, is_equal: bool) -> None:
    """Fields may be left out, and entries may not."""
    assert any(Comparison({}, frozenset(), partial=True).differences(specified, real, Any, "it")) != is_equal


def test_a_set_tells_a_new_id() -> None:
    """An id that first shows in a set is noted, and a known one must be there."""
    known = frozenset({IdPair(Key, "k0", 70)})
    comparison = Comparison({Key: "equality"}, known)

    assert any(Comparison({Key: "equality"}, known).differences({"k0", "k1"}, {71, 72}, frozenset[Key], "it"))
    assert not any(comparison.differences({"k0", "k1"}, {70, 71}, frozenset[Key], "it"))
    assert comparison.pairs == {*known, IdPair(Key, "k1", 71)}


@state
class Hotel:
    """Rooms by their keys."""

    rooms: Table[Key, Room] = Table([Key("k0")])


desk = Component("desk")


@desk.action
def book(s: Hotel) -> Key:
    """Get a key."""
    return s.rooms.add(Room())


@desk.action
def enter(s: Hotel, key: Key | None) -> None:
    """Enter a room, or the hall without a key."""
    require(key is None or key in s.rooms)


def test_an_optional_id_is_translated() -> None:
    """The driver gets the code's own id also for a parameter that may be None."""

    class Hotels(Driver):
        def book(self):
            return 70

        def enter(self, key):
            assert key in (70, None)

    system = System(Hotel(), components=[desk], domains={Key | None: ["k0", None]})
    calls = ["book()", "enter(k0)", "enter(-)"]

    assert conforms(system, Hotels, fresh_ids={Key: "equality"}, calls=calls).calls == 3
