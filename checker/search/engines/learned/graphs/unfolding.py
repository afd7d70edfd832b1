"""Unfolds parts of a symmetry quotient into the full states behind them.

Each state of the quotient stands for all its renamings, its orbit, and one of them is stored. An edge leads to the
orbit of the true successor. It is *renamed* if the successor is not the stored state. Labels on a path over renamed
edges belong to different renamings: pod `a` before such an edge is not pod `a` after it. So only a cycle without
renamed edges shows whether a label is always enabled, and whether it is taken.
"""

from array import array
from collections.abc import Hashable, Iterable, Sequence
from typing import Protocol

import numpy as np
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.graphs.compressed_graph import CompressedGraph, EdgeChunk
from clusterproof.data_classes import frozen
from clusterproof.errors import SpecError


class FullStates[Key: Hashable](Protocol):
    """The states behind a symmetry quotient."""

    commutes: bool
    """Whether a renaming of a state has exactly the renamed steps. It is False if this holds only up to another
    renaming, for example if a pool hands out its first free id."""

    def orbit(self, number: int) -> Iterable[Key]:
        """The renamings of a quotient state, the stored one first. If `commutes`, only that one is needed."""
        ...

    def reached(self, number: int) -> Key:
        """The state of an orbit that a run reaches by real steps, on a shortest path."""
        ...

    def successors(self, state: Key) -> Iterable[tuple[int, Key]]:
        """All steps from a state, as pairs of label and target."""
        ...

    def number(self, state: Key) -> int:
        """The quotient state whose orbit contains a state, or -1 if there is none."""
        ...

    def good(self, state: Key) -> bool:
        """Whether a state satisfies the goal of the property; for leads_to, whether `then` holds."""
        ...

    def given(self, state: Key) -> bool:
        """Whether `given` of a leads-to property holds in a state."""
        ...


@frozen(kw_only=True, eq=False)
class Unfolded[Key: Hashable]:
    """Full states and the steps between them. One additional, unexpanded state stands for all others."""

    graph: CompressedGraph
    states: Sequence[Key]
    """The full state of each state of `graph`."""
    numbers: NDArray[np.int64]
    """The quotient state of each full state."""

    @classmethod
    def of(cls, full: FullStates[Key], starts: Iterable[Key], group: NDArray[np.int32]) -> Unfolded[Key]:
        """Explore the full states from `starts`, along the steps that stay within a group.

        group: the group of each quotient state, or -1. A step to another group leads to the additional state.
        """
        index_of = {state: index for index, state in enumerate(dict.fromkeys(starts))}
        states = list(index_of)
        numbers = [full.number(state) for state in states]
        initial = len(states)
        sources, labels, targets = array("Q"), array("q"), array("q")
        for source, state in enumerate(states):  # it grows during the iteration
            for label, target in full.successors(state):
                index = index_of.get(target)
                if index is None:
                    number = full.number(target)
                    if number >= 0 and group[number] == group[numbers[source]]:
                        index = index_of[target] = len(states)
                        states.append(target)
                        numbers.append(number)
                sources.append(source)
                labels.append(label)
                targets.append(-1 if index is None else index)
        outside = np.array(targets, np.int64)
        outside[outside < 0] = len(states)
        edges = EdgeChunk(np.array(sources, np.uint32), np.array(labels, np.int32), outside.astype(np.uint32))
        expanded = np.ones(len(states) + 1, np.uint8)
        expanded[-1] = 0
        graph = CompressedGraph.of([edges], expanded=expanded, initial_states=initial)
        return cls(graph=graph, states=states, numbers=np.array(numbers, np.int64))

    def lifted(self, states: NDArray[np.uint8]) -> NDArray[np.uint8]:
        """Convert a mask over the quotient to a mask over `graph`, without the additional state."""
        return np.append(states[self.numbers], np.uint8(0))


def check_symmetric[Key: Hashable](
    full: FullStates[Key], unfolded: Unfolded[Key], given: NDArray[np.uint8] | None, good: NDArray[np.uint8]
) -> None:
    """Raise SpecError if a property differs between a full state and its representative.

    given, good: masks over the quotient; `given` is None except for leads_to.
    """
    for state, number in zip(unfolded.states, unfolded.numbers.tolist(), strict=True):
        same = full.good(state) == bool(good[number])
        if not same or (given is not None and full.given(state) != bool(given[number])):
            raise SpecError("a property tells states apart that differ by a renaming only: do not merge them for it")
