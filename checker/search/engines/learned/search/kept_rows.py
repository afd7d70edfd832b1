"""The states that a search has found, as arrays."""

from collections.abc import Collection, Iterator, Sequence
from itertools import groupby
from typing import Any

import numpy as np
from attrs import evolve, field
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.loops.kernel_table import nonzero
from clusterproof.checker.search.engines.learned.machine_code.machine_code import compiled
from clusterproof.checker.search.engines.learned.search.threads import Threads
from clusterproof.checker.search.engines.learned.trees.columns import Columns
from clusterproof.data_classes import define, frozen

SMALL = 10_000
"""Levels with fewer rows are concatenated, because a call of machine code costs as much as some hundred rows."""

AT_ONCE, MIN_ROWS = 1 << 18, 1 << 13
"""The number of rows in a batch, and the minimum for one part of a loop."""

SAMPLED = 20_000
"""The approximate size of a sample."""


def _joined(levels: Sequence[NDArray[Any]]) -> list[NDArray[Any]]:
    """Concatenate neighbouring small levels that have the same columns."""
    joined: list[NDArray[Any]] = []
    for (*_, is_small), group in groupby(levels, lambda level: (level.dtype, level.shape[1:], len(level) < SMALL)):
        found = list(group)
        joined += [np.concatenate(found)] if is_small else found
    return joined


@frozen(eq=False)
class KeptRows:
    """The states of a search, level by level."""

    columns: Columns
    levels: Sequence[NDArray[Any]] = field(converter=_joined)
    """Each is [rows, columns], with the columns that existed at its time."""
    workers: int = 1
    """The limit on threads."""

    def __len__(self) -> int:
        return sum(map(len, self.levels))

    def __iter__(self) -> Iterator[str]:
        for level in self.levels:
            yield from self.columns.rows(level)

    def chosen(self, mask: NDArray[np.bool_]) -> KeptRows:
        """Select states by a mask, which follows the order in which they were found."""
        by_level = np.split(mask, np.cumsum([len(level) for level in self.levels])[:-1])
        return evolve(self, levels=[level[some] for level, some in zip(self.levels, by_level, strict=True)])

    def sample(self) -> KeptRows:
        """A sample from all levels; empty unless there are at least ten times SAMPLED states."""
        every = len(self) // SAMPLED
        return evolve(self, levels=[level[::every].copy() for level in self.levels] if every >= 10 else [])

    def distinct(self, slots: Collection[int]) -> list[str]:
        """One state for each combination of values in some slots.

        They are compared by 64-bit fingerprints of these slots, like states in the search.
        """
        return [row for level in self._distinct(slots) for row in self.columns.rows(level)]

    def _distinct(self, slots: Collection[int]) -> list[NDArray[Any]]:
        """The first row with each combination of values in these slots, in order."""
        wanted = np.array(sorted(c for slot in slots if (c := self.columns.column_of[slot]) >= 0), np.int32)
        found, seen, threads = list[NDArray[Any]](), _FingerprintSet(), Threads(self.workers)
        with threads:
            for rows in (level[at : at + AT_ONCE] for level in self.levels for at in range(0, len(level), AT_ONCE)):
                columns = wanted[wanted < rows.shape[1]]  # the others were constants then
                keys = self.columns.offset[columns], self.columns.zobrist[0]
                fingerprints, parts = np.empty(len(rows), np.uint64), threads.parts(len(rows), MIN_ROWS)
                threads.run(parts, fingerprints_in, rows, columns, *keys, fingerprints, parts)
                if len(indices := seen.add(fingerprints)):
                    found.append(rows[indices])
        return found


@define(eq=False)
class _FingerprintSet:
    """A set of fingerprints. Its table grows with it, because most sets stay small enough for the processor's cache."""

    table: NDArray[np.uint64] = field(factory=lambda: np.zeros(0, np.uint64))
    count: int = 0

    def add(self, fingerprints: NDArray[np.uint64]) -> NDArray[np.int32]:
        """Add fingerprints, and return the indices of the new ones."""
        needed = self.count + len(fingerprints)
        if 2 * needed > len(self.table):
            known, self.table = self.table[self.table != 0], np.zeros(1 << (2 * needed).bit_length(), np.uint64)
            add_new(known, self.table, np.empty(len(known), np.int32))
        indices = np.empty(len(fingerprints), np.int32)
        new = add_new(fingerprints, self.table, indices)
        self.count += new
        return indices[:new]


@compiled
def fingerprints_in(
    rows: NDArray[np.uint8],
    columns: NDArray[np.int32],
    offsets: NDArray[np.int32],
    zobrist: NDArray[np.uint64],
    fingerprints: NDArray[np.uint64],
    parts: int,
    part: int,
) -> None:
    """Compute nonzero fingerprints of some columns, for one part of the rows.

    offsets: the position of each of these columns' first key in `zobrist`.
    """
    for r in range(rows.shape[0] * part // parts, rows.shape[0] * (part + 1) // parts):
        fingerprint = np.uint64(1)
        for index in range(columns.shape[0]):
            fingerprint ^= zobrist[offsets[index] + rows[r, columns[index]]]
        fingerprints[r] = nonzero(fingerprint)


@compiled
def add_new(fingerprints: NDArray[np.uint64], table: NDArray[np.uint64], indices: NDArray[np.int32]) -> int:
    """Insert fingerprints into a table with room for all, in which 0 is a free bucket. Return how many are new.

    indices: receives the index of each new one in `fingerprints`.
    """
    mask, one = np.uint64(table.shape[0] - 1), np.uint64(1)
    count = 0
    for index in range(fingerprints.shape[0]):
        bucket = fingerprints[index] & mask
        while table[bucket] != 0 and table[bucket] != fingerprints[index]:
            bucket = (bucket + one) & mask
        if table[bucket] == 0:
            table[bucket] = fingerprints[index]
            indices[count] = index
            count += 1
    return count
