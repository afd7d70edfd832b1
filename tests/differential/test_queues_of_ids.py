"""Readers and writers wait in a queue: where ids are inside values, merging states costs more than it saves."""

from typing import NewType

import pytest

from clusterproof import Claims, Component, SetOf, System, always, claim, require, state
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines import choice

Actor = NewType("Actor", int)
ACTORS = tuple(map(Actor, range(4)))


@state
class Room:
    """Who reads, who writes, and who waits for what."""

    readers: SetOf[Actor] = SetOf(ACTORS)
    writers: SetOf[Actor] = SetOf(ACTORS)
    waiting: tuple[tuple[str, Actor], ...] = ()


actors = Component("actors")


@actors.action
def ask(s: Room, i: Actor, writes: bool) -> None:
    """Somebody who does not wait gets in line."""
    require(all(who != i for _, who in s.waiting))
    s.waiting = (*s.waiting, ("write" if writes else "read", i))


@actors.action
def enter(s: Room) -> None:
    """The first in line enters, a writer only into an empty room."""
    require(len(s.waiting) > 0 and not s.writers)
    (wants, first), *rest = s.waiting
    if wants == "read":
        s.readers.add(first)
    else:
        require(not s.readers)
        s.writers.add(first)
    s.waiting = tuple(rest)


@actors.action
def leave(s: Room, i: Actor) -> None:
    """Somebody leaves."""
    s.readers.discard(i)
    s.writers.discard(i)


@always
def writers_are_alone(s: Room) -> Claims:
    """Nobody reads while somebody writes."""
    yield claim(len(s.writers) < 1 or not s.readers, "writers are alone", *s.writers)


@pytest.mark.parametrize(("symmetry", "states"), [(None, 12_660), (False, 12_660), (True, 566)])
def test_states_are_merged_only_on_request(symmetry, states):
    """A check without options does what is faster; the answer is the same."""
    system = System(Room(), components=[actors], properties=[writers_are_alone], symmetric=[Actor])
    result = check_system(system, symmetry=symmetry)

    assert (result.verdict, result.states) == (Verdict.PROVED, states)


def test_states_are_merged_if_functions_are_called_too_often(monkeypatch):
    """A search without merging ends early if it calls functions for nearly every state, because merging saves calls."""
    monkeypatch.setattr(choice, "UNMERGED_CALLS", 3_000)
    system = System(Room(), components=[actors], properties=[writers_are_alone], symmetric=[Actor])

    assert sum(one.states for one in check_system(system).explorations) == 566
