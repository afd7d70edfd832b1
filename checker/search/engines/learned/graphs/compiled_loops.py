"""The search for a loop inside a fair component of millions of states, in compiled code."""

from typing import NamedTuple

import numpy as np
from attrs import field
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.graphs.compressed_graph import Adjacency, CompressedGraph
from clusterproof.checker.search.engines.learned.graphs.distances import breadth_first
from clusterproof.checker.search.engines.learned.machine_code.machine_code import compiled
from clusterproof.checker.search.graphs.lasso import Goal, Steps
from clusterproof.checker.search.graphs.liveness import steps_along
from clusterproof.data_classes import define

SATISFIES, SATISFIES_IF_DISABLED = 1, 2
"""Flags of a label with an open fairness obligation: taking it satisfies the obligation, and for weak fairness so does
a state in which it is disabled."""

FORWARD_CLOSINGS = 3
"""A loop is closed by a forward search this often. Then one backward search finds the paths from all states.

It must be at least 1, because only a forward search finds a way from the start back to itself.
"""

NO_STATES = np.empty(0, np.uint32)


@define(eq=False)
class ComponentPaths:
    """Finds shortest paths inside one strongly connected component at a time."""

    graph: CompressedGraph
    labels: int
    """The number of labels."""
    _members: NDArray[np.uint32] = field(init=False, default=NO_STATES)
    """The states of the component."""
    _indices: NDArray[np.int32] = field(init=False)
    """The index of each state of the graph in `_members`, or -1."""
    _closings: int = field(init=False, default=0)
    """The number of searches for a particular state since `enter`."""
    _transposed: Adjacency | None = field(init=False, default=None)
    """The reversed edges of the component, between indices and without labels; built on demand."""
    _goal: int = field(init=False, default=-1)
    """The state from which the last backward search began."""
    _next: NDArray[np.uint32] = field(init=False)
    """The successor of each member on its shortest path to `_goal`, by index."""

    def __attrs_post_init__(self) -> None:
        self._indices = np.full(self.graph.states, -1, np.int32)

    def enter(self, component: NDArray[np.uint32]) -> None:
        """Restrict the following searches to the states of a component."""
        self._closings = 0
        if component is self._members:
            return
        self._indices[self._members] = -1
        self._indices[component] = np.arange(component.size)
        self._members, self._transposed, self._goal = component, None, -1

    def nearest(self, source: int, goal: Goal) -> Steps:
        """The shortest path inside the component from `source` whose last step meets the goal."""
        self._closings += goal.state >= 0
        if goal.state >= 0 and self._closings > FORWARD_CLOSINGS:
            return self._follow_tree(source, goal.state)
        return self._search_forward(source, goal)

    def _follow_tree(self, source: int, goal: int) -> Steps:
        if goal != self._goal:
            self._search_backward(goal)
        states = [source]
        while states[-1] != goal:
            states.append(int(self._members[self._next[self._indices[states[-1]]]]))
        return steps_along(self.graph, states)

    def _search_backward(self, goal: int) -> None:
        size = self._members.size
        self._transposed = self._transposed or self._transpose_component()
        self._goal, self._next = goal, np.empty(size, np.uint32)
        start = self._indices[[goal]].astype(np.uint32)
        costs = np.full(size, -1, np.int32)
        costs[start] = 0
        breadth_first(self._transposed, start, costs, np.ones(size, np.uint8), self._next, np.empty(size, np.uint32))

    def _transpose_component(self) -> Adjacency:
        members, offsets = self._members, self.graph.offsets
        edges = int((offsets[members + 1] - offsets[members]).sum())
        first, sources = np.zeros(members.size + 2, np.int64), np.empty(edges, np.uint32)
        _transpose(self.graph.adjacency, members, self._indices, first, sources)
        return Adjacency(first[:-1], np.empty(0, np.int32), sources)

    def _search_forward(self, source: int, goal: Goal) -> Steps:
        members, size = self._members, self._members.size
        satisfying = np.zeros(self.labels, np.uint8)
        for label in range(self.labels):
            satisfying[label] |= SATISFIES * ((goal.weak | goal.strong) >> label & 1)
            satisfying[label] |= SATISFIES_IF_DISABLED * (goal.weak >> label & 1)
        counted = np.full(self.labels, -1)
        reached = Reached(np.full(size, -1, np.int32), np.empty(size, np.uint32), np.empty(size, np.uint32))
        start = int(self._indices[source])
        weak_labels = goal.weak.bit_count()
        index, edge = _nearest(
            self.graph.adjacency, members, self._indices, start, goal.state, satisfying, weak_labels, counted, reached
        )
        if edge < 0:
            raise AssertionError("a strongly connected fair component contains the step that is looked for")
        steps = [(int(self.graph.labels[edge]), int(self.graph.targets[edge]))]
        while index != start:
            steps.append((int(reached.label[index]), int(members[index])))
            index = int(reached.before[index])
        return tuple(reversed(steps))


class Reached(NamedTuple):
    """The tree of a breadth-first search, by index among the members of a component."""

    label: NDArray[np.int32]
    """The label of the step to each member; -1 if it was not reached."""
    before: NDArray[np.uint32]
    """The parent of each member."""
    queue: NDArray[np.uint32]


@compiled
def _nearest(
    adjacency: Adjacency,
    members: NDArray[np.uint32],
    indices: NDArray[np.int32],
    start: int,
    goal: int,
    satisfying: NDArray[np.uint8],
    weak_labels: int,
    counted: NDArray[np.int64],
    reached: Reached,
) -> tuple[int, int]:
    """Search breadth-first for the nearest step that meets a goal. Return the index of its source, and its edge or -1.

    members, indices: see `ComponentPaths`.
    goal: a state, or -1.
    satisfying: the flags of each label, see SATISFIES.
    weak_labels: the number of labels with SATISFIES_IF_DISABLED.
    counted: the state in which each label was last counted as enabled.
    """
    reached.queue[0], tail, head = start, 1, 0
    while head < tail:
        here = reached.queue[head]
        head += 1
        for edge in range(adjacency.offsets[members[here]], adjacency.offsets[members[here] + 1]):
            label, target = adjacency.labels[edge], adjacency.targets[edge]
            index = indices[target]
            if index < 0:
                continue
            if target == goal or satisfying[label]:
                return here, edge
            if index == start or reached.label[index] >= 0:
                continue
            disabled = weak_labels
            if weak_labels:
                for leaving in range(adjacency.offsets[target], adjacency.offsets[target + 1]):
                    other = adjacency.labels[leaving]
                    if satisfying[other] & SATISFIES_IF_DISABLED and counted[other] != target:
                        counted[other] = target
                        disabled -= 1
            if disabled:
                return here, edge
            reached.label[index], reached.before[index] = label, here
            reached.queue[tail] = index
            tail += 1
    return start, -1


@compiled
def _transpose(
    adjacency: Adjacency,
    members: NDArray[np.uint32],
    indices: NDArray[np.int32],
    offsets: NDArray[np.int64],
    sources: NDArray[np.uint32],
) -> None:
    """Reverse the edges inside a component, by counting sort.

    members, indices: see `ComponentPaths`.
    offsets: [members + 2], zeros. Afterwards, the edges to member i are `sources[offsets[i] : offsets[i + 1]]`.
    """
    for member in members:
        for edge in range(adjacency.offsets[member], adjacency.offsets[member + 1]):
            if indices[adjacency.targets[edge]] >= 0:
                offsets[indices[adjacency.targets[edge]] + 2] += 1
    for index in range(members.size):
        offsets[index + 2] += offsets[index + 1]
    for source in range(members.size):
        for edge in range(adjacency.offsets[members[source]], adjacency.offsets[members[source] + 1]):
            index = indices[adjacency.targets[edge]]
            if index >= 0:
                sources[offsets[index + 1]] = source
                offsets[index + 1] += 1
