"""Each step of the simulator is a step of a check with an equal state, and it misses no urgent step."""

import random
from typing import Any, NewType

import attrs
import pytest
from differential.alias_programs import program
from differential.shadowed_simulator import Shadowed
from differential.test_plain_python import system_of as system_of_program
from hypothesis import given
from hypothesis import strategies as st
from support.harness.effort import minimum, repeated, seeds
from support.kubernetes.variety import SYSTEMS
from support.strategies import worlds

from clusterproof import Component, Map, SpecError, System, Table, Timer, require, state
from clusterproof.checker.search.simulator import live, memory
from clusterproof.checker.search.simulator.unknown import UnknownId
from clusterproof.errors import UserCodeError

CLUSTERS = (
    "drain with a budget",
    "probes fail",
    "Job with indexes",
    "a volume on a Node that is lost, and deleted",
    "the only disk lost",
    "load balancers lose a node",
)


@pytest.mark.slow
@repeated(40)
@given(worlds.worlds(), st.integers(0, 1000))
def test_random_systems(plan: worlds.Plan, seed: int) -> None:
    """Systems with Tables, sets, serial numbers, timers, choices, lanes and budgets are simulated as checked."""
    timed = attrs.evolve(plan, timed=True)  # without a clock, the simulator has the timers of clusters: due at once
    Shadowed(worlds.system_of(timed)).wander(random.Random(seed), 25)


@pytest.mark.slow
def test_parts_of_the_state_are_moved_as_in_python() -> None:
    """Actions that swap, replace and delete records and collections reach the states that the check reaches."""
    compared = 0
    for seed in seeds(80):
        system = system_of_program(program(random.Random(seed).choice, ("one",)), ("one",))
        try:
            simulator = Shadowed(system)
            simulator.compiled.steps(simulator.row)
        except SpecError, UserCodeError:
            continue  # the language refuses this program
        is_possible = bool(simulator.compiled.steps(simulator.row).steps)
        assert simulator.do("one") == is_possible, seed
        compared += simulator.compared

    assert compared >= minimum(20)


@pytest.mark.slow
@pytest.mark.parametrize("name", CLUSTERS)
def test_clusters(name: str) -> None:
    """Clusters with faults and users are simulated as they are checked."""
    simulator = Shadowed(SYSTEMS[name]())
    simulator.wander(random.Random(1), 40)

    assert simulator.compared > 3


Guest = NewType("Guest", str)
Room = NewType("Room", str)


@state
class Stay:
    """A guest in a room."""

    room: Room
    left: Timer = Timer()


@state
class Inn:
    """Guests come, stay for a while, and are remembered."""

    stays: Table[Guest, Stay]
    clean: Map[Room, bool]
    last: Guest | None = None


inn = Component("inn")


@inn.action(urgent=False)
def arrive(s: Inn, room: Room) -> None:
    """A guest takes a room."""
    s.stays.add(Stay(room=room, left=Timer(5)))
    s.clean[room] = False


@inn.action
def leave(s: Inn, room: Room, guest: Guest) -> None:
    """The time of a guest is over."""
    stay = require(s.stays.get(guest))
    require(stay.room == room and stay.left.due())
    del s.stays[guest]
    s.last = guest


@inn.action
def sweep(s: Inn, room: Room) -> None:
    """A room is cleaned, without a look at it."""
    s.clean[room] = True


INN = System(Inn(stays=Table(map(Guest, "abcdef")), clean=Map({Room("1"): True, Room("2"): True})), components=[inn])


def _forgetful_write(self: memory.Memory, cell: memory.Cell, value: Any, write: Any = memory.Memory.write) -> None:
    write(self, cell, value)
    cell.readers.discard(self.reader)


DEFECTS = {
    "a missing object is not read": (live.LiveTable, "get", lambda self, key, default=None: self._cells[key].value),
    "a timer wakes nobody": (memory.Memory, "go_to", lambda self, time: setattr(self, "now", time) or []),
    "a write that changes nothing is no read": (memory.Memory, "write", _forgetful_write),
    "an id is reused too early": (live.LiveTable, "_is_referred_to", lambda self, key: False),
    "a comparison is not noted": (UnknownId, "__eq__", lambda self, other: False),
}


@pytest.mark.parametrize("defect", DEFECTS)
def test_planted_defects_are_caught(defect: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """The comparison notices a missed wake-up, a missing instance and a wrong id."""
    Shadowed(INN).wander(random.Random(0), 40)
    monkeypatch.setattr(*DEFECTS[defect])

    with pytest.raises(AssertionError, match=r"the simulator has missed|the check has no step"):
        Shadowed(INN).wander(random.Random(0), 40)
