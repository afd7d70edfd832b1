"""Collections of states, and their projections to some slots."""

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
        """A small sample of the states; empty if scanning all of them is fast."""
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
    look = projection_to(slots)
    return list({look(row): row for row in rows}.values())


def distinct_by_reads(rows: Rows, slots: set[int], look: Callable[[str], Iterable[int]]) -> list[str]:
    """One row for each combination of values that a function reads.

    slots: the slots that the function is known to read. Newly found ones are added.
    look: runs the function on a row, and returns the slots that it read.
    """
    if len(sample := rows.sample()):  # a sample reveals most slots, which saves passes over all states
        distinct_by_reads(sample, slots, look)
    while True:
        found = rows.distinct(slots)
        seen: set[int] = set()
        for row in found:
            seen.update(look(row))
        if seen <= slots:
            return found
        slots |= seen


def projection_to(slots: Collection[int]) -> Callable[[str], object]:
    """A function that projects a row to these slots."""
    return itemgetter(*sorted(slots)) if slots else len
