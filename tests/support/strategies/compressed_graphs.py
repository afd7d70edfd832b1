"""Compressed graphs for tests: built from a few steps, drawn by Hypothesis, or large and random."""

import random
from collections.abc import Iterable, Mapping, Sequence

import numpy as np
from hypothesis import strategies as st
from numpy.typing import NDArray
from support.harness.fair_runs import Edge

from clusterproof.checker.search.engines.learned.graphs.compressed_graph import CompressedGraph, EdgeChunk
from clusterproof.checker.search.graphs.graph import Graph

Steps = Mapping[int, Sequence[tuple[int, int]]]


def flags(values: Iterable[object]) -> NDArray[np.uint8]:
    """Return for each state whether something holds, in the format that the searches take."""
    return np.array([bool(value) for value in values], np.uint8)


def chunk(edges: Sequence[Edge]) -> EdgeChunk:
    """Return edges (source, label, target) as arrays."""
    sources, labels, targets = np.array(edges, np.int64).reshape(-1, 3).T
    return EdgeChunk(sources.astype(np.uint32), labels.astype(np.int32), targets.astype(np.uint32))


def compress(steps: Steps, initial: Iterable[int] = (0,), unexpanded: Iterable[int] = ()) -> CompressedGraph:
    """Return the graph of a breadth-first search that leaves some states unexpanded and stores its edges in any order.

    States are numbered in the order in which they are found; unreachable states are left out.
    """
    unexpanded = set(unexpanded)
    found = {state: number for number, state in enumerate(initial)}
    initial_states, queue, edges = len(found), list(found), []
    for state in queue:  # grows during the loop
        for label, target in () if state in unexpanded else steps.get(state, ()):
            if target not in found:
                found[target] = len(found)
                queue.append(target)
            edges.append((found[state], label, found[target]))
    random.Random(len(edges)).shuffle(edges)
    half = len(edges) // 2
    return CompressedGraph.of(
        [chunk(edges[:half]), chunk(edges[half:])],
        expanded=flags(state not in unexpanded for state in queue),
        initial_states=initial_states,
    )


def edges_of(graph: CompressedGraph) -> list[Edge]:
    """Return every edge (source, label, target)."""
    expanded = np.flatnonzero(graph.expanded).tolist()
    return [(state, *edge) for state in expanded for edge in graph.edges(state)]


@st.composite
def compressed_graphs(
    draw: st.DrawFn, max_states: int = 12, labels: Sequence[int] = (0, 1, 2, 3, 64, 129), max_edges: int = 30
) -> CompressedGraph:
    """Draw small graphs with some unexpanded states, and with labels that do not fit into one word of 64 bits."""
    states = st.integers(0, max_states - 1)
    edge = st.tuples(states, st.sampled_from(labels), states).filter(lambda edge: edge[0] != edge[2])
    steps: dict[int, list[tuple[int, int]]] = {}
    for source, label, target in draw(st.lists(edge, max_size=max_edges)):
        steps.setdefault(source, []).append((label, target))
    initial = draw(st.lists(states, min_size=1, max_size=2, unique=True))
    return compress(steps, initial, draw(st.sets(states, max_size=2)))


def random_steps(source: random.Random, states: int, labels: int) -> dict[int, list[tuple[int, int]]]:
    """Return a large graph whose steps mostly lead to nearby states, so that cycles contain cycles."""
    steps: dict[int, list[tuple[int, int]]] = {}
    for state in range(states):
        for _ in range(source.randint(1, 5)):
            target = state + source.choice([-7, -3, -1, 1, 1, 2, 4, 9])
            if 0 <= target < states:
                steps.setdefault(state, []).append((source.randrange(labels), target))
    return steps


def plain_graph(compressed: CompressedGraph) -> tuple[Graph, NDArray[np.int64]]:
    """Return the same graph for the searches in plain Python, and the number that each of its states has here.

    The plain graph numbers expanded states first.
    """
    order = np.argsort(compressed.expanded == 0, kind="stable")
    number = np.empty_like(order)
    number[order] = np.arange(order.size)
    graph = Graph()
    for state in order.tolist():
        graph.add_state(initial=state < compressed.initial_states and bool(compressed.expanded[state]))
    for state in order[: np.count_nonzero(compressed.expanded)].tolist():
        graph.expand(graph.expanded, [(label, int(number[target])) for label, target in compressed.edges(state)])
    return graph, order
