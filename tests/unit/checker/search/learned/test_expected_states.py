"""A search with a bound on states may go on if its end seems near."""

from itertools import accumulate

import pytest

from clusterproof import Bounds, Claims, Component, System, always, choose, claim, require, state
from clusterproof.checker.search.engines.choice import run_learned
from clusterproof.checker.search.engines.learned.search.expected import expected_states
from clusterproof.checker.search.shared.options import Options
from clusterproof.runtime.compiled import Compiled


@state
class Counters:
    """Three numbers that only grow."""

    a: int = 0
    b: int = 0
    c: int = 0


@always
def small(s: Counters) -> Claims:
    """The first number stays within its limit."""
    yield claim(s.a <= 200, "a is too large")


def counting(field: str, limit: int) -> Component:
    """Return a component that counts one of the numbers up to a limit."""
    component = Component(field)

    @component.action
    def count(s: Counters) -> None:
        """One more."""
        require(getattr(s, field) < limit)
        setattr(s, field, getattr(s, field) + 1)

    return component


def searched(*components: Component, bound: int) -> tuple[int, bool]:
    """Return how many states a search found that may find four times its bound, and whether these are all."""
    compiled = Compiled(System(name="counters", initial=Counters(), components=components, properties=[small]))
    options = Options(bounds=Bounds(states=bound), states_if_near=4 * bound)
    run = run_learned(compiled, compiled.property_instances(small), options)
    return run.states, run.exhaustive


@pytest.mark.slow
def test_a_search_whose_levels_hardly_grow_is_completed():
    """More states than those of the bound are found if each level has about as many as the one before."""
    assert searched(counting("a", 200), bound=60) == (201, True)


@pytest.mark.slow
def test_a_search_whose_end_does_not_come_is_given_up():
    """A search ends at its larger bound, however little the levels grow."""
    states, exhaustive = searched(counting("a", 200), bound=10)

    assert 10 < states <= 40
    assert not exhaustive


def test_a_search_whose_levels_keep_growing_is_given_up():
    """A search ends at its bound on states while each level is twice as large as the one before."""
    tree = Component("tree")

    @tree.action
    def branch(s: Counters) -> None:
        """One of two numbers that no other branch has."""
        require(s.a < 200)
        s.a = 2 * s.a + choose([1, 2])

    assert searched(tree, bound=20) == (20, False)


def test_a_search_whose_growth_falls_is_completed():
    """More states than those of the bound are found if each level grows less than the one before."""
    components = [counting("a", 6), counting("b", 6), counting("c", 6)]

    assert searched(*components, bound=150) == (343, True)


@pytest.mark.parametrize("components", [9, 12])
def test_the_number_of_states_is_estimated_early(components):
    """For independent components with four states each, the estimate from a tenth of all states is right within 2."""
    steps = range(3 * components + 1)
    sizes = [1] + [0] * (3 * components)
    for _ in range(components):
        sizes = [sum(sizes[max(0, n - 3) : n + 1]) for n in steps]
    found = list(accumulate(sizes))
    tenth = next(n for n, states in enumerate(found) if states >= found[-1] / 10)

    assert found[-1] / 2 <= expected_states(found[tenth - 3 : tenth + 1], 10**9) <= found[-1] * 2
