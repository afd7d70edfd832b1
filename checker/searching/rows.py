"""The states of a search, reduced to those that differ in some slots."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from itertools import chain
from operator import itemgetter
from typing import Protocol

from clusterproof.data_classes import frozen


class Rows(Protocol):
    """Many states, which an engine may store in any form."""

    def __len__(self) -> int:
        """The number of states."""
        ...

    def __iter__(self) -> Iterator[str]:
        """All states."""
        ...

    def distinct(self, slots: Collection[int]) -> list[str]:
        """One state for each combination of values in some slots."""
        ...

    def sample(self) -> Rows:
        """A small part of the states; none if looking at all of them takes little time."""
        ...


@frozen
class ListedRows:
    """States in a list."""

    rows: Sequence[str] = ()

    def __len__(self) -> int:
        return len(self.rows)

    def __iter__(self) -> Iterator[str]:
        return iter(self.rows)

    def distinct(self, slots: Collection[int]) -> list[str]:
        """One state for each combination of values in some slots."""
        return distinct(self.rows, slots)

    def sample(self) -> Rows:
        """No state, because lists are short."""
        return ListedRows()


@frozen
class JoinedRows:
    """The states of several searches."""

    parts: Sequence[Rows]

    def __len__(self) -> int:
        return sum(map(len, self.parts))

    def __iter__(self) -> Iterator[str]:
        return chain.from_iterable(self.parts)

    def distinct(self, slots: Collection[int]) -> list[str]:
        """One state for each combination of values in some slots."""
        found = [part.distinct(slots) for part in self.parts]
        return found[0] if len(found) == 1 else distinct(chain.from_iterable(found), slots)

    def sample(self) -> Rows:
        """A small part of the states of each search."""
        return JoinedRows([part.sample() for part in self.parts])


def distinct(rows: Iterable[str], slots: Collection[int]) -> list[str]:
    """One row for each combination of values in some slots."""
    look = looking_at(slots)
    return list({look(row): row for row in rows}.values())


def told_apart(rows: Rows, slots: set[int], look: Callable[[str], Iterable[int]]) -> list[str]:
    """One row for each combination of values that a function reads.

    slots: the slots that are known to be read; grows. look: returns the slots that are read in a row.
    """
    if len(sample := rows.sample()):  # it shows most slots, so that all states are compared less often
        told_apart(sample, slots, look)
    while True:
        found = rows.distinct(slots)
        seen: set[int] = set()
        for row in found:
            seen.update(look(row))
        if seen <= slots:
            return found
        slots |= seen


def looking_at(slots: Collection[int]) -> Callable[[str], object]:
    """The part of a row in these slots."""
    return itemgetter(*sorted(slots)) if slots else len
