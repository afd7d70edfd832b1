"""The compressed graph: edges in any order become rows, and invalid edges are refused."""

import doctest
from itertools import pairwise

import numpy as np
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from support.strategies.compressed_graphs import chunk, compress, compressed_graphs, edges_of, flags, plain_graph

from clusterproof.checker.search.engines.learned.graphs import compressed_graph
from clusterproof.checker.search.engines.learned.graphs.compressed_graph import RENAMED, CompressedGraph


def test_the_example_is_true():
    """The example in the documentation is correct."""
    failed, tried = doctest.testmod(compressed_graph)

    assert tried > 0
    assert failed == 0


@pytest.mark.slow
@given(
    st.lists(st.tuples(st.integers(0, 5), st.integers(0, 200), st.integers(6, 9)), max_size=30),
    st.lists(st.integers(0, 30), max_size=3),
)
@settings(deadline=None)  # the first example includes compiling
def test_edges_in_any_order_become_rows(edges, cuts):
    """Each state keeps its edges in their original order, however they are mixed and divided into chunks."""
    cuts = sorted({0, len(edges), *(cut for cut in cuts if cut < len(edges))})
    chunks = [chunk(edges[first:end]) for first, end in pairwise(cuts)]

    graph = CompressedGraph.of(chunks, expanded=flags([1] * 10), initial_states=1)

    for state in range(10):
        assert list(graph.edges(state)) == [edge[1:] for edge in edges if edge[0] == state]
        assert graph.enabled(state) == sum(1 << label for label in {edge[1] for edge in edges if edge[0] == state})


@pytest.mark.parametrize("edge", [(0, 1, 3), (3, 1, 0), (2, 1, 0), (0, -1, 1), (1, 1, 1), (0, RENAMED, 1)], ids=str)
def test_what_is_no_edge_is_refused(edge):
    """Edges with an unknown or unexpanded state, to their own source, or without a valid label are refused."""
    with pytest.raises(ValueError, match=r"edge|label"):
        CompressedGraph.of([chunk([edge])], expanded=flags([1, 1, 0]), initial_states=1)


def test_arrays_of_different_lengths_are_refused():
    """Arrays of edges with different lengths are refused."""
    edges = chunk([(0, 1, 1)])._replace(labels=np.empty(0, np.int32))

    with pytest.raises(ValueError, match="1 sources, 0 labels and 1 targets"):
        CompressedGraph.of([edges], expanded=flags([1, 1]), initial_states=1)


def test_a_quotient_knows_which_steps_lead_to_a_renaming():
    """In a graph of merged states, the mark of a renamed target is separate from the label, and allows a step to the
    same state.
    """
    edges = [(1, 7 + RENAMED, 1), (0, 7, 1), (0, 8 + RENAMED, 1)]

    graph = CompressedGraph.of([chunk(edges)], expanded=flags([1, 1]), initial_states=1, quotient=True)

    assert edges_of(graph) == [(0, 7, 1), (0, 8, 1), (1, 7, 1)]
    assert graph.renamed.tolist() == [0, 1, 1]
    with pytest.raises(ValueError, match="to itself"):
        CompressedGraph.of([chunk([(0, 7, 0)])], expanded=flags([1]), initial_states=1, quotient=True)


def test_a_state_that_is_not_expanded_has_unknown_edges():
    """Reading the edges of an unexpanded or unknown state is an error."""
    graph = compress({0: [(5, 1)]}, unexpanded=[1])

    assert not graph.expanded.all()
    for state in (-1, 1, 2):
        with pytest.raises(IndexError, match="not expanded"):
            graph.edges(state)
        with pytest.raises(IndexError, match="not expanded"):
            graph.enabled(state)


@pytest.mark.slow
@given(compressed_graphs())
@settings(deadline=None)  # the first example includes compiling
def test_the_same_graph_in_lists(graph):
    """The plain graph has the same states, edges, initial states and depths."""
    plain, numbers = plain_graph(graph)
    edges = [
        (numbers[state], label, numbers[target])
        for state in range(plain.expanded)
        for label, target in plain.edges(state)
    ]

    assert sorted(edges) == sorted(edges_of(graph))
    assert plain.states == graph.states
    assert plain.expanded == graph.expanded.sum()
    assert plain.initial_states == graph.expanded[: graph.initial_states].sum()


@pytest.mark.slow
@given(compressed_graphs(labels=(0, 1, 70)))
@settings(deadline=None)  # the first example includes compiling
def test_some_labels_only(graph):
    """A graph can be reduced to the edges with some labels, and keeps all states."""
    wanted = flags(label in {1, 70} for label in range(71))

    part = graph.only(wanted)

    assert edges_of(part) == [edge for edge in edges_of(graph) if edge[1] in {1, 70}]
    assert part.states == graph.states
