"""Frozensets in the state have a fixed order in everything that is made from them, and equal plain ones."""

import copy
import enum
import pickle
from typing import Any

import pytest

from clusterproof.runtime.ordered_sets import OrderedSet, ordered

WORDS = frozenset(["the", "quick", "brown", "fox", "jumps", "over", "a", "lazy", "dog"])


class Color(enum.Enum):
    """An Enum whose members hash by name."""

    RED = "red"
    BLUE = "blue"


@pytest.mark.parametrize(
    "made",
    [
        ordered(WORDS),
        ordered(WORDS) | {"a"},
        frozenset({"a"}) | ordered(WORDS),
        ordered(WORDS) - {"x"},
        ordered(WORDS | {"x"}) - ordered(frozenset({"x"})),
        ordered(WORDS | {"x"}) & WORDS,
        ordered(WORDS | {"x"}) ^ {"x"},
        ordered(WORDS).union(["a"]),
        ordered(WORDS).intersection(WORDS),
        ordered(WORDS).difference(["x"]),
        copy.copy(ordered(WORDS)),
        copy.deepcopy(ordered(WORDS)),
        pickle.loads(pickle.dumps(ordered(WORDS))),
        ordered(WORDS).copy(),
    ],
)
def test_members_come_in_their_order(made: OrderedSet[str]) -> None:
    """The members of a frozenset are sorted, and it equals the plain set."""
    assert list(made) == sorted(WORDS)
    assert made == WORDS
    assert hash(made) == hash(WORDS)
    assert repr(made) == f"frozenset({{{', '.join(map(repr, sorted(WORDS)))}}})"


@pytest.mark.parametrize(
    ("value", "text"),
    [
        (frozenset(), "frozenset()"),
        (frozenset({2, "b", None, ("a", 1), 1, "a"}), "frozenset({1, 2, None, 'a', 'b', ('a', 1)})"),
        ((1, frozenset({"b", "a"})), "(1, frozenset({'a', 'b'}))"),
        (frozenset({frozenset({"b", "a"}), frozenset({"a"})}), "frozenset({frozenset({'a'}), frozenset({'a', 'b'})})"),
        (frozenset(Color), "frozenset({<Color.BLUE: 'blue'>, <Color.RED: 'red'>})"),
    ],
)
def test_sets_are_ordered_wherever_they_are(value: Any, text: str) -> None:
    """Sets with members of different types, and sets inside tuples and sets, also have a fixed order."""
    assert repr(ordered(value)) == text
    assert ordered(value) == value


def test_what_has_no_set_stays_itself() -> None:
    """A value without a frozenset is not copied."""
    value = (1, ("a", None))

    assert ordered(value) is value
