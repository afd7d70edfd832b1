"""The columns of the engine's rows: the slots that vary, as small integers.

Most slots of a large system never change. A slot gets a column only when a state has another value there than the first
state, or when an action assigns to it without reading it. Until then it is a constant and costs nothing.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

import numpy as np
from attrs import field
from numpy.typing import NDArray

from clusterproof.data_classes import define

FIRST_CAPACITY = 4
"""The number of values that a new column has room for."""

DECODED_AT_ONCE = 4096
"""The number of rows that are converted to strings in one batch."""


def scrambled(numbers: NDArray[np.uint64]) -> NDArray[np.uint64]:
    """Hash each number to 64 bits that look random, with the finaliser of splitmix64.

    Source: G. Steele, D. Lea, C. Flood, "Fast splittable pseudorandom number generators", OOPSLA 2014.
    """
    numbers = numbers + np.uint64(0x9E3779B97F4A7C15)
    numbers = (numbers ^ (numbers >> np.uint64(30))) * np.uint64(0xBF58476D1CE4E5B9)
    numbers = (numbers ^ (numbers >> np.uint64(27))) * np.uint64(0x94D049BB133111EB)
    return numbers ^ (numbers >> np.uint64(31))


@define(eq=False)
class Columns:
    """The slots that vary, in the order in which they began to vary."""

    first_row: str
    """The state from which the constants are taken."""
    equals: Mapping[int, Sequence[int]] = field(factory=dict)
    """For each slot of an interchangeable id, the same field of all ids of its class. These slots get columns together,
    because each new column rebuilds the trees."""
    slots: list[int] = field(init=False, factory=list)
    """The slot of each column."""
    column_of: list[int] = field(init=False)
    """The column of each slot; -1 for a constant."""
    capacity: list[int] = field(init=False, factory=list)
    """The number of values that each column has room for, a power of two."""
    offset: NDArray[np.int32] = field(init=False)
    """The position of each column's first key in `zobrist`."""
    zobrist: NDArray[np.uint64] = field(init=False)
    """[2, values]: the random keys of Zobrist hashing, two for each column and value. The value in the first row has
    the key 0, so a constant contributes nothing to a fingerprint."""
    _first: NDArray[np.uint32] = field(init=False)
    _slot_array: NDArray[np.int64] = field(init=False)
    _key_cache: dict[tuple[int, int], NDArray[np.uint64]] = field(init=False, factory=dict)

    def __attrs_post_init__(self) -> None:
        self.column_of = [-1] * len(self.first_row)
        self._first = np.frombuffer(self.first_row.encode("utf-32-le", "surrogatepass"), "<u4")
        self._lay_out_keys()

    def fit(self, values: Iterable[tuple[int, str]]) -> bool:
        """Make room for these pairs of slot and character. Return whether a column was added or enlarged."""
        changed = False
        for slot, character in values:
            column = self.column_of[slot]
            if column < 0 or ord(character) >= self.capacity[column]:
                changed = True
                for each in self.equals.get(slot, (slot,)):
                    self._make_room(each, ord(character))
        if changed:
            self._lay_out_keys()
        return changed

    def _make_room(self, slot: int, value: int) -> None:
        column = self.column_of[slot]
        if column < 0:
            column = self.column_of[slot] = len(self.slots)
            self.slots.append(slot)
            self.capacity.append(FIRST_CAPACITY)
            value = max(value, ord(self.first_row[slot]))
        while value >= self.capacity[column]:
            self.capacity[column] *= 2

    @property
    def kind(self) -> type[np.unsignedinteger[Any]]:
        """The smallest type that holds every value."""
        largest = max(self.capacity, default=0)
        return np.uint8 if largest <= 2**8 else np.uint16 if largest <= 2**16 else np.uint32

    def values(self, row: str) -> list[int]:
        """Convert a row to the values of its columns."""
        return [ord(row[slot]) for slot in self.slots]

    def row(self, values: Sequence[int]) -> str:
        """Convert the values of columns to a row."""
        return next(self.rows(np.array([values], np.int32)))

    def rows(self, values: NDArray[Any]) -> Iterator[str]:
        """Convert an array [rows, columns] to rows."""
        slots = len(self.first_row)
        for start in range(0, len(values), DECODED_AT_ONCE):
            text = self.slots_of(values[start : start + DECODED_AT_ONCE]).tobytes().decode("utf-32-le", "surrogatepass")
            yield from (text[at : at + slots] for at in range(0, len(text), slots))

    def slots_of(self, values: NDArray[Any]) -> NDArray[np.int32]:
        """Convert an array [rows, columns] to an array [rows, slots]."""
        codes = np.tile(self._first.astype(np.int32), (len(values), 1))
        codes[:, self._slot_array[: values.shape[1]]] = values  # columns may have been added since
        return codes

    def first_values(self, start: int) -> list[int]:
        """The constant values that the columns from `start` on had before they became columns."""
        return [ord(self.first_row[slot]) for slot in self.slots[start:]]

    def are_in(self, rows: NDArray[Any]) -> bool:
        """Whether rows have all columns, with room for every value."""
        return rows.shape[1] == len(self.slots) and rows.dtype == self.kind

    def widened(self, rows: NDArray[Any]) -> NDArray[Any]:
        """The rows with the columns that were added since; the same array if there are none."""
        if self.are_in(rows):
            return rows
        wider = np.empty((len(rows), len(self.slots)), self.kind)
        wider[:, : rows.shape[1]] = rows
        wider[:, rows.shape[1] :] = self.first_values(rows.shape[1])
        return wider

    def difference(self, row: str, writes: Iterable[tuple[int, str]]) -> tuple[int, int]:
        """The XOR by which some writes change the two fingerprints of a row. The columns must have room for them."""
        first = second = 0
        key = self.zobrist.item
        for slot, character in writes:
            offset = self.offset.item(self.column_of[slot])
            old, new = offset + ord(row[slot]), offset + ord(character)
            first ^= key(0, old) ^ key(0, new)
            second ^= key(1, old) ^ key(1, new)
        return first, second

    def _lay_out_keys(self) -> None:
        """Rebuild `offset` and `zobrist` for the present columns."""
        self._slot_array = np.array(self.slots, np.int64)
        ends = np.cumsum(np.array([0, *self.capacity], np.int64))
        self.offset = ends[:-1].astype(np.int32)
        self.zobrist = np.zeros((2, max(int(ends[-1]), 1)), np.uint64)
        for column, slot in enumerate(self.slots):
            key = slot, self.capacity[column]
            if key not in self._key_cache:
                keys = np.arange(self.capacity[column], dtype=np.uint64) | np.uint64(slot << 32)
                self._key_cache[key] = scrambled(scrambled(np.stack([keys, keys | np.uint64(1 << 60)])))
                self._key_cache[key][:, ord(self.first_row[slot])] = 0
            self.zobrist[:, self.offset[column] : self.offset[column] + self.capacity[column]] = self._key_cache[key]
