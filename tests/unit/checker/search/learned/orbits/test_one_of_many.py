"""One or two of many interchangeable ids may be special, and only where something happens to these."""

from typing import NewType

import pytest

from clusterproof import Claims, Component, System, Table, always, claim, require, state
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict

pytestmark = pytest.mark.slow

Lamp = NewType("Lamp", str)
LAMPS = tuple(Lamp(f"lamp-{number}") for number in range(14))


@state
class Bulb:
    """Whether a lamp is lit."""

    lit: bool = False


@state
class Street:
    """Many lamps, of which one is lit, and an alarm."""

    bulbs: Table[Lamp, Bulb]
    dark: bool = True
    alarm: bool = False


def lighting(lamps: int = 1) -> Component:
    """Return an action that lights any lamp, until so many are lit."""
    c = Component("c")

    @c.action
    def light(s: Street, lamp: Lamp) -> None:
        require(s.dark and lamp in s.bulbs)
        s.bulbs[lamp].lit = True
        s.dark = sum(bulb.lit for bulb in s.bulbs.values()) < lamps

    return c


def verdict(c: Component, prop) -> Verdict | None:
    """Return what the learned engine says about all lamps being there."""
    street = Street(bulbs=Table(LAMPS, {lamp: Bulb() for lamp in LAMPS}))
    return check_system(System(street, components=[c], properties=[prop]), engine="learned").properties[0].verdict


@pytest.mark.parametrize("special", LAMPS)
def test_a_property_about_one_of_many(special):
    """A property may be about a single id, although states with others were merged with those of this one."""

    @always
    def stays_dark(s: Street) -> Claims:
        yield claim(not s.bulbs[special].lit, "it is dark")

    assert verdict(lighting(), stays_dark) is Verdict.REFUTED


@pytest.mark.parametrize("special", LAMPS)
def test_an_action_about_one_of_many(special):
    """An action may look at a single id."""
    c = lighting()

    @c.action
    def warn(s: Street) -> None:
        require(s.bulbs[special].lit)
        s.alarm = True

    @always
    def quiet(s: Street) -> Claims:
        yield claim(not s.alarm, "no alarm")

    assert verdict(c, quiet) is Verdict.REFUTED


@pytest.mark.parametrize("other", LAMPS[1:])
def test_a_property_about_two_of_many(other):
    """A property may be about two ids that it names."""

    @always
    def not_both(s: Street) -> Claims:
        yield claim(not (s.bulbs[LAMPS[0]].lit and s.bulbs[other].lit), "one of them is dark")

    assert verdict(lighting(2), not_both) is Verdict.REFUTED
