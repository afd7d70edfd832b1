"""Random systems with a constraint: every engine and mode finds the same states and verdicts as a simple search."""

from typing import Any, NewType

import pytest
from differential.plain_search import MODES
from hypothesis import given
from hypothesis import strategies as st
from support.harness.effort import repeated

from clusterproof import (
    Claims,
    Component,
    Map,
    System,
    Whenever,
    always,
    claim,
    eventually_always,
    leads_to,
    require,
    state,
    weak,
)
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict

Place = NewType("Place", int)
Rule = NewType("Rule", tuple[int, int, int, int])
PLACES = tuple(map(Place, range(2)))


@state
class Numbers:
    """Numbers that may grow without a limit."""

    at: Map[Place, int] = Map(dict.fromkeys(PLACES, 0))


rules = Component("rules", fair=weak)


@rules.action
def follow(s: Numbers, rule: Rule) -> None:
    """Change the numbers, if one of them has a certain value modulo 3."""
    place, wanted, *change = rule
    require(s.at[PLACES[place]] % 3 == wanted)
    for p, by in zip(PLACES, change, strict=True):
        s.at[p] += by


@always
def low(s: Numbers, p: Place) -> Claims:
    """The constraint: no number is beyond 2 or -2."""
    yield claim(abs(s.at[p]) <= 2, "the number is small", p)


@always
def never_three(s: Numbers) -> Claims:
    """The first number is never 3, which some rules violate just beyond the constraint."""
    yield claim(s.at[PLACES[0]] != 3, "the first number is not 3")


@eventually_always
def settles(s: Numbers) -> Claims:
    """The first number is 0 forever in the end."""
    yield claim(s.at[PLACES[0]] == 0, "the first number is 0")


@leads_to
def comes_back(s: Numbers) -> Whenever:
    """After 1, the first number becomes 0 again."""
    return Whenever(given=s.at[PLACES[0]] == 1, then=s.at[PLACES[0]] == 0)


def plain(chosen: Any) -> tuple[dict[Any, set[Any]], set[Any]]:
    """Return the steps within the constraint, and the first states beyond it."""
    steps, beyond, waiting = {}, set(), [(0, 0)]
    for pair in waiting:
        if pair in steps or pair in beyond:
            continue
        if max(map(abs, pair)) > 2:
            beyond.add(pair)
            continue
        taken = [(pair[0] + one, pair[1] + two) for place, wanted, one, two in chosen if pair[place] % 3 == wanted]
        steps[pair] = {after for after in taken if after != pair}
        waiting += taken
    return steps, beyond


small = st.integers(-1, 1)
some_rules = st.tuples(st.integers(0, 1), st.integers(0, 2), small, small)


@pytest.mark.parametrize("mode", MODES, ids=str)
@repeated(15)
@given(chosen=st.lists(some_rules, min_size=2, max_size=5, unique=True))
def test_a_constraint_ends_the_search_where_a_plain_one_ends(mode, chosen):
    """Every mode finds the states of a simple search, and the verdicts of the reference engine."""
    steps, beyond = plain(chosen)
    system = System(
        Numbers(),
        components=[rules],
        properties=[never_three, settles, comes_back],
        domains={Rule: chosen},
        constraint=low,
    )
    result, expected = check_system(system, **mode.options), check_system(system, engine="reference")

    assert result.properties[0].verdict is (Verdict.REFUTED if any(a == 3 for a, _ in beyond) else Verdict.PROVED)
    assert [one.verdict for one in result.properties] == [one.verdict for one in expected.properties]
    assert (result.states, result.beyond) == (len(steps) + len(beyond), len(beyond))
