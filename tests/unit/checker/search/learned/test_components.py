"""Strongly connected components in arrays, compared with plain Python, also of large graphs; and cycles of urgent
steps.
"""

import numpy as np
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from support.strategies.compressed_graphs import chunk, compress, compressed_graphs, flags, plain_graph
from support.strategies.graphs import state_sets

from clusterproof.checker.search.engines.learned.graphs.compiled_components import (
    Components,
    cycles_among,
    cycles_within,
    nontrivial_components,
)
from clusterproof.checker.search.engines.learned.graphs.compressed_graph import RENAMED, CompressedGraph
from clusterproof.checker.search.engines.learned.graphs.fair_components import fair_components, fairness_codes
from clusterproof.checker.search.graphs import strongly_connected as plain_components
from clusterproof.checker.search.graphs.fairness import FairnessConstraints
from clusterproof.fairness import Fairness

LABELS = (0, 1, 2, 64, 129)


def as_sets(components):
    """Return components without their order."""
    return {frozenset(components[at].tolist()) for at in range(len(components))}


def renumbered(components, numbers):
    """Return the components of the same graph in plain Python, without their order."""
    return {frozenset(numbers[list(states)].tolist()) for states in components}


@pytest.mark.slow
@given(compressed_graphs(), state_sets(12))
@settings(deadline=None)  # the first example includes compiling
def test_components_are_those_of_plain_python(graph, allowed):
    """The components are the same as in plain Python, in the whole graph and within some states."""
    plain, numbers = plain_graph(graph)
    kept = [state for state in range(plain.expanded) if allowed[numbers[state]]]
    among = graph.expanded & flags(allowed[: graph.states])

    found = nontrivial_components(graph)

    assert as_sets(found) == renumbered(plain_components.nontrivial_components(plain), numbers)
    assert as_sets(cycles_among(graph, among)) == renumbered(plain_components.cycles_within(plain, kept), numbers)
    assert nontrivial_components(graph) is found


@pytest.mark.slow
@given(
    compressed_graphs(labels=LABELS),
    st.dictionaries(st.sampled_from(LABELS), st.sampled_from(Fairness)),
    state_sets(12),
)
@settings(deadline=None)
def test_fair_components_are_those_of_plain_python(graph, fairness, wanted):
    """The components in which a fair run can stay are the same as in plain Python."""
    plain, numbers = plain_graph(graph)
    everything = [True] * plain.states
    expected = plain_components.fair_components(
        plain, FairnessConstraints.of(fairness), everything, [wanted[number] for number in numbers]
    )

    found = fair_components(
        graph, fairness_codes(graph, fairness), nontrivial_components(graph), flags(wanted[: graph.states])
    )

    assert as_sets(found) == renumbered(expected, numbers)


@pytest.mark.slow
def test_long_paths_and_long_cycles():
    """A path or cycle of a hundred thousand states causes no overflow."""
    size = 100_000
    path = [(state, 0, state + 1) for state in range(size - 1)]
    for edges, expected in ((path, []), ([*path, (size - 1, 0, 0)], [size])):
        graph = CompressedGraph.of([chunk(edges)], expanded=np.ones(size, np.uint8), initial_states=1)

        assert nontrivial_components(graph).sizes.tolist() == expected


def test_a_step_to_a_renaming_of_its_source_is_a_cycle():
    """In a graph of merged states, a step to a renamed version of the same state is a cycle."""
    edges = [(0, 0, 1), (1, 1 + RENAMED, 1), (1, 0, 2), (2, 0, 3), (3, 0, 2), (3, 1 + RENAMED, 3)]
    graph = CompressedGraph.of([chunk(edges)], expanded=np.ones(4, np.uint8), initial_states=1, quotient=True)

    assert as_sets(nontrivial_components(graph)) == {frozenset({1}), frozenset({2, 3})}
    assert as_sets(cycles_within(graph, np.array([0, 3], np.uint32))) == {frozenset({3})}


def test_sets_are_chosen_and_joined():
    """Components can be selected by their states, and joined without duplicates."""
    graph = compress({0: [(0, 1), (0, 2)], 1: [(0, 0)], 2: [(0, 3), (0, 4)], 3: [(0, 2)], 4: [(0, 5)], 5: [(0, 4)]})
    every = nontrivial_components(graph)

    some = every.with_any(flags(state in {3, 5} for state in range(6)))

    assert as_sets(some) == {frozenset({2, 3}), frozenset({4, 5})}
    assert as_sets(Components.joined([every, some])) == as_sets(every)
    assert len(Components.joined([])) == len(Components.joined([]).with_any(flags([1] * 6))) == 0


def test_a_graph_of_some_labels_has_only_their_cycles():
    """A livelock is a cycle of urgent steps alone."""
    graph = compress({0: [(0, 1)], 1: [(2, 0), (0, 2)], 2: [(1, 3)], 3: [(0, 2), (3, 4)], 4: [(1, 0)]})

    for urgent, sizes in (([1, 1, 0, 1], [5]), ([1, 1, 0, 0], [2]), ([0, 1, 1, 1], [])):
        assert nontrivial_components(graph.only(flags(urgent))).sizes.tolist() == sizes
