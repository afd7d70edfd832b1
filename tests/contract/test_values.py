"""Comparisons between values of the language and plain Python values are right or an error, and sets have one order."""

from typing import Any, NewType

import attrs
import pytest

from clusterproof import (
    Claims,
    Component,
    Map,
    Serial,
    SetOf,
    SpecError,
    System,
    Timer,
    always,
    claim,
    evolve,
    fresh,
    require,
    state,
)
from clusterproof.checker.results.verdict import Verdict

Guest = NewType("Guest", str)
ANN, BOB = Guest("ann"), Guest("bob")


@state
class Party:
    """A party, with fields of several kinds that can be compared."""

    there: SetOf[Guest]
    drinks: Map[Guest, int]
    names: frozenset[str] = frozenset()
    first: str = ""
    music: Timer = Timer()
    guests: Serial = 0


host = Component("host")


@host.action
def welcome(p: Party, g: Guest) -> None:
    """A guest comes in."""
    require(p.there != {ANN, BOB} and g not in p.there)
    p.there.add(g)
    p.drinks[g] = 1
    p.names |= {g}
    p.music = Timer(5)
    p.guests = fresh


@host.action
def look(p: Party) -> None:
    """Remember the first of the names."""
    require(len(p.names) > 0 and p.first == "")
    p.first = next(iter(p.names))


def party(condition: Any) -> System[Party]:
    """Return the party with one property: this condition is always true."""

    @always
    def said(p: Party) -> Claims:
        yield claim(condition(p), "said")

    start = Party(there=SetOf([ANN, BOB]), drinks=Map({ANN: 0, BOB: 0}))
    return System(start, components=[host], properties=[said])


@pytest.mark.parametrize(
    "condition",
    [
        lambda p: p.there != {ANN},
        lambda p: {ANN} != p.there,
        lambda p: p.there != frozenset({ANN, BOB}),
        lambda p: p.there not in ({ANN}, {BOB}),
        lambda p: p.there != SetOf([BOB, ANN], [ANN]),
        lambda p: p.there != p.names,
        lambda p: not p.there > {ANN},
        lambda p: p.there & {ANN} != {ANN},
        lambda p: p.there <= {ANN},
        lambda p: p.drinks != {ANN: 1, BOB: 0},
        lambda p: p.music != Timer(5),
        lambda p: p.names != {ANN, BOB},
    ],
)
def test_what_becomes_equal_is_found(check, condition):
    """A claim that a value never equals a plain Python value is refuted when they become equal."""
    assert check(party(condition)).verdict is Verdict.REFUTED


@pytest.mark.parametrize(
    ("condition", "message"),
    [
        (lambda p: p.there != [ANN], "there is compared with \\['ann'\\]: they are never equal"),
        (lambda p: p.drinks != [(ANN, 1)], "drinks is compared with"),
        (lambda p: p.music != 5, "a Timer is compared with 5"),
        (
            lambda p: p.music != None,  # noqa: E711
            "a Timer is compared with None",
        ),
        (lambda p: p.guests != 2, "a serial number is compared with 2"),
        (lambda p: p.guests < 1, "a serial number is compared with 1"),
        (lambda p: p.guests + 1 > 0, "a serial number is calculated with"),
        (lambda p: int(p.guests) < 5, "a serial number is calculated with"),
        (lambda p: str(p.guests) != "2", "a serial number as text is compared with '2'"),
        (lambda p: f"{p.guests}" < "2", "a serial number as text is compared"),
        (lambda p: int(str(p.guests)) < 2, "a serial number as text is turned into a number"),
        (lambda p: len(str(p.guests)) < 2, "a serial number as text is measured"),
        (lambda p: bool(p.guests), "a serial number is used as yes or no"),
    ],
)
def test_what_is_never_equal_is_refused(check, condition, message):
    """A comparison that has the same result in every state is an error that says what to write instead."""
    with pytest.raises(SpecError, match=message):
        check(party(condition))


def test_the_first_of_a_set_is_the_same_in_every_process(check):
    """The members of a frozenset in the state have the same order in every process."""
    system = party(lambda p: p.first in ("", "a", "ann"))
    known = evolve(system.initial_states[0], names=frozenset("abcdefgh"))

    assert check(attrs.evolve(system, initial=known)).verdict is Verdict.PROVED
