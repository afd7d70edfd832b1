"""The short cuts for plain values give the same results as the general functions."""

import copy
import enum
from typing import Any, NamedTuple

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from clusterproof import fresh, state
from clusterproof.runtime import plain_values
from clusterproof.runtime.declared_types import DeclaredTypes
from clusterproof.runtime.ordered_sets import OrderedSet, sort_key
from clusterproof.runtime.plain_values import plain_identity
from clusterproof.runtime.records import identity_of
from clusterproof.runtime.serial_numbers import SerialNumber


class Colour(enum.Enum):
    """A colour."""

    RED = 1


class Pair(NamedTuple):
    """Two values."""

    left: Any
    right: Any


@state
class Letter:
    """A record."""

    content: Any


class Lease:
    """An object that can change."""


scalars = st.sampled_from([None, True, False, 0, 1, -1, 0.0, -0.0, 1.0, "", "a", Colour.RED])
values = st.recursive(
    scalars,
    lambda inner: st.one_of(
        st.lists(inner, max_size=3).map(tuple),
        st.lists(inner, max_size=3).map(OrderedSet),
        st.builds(Pair, inner, inner),
        st.builds(Letter, content=inner),
    ),
    max_leaves=6,
)


@pytest.mark.slow
@settings(max_examples=60, deadline=None, derandomize=True)
@given(st.lists(values, max_size=4))
def test_cached_answers_are_the_general_ones(some):
    """Identities and the order of a set are the same with and without a cache, also if it overflows."""
    with pytest.MonkeyPatch.context() as patched:
        patched.setattr(plain_values, "MAX_CACHED", 3)
        for _ in range(2):
            quick, general = [*map(plain_identity, some)], [*map(identity_of, copy.deepcopy(some))]
            assert [*map(quick.index, map(plain_identity, copy.deepcopy(some)))] == [*map(general.index, general)]
            assert [*map(sort_key, OrderedSet(some))] == sorted(map(sort_key, frozenset(some)))


@pytest.mark.parametrize("part", [[], frozenset({1}), Lease(), fresh, SerialNumber(1)], ids=lambda v: type(v).__name__)
def test_what_needs_a_check_is_not_plain(part):
    """A value is not plain if a part of it can change, is not sorted, or is a serial number."""
    assert not any(map(plain_identity, [part, (1, part), Letter(content=Pair(1, (part,)))]))


@pytest.mark.slow
@settings(max_examples=60, deadline=None, derandomize=True)
@given(
    st.sampled_from([tuple[int, ...], frozenset[bool], tuple[int, str], tuple[Pair | None, ...], int]),
    st.lists(st.tuples(st.sampled_from([tuple, OrderedSet]), st.lists(scalars, max_size=2)), max_size=6),
)
def test_members_are_checked_once_with_the_same_warnings(hint, collections):
    """The warnings about types are the same if every member of every value is checked."""
    quick, thorough = DeclaredTypes({0: hint}), DeclaredTypes({0: hint}, members={0: None})
    for line, (cls, members) in enumerate(collections):
        for types in (quick, thorough):
            types.check(0, "field", cls(members), str(line))

    assert quick.warnings == thorough.warnings
