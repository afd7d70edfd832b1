"""The distances of states from the initial states, by breadth-first search."""

import numpy as np
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.graphs.compressed_graph import Adjacency, CompressedGraph
from clusterproof.checker.search.engines.learned.machine_code.machine_code import compiled
from clusterproof.data_classes import frozen


def depths(graph: CompressedGraph) -> NDArray[np.int32]:
    """The number of steps from the nearest initial state to each state."""
    costs = np.full(graph.states, -1, np.int32)
    costs[: graph.initial_states] = 0
    starts = np.arange(graph.initial_states, dtype=np.uint32)
    everywhere, no_parents = np.ones(graph.states, np.uint8), np.empty(0, np.uint32)
    breadth_first(graph.adjacency, starts, costs, everywhere, no_parents, np.empty(graph.states, np.uint32))
    return costs


@frozen(eq=False)
class Pending:
    """The states with a pending response: a run reaches them from a `given` state through waiting states only."""

    costs: NDArray[np.int32]
    """The length of such a run from an initial state; -1 for the other states."""
    before: NDArray[np.uint32]
    """The parent of each state. A `given` state is its own parent, so a path begins at the latest one."""

    @classmethod
    def of(cls, graph: CompressedGraph, given: NDArray[np.uint8], waiting: NDArray[np.uint8]) -> Pending:
        """Search from all `given` states at once. `given` and `waiting` are masks."""
        costs = depths(graph)
        starts = np.flatnonzero(given & waiting).astype(np.uint32)
        starts = starts[np.argsort(costs[starts], kind="stable")]
        costs[(given & waiting) == 0] = -1
        before = np.empty(graph.states, np.uint32)
        before[starts] = starts
        breadth_first(graph.adjacency, starts, costs, waiting, before, np.empty(graph.states, np.uint32))
        return cls(costs, before)

    def path_to(self, state: int) -> list[int]:
        """The path from a `given` state to this state, both included."""
        states = [state]
        while (before := int(self.before[states[-1]])) != states[-1]:
            states.append(before)
        return states[::-1]


@compiled
def breadth_first(
    adjacency: Adjacency,
    starts: NDArray[np.uint32],
    costs: NDArray[np.int32],
    through: NDArray[np.uint8],
    before: NDArray[np.uint32],
    queue: NDArray[np.uint32],
) -> None:
    """Search breadth-first from several states with different initial costs.

    starts: sorted by their costs.
    costs: set for the starts and -1 elsewhere; receives the cost of each reached state.
    through: the mask of the states that the search may enter.
    before: receives the parent of each reached state, unless it is empty.
    queue: working memory with room for all states.
    """
    tail = head = started = 0
    while head < tail or started < starts.size:
        if head < tail and (started == starts.size or costs[queue[head]] <= costs[starts[started]]):
            state = queue[head]
            head += 1
        else:
            state = starts[started]
            started += 1
        for edge in range(adjacency.offsets[state], adjacency.offsets[state + 1]):
            target = adjacency.targets[edge]
            if through[target] and costs[target] < 0:
                costs[target] = costs[state] + 1
                if before.size:
                    before[target] = state
                queue[tail] = target
                tail += 1
