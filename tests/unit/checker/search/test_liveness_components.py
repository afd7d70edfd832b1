"""Strongly connected components: which exist, in which of them a fair run can stay, and large graphs."""

import pytest
from hypothesis import given
from support.strategies.graphs import explore, graphs, promises

from clusterproof.checker.search.graphs.fairness import FairnessConstraints
from clusterproof.checker.search.graphs.graph import Graph
from clusterproof.checker.search.graphs.strongly_connected import cycles_within, fair_components, nontrivial_components
from clusterproof.fairness import Fairness


def as_sets(components):
    """Return components without their order."""
    return {frozenset(component) for component in components}


def reached_from(graph, start, within):
    """Return the states of the set that can be reached from the start without leaving the set."""
    reached = [start]
    for state in reached:
        reached += {target for _, target in graph.edges(state) if target in within} - set(reached)
    return set(reached)


@pytest.mark.slow
@given(graphs(max_states=8, max_edges=16))
def test_components_are_the_states_that_reach_each_other(graph):
    """Two states are in the same component exactly if each can be reached from the other."""
    everywhere = range(graph.states)
    reached = {state: reached_from(graph, state, everywhere) for state in everywhere}
    mutual = {frozenset(other for other in reached[state] if state in reached[other]) for state in everywhere}

    assert as_sets(nontrivial_components(graph)) == {states for states in mutual if len(states) > 1}


def test_components_within_a_set_do_not_lead_through_others():
    """A cycle that needs a state outside of the set does not count."""
    graph = explore({0: [(0, 1)], 1: [(0, 2), (0, 0)], 2: [(0, 0)]})

    assert as_sets(cycles_within(graph, [0, 1, 2])) == {frozenset({0, 1, 2})}
    assert as_sets(cycles_within(graph, [0, 1])) == {frozenset({0, 1})}
    assert cycles_within(graph, [1, 2]) == []


def test_a_graph_that_has_grown_is_searched_anew():
    """After a graph has grown, its components are computed again."""
    graph = Graph()
    graph.add_state()
    graph.add_state()
    graph.expand(0, [(0, 1)])
    assert nontrivial_components(graph) == []

    graph.expand(1, [(0, 0)])

    assert as_sets(nontrivial_components(graph)) == {frozenset({0, 1})}


@pytest.mark.slow
def test_long_paths_and_long_cycles():
    """A path or cycle of a hundred thousand states causes no stack overflow."""
    size = 100_000
    path, cycle = Graph(), Graph()
    for graph in (path, cycle):
        for _ in range(size):
            graph.add_state()
        for state in range(size - 1):
            graph.expand(state, [(0, state + 1)])
    path.expand(size - 1, [])
    cycle.expand(size - 1, [(0, 0)])

    assert nontrivial_components(path) == []
    assert [len(component) for component in nontrivial_components(cycle)] == [size]


@pytest.mark.slow
@given(graphs(max_states=8, max_edges=16), promises())
def test_fair_components_keep_every_promise(graph, fairness):
    """In each fair component, every fair label is taken, or is disabled as its fairness allows."""
    everything = [True] * graph.states
    for component in fair_components(graph, FairnessConstraints.of(fairness), everything, everything):
        taken = {label for state in component for label, target in graph.edges(state) if target in component}
        for label in fairness.keys() - taken:
            enabled = [bool(graph.enabled(state) >> label & 1) for state in component]
            assert not (all(enabled) if fairness[label] is Fairness.WEAK else any(enabled))


def test_fair_components_contain_a_wanted_state_and_no_forbidden_one():
    """A fair component contains a wanted state, and no forbidden one."""
    graph = explore({0: [(0, 1)], 1: [(0, 0), (0, 2)], 2: [(0, 3)], 3: [(0, 2)]})
    no_demands = FairnessConstraints.of({})

    assert fair_components(graph, no_demands, [1, 1, 1, 1], [0, 0, 0, 1]) == [{2, 3}]
    assert fair_components(graph, no_demands, [1, 0, 1, 1], [1, 1, 1, 1]) == [{2, 3}]
    assert fair_components(graph, no_demands, [1, 0, 0, 1], [1, 1, 1, 1]) == []


def test_strong_fairness_is_judged_again_after_states_are_removed():
    """After states are removed for strong fairness, the rest is checked again, until a fair part or none remains.

    Label 1 is enabled in state 0 and leads out, so 0 is removed. Without 0, label 2 is enabled in 1 but no longer
    taken, so 1 is removed, too. The cycle of 3 and 4 remains.
    """
    graph = explore({0: [(0, 1), (1, 2)], 1: [(2, 0), (0, 3)], 3: [(0, 4), (3, 1)], 4: [(0, 3)]})
    everything = [True] * graph.states
    strong = dict.fromkeys((1, 2), Fairness.STRONG)
    all_strong = dict.fromkeys((1, 2, 3), Fairness.STRONG)

    assert graph.states == 5
    assert fair_components(graph, FairnessConstraints.of({}), everything, everything) == [{0, 1, 3, 4}]
    assert fair_components(graph, FairnessConstraints.of(strong), everything, everything) == [{3, 4}]
    assert fair_components(graph, FairnessConstraints.of(all_strong), everything, everything) == []
