"""Objects to blame for a false claim are found only for its explanation."""

from typing import NewType

import pytest

from clusterproof import Claims, Component, Map, SpecError, System, always, claim, state
from clusterproof.checker.check import check_system
from clusterproof.runtime.compiled import Compiled

Lamp = NewType("Lamp", str)
A, B = Lamp("a"), Lamp("b")


@state
class Room:
    """Some lamps, and how many of them are on."""

    on: Map[Lamp, bool]
    bright: int = 0


switch = Component("switch")


@switch.action
def turn_on(r: Room, n: Lamp) -> None:
    """Turn a lamp on."""
    if not r.on[n]:
        r.on[n] = True
        r.bright += 1


@always
def stays_dark(r: Room) -> Claims:
    """No lamp is on."""
    yield claim(r.bright == 0, "no lamp is on", lambda: [n for n, is_on in r.on.items() if is_on])


@always
def keeps_a_place(r: Room) -> Claims:
    """Blame a place in the state instead of its id."""
    yield claim(r.bright == 0, "no lamp is on", lambda: [r.on])


def room(judged) -> System[Room]:
    """Return a room with two lamps."""
    return System(Room(on=Map({A: False, B: False})), components=[switch], properties=[judged])


def test_a_counterexample_names_the_objects_that_a_function_finds():
    """A claim may have a function that finds the objects to blame, and the explanation of a counterexample has them."""
    (result,) = check_system(room(stays_dark)).properties
    (trace,) = result.traces

    assert [witness.text for witness in trace.why.witnesses] == ["a"]


def test_the_search_does_not_read_what_only_the_explanation_needs():
    """While a search judges a false claim, it reads nothing to find the objects to blame."""
    compiled = Compiled(room(stays_dark))
    (row,) = compiled.initial_rows()
    (lit,) = {step.row for step in compiled.steps(row).steps if step.instance.arguments == (A,)}
    (about,) = compiled.property_instances(stays_dark)

    assert len(compiled.judge(about, lit).reads) == 1
    assert len(compiled.explained(about, lit).reads) == 3


def test_blaming_a_place_is_an_error_also_in_a_function():
    """A function that returns a place in the state is answered with what to return instead."""
    compiled = Compiled(room(keeps_a_place))
    (row,) = compiled.initial_rows()
    lit = compiled.steps(row).steps[0].row
    (about,) = compiled.property_instances(keeps_a_place)

    with pytest.raises(SpecError, match="name its id"):
        compiled.explained(about, lit)
