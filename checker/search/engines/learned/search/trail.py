"""The parent pointers of the search: for every state its previous state, and the step between them."""

from bisect import bisect_right

import numpy as np
from attrs import field
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.trees.effects import Effects
from clusterproof.checker.search.shared.breadth_first import Path, StepName
from clusterproof.data_classes import define
from clusterproof.runtime.compiled import Compiled


@define(eq=False)
class Trail:
    """The breadth-first tree. States are numbered in the order in which they were found."""

    compiled: Compiled
    effects: Effects
    initial_rows: list[str]
    first: list[int] = field(init=False, factory=list)
    """The number of the first state of each level."""
    origins: list[NDArray[np.uint32]] = field(init=False, factory=list)
    """For each level [states, 2]: the parent and the effect of each state. It is empty for the first level."""
    fault_groups: list[list[int]] = field(init=False, factory=list)
    """For each level, the state numbers at which the states with 0, 1, 2... faults on their path begin."""
    states: int = field(init=False, default=0)

    def add_level(self, origins: NDArray[np.uint32], sizes: list[int], count: int) -> None:
        """Add a level of `count` states. `sizes` has the numbers of those with 0, 1, 2... faults."""
        self.first.append(self.states)
        self.origins.append(origins)
        ends = [self.states]
        for size in sizes:
            ends.append(ends[-1] + size)
        self.fault_groups.append(ends)
        self.states += count

    @property
    def depth(self) -> int:
        """The last level."""
        return len(self.first) - 1

    def depth_of(self, state: int) -> int:
        """The distance of a state from the initial states."""
        return bisect_right(self.first, state) - 1

    def faults_of(self, state: int) -> int:
        """The fewest faults on a shortest path to a state."""
        return bisect_right(self.fault_groups[self.depth_of(state)], state) - 1

    def path(self, state: int) -> Path:
        """A shortest path to a state, with the fewest faults among those."""
        taken: list[int] = []
        level = self.depth_of(state)
        while level > 0:
            state, number = map(int, self.origins[level][state - self.first[level]])
            taken.append(number)
            level -= 1
        steps: list[StepName] = []
        rows = [self.initial_rows[state]]
        for number in reversed(taken):
            step = self.effects.repeated_step(self.compiled, number, rows[-1])
            rows.append(step.row)
            steps.append((step.instance, step.label))
        return Path(steps=tuple(steps), rows=tuple(rows))

    def row(self, state: int, known: dict[int, str]) -> str:
        """The row of a state, computed from the learned effects. `known` caches rows by state."""
        taken: list[tuple[int, int]] = []
        while state not in known:
            level = self.depth_of(state)
            if not level:
                known[state] = self.initial_rows[state]
                break
            before, number = map(int, self.origins[level][state - self.first[level]])
            taken.append((state, number))
            state = before
        row = known[state]
        for state, number in reversed(taken):
            row = known[state] = self.effects.step(self.compiled, number, row).row
        return row
