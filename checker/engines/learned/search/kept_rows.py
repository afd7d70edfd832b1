"""The states that a search has found, as arrays."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from itertools import groupby
from typing import Any

import numpy as np
from attrs import evolve, field
from numpy.typing import NDArray

from clusterproof.checker.engines.learned.loops.kernel_table import nonzero
from clusterproof.checker.engines.learned.machine_code.machine_code import compiled
from clusterproof.checker.engines.learned.search.threads import Threads
from clusterproof.checker.engines.learned.trees.columns import Columns
from clusterproof.data_classes import define, frozen

SMALL = 10_000
"""Levels with fewer rows are joined: a call of machine code costs as much as some hundred rows."""

AT_ONCE, FEWEST_ROWS = 1 << 18, 1 << 13
"""How many rows are compared at once, and how many a thread takes at least."""

SAMPLED = 20_000
"""About so many rows are in a sample of at least ten times as many."""


def _joined(levels: Sequence[NDArray[Any]]) -> list[NDArray[Any]]:
    """The same rows, with neighbouring small levels as one if they have the same columns."""
    joined: list[NDArray[Any]] = []
    for (*_, is_small), alike in groupby(levels, lambda level: (level.dtype, level.shape[1:], len(level) < SMALL)):
        found = list(alike)
        joined += [np.concatenate(found)] if is_small else found
    return joined


@frozen(eq=False)
class KeptRows:
    """States level by level: each [rows, columns there were then]. workers: how many threads may compare them."""

    columns: Columns
    levels: Sequence[NDArray[Any]] = field(converter=_joined)
    workers: int = 1

    def __len__(self) -> int:
        return sum(map(len, self.levels))

    def __iter__(self) -> Iterator[str]:
        for level in self.levels:
            yield from self.columns.rows(level)

    def chosen(self, those: NDArray[np.bool_]) -> KeptRows:
        """Some of the states. those: bool[states], in the order in which they were found."""
        by_level = np.split(those, np.cumsum([len(level) for level in self.levels])[:-1])
        return evolve(self, levels=[level[some] for level, some in zip(self.levels, by_level, strict=True)])

    def sample(self) -> KeptRows:
        """A small part of many states, from all levels; none of few."""
        every = len(self) // SAMPLED
        return evolve(self, levels=[level[::every].copy() for level in self.levels] if every >= 10 else [])

    def distinct(self, slots: Collection[int]) -> list[str]:
        """One state for each combination of values in some slots.

        They are compared by 64-bit fingerprints of these slots, like states in the search.
        """
        return [row for level in self._distinct(slots) for row in self.columns.rows(level)]

    def _distinct(self, slots: Collection[int]) -> list[NDArray[Any]]:
        """Those that do not agree in these slots with one that came before, in their order."""
        there = np.array(sorted(c for slot in slots if (c := self.columns.column_of[slot]) >= 0), np.int32)
        found, seen, threads = list[NDArray[Any]](), _Seen(), Threads(self.workers)
        with threads:
            for rows in (level[at : at + AT_ONCE] for level in self.levels for at in range(0, len(level), AT_ONCE)):
                columns = there[there < rows.shape[1]]  # the others were constants then
                numbers = self.columns.offset[columns], self.columns.numbers[0]
                fingerprints, parts = np.empty(len(rows), np.uint64), threads.parts(len(rows), FEWEST_ROWS)
                threads.run(parts, fingerprints_in, rows, columns, *numbers, fingerprints, parts)
                if len(firsts := seen.add(fingerprints)):
                    found.append(rows[firsts])
        return found


@define(eq=False)
class _Seen:
    """A set of fingerprints. Its table grows with it, because most sets stay small enough for the processor's cache."""

    table: NDArray[np.uint64] = field(factory=lambda: np.zeros(0, np.uint64))
    count: int = 0

    def add(self, fingerprints: NDArray[np.uint64]) -> NDArray[np.int32]:
        """Add fingerprints; returns the places of those that are new."""
        most = self.count + len(fingerprints)
        if 2 * most > len(self.table):
            known, self.table = self.table[self.table != 0], np.zeros(1 << (2 * most).bit_length(), np.uint64)
            add_new(known, self.table, np.empty(len(known), np.int32))
        firsts = np.empty(len(fingerprints), np.int32)
        new = add_new(fingerprints, self.table, firsts)
        self.count += new
        return firsts[:new]


@compiled
def fingerprints_in(
    rows: NDArray[np.uint8],
    columns: NDArray[np.int32],
    offsets: NDArray[np.int32],
    numbers: NDArray[np.uint64],
    fingerprints: NDArray[np.uint64],
    parts: int,
    number: int,
) -> None:
    """Write down the fingerprints of the values in some columns, for one part of the rows. None of them is 0.

    numbers: a random one per column and value; those of a column begin at its offset.
    """
    for r in range(rows.shape[0] * number // parts, rows.shape[0] * (number + 1) // parts):
        fingerprint = np.uint64(1)
        for index in range(columns.shape[0]):
            fingerprint ^= numbers[offsets[index] + rows[r, columns[index]]]
        fingerprints[r] = nonzero(fingerprint)


@compiled
def add_new(fingerprints: NDArray[np.uint64], table: NDArray[np.uint64], firsts: NDArray[np.int32]) -> int:
    """Put fingerprints into a table with room for all, in which 0 is a free place; returns how many are new.

    firsts: gets their places among the fingerprints.
    """
    mask, one = np.uint64(table.shape[0] - 1), np.uint64(1)
    count = 0
    for index in range(fingerprints.shape[0]):
        place = fingerprints[index] & mask
        while table[place] != 0 and table[place] != fingerprints[index]:
            place = (place + one) & mask
        if table[place] == 0:
            table[place] = fingerprints[index]
            firsts[count] = index
            count += 1
    return count
