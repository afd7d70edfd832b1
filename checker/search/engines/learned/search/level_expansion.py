"""Expands a level in chunks with the compiled loops, and learns the holes that they find."""

from collections.abc import Iterator
from itertools import groupby
from operator import itemgetter

import numpy as np
from attrs import field
from numpy.typing import NDArray

from clusterproof.checker.results.stop_reason import calls_bound
from clusterproof.checker.search.engines.learned.learning.cuts import MAX_ROWS
from clusterproof.checker.search.engines.learned.loops import kernel
from clusterproof.checker.search.engines.learned.orbits.classes import SymmetryLost, used_new_pools
from clusterproof.checker.search.engines.learned.search.expansion import Expansion
from clusterproof.checker.search.engines.learned.search.output_arrays import MAX_STEPS
from clusterproof.checker.search.engines.learned.search.overflow import Overflow
from clusterproof.checker.search.engines.learned.search.search_data import FIRST_CHUNK, MAX_CHUNK, SearchData
from clusterproof.checker.search.engines.learned.trees.effects import NO_PASSING_EFFECTS, PassingEffects
from clusterproof.checker.search.shared.stopping import Cut
from clusterproof.data_classes import define

SMALL_CHUNK = 1 << 12
"""The limit for a chunk if memory is scarce: limits are checked between chunks."""

LITTLE_MEMORY = 2 << 30
"""With a lower limit on memory, the steps from a large chunk would take too much of it."""

ALL_DONE = kernel.ROW_DONE | kernel.FAULTS_DONE


@define(eq=False)
class LevelExpansion:
    """The expansion of one level."""

    search: SearchData
    overflow: Overflow
    inside: NDArray[np.bool_]
    """The mask of the states that satisfy the constraint. Only these are expanded."""
    direct: NDArray[np.int32] = field(init=False, factory=lambda: np.zeros((0, 0), np.int32))
    """See `kernel.Level.direct`."""
    first_direct: int = field(init=False, default=0)

    def run(self) -> Iterator[int]:
        """Take all steps, and yield the number of new states with no fault, with one fault, and so on.

        States with fewer faults are expanded first, so the first path to a new state has the fewest faults.
        """
        search, learner, output = self.search, self.search.learner, self.search.output
        ends = [end - search.trail.first[-1] for end in search.trail.fault_groups[-1]]
        any_faults = learner.fault_bundles.first < learner.fault_bundles.end
        for faults in range(len(ends) - 1 + any_faults):
            before = output.new
            if faults < len(ends) - 1:
                done = kernel.ROW_DONE if any_faults else ALL_DONE
                self._take_steps(ends[faults], ends[faults + 1], done)
            if faults > 0:
                self._take_faults(ends[faults - 1], ends[faults])
            yield output.new - before

    def _take_faults(self, start: int, end: int) -> None:
        """Take the faults from a range of rows. They are no way out of a deadlock, so they set no mark for one."""
        moved = self.search.marks[-1][start:end] & np.uint8(kernel.MOVED)
        try:
            self._take_steps(start, end, kernel.FAULTS_DONE)
        finally:
            self.search.marks[-1][start:end] &= moved | np.uint8(ALL_DONE)

    def _take_steps(self, start: int, end: int, done: int) -> None:
        """Take the faults from a range of rows if `done` is FAULTS_DONE, else all other steps, and mark the rows."""
        search, learner = self.search, self.search.learner
        rows = np.arange(start, end, dtype=np.int32)
        waiting = [rows[self.inside[start:end]] if search.constraints else rows]
        while waiting:
            todo = waiting.pop()
            if not len(todo):
                continue
            now = todo[: self._chunk_size()]
            waiting.append(todo[len(now) :])
            holes, deferred = self._expand(now, done)
            if len(deferred):
                waiting.append(deferred)
                self._learn(holes)
            largest = (
                SMALL_CHUNK if (search.options.bounds.memory_bytes or LITTLE_MEMORY) < LITTLE_MEMORY else MAX_CHUNK
            )
            largest = min(largest, MAX_ROWS) if learner.actions.direct or search.cuts.findings else largest
            many_misses = len(deferred) > search.chunk // 8
            search.chunk = max(search.chunk // 2, FIRST_CHUNK) if many_misses else min(2 * search.chunk, largest)

    def _chunk_size(self) -> int:
        """The number of rows to expand next: few near the bound on states, so that the search stops in time."""
        search = self.search
        left = search.max_states() - search.states - search.output.new
        room = MAX_STEPS // (sum(search.learner.effects.max_effects.values()) + 1)
        return max(min(search.chunk, room, max(left, FIRST_CHUNK)), 1)

    def _expand(self, todo: NDArray[np.int32], done: int) -> tuple[NDArray[np.int32], NDArray[np.int32]]:
        """Expand some rows. Return the holes, and the rows that were deferred. Raises Cut."""
        search, learner = self.search, self.search.learner
        output, columns = search.output, learner.columns
        self.overflow.allow(self._pause)
        passing = self._follow_pieces(todo, done)
        search.level = self.overflow.widened(search.level)
        expansion = Expansion(output, self._kernel_level(), todo, learner.effects.arrays(passing), done, search.states)
        output.make_scratch(expansion.parts, len(learner.instances) + 1, len(columns.slots), columns.kind)
        step_trees = search.monitor.step_trees(expansion.parts)
        missed = expansion.take_steps(
            self._trees(done, len(todo)),
            kernel.ZobristKeys(columns.offset, columns.zobrist),
            None if search.orbits is None else search.orbit_arrays(search.orbits),
            step_trees,
        )
        if step_trees is not None:
            learner.step_judgements.merge(step_trees.seen, step_trees.first_seen)
        learner.effects.note_seen(passing)
        try:
            search.monitor.check_steps(search.level, expansion, search.watchdog)
            self._request_memory(expansion)
        except BaseException:  # the rows count as not expanded
            expansion.undo()
            raise
        limit = search.max_states()
        full = expansion.look_up(limit)
        expansion.keep(columns)
        search.transitions += expansion.steps
        search.stuttering += expansion.stuttering
        if full:
            raise search.cut_at(limit)
        return missed

    def _trees(self, done: int, rows: int) -> kernel.Trees:
        """The trees of the faults or of the other instances, depending on `done`, for a walk over this many rows."""
        learner = self.search.learner
        regular, last, clock = learner.regular_bundles, learner.last_bundles, learner.clock
        if done == kernel.FAULTS_DONE:
            regular, last, clock = learner.fault_bundles, learner.no_bundles, -1
        bundles = regular.arrays(rows), last.arrays(rows)
        return kernel.Trees(learner.actions.nodes, learner.actions.roots, *bundles, learner.queue_end, clock)

    def _request_memory(self, expansion: Expansion) -> None:
        """Request the memory for new states. Raises Cut if there is not enough."""
        search = self.search

        def grow() -> None:
            expansion.level = self._kernel_level()  # it may be in a file since the first attempt
            search.watchdog.reserve(search.output.growth_bytes(search.states, expansion.steps, len(search.findings)))

        self.overflow.allow(grow)

    def _pause(self) -> None:
        """Report the progress, and compare it with the limits. Raises Cut."""
        search, new = self.search, self.search.output.new
        search.watchdog.poll(
            states=search.states + new,
            frontier=len(search.level) + new,
            depth=search.depth,
            refuted=search.monitor.refuted,
        )

    def _kernel_level(self) -> kernel.Level:
        """The level as compiled loops take it."""
        search = self.search
        return kernel.Level(
            search.level, search.hashes, search.marks[-1], self.direct, self.first_direct, search.trail.first[-1]
        )

    def _follow_pieces(self, todo: NDArray[np.int32], done: int) -> PassingEffects:
        """Compute the leaves of the actions whose trees were abandoned, on every row of the chunk. Raises Cut."""
        search, learner = self.search, self.search.learner
        abandoned, faults = learner.actions.direct, learner.fault_bundles.first
        wanted = [n for n, root in enumerate(abandoned) if (root >= faults) == (done == kernel.FAULTS_DONE)]
        if not wanted:
            return NO_PASSING_EFFECTS
        self._stop_after_many_calls()
        first, indices = search.trail.first[-1], todo.tolist()

        def pause(row: int) -> None:
            search.error_state = first + indices[row]
            search.watchdog.check_deadline()

        rows = learner.columns.slots_of(search.level[todo])
        leaves, passing = search.cuts.steps([abandoned[number] for number in wanted], rows, pause)
        self.first_direct = indices[0]
        self.direct = np.empty((indices[-1] - indices[0] + 1, len(abandoned)), np.int32)
        self.direct[np.ix_(todo - self.first_direct, wanted)] = leaves
        self._refuse_new_pools()
        return passing

    def _learn(self, holes: NDArray[np.int32]) -> None:
        """Call the function behind each hole, and add the results to the trees. Raises Cut."""
        search, learner = self.search, self.search.learner
        self._stop_after_many_calls()
        results = []
        of_rows = [(index, list(of_row)) for index, of_row in groupby(_distinct(holes), itemgetter(0))]
        rows = learner.columns.rows(search.level[[index for index, _ in of_rows]])
        for (index, of_row), row in zip(of_rows, rows, strict=True):
            state = search.trail.first[-1] + index
            for _, root, effect in of_row:
                search.watchdog.check_deadline()
                if effect >= 0:
                    search.monitor.learn_step(root, row, effect, state)
                elif not search.cuts.takes_action(root, search.states):
                    search.error_state = state
                    results.append((root, row, learner.evaluate_action(root, row)))
        learner.learn_actions(results)
        self._refuse_new_pools()

    def _stop_after_many_calls(self) -> None:
        search, limit = self.search, self.search.options.max_calls
        if limit is not None and search.learner.calls_of.total() + search.cuts.cache.misses >= limit:
            raise Cut(calls_bound(limit))

    def _refuse_new_pools(self) -> None:
        search = self.search
        if search.classes is not None and used_new_pools(search.compiled, search.classes):
            raise SymmetryLost(frozenset(), "an action used a pool that was unknown before")


def _distinct(holes: NDArray[np.int32]) -> list[tuple[int, int, int]]:
    """The row, root and effect of each distinct hole, in the order in which they were found."""
    first = np.unique(2 * holes[:, 2].astype(np.int64) + (holes[:, 3] < 0), return_index=True)[1]
    return [(index, root, effect) for index, root, _, effect in holes[np.sort(first)].tolist()]
