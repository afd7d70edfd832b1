"""Finds the components in which a fair run can stay forever, and the states in which it can end.

This is `search/graphs/strongly_connected.py` with arrays in place of sets and bitmasks, because labels may be many.
"""

from collections.abc import Mapping
from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.graphs.compiled_components import Components, cycles_within
from clusterproof.checker.search.engines.learned.graphs.compressed_graph import Adjacency, CompressedGraph
from clusterproof.checker.search.engines.learned.machine_code.machine_code import compiled
from clusterproof.fairness import Fairness

WEAK, STRONG = 1, 2
"""The fairness of a label, in arrays; 0 means none."""


def fairness_codes(graph: CompressedGraph, fairness: Mapping[int, Fairness]) -> NDArray[np.uint8]:
    """The fairness of each label of the graph: WEAK, STRONG or 0."""
    codes = np.zeros(max(int(graph.labels.max(initial=-1)), *fairness, -1) + 1, np.uint8)
    for label, kind in fairness.items():
        codes[label] = STRONG if kind is Fairness.STRONG else WEAK
    return codes


def fair_components(
    graph: CompressedGraph, codes: NDArray[np.uint8], cycles: Components, wanted: NDArray[np.uint8]
) -> Components:
    """The subsets of `cycles` in which a fair run can stay forever and visit all states, including a wanted one.

    If a component breaks only strong fairness, the states that enable the starved labels are removed, and the rest is
    decomposed again. `wanted` is a mask over the states.
    """
    fair: list[Components] = []
    cycles = cycles.with_any(wanted)
    while len(cycles):
        remaining = np.empty(cycles.members.size, np.uint32)
        kept = np.zeros(len(cycles), np.bool_)
        numbers, counts = cycles.numbers(graph.states), LabelCounts.empty(codes.size)
        left = _check_fairness(graph.adjacency, cycles.members, cycles.offsets, numbers, codes, counts, kept, remaining)
        fair.append(cycles.chosen(kept))
        cycles = cycles_within(graph, remaining[:left]).with_any(wanted)
    return Components.joined(fair)


def nearest_terminal(
    graph: CompressedGraph, codes: NDArray[np.uint8], wanted: NDArray[np.uint8], costs: NDArray[np.int32]
) -> int:
    """The cheapest state in the mask `wanted` in which a run may end, because no fair label is enabled; or -1."""
    return _nearest_terminal(graph.adjacency, codes, wanted, costs)


class LabelCounts(NamedTuple):
    """Counts for each label in one component."""

    enabled_in: NDArray[np.int64]
    """The number of members in which the label is enabled."""
    counted: NDArray[np.int64]
    """The index of the last member that was counted for it."""
    taken: NDArray[np.bool_]
    """Whether it has an edge between members."""
    seen: NDArray[np.int32]
    """The list of the fair labels that are enabled in some member."""

    @classmethod
    def empty(cls, labels: int) -> LabelCounts:
        """Zero counts for this many labels."""
        return cls(
            np.zeros(labels, np.int64), np.full(labels, -1), np.zeros(labels, np.bool_), np.empty(labels, np.int32)
        )


@compiled
def _check_fairness(
    adjacency: Adjacency,
    members: NDArray[np.uint32],
    offsets: NDArray[np.int64],
    numbers: NDArray[np.int32],
    codes: NDArray[np.uint8],
    counts: LabelCounts,
    fair: NDArray[np.bool_],
    remaining: NDArray[np.uint32],
) -> int:
    """Check each component against the fairness of all labels. Return the number of states in `remaining`.

    members, offsets: as in `Components`.
    numbers: the component of each state, or -1.
    fair: receives whether each component is fair.
    remaining: receives the states of the components that break only strong fairness, except those that enable a starved
    label.
    """
    enabled_in, counted, taken, seen = counts
    left = 0
    for component in range(offsets.size - 1):
        first, end, labels = offsets[component], offsets[component + 1], 0
        for index in range(first, end):
            for edge in range(adjacency.offsets[members[index]], adjacency.offsets[members[index] + 1]):
                label = adjacency.labels[edge]
                if not codes[label]:
                    continue
                if enabled_in[label] == 0:
                    seen[labels] = label
                    labels += 1
                if counted[label] != index:
                    counted[label] = index
                    enabled_in[label] += 1
                if numbers[adjacency.targets[edge]] == component:
                    taken[label] = True
        weak_broken = strong_broken = False
        for position in range(labels):
            label = seen[position]
            if not taken[label]:
                weak_broken |= codes[label] == WEAK and enabled_in[label] == end - first
                strong_broken |= codes[label] == STRONG
        fair[component] = not weak_broken and not strong_broken
        for index in range(first, end):
            stays = strong_broken and not weak_broken
            for edge in range(adjacency.offsets[members[index]], adjacency.offsets[members[index] + 1]):
                if not stays:
                    break
                stays = codes[adjacency.labels[edge]] != STRONG or taken[adjacency.labels[edge]]
            if stays:
                remaining[left] = members[index]
                left += 1
        for position in range(labels):
            enabled_in[seen[position]] = 0
            taken[seen[position]] = False
    return left


@compiled
def _nearest_terminal(
    adjacency: Adjacency, codes: NDArray[np.uint8], wanted: NDArray[np.uint8], costs: NDArray[np.int32]
) -> int:
    """See `nearest_terminal`."""
    nearest = -1
    for state in range(wanted.size):
        is_terminal = wanted[state] and (nearest < 0 or costs[state] < costs[nearest])
        for edge in range(adjacency.offsets[state], adjacency.offsets[state + 1]):
            if not is_terminal:
                break
            is_terminal = codes[adjacency.labels[edge]] == 0
        if is_terminal:
            nearest = state
    return nearest
