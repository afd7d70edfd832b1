"""Set operations on a SetOf compared with a plain search over Python's sets: same counts and answers in every mode."""

import operator
from typing import Any, NewType

import pytest
from differential.plain_search import MODES, plain_search
from hypothesis import given
from hypothesis import strategies as st
from support.harness.effort import repeated

from clusterproof import Claims, Component, SetOf, System, always, claim, require, state
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict

Key = NewType("Key", str)
Rule = NewType("Rule", tuple[str, str, frozenset[str], str, str, frozenset[str]])
KEYS = tuple(map(Key, "abc"))

GUARDS = {"le": operator.le, "lt": operator.lt, "ge": operator.ge, "gt": operator.gt, "eq": operator.eq}
CHANGES = {"and": operator.and_, "or": operator.or_, "sub": operator.sub, "xor": operator.xor}


@state
class Pair:
    """Two sets of the same ids."""

    left: SetOf[Key] = SetOf(KEYS)
    right: SetOf[Key] = SetOf(KEYS, KEYS[:1])


rules = Component("rules")


@rules.action
def follow(s: Pair, rule: Rule) -> None:
    """If a comparison holds, combine a set with the other one and some constants."""
    guard, side, limit, target, change, constant = rule
    require(GUARDS[guard](getattr(s, side), limit))
    other = s.right if target == "left" else s.left
    setattr(s, target, CHANGES[change](getattr(s, target) ^ other, constant))


@always
def never_full(s: Pair) -> Claims:
    """Refuted by some rules."""
    yield claim(not (s.left | s.right >= set(KEYS) and s.left.isdisjoint(s.right)), "they never share everything")


def plain_steps(pair: Any, chosen: Any) -> Any:
    """Yield the steps of the same rules on Python's sets."""
    for guard, side, limit, target, change, constant in chosen:
        left, right = pair
        if GUARDS[guard](left if side == "left" else right, limit):
            changed = CHANGES[change](left ^ right, constant)
            yield (changed, right) if target == "left" else (left, changed)


constants = st.frozensets(st.sampled_from(KEYS))
sides = st.sampled_from(("left", "right"))
guards, changes = st.sampled_from(sorted(GUARDS)), st.sampled_from(sorted(CHANGES))
some_rules = st.tuples(guards, sides, constants, sides, changes, constants)


@pytest.mark.parametrize("mode", MODES, ids=str)
@repeated(15)
@given(chosen=st.lists(some_rules, min_size=2, max_size=5, unique=True))
def test_sets_mean_what_they_mean_in_python(mode, chosen):
    """A system of set operations has the same states and the same answer as the same rules on Python's sets."""
    start = (frozenset[Key](), frozenset(KEYS[:1]))
    reached, transitions = plain_search([start], lambda pair: plain_steps(pair, chosen))
    broken = any(left | right == set(KEYS) and not left & right for left, right in reached)

    system = System(Pair(), components=[rules], properties=[never_full], domains={Rule: chosen})
    result = check_system(system, **mode.options)

    assert result.properties[0].verdict is (Verdict.REFUTED if broken else Verdict.PROVED)
    if mode.all_states and not broken:
        assert (result.states, result.transitions) == (len(reached), transitions)
