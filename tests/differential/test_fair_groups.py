"""A fairness condition for several actions is equivalent to one for a single action that can do the same."""

from typing import NewType

import pytest
from differential.plain_search import MODES
from hypothesis import given
from hypothesis import strategies as st
from support.harness.effort import repeated

from clusterproof import (
    Claims,
    Component,
    System,
    Whenever,
    again_and_again,
    always_eventually,
    choose,
    claim,
    eventually_always,
    leads_to,
    require,
    state,
    strong,
    weak,
)
from clusterproof.checker.check import check_system

Jump = NewType("Jump", tuple[int, int])
Jumps = NewType("Jumps", tuple[Jump, ...])
Stroll = NewType("Stroll", tuple[int, int])


@state
class Place:
    """The position of a walker."""

    at: int = 0


single, merged, free = Component("single"), Component("merged"), Component("free")


@single.action
def jump(s: Place, one: Jump) -> None:
    """Jump from one place to another."""
    require(s.at == one[0])
    s.at = one[1]


@merged.action(fair=weak)
def any_jump(s: Place, some: Jumps) -> None:
    """Take one of several jumps, with weak fairness."""
    source, target = choose(some)
    require(s.at == source)
    s.at = target


@merged.action(fair=strong)
def any_jump_strongly(s: Place, some: Jumps) -> None:
    """Take one of several jumps, with strong fairness."""
    source, target = choose(some)
    require(s.at == source)
    s.at = target


@free.action
def wander(s: Place, one: Stroll) -> None:
    """Jump from one place to another, without fairness."""
    require(s.at == one[0])
    s.at = one[1]


@always_eventually
def comes_home(s: Place) -> Claims:
    """The walker is at 0 again and again."""
    yield claim(s.at == 0, "at home")


@eventually_always
def leaves(s: Place) -> Claims:
    """In the end, the walker is never at 1."""
    yield claim(s.at != 1, "not at 1")


@leads_to
def goes_on(s: Place) -> Whenever:
    """After 2, the walker reaches 3."""
    return Whenever(given=s.at == 2, then=s.at == 3)


@again_and_again
def two_and_three(s: Place) -> Whenever:
    """If the walker is at 2 again and again, it is at 3 again and again."""
    return Whenever(given=s.at == 2, then=s.at == 3)


jumps = st.lists(st.tuples(st.integers(0, 3), st.integers(0, 3)), min_size=1, max_size=6, unique=True)


@pytest.mark.parametrize("mode", MODES, ids=str)
@repeated(20)
@given(together=jumps, others=jumps, strongly=st.booleans())
def test_a_group_is_like_one_action(mode, together, others, strongly):
    """Liveness properties have the same verdicts for a fair group of actions and for a single fair action."""
    properties, strolls = [comes_home, leaves, goes_on, two_and_three], {Stroll: others}
    promise, other = (strong, any_jump) if strongly else (weak, any_jump_strongly)
    grouped = System(
        Place(),
        components=[single, free],
        properties=properties,
        fair=[promise(jump)],
        domains={Jump: together, **strolls},
    )
    alone = System(
        Place(),
        components=[merged, free],
        properties=properties,
        budgets={other: 0},
        domains={Jumps: [tuple(together)], **strolls},
    )

    names = [each.name for each in properties]  # a budget of 0 excuses a vacuous property unless it is named
    found = check_system(grouped, properties=names, **mode.options)
    expected = check_system(alone, properties=names, engine="reference")

    assert [each.verdict for each in found.properties] == [each.verdict for each in expected.properties]
