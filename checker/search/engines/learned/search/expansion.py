"""Runs the compiled loops that expand some rows of a level and store the new states.

Each loop depends only on the finished loops before it, so the result does not depend on the number of threads.
"""

import numpy as np
from attrs import field
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.loops import kernel
from clusterproof.checker.search.engines.learned.loops.kernel_new import keep_new, write_edges
from clusterproof.checker.search.engines.learned.loops.kernel_orbits import Orbits, for_parts
from clusterproof.checker.search.engines.learned.loops.kernel_properties import StepTrees
from clusterproof.checker.search.engines.learned.loops.kernel_steps import take_steps
from clusterproof.checker.search.engines.learned.loops.kernel_table import look_up
from clusterproof.checker.search.engines.learned.search.output_arrays import OutputArrays, counts_of
from clusterproof.checker.search.engines.learned.trees.columns import Columns
from clusterproof.checker.search.engines.learned.trees.effects import EffectArrays
from clusterproof.data_classes import define

MIN_ROWS = 512
"""The fewest rows in a part."""


@define(eq=False)
class Expansion:
    """The expansion of one chunk of rows."""

    output: OutputArrays
    level: kernel.Level
    todo: NDArray[np.int32]
    """The indices of the rows in the level, in order."""
    effects: EffectArrays
    done: int
    """The mark for finished rows."""
    known_states: int
    """The number of states before the next level."""
    parts: int = field(init=False)
    """The number of parts into which the rows are divided."""
    spans: NDArray[np.int64] = field(init=False)
    """[parts, 2]: the range of each part's steps."""
    counts: NDArray[np.int64] = field(init=False)
    """See `kernel.HOLES`."""
    new: NDArray[np.int64] = field(init=False)
    """[threads, parts]: the number of new states that each thread has found among the steps of each part."""

    def __attrs_post_init__(self) -> None:
        self.parts = self.output.threads.parts(len(self.todo), MIN_ROWS)
        self.spans = np.zeros((self.parts, 2), np.int64)
        self.counts = counts_of(self.parts)
        self.new = np.zeros((len(self.output.chosen), self.parts + kernel.GAP_BYTES // 8), np.int64)

    @property
    def steps(self) -> int:
        """The number of steps that change the state."""
        return int((self.spans[:, 1] - self.spans[:, 0]).sum())

    @property
    def stuttering(self) -> int:
        """The number of effects that changed nothing."""
        return int(self.counts[:, kernel.STUTTERING].sum())

    def taken(self) -> NDArray[np.int32]:
        """The row and the effect of each step that changes the state, in order."""
        return np.concatenate([self.output.steps.origins[first:end] for first, end in self.spans.tolist()])

    def take_steps(
        self,
        trees: kernel.Trees,
        zobrist: kernel.ZobristKeys,
        orbits: Orbits | None,
        step_trees: StepTrees | None,
    ) -> tuple[NDArray[np.int32], NDArray[np.int32]]:
        """Generate the steps. Return the holes, and the rows that were deferred because of them."""
        output, parts = self.output, self.parts
        output.make_parts(parts)
        output.make_steps(
            parts, len(self.todo), self.effects.max_effects + 1, output.scratch.leaves.shape[1] - kernel.GAP_BYTES
        )
        if orbits is not None:
            orbits = for_parts(orbits, parts)
        known = self.level, self.todo, trees, self.effects, zobrist, orbits, step_trees
        written = output.steps, self.spans, output.misses, output.scratch, self.counts
        output.threads.run(parts, take_steps, *known, *written, self.done)
        return output.missed(len(self.todo), self.counts)

    def look_up(self, max_states: int) -> bool:
        """Insert the new states into the table. Return whether some were left out because of `max_states`."""
        output, spans = self.output, self.spans
        if not self.steps:
            return False
        output.make_table(self.known_states + output.new + self.steps)
        written = output.table, output.steps, spans, output.chosen, self.new
        left = max_states - self.known_states - output.new
        if self.steps <= left:
            threads = min(self.parts, len(output.chosen))  # each reads the status of all steps
            if sum(output.threads.run(threads, look_up, *written, 0, left, threads)):
                look_up(*written, 1, left, 1, 0)
            return False
        stopped = -1 - look_up(*written, 0, left, 1, 0)
        if stopped < 0:
            return False
        self.undo(int(output.steps.origins[stopped, 0]))
        spans[:, 1] = np.clip(stopped, spans[:, 0], spans[:, 1])
        return True

    def undo(self, row: int = -1) -> None:
        """Clear the mark of the rows from index `row` on."""
        self.level.marks[self.todo[np.searchsorted(self.todo, row) :]] &= ~np.uint8(self.done)

    def keep(self, columns: Columns) -> None:
        """Store the new states, and the edges if the search builds a graph."""
        output, steps, spans = self.output, self.output.steps, self.spans
        new = self.new[:, : self.parts].sum(axis=0).tolist()
        output.make_found(sum(new), columns)
        found = self._starts(new) + output.new - output.moved_states
        rest = output.table, output.found, self.known_states + output.moved_states
        if sum(new):
            known = self.level.rows, self.level.first_number, self.effects.records, self.effects.writes
            output.threads.run(self.parts, keep_new, *known, steps, spans, found, *rest)
        output.new += sum(new)
        if output.graph:
            starts, edges = self._starts(spans[:, 1] - spans[:, 0]), output.make_edges(self.steps)
            first = self.level.first_number
            output.threads.run(
                self.parts, write_edges, first, self.effects.records, steps, spans, starts, output.table, edges
            )
            self._add_exhausted_edges(first)

    def _add_exhausted_edges(self, first_number: int) -> None:
        """Add an edge to the unknown state for each instance that needed an id from an exhausted pool."""
        exhausted = self.output.exhausted(self.counts)
        if len(exhausted):
            edges = self.output.make_edges(len(exhausted))
            edges[:, 0], edges[:, 1], edges[:, 2] = first_number + exhausted[:, 0], exhausted[:, 1], kernel.UNKNOWN

    @staticmethod
    def _starts(sizes: list[int] | NDArray[np.int64]) -> NDArray[np.int64]:
        """The offsets of consecutive parts with these sizes."""
        return np.cumsum([0, *sizes])[:-1]
