"""Breadth-first search with learned trees, level by level."""

from contextlib import suppress
from typing import TYPE_CHECKING

import numpy as np
from attrs import field
from numpy.typing import NDArray

from clusterproof.checker import work_clock
from clusterproof.checker.interrupts import deferred_interrupts, was_interrupted
from clusterproof.checker.results.stop_reason import (
    INTERRUPTED,
    USER_ERROR,
    calls_bound,
    seconds_bound,
    states_bound,
    values_bound,
)
from clusterproof.checker.search.engines.learned.loops import kernel_orbits, kernel_table
from clusterproof.checker.search.engines.learned.search.constraint import within
from clusterproof.checker.search.engines.learned.search.fingerprints import fingerprints_of
from clusterproof.checker.search.engines.learned.search.level_expansion import LevelExpansion
from clusterproof.checker.search.engines.learned.search.overflow import Overflow, using_files
from clusterproof.checker.search.engines.learned.search.search_data import SearchData
from clusterproof.checker.search.shared.breadth_first import LevelCounts
from clusterproof.checker.search.shared.stopping import Cut, Watchdog
from clusterproof.data_classes import define
from clusterproof.errors import ImpureError, UserCodeError
from clusterproof.runtime.value_limit import TooManyValuesError, value_limit

if TYPE_CHECKING:
    from clusterproof.checker.search.engines.learned.search.checkpoint import Checkpointer

MAX_COUNTED, MIN_COUNTED = 2**53, 2**10
"""The largest symmetry group for which the sizes of orbits are summed, and the fewest states for one part."""


@define(eq=False)
class LearnedSearch(SearchData):
    """The loop of a search, with its temporary files and checkpoints."""

    overflow: Overflow = field(init=False)
    _checkpointer: Checkpointer | None = field(init=False, default=None)

    def __attrs_post_init__(self) -> None:
        super().__attrs_post_init__()
        self.overflow = Overflow(self)
        if self.options.saves_in is not None:
            from clusterproof.checker.search.engines.learned.search.checkpoint import Checkpointer  # noqa: PLC0415  (few runs need it)

            self._checkpointer = Checkpointer(self, self.overflow, self.options.saves_in)

    @property
    def resumed(self) -> bool:
        """Whether the result comes from a checkpoint, and nothing was searched."""
        return self._checkpointer is not None and self._checkpointer.was_ended

    def run(self) -> None:
        """Search until all states are found, a bound is reached, or more states would change nothing."""
        started = work_clock.now()
        with deferred_interrupts() as interrupted, self.output.threads:
            self.watchdog = Watchdog(self.options, interrupted)
            by_chance = False
            try:
                keys = self._merge_initial_rows()
                if self._checkpointer is None or not self._checkpointer.resume():
                    self._add_initial_states(keys)
                while len(self.level):
                    self.level_counts.append(LevelCounts(self.states, self.transitions, self.stuttering))
                    self._check_level()
                    self.options.between_levels(self, self.findings)
                    self._stop_at_a_bound()
                    with self.watchdog.stopping_functions():
                        self._expand_level()
                    if self._checkpointer is not None and len(self.level):
                        self._checkpointer.level_done()
            except Cut as cut:
                self.cut, by_chance = cut.why, cut.by_chance
            except KeyboardInterrupt:  # raised by a callback; the signal itself is only recorded
                self.cut, by_chance = INTERRUPTED, True
            except TooManyValuesError as error:  # a checkpoint could not repeat the call that has failed
                self.cut, by_chance = values_bound(error), True
            except (UserCodeError, ImpureError) as error:
                self.cut, self.error = USER_ERROR, error
            self._end()
            self.note_steps_taken()
            if self._checkpointer is not None and self.error is None and not by_chance:
                with suppress(OSError):  # the search has its answers; at worst it has to be repeated
                    self._checkpointer.ended()
        self.seconds = work_clock.now() - started

    # ---------------------------------------------------------------- levels
    def _merge_initial_rows(self) -> NDArray[np.uint64] | None:
        """Keep one initial row for each orbit, and return their fingerprints."""
        if self.orbits is None:
            return None
        keys = self.orbits.fingerprints(self.learner.initial_rows)
        first = np.sort(np.unique(keys, axis=0, return_index=True)[1])
        self.trail.initial_rows = [self.learner.initial_rows[n] for n in first.tolist()]
        return keys[first]

    def _add_initial_states(self, keys: NDArray[np.uint64] | None) -> None:
        """Make the initial states the first level. `keys` are their orbits' fingerprints, if states are merged."""
        columns = self.learner.columns
        rows = np.array([columns.values(row) for row in self.trail.initial_rows], columns.kind)
        self.level = rows.reshape(len(rows), len(columns.slots))
        self.hashes = fingerprints_of(self.level, columns, wide=self.output.wide)
        self.output.make_table(len(rows))
        kernel_table.insert(self.output.table, self.hashes if keys is None else keys, self.hashes, 0)
        self.trail.add_level(np.zeros((0, 2), np.uint32), [len(rows)], len(rows))
        bound = self.options.bounds.states
        if bound is not None and len(rows) > bound:
            raise Cut(states_bound(bound))

    def _check_level(self) -> None:
        """Evaluate the state properties on the level. Raises Cut."""
        # Rows in files may lack the latest columns, and compiled code does not check its indices.
        self.level = self.overflow.widened(self.level)
        if self.options.keep_rows:
            self.kept_rows.append(self.overflow.kept(self.level))
        self.marks.append(np.zeros(len(self.level), np.uint8))
        with value_limit():
            self.monitor.check_level(self.level, self.trail.first[-1], self.output)
        if was_interrupted():  # then some states may be unchecked
            raise Cut(INTERRUPTED, by_chance=True)
        if self.options.is_late:  # the same
            raise Cut(seconds_bound(self.options.bounds.seconds or 0), by_chance=True)
        self._count_full_states()

    def _count_full_states(self) -> None:
        """Add the sizes of the level's orbits to `full_states`."""
        orbits = self.orbits
        if orbits is None or orbits.merging.permutations > MAX_COUNTED:
            return
        arrays, threads, permutations = self.orbit_arrays(orbits), self.output.threads, orbits.merging.permutations
        at_once = (2**63 - 1) // permutations  # their sum fits into 64 bits
        for start in range(0, len(self.level), at_once):
            rows = self.level[start : start + at_once]
            parts = threads.parts(len(rows), MIN_COUNTED)
            per_part = kernel_orbits.for_parts(arrays, parts)
            self.full_states += sum(threads.run(parts, kernel_orbits.full_states, rows, per_part, permutations))

    def _stop_at_a_bound(self) -> None:
        """Raise Cut if the level need not or must not be expanded."""
        decided = bool(self.findings) and all(finding.settled for finding in self.findings)
        self.stop_before_level(decided=decided, refuted=self.monitor.refuted)
        tests, limit = self.learner.symmetry_check, self.options.max_renamed_calls
        if tests is not None and limit is not None and tests.renamed_calls > limit:
            raise Cut(calls_bound(limit))
        if self.states > self.max_states():  # the estimate has grown, so the higher bound no longer applies
            raise self.cut_at(self.max_states())

    def _expand_level(self) -> None:
        """Take all steps from the states of the level. The new states become the next level."""
        expansion, sizes = LevelExpansion(self, self.overflow, self._within_constraint()), list[int]()
        try:
            for new_states in expansion.run():
                sizes.append(new_states)
        finally:
            self.monitor.report_steps(self.level)
            self._next_level(sizes)

    def _within_constraint(self) -> NDArray[np.bool_]:
        """The mask of the level's states that satisfy the constraint. Only these are expanded."""
        failed = next(
            (finding.error_location for finding in self.constraints if finding.error_location is not None), None
        )
        self.error_state = self.error_state if failed is None else failed.state
        inside = within(self.constraints, self.monitor, len(self.level))
        self.beyond += len(inside) - int(np.count_nonzero(inside)) if self.constraints else 0
        return inside

    def _next_level(self, sizes: list[int]) -> None:
        """Make the new states the frontier. If writing them to files fails, they are counted but dropped."""
        new, origins = self.output.new, np.zeros((0, 2), np.uint32)
        self.monitor.report_deadlock(self.level, self.marks[-1], self.trail.first[-1])
        self.output.flush_edges()
        if new > sum(sizes):
            sizes.append(new - sum(sizes))  # for an incomplete level
        while new and not sizes[-1]:
            sizes.pop()
        self.level, self.hashes = self.level[:0], self.hashes[:0]
        try:
            with using_files():
                found = self.output.take_found()
            origins = self.overflow.kept(found.origins)
            self.level, self.hashes = found.rows, found.hashes
        finally:
            if new:
                self.trail.add_level(origins, sizes, new)

    def _end(self) -> None:
        """Evaluate the properties on a last, unchecked level, and drop the frontier."""
        if len(self.marks) < len(self.trail.first):
            with suppress(Cut, TooManyValuesError):  # something else has ended the search before
                self._check_level()
        self.level, self.hashes = self.level[:0], self.hashes[:0]
