"""Traces and pinned tests that earlier releases found in a slice lack steps, which are added."""

from __future__ import annotations

import pytest

from clusterproof import Claims, Component, System, Timer, always, claim, eventually_always, require, state, weak
from clusterproof.checker.testing import PropertyFailed, assert_fixed


@state
class Kitchen:
    """An oven, and a dishwasher that has nothing to do with it."""

    oven: Timer = Timer(10)
    burnt: bool = False
    lit: bool = False
    washer: Timer = Timer(4)
    clean: bool = False
    stacked: bool = False


cook = Component("cook", fair=weak)


@cook.action
def burn(k: Kitchen) -> None:
    """The cake stays too long."""
    require(k.oven.due())
    k.oven, k.burnt = Timer(), True


@cook.action(urgent=False)
def flicker(k: Kitchen) -> None:
    """The lamp of the oven goes on and off for ever."""
    require(k.burnt)
    k.lit = not k.lit


@cook.action
def unload(k: Kitchen) -> None:
    """The dishwasher is done."""
    require(k.washer.due())
    k.washer, k.clean = Timer(), True


@cook.action(urgent=False)
def stack(k: Kitchen) -> None:
    """The plates are put away at some time."""
    require(k.clean)
    k.stacked = True


@always
def edible(k: Kitchen) -> Claims:
    """The cake is never burnt."""
    yield claim(not k.burnt, "the cake is not burnt")


@eventually_always
def edible_in_the_end(k: Kitchen) -> Claims:
    """The cake is not burnt for good."""
    yield claim(not k.burnt, "the cake is not burnt")


BURNT = ["clock.advance() -> +10s", "cook.burn()"]


def kitchen(**budgets: int) -> System[Kitchen]:
    """Return the system, with budgets for some actions."""
    limited = {action: budgets[action.name] for action in cook.actions if action.name in budgets}
    return System(Kitchen(), components=[cook], properties=[edible, edible_in_the_end], budgets=limited)


def test_time_waits_for_the_missing_steps():
    """The clock also stops for the timers of others, who then act."""
    with pytest.raises(PropertyFailed, match=r"(?s)unload.*burn"):
        assert_fixed(kitchen(), BURNT, property_name="edible", sliced=True)


def test_others_come_to_rest():
    """A run after which nothing happens gets the steps that fairness demands."""
    with pytest.raises(PropertyFailed, match=r"(?s)burn.*stack"):
        assert_fixed(kitchen(flicker=0), BURNT, property_name="edible-in-the-end", sliced=True)


def test_a_loop_becomes_fair():
    """A loop is repeated until the others have kept their promises."""
    steps = [*BURNT, "cook.flicker()", "cook.flicker()"]

    with pytest.raises(PropertyFailed, match=r"(?s)stack.*repeat forever"):
        assert_fixed(kitchen(), steps, property_name="edible-in-the-end", loop_from=2, sliced=True)


def test_steps_that_are_no_longer_possible():
    """The test passes once the bug is mended."""
    mended = System(Kitchen(oven=Timer()), components=[cook], properties=[edible])

    assert assert_fixed(mended, BURNT, property_name="edible", sliced=True) is None
