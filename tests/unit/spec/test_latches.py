"""Flags that actions only ever set to True."""

from typing import NewType

import pytest

from clusterproof import Component, SpecError, Table, evolve, state
from clusterproof.values import Latch

Guest = NewType("Guest", str)
ANN = Guest("ann")


@state
class Visit:
    """Whether a guest has ever eaten."""

    has_eaten: Latch = False


@state
class Inn:
    """The guests, and whether there was ever one."""

    guests: Table[Guest, Visit] = Table((ANN,))
    had_guests: Latch = False


c = Component("c")


@c.action
def enter(s: Inn) -> None:
    s.guests[ANN] = Visit()
    s.had_guests = True


@c.action
def eat(s: Inn) -> None:
    s.guests[ANN].has_eaten = True


@c.action
def leave(s: Inn) -> None:
    del s.guests[ANN]


@c.action
def forget(s: Inn) -> None:
    s.had_guests = False


@c.action
def digest(s: Inn) -> None:
    s.guests[ANN].has_eaten = False


def test_a_latch_of_a_new_object():
    """A flag begins as False, becomes True, and disappears with its object."""
    entered = enter.outcomes(Inn())[""]
    eaten = eat.outcomes(entered)[""]

    assert (entered.had_guests, entered.guests[ANN].has_eaten, eaten.guests[ANN].has_eaten) == (True, False, True)
    assert ANN not in leave.outcomes(eaten)[""].guests
    assert not enter.outcomes(leave.outcomes(eaten)[""])[""].guests[ANN].has_eaten


@pytest.mark.parametrize(("action", "path"), [(forget, "had_guests"), (digest, r"guests\[ann\].has_eaten")])
def test_taking_a_latch_back(action, path):
    """An action that sets a flag to False is refused, whatever it was before."""
    inn = enter.outcomes(Inn())[""]

    for before in (inn, evolve(inn, had_guests=False)):
        with pytest.raises(SpecError, match=f"sets {path}, a Latch, to False.\n  only set it to True, or declare"):
            action.outcomes(before)
