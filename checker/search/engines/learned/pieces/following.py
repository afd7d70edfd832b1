"""Follows the pieces of some functions on many rows, and has their holes learned until every result is known."""

from collections.abc import Callable
from typing import NamedTuple

import numpy as np
from attrs import field
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.loops.kernel_pieces import (
    EFFECTS,
    FIRST_WRITE,
    LEAVES,
    MISSED_REGISTERS,
    MISSES,
    WRITES,
    Registers,
    Successors,
    follow_pieces,
)
from clusterproof.checker.search.engines.learned.pieces.cache import PieceCache
from clusterproof.data_classes import define

MAX_MISSES, MISS_WORDS = 1 << 13, 1 << 21
"""The limits on the misses that are learned at once, and on their registers together."""

MAX_UNDO, MAX_CHOICES = 1 << 14, 1 << 8
"""A function with more writes, or with more choices in one run, is asked as a whole."""


class Followed(NamedTuple):
    """The used parts of `Successors`. They are valid until the next call."""

    results: NDArray[np.int32]
    leaves: NDArray[np.int32]
    effects: NDArray[np.int32]
    writes: NDArray[np.int32]

    def rows_of_effects(self) -> NDArray[np.int64]:
        """The index of the row from which each effect leads."""
        rows, roots = np.nonzero(self.results > 0)
        of_leaf = np.empty(len(self.leaves), np.int64)
        of_leaf[self.results[rows, roots] - 1] = rows
        return np.repeat(of_leaf, np.diff(self.leaves, append=len(self.effects)))

    def applied(self, rows: NDArray[np.int32], effects: NDArray[np.int64]) -> NDArray[np.int32]:
        """The rows after some consecutive effects, one for each row."""
        after = rows.copy()
        if len(effects):
            starts = self.effects[effects[0] : effects[-1] + 2, FIRST_WRITE]
            ends = np.append(starts, np.int32(len(self.writes)))[: len(rows) + 1]
            slots, values = self.writes[ends[0] : ends[-1]].T
            after[np.repeat(np.arange(len(rows)), np.diff(ends)), slots] = values
        return after


@define(eq=False)
class Follower:
    """Has the buffers for `follow_pieces`."""

    cache: PieceCache
    state_slots: int
    """See `Registers.state_slots`."""
    _effects: NDArray[np.int32] = field(init=False, factory=lambda: np.empty((1 << 10, 4), np.int32))
    _writes: NDArray[np.int32] = field(init=False, factory=lambda: np.empty((1 << 12, 2), np.int32))

    def follow(
        self, rows: NDArray[np.int32], starts: NDArray[np.int32], learn: Callable[[NDArray[np.int32]], None]
    ) -> Followed:
        """Compute the result of each root on each row.

        rows: [rows, any], the first registers. The others are 0.
        starts: see `follow_pieces`.
        learn: has the cache learn some misses, see `Successors.misses`.
        """
        cache, results = self.cache, np.zeros((len(rows), len(starts)), np.int32)
        undo, choices = np.empty((MAX_UNDO + 2 * cache.slots, 2), np.int32), np.empty((MAX_CHOICES, 3), np.int32)
        registers = Registers(
            np.zeros(cache.width, np.int32), cache.slots, self.state_slots, cache.notes, undo, choices
        )
        room = max(min(MAX_MISSES, 4 * results.size, MISS_WORDS // cache.width), 1)
        misses, counts = np.empty((room, MISSED_REGISTERS + cache.width), np.int32), np.zeros(4, np.int64)
        leaves = np.empty(results.size, np.int32)
        while True:
            out = Successors(results, leaves, self._effects, self._writes, misses, counts)
            still_open = follow_pieces(rows, starts, cache.trees(room), registers, out)
            if counts[MISSES]:
                learn(misses[: counts[MISSES]])
                counts[MISSES] = 0
            if still_open < 0:
                self._effects, self._writes = _doubled(self._effects), _doubled(self._writes)
            elif not still_open:
                used = self._effects[: counts[EFFECTS]], self._writes[: counts[WRITES]]
                return Followed(results, leaves[: counts[LEAVES]], *used)


def _doubled(array: NDArray[np.int32]) -> NDArray[np.int32]:
    larger = np.empty((2 * len(array), array.shape[1]), np.int32)
    larger[: len(array)] = array
    return larger
