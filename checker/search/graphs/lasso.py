"""Finds the loop of a lasso: a short fair cycle inside a fair component."""

from collections.abc import Callable, Iterator
from functools import partial
from typing import Protocol

from clusterproof.checker.search.graphs.fairness import FairnessConstraints
from clusterproof.data_classes import frozen

Steps = tuple[tuple[int, int], ...]
"""Consecutive steps, each as (label, next state)."""


class LabelledEdges(Protocol):
    """The part of a graph that the search for a loop needs, whether it is stored in lists or in arrays."""

    def edges(self, state: int) -> Iterator[tuple[int, int]]:
        """The edges (label, target) that leave an expanded state."""
        ...

    def enabled(self, state: int) -> int:
        """The labels that leave an expanded state, as a bitmask."""
        ...


@frozen(kw_only=True)
class Goal:
    """The step that a search looks for: one into a state, or one that satisfies a violated fairness constraint."""

    state: int = -1
    """The target state; -1 if there is none."""
    weak: int = 0
    """The labels whose weak fairness is violated, as a bitmask. Taking or disabling one meets the goal."""
    strong: int = 0
    """The labels whose strong fairness is violated, as a bitmask. Taking one meets the goal."""

    def is_met(self, graph: LabelledEdges, label: int, target: int) -> bool:
        """Whether the step with this label and target meets the goal."""
        if target == self.state or (self.weak | self.strong) >> label & 1:
            return True
        return bool(self.weak and self.weak & ~graph.enabled(target))


Nearest = Callable[[int, Goal], Steps]
"""Finds the shortest path of at least one step from a state whose last step meets the goal."""


def short_fair_loop(graph: LabelledEdges, constraints: FairnessConstraints, component: set[int], start: int) -> Steps:
    """A short sequence of steps inside the component, from the start back to it, that is a fair run when repeated.

    component: as found by `fair_components`, so that such a loop exists.
    """
    return fair_loop(graph, constraints, partial(nearest_within, graph, component), start)


def fair_loop(
    graph: LabelledEdges, constraints: FairnessConstraints, nearest: Nearest, start: int, walk: Steps = ()
) -> Steps:
    """A short fair loop through the start, built with a search that stays inside the component.

    The walk is extended to the nearest step or state that satisfies a violated fairness constraint, until the shortest
    way back to the start closes a fair loop. Each extension satisfies one more constraint, so this ends.
    walk: the steps with which the loop has to begin.
    """
    while True:
        here = walk[-1][1] if walk else start
        loop = walk if walk and here == start else walk + nearest(here, Goal(state=start))
        weak, strong = broken_by(graph, constraints, loop)
        if not weak | strong:
            return loop
        walk += nearest(here, Goal(weak=weak, strong=strong))


def broken_by(graph: LabelledEdges, constraints: FairnessConstraints, loop: Steps) -> tuple[int, int]:
    """The weak and the strong labels to which a run is unfair if it repeats the loop forever."""
    taken = 0
    for label, _ in loop:
        taken |= 1 << label
    return constraints.broken((graph.enabled(state) for _, state in loop), taken)


def rotated(loop: Steps, entry: int) -> Steps:
    """The same loop, beginning and ending at the entry."""
    after = next(at for at, (_, state) in enumerate(loop, start=1) if state == entry)
    return loop[after:] + loop[:after]


def nearest_within(graph: LabelledEdges, component: set[int], source: int, goal: Goal) -> Steps:
    """The shortest path inside the component whose last step meets the goal."""
    parents: dict[int, tuple[int, int]] = {}
    queue = [source]
    for state in queue:  # it grows during the iteration
        for label, target in graph.edges(state):
            if target not in component:
                continue
            if goal.is_met(graph, label, target):
                return (*_steps_back(parents, source, state), (label, target))
            if target not in parents:
                parents[target] = label, state
                queue.append(target)
    raise AssertionError("a strongly connected fair component contains the step that is looked for")


def _steps_back(parents: dict[int, tuple[int, int]], source: int, state: int) -> Steps:
    steps: list[tuple[int, int]] = []
    while state != source:
        label, before = parents[state]
        steps.append((label, state))
        state = before
    return tuple(reversed(steps))
