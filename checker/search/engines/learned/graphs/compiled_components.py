"""Strongly connected components of a graph of millions of states, in compiled code.

This is `search/graphs/strongly_connected.py` with arrays in place of sets. Only nontrivial components are kept: those
that contain an edge.
"""

from collections.abc import Iterable
from typing import NamedTuple
from weakref import WeakKeyDictionary

import numpy as np
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.graphs.compressed_graph import Adjacency, CompressedGraph
from clusterproof.checker.search.engines.learned.machine_code.machine_code import compiled
from clusterproof.data_classes import frozen

# Every property asks for the components of the same graph.
_known: WeakKeyDictionary[CompressedGraph, Components] = WeakKeyDictionary()


@frozen(eq=False)
class Components:
    """Disjoint sets of states."""

    members: NDArray[np.uint32]
    """The states of all sets, one set after the other."""
    offsets: NDArray[np.int64]
    """[sets + 1]: the position at which each set begins in `members`."""

    @classmethod
    def joined(cls, parts: Iterable[Components]) -> Components:
        """The sets of all parts."""
        parts = list(parts)
        sizes = np.concatenate([np.zeros(1, np.int64), *(part.sizes for part in parts)])
        return cls(np.concatenate([np.empty(0, np.uint32), *(part.members for part in parts)]), np.cumsum(sizes))

    def __len__(self) -> int:
        """The number of sets."""
        return self.offsets.size - 1

    def __getitem__(self, index: int) -> NDArray[np.uint32]:
        """The states of one set."""
        return self.members[self.offsets[index] : self.offsets[index + 1]]

    @property
    def sizes(self) -> NDArray[np.int64]:
        """The number of states in each set."""
        return np.diff(self.offsets)

    def chosen(self, mask: NDArray[np.bool_]) -> Components:
        """Select sets by a mask."""
        if mask.all():
            return self
        sizes = self.sizes
        offsets = np.concatenate([np.zeros(1, np.int64), np.cumsum(sizes[mask])])
        return Components(self.members[np.repeat(mask, sizes)], offsets)

    def with_any(self, states: NDArray[np.uint8]) -> Components:
        """The sets that contain a state of a mask over the graph's states."""
        if not len(self):
            return self
        return self.chosen(np.maximum.reduceat(states[self.members], self.offsets[:-1]) > 0)

    def numbers(self, states: int) -> NDArray[np.int32]:
        """The number of the set of each state of the graph, or -1."""
        numbers = np.full(states, -1, np.int32)
        numbers[self.members] = np.repeat(np.arange(len(self), dtype=np.int32), self.sizes)
        return numbers


def nontrivial_components(graph: CompressedGraph) -> Components:
    """The nontrivial strongly connected components of the graph. The result is cached."""
    found = _known.get(graph)
    if found is None:
        found = _known[graph] = cycles_within(graph, np.flatnonzero(graph.expanded).astype(np.uint32))
    return found


def cycles_among(graph: CompressedGraph, allowed: NDArray[np.uint8]) -> Components:
    """The nontrivial strongly connected components of the subgraph that a mask over the states induces."""
    components = nontrivial_components(graph)
    kept = allowed[components.members] > 0
    return components if kept.all() else cycles_within(graph, components.members[kept])


def cycles_within(graph: CompressedGraph, states: NDArray[np.uint32]) -> Components:
    """The nontrivial strongly connected components of the subgraph that distinct, expanded states induce."""
    merged = graph.renamed.size > 0  # only a quotient has self-loops
    members = np.empty(states.size, np.uint32)
    offsets = np.zeros((states.size if merged else states.size // 2) + 1, np.int64)
    found = _tarjan(graph.adjacency, states, merged, TarjanArrays.initial(graph, states), members, offsets)
    return Components(members[: offsets[found]].copy(), offsets[: found + 1].copy())


class TarjanArrays(NamedTuple):
    """The working memory of Tarjan's algorithm."""

    low: NDArray[np.uint32]
    """The lowlink of each state of the graph: 0 if it is unvisited. A state that is finished or outside the subgraph
    has the subgraph's size plus 1, so that one comparison is enough."""
    stack: NDArray[np.uint32]
    """The visited states that belong to no finished component."""
    path: NDArray[np.uint32]
    """The stack of the depth-first search."""
    next_edge: NDArray[np.int64]
    """The next edge of each state in `path`."""

    @classmethod
    def initial(cls, graph: CompressedGraph, states: NDArray[np.uint32]) -> TarjanArrays:
        """The arrays before a search of the subgraph of these states."""
        low = np.full(graph.states, states.size + 1, np.uint32)
        low[states] = 0
        stack, path = np.empty(states.size, np.uint32), np.empty(states.size, np.uint32)
        return cls(low, stack, path, np.empty(states.size, np.int64))


@compiled
def _tarjan(
    adjacency: Adjacency,
    states: NDArray[np.uint32],
    merged: bool,
    arrays: TarjanArrays,
    members: NDArray[np.uint32],
    offsets: NDArray[np.int64],
) -> int:
    """Find the nontrivial components with Tarjan's algorithm, without recursion. Return their number.

    A state's index is its position on the stack, counted from one.

    states: the subgraph.
    merged: whether the graph may have self-loops.
    members, offsets: receive the components, as in `Components`.
    Source: R. Tarjan, "Depth-first search and linear graph algorithms", SIAM J. Comput. 1 (1972).
    """
    low, stack, path, next_edge = arrays
    closed = states.size + 1
    found = height = depth = 0
    for root in states:
        entered, enters = root, low[root] == 0
        while enters or depth > 0:
            if enters:
                path[depth] = entered
                next_edge[depth] = adjacency.offsets[entered]
                depth += 1
                stack[height] = entered
                height += 1
                low[entered] = height
            state, edge = path[depth - 1], next_edge[depth - 1]
            least, end = low[state], adjacency.offsets[state + 1]
            while edge < end:
                reached = low[adjacency.targets[edge]]
                if reached == 0:  # read again on return, to pass on what was found below
                    break
                if reached < least:  # noqa: PLR1730, min() takes longer to compile
                    least = reached
                edge += 1
            low[state], enters = least, edge < end
            if enters:
                next_edge[depth - 1], entered = edge, adjacency.targets[edge]
                continue
            depth -= 1
            if stack[least - 1] != state:
                continue
            is_cyclic = height > least
            if merged and not is_cyclic:
                for edge in range(adjacency.offsets[state], end):
                    is_cyclic |= adjacency.targets[edge] == state
            if is_cyclic:
                found += 1
                offsets[found] = offsets[found - 1]
            for index in range(least - 1, height):
                if is_cyclic:
                    members[offsets[found]] = stack[index]
                    offsets[found] += 1
                low[stack[index]] = closed
            height = least - 1
    return found
