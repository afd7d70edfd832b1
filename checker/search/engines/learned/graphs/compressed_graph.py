"""The explored graph as arrays, for millions of states; `checker/search/graphs/graph.py` is for thousands.

>>> sources, labels, targets = np.array([1, 0], np.uint32), np.array([5, 7], np.int32), np.array([0, 1], np.uint32)
>>> edges = EdgeChunk(sources, labels, targets)
>>> graph = CompressedGraph.of([edges], expanded=np.ones(2, np.uint8), initial_states=1)
>>> list(graph.edges(0)), graph.states
([(7, 1)], 2)
"""

from collections.abc import Callable, Iterable, Iterator
from functools import reduce
from typing import Any, NamedTuple

import numpy as np
from attrs import field
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.machine_code.machine_code import compiled
from clusterproof.data_classes import frozen

RENAMED = 1 << 30
"""Added to the label of an edge in a chunk: the step leads to a renaming of the target."""


class EdgeChunk(NamedTuple):
    """Some edges in any order, as three arrays of one length. In a quotient, a label may include RENAMED."""

    sources: NDArray[np.uint32]
    labels: NDArray[np.int32]
    targets: NDArray[np.uint32]


class Adjacency(NamedTuple):
    """The edges in compressed sparse rows, for compiled functions: see `CompressedGraph`."""

    offsets: NDArray[np.int64]
    labels: NDArray[np.int32]
    targets: NDArray[np.uint32]


@frozen(kw_only=True, eq=False)
class CompressedGraph:
    """A state graph in compressed sparse rows. States are numbered breadth-first, and all are reachable."""

    offsets: NDArray[np.int64]
    """[states + 1]: the edges of a state are those from offsets[state] to before offsets[state + 1]."""
    labels: NDArray[np.int32]
    """The number of each edge's action instance."""
    targets: NDArray[np.uint32]
    expanded: NDArray[np.uint8]
    """1 for each state whose successors are all known. Unknown successors are not the same as none."""
    initial_states: int
    """The number of initial states, which come first."""
    renamed: NDArray[np.uint8] = field(factory=lambda: np.empty(0, np.uint8))
    """1 for each edge whose step leads to a renaming of the target; empty unless the graph is a symmetry quotient. Only
    renamed edges can be self-loops."""

    @classmethod
    def of(
        cls,
        chunks: Iterable[EdgeChunk],
        *,
        expanded: NDArray[np.uint8],
        initial_states: int,
        quotient: bool = False,
        empty: Callable[[int, Any], NDArray[Any]] = np.empty,
    ) -> CompressedGraph:
        """Build the graph by counting sort. The edges of one state keep their order.

        chunks: the edges, which are read twice.
        quotient: whether symmetric states were merged.
        empty: allocates an array with an item for each edge, from its length and type.
        Raises ValueError for an edge from an unexpanded state, to a missing state, or to its own source.
        """
        offsets = np.zeros(expanded.size + 1, np.int64)
        for chunk in chunks:
            _check(chunk, expanded, quotient=quotient)
            if chunk.sources.size:
                first = int(chunk.sources.min())
                counts = np.bincount(chunk.sources - np.uint32(first))
                offsets[first + 1 : first + 1 + counts.size] += counts
        np.cumsum(offsets, out=offsets)
        labels, targets = empty(int(offsets[-1]), np.int32), empty(int(offsets[-1]), np.uint32)
        for chunk in chunks:
            # Each row's first offset moves on to its next free index, and ends up where the next row begins.
            _scatter(*chunk, offsets, labels, targets)
        offsets[1:] = offsets[:-1]
        offsets[0] = 0
        renamed = np.empty(0, np.uint8)
        if quotient:
            renamed = empty(labels.size, np.uint8)
            np.greater_equal(labels, RENAMED, out=renamed.view(np.bool_))
            labels &= RENAMED - 1
        return cls(
            offsets=offsets,
            labels=labels,
            targets=targets,
            expanded=expanded,
            initial_states=initial_states,
            renamed=renamed,
        )

    @property
    def states(self) -> int:
        """The number of states, expanded or not."""
        return self.expanded.size

    @property
    def adjacency(self) -> Adjacency:
        """The edges as compiled functions take them."""
        return Adjacency(self.offsets, self.labels, self.targets)

    def edges(self, state: int) -> Iterator[tuple[int, int]]:
        """The edges (label, target) that leave an expanded state."""
        row = self._row(state)
        return zip(self.labels[row].tolist(), self.targets[row].tolist(), strict=True)

    def enabled(self, state: int) -> int:
        """The labels that leave an expanded state, as a bitmask."""
        return reduce(lambda mask, label: mask | 1 << label, self.labels[self._row(state)].tolist(), 0)

    def only(self, wanted: NDArray[np.uint8]) -> CompressedGraph:
        """The same states with only the edges whose labels are in the mask `wanted`."""
        kept = np.flatnonzero(wanted[self.labels])
        return CompressedGraph(
            offsets=np.searchsorted(kept, self.offsets),
            labels=self.labels[kept],
            targets=self.targets[kept],
            expanded=self.expanded,
            initial_states=self.initial_states,
            renamed=self.renamed[kept] if self.renamed.size else self.renamed,
        )

    def _row(self, state: int) -> slice:
        if not (0 <= state < self.states and self.expanded[state]):
            raise IndexError(f"state {state} is not expanded: its edges are unknown")
        return slice(self.offsets[state], self.offsets[state + 1])


def _check(chunk: EdgeChunk, expanded: NDArray[np.uint8], *, quotient: bool) -> None:
    """Raise ValueError for an invalid edge."""
    sources, labels, targets = chunk
    if not sources.size == labels.size == targets.size:
        raise ValueError(f"{sources.size} sources, {labels.size} labels and {targets.size} targets: one per edge each")
    if not sources.size:
        return
    if max(sources.max(), targets.max()) >= expanded.size:
        raise ValueError(f"an edge between states that are not there: there are {expanded.size}")
    if not expanded[sources].all():
        raise ValueError("an edge from a state that is not expanded")
    if labels.min() < 0 or (not quotient and labels.max() >= RENAMED):
        raise ValueError("labels are numbers of instances, and edges are renamed in a quotient only")
    if ((sources == targets) & (labels < RENAMED)).any():
        raise ValueError("an edge from a state to itself: leave it out, it is no step")


@compiled
def _scatter(
    sources: NDArray[np.uint32],
    chunk_labels: NDArray[np.int32],
    chunk_targets: NDArray[np.uint32],
    offsets: NDArray[np.int64],
    labels: NDArray[np.int32],
    targets: NDArray[np.uint32],
) -> None:
    """Copy the edges of a chunk to their rows. `offsets` has the next free index of each row, and is advanced."""
    for edge in range(sources.size):
        index = offsets[sources[edge]]
        offsets[sources[edge]] = index + 1
        labels[index] = chunk_labels[edge]
        targets[index] = chunk_targets[edge]
