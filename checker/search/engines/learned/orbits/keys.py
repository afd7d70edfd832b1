"""The fingerprints of orbits, and their Zobrist keys.

Every (slot, value) has a random 64-bit key, and belongs to a cell according to the ids that it mentions: none, an
unordered one, a sorted one, or one of each. The cells form a table with a line for each unordered id and a column for
each sorted id, plus a line and a column for no id. A cell is the XOR of its keys. All ids of a class share their keys,
because each is hashed as if it were the first. For one row:

    fingerprint = mixed(C + sum of mixed(L)), where C is the line for no id, and each L the line of an unordered id
    C or L = first cell of the line + sum of mixed(other cell ^ salt), with a salt for each rank of a sorted id

So unordered ids have no order, and the order of sorted ids does not depend on their names: see loops/kernel_sorting.py.
If other classes are permuted, each permutation has its own keys (see `value_hashes`), and

    fingerprint = mixed(sum of the fingerprints of the renamed rows)
"""

from collections.abc import Callable, Sequence
from itertools import compress, count
from operator import gt, ne

import numpy as np
from attrs import field
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.loops.kernel_orbits import Orbits, orbits_of_rows
from clusterproof.checker.search.engines.learned.orbits.classes import IdClass
from clusterproof.checker.search.engines.learned.orbits.merging import ClassId, Merging, ids_in_paths, ids_in_slot
from clusterproof.checker.search.engines.learned.orbits.value_hashes import ValueHashes
from clusterproof.checker.search.engines.learned.trees.columns import scrambled
from clusterproof.checker.search.symmetry.id_types import alternatives
from clusterproof.checker.search.symmetry.renaming import Renamer, id_types_of_values
from clusterproof.data_classes import define
from clusterproof.runtime.compiled import Compiled


@define(eq=False)
class OrbitKeys:
    """The cell and the keys of each (slot, value), at the entry `first[slot] + value`. They grow with the values."""

    compiled: Compiled
    merging: Merging
    seed: int = 0
    """Another seed gives other keys, for the second fingerprint."""
    width: int = field(init=False)
    """The number of cells in a line: one for each sorted id, and one for no id."""
    constants: NDArray[np.uint64] = field(init=False)
    """The initial content of each cell: the number of its class in the cell of a single id, else 0."""
    first: NDArray[np.int64] = field(init=False)
    """The entry of each slot's value 0. It changes when a slot outgrows its capacity."""
    cell: NDArray[np.int32] = field(init=False)
    """The cell of each entry, which is the same under every renaming."""
    zobrist: NDArray[np.uint64] = field(init=False)
    """[entries, renamings]: the key under each renaming; 0 for an unused entry."""
    _known: list[int] = field(init=False)
    """For each slot, the number of values that have keys."""
    _capacity: list[int] = field(init=False)
    """For each slot, the number of entries."""
    _renamers: list[Renamer | None] = field(init=False)
    """The permutations; None is the identity."""
    _classes: tuple[IdClass, ...] = field(init=False)
    """The unordered and the sorted classes."""
    _cell_of: dict[ClassId, int] = field(init=False)
    """The cell of each of their ids alone."""
    _to_first: dict[ClassId, Renamer] = field(init=False)
    """For each of their ids but the first of a class, the exchange with that first id."""
    _in_path: list[tuple[ClassId, ...]] = field(init=False)
    """Their ids in the path of each slot."""
    _hashes: ValueHashes = field(init=False)
    _places: dict[int, NDArray[np.uint64]] = field(init=False, factory=dict)
    """The key of the slot as which each slot is hashed, under each renaming."""

    def __attrs_post_init__(self) -> None:
        compiled, merging = self.compiled, self.merging
        self._renamers = [Renamer(compiled, each) if i else None for i, each in enumerate(merging.renamings)]
        self._classes = *merging.unordered, *merging.ordered
        self._hashes = ValueHashes(merging.renamings, self._classes, self.seed)
        self._assign_cells()
        self._to_first = {
            (number, identity): Renamer(compiled, each.exchange(each.ids[0], identity))
            for number, each in enumerate(self._classes)
            for identity in each.ids[1:]
        }
        self._in_path = ids_in_paths(compiled, self._classes)
        self._known = [0] * len(self._in_path)
        self._capacity = [0] * len(self._in_path)
        self.first = np.zeros(len(self._in_path), np.int64)
        self.cell = np.zeros(0, np.int32)
        self.zobrist = np.zeros((0, len(self._renamers)), np.uint64)

    def _assign_cells(self) -> None:
        """Give each unordered id a line of cells, and each sorted id a column."""
        named = [(number, identity) for number, each in enumerate(self._classes) for identity in each.ids]
        unordered = [(number, identity) for number, identity in named if number < len(self.merging.unordered)]
        self.width = 1 + len(named) - len(unordered)
        self._cell_of = {each: line * self.width for line, each in enumerate(unordered, start=1)}
        self._cell_of |= {each: index for index, each in enumerate(named[len(unordered) :], start=1)}
        self.constants = np.zeros((1 + len(unordered)) * self.width, np.uint64)
        for (number, _), cell in self._cell_of.items():
            self.constants[cell] = number

    @property
    def known(self) -> int:
        """The number of (slot, value) that have keys."""
        return sum(self._known)

    # ---------------------------------------------------------------- growing
    def update(self, pause: Callable[[], None] = lambda: None) -> None:
        """Add keys for the values that have appeared.

        pause: is called before each value. If it raises an exception, the next call continues with that value.
        """
        new: list[tuple[int, int, int, NDArray[np.uint64]]] = []
        decode = self.compiled.schema.decode
        try:
            for slot in compress(count(), map(ne, map(len, decode), self._known)):
                for value in range(self._known[slot], len(decode[slot])):
                    pause()
                    new.append((slot, value, self._cell(slot, value), self._place(slot) + self._hashed(slot, value)))
                    self._known[slot] += 1
        finally:
            if any(map(gt, self._known, self._capacity)):
                self._make_room()
            if new:
                slots, values, cells, keys = zip(*new, strict=True)
                entries = self.first[list(slots)] + values
                self.cell[entries], self.zobrist[entries] = cells, scrambled(np.array(keys))

    def _cell(self, slot: int, value: int) -> int:
        """The cell of a (slot, value), from the unordered and sorted ids that it mentions."""
        held = ids_in_slot(self.compiled, slot, value, self._classes) if self._classes else ()
        return sum(self._cell_of[each] for each in {*self._in_path[slot], *held})

    def _place(self, slot: int) -> NDArray[np.uint64]:
        if slot not in self._places:
            places = [slot if renamer is None else renamer.moved[slot] for renamer in self._renamers]
            for first in filter(None, map(self._to_first.get, self._in_path[slot])):
                places = [first.moved[each] for each in places]
            self._places[slot] = scrambled(np.array(places, np.uint64) + np.uint64((1 + self.seed) << 56))
        return self._places[slot]

    def _hashed(self, slot: int, code: int) -> NDArray[np.uint64] | np.uint64:
        """The hash of a value of a slot, under each renaming."""
        schema = self.compiled.schema
        if id_types_of_values(self.compiled, slot):
            return self._hashes.of(schema.decode[slot][code], alternatives(schema.slots[slot].hint))
        return np.uint64(self._hashes.without_ids(schema.decode[slot][code]))

    def _make_room(self) -> None:
        """Reallocate the arrays, with a power of two of entries for each slot."""
        first, cell, zobrist, old = self.first, self.cell, self.zobrist, self._capacity
        self._capacity = [
            capacity if known <= capacity else _room(known) for known, capacity in zip(self._known, old, strict=True)
        ]
        ends = np.cumsum(self._capacity, dtype=np.int64)
        self.first = ends - np.array(self._capacity, np.int64)
        self.cell = np.zeros(sum(self._capacity), np.int32)
        self.zobrist = np.zeros((sum(self._capacity), len(self._renamers)), np.uint64)
        moved = np.arange(len(cell)) + np.repeat(self.first - first, old)
        self.cell[moved], self.zobrist[moved] = cell, zobrist


def orbits_of(key_sets: Sequence[OrbitKeys], slots: Sequence[int] | slice, constants: NDArray[np.uint64]) -> Orbits:
    """The arrays for compiled code, for rows that consist of these slots. See `Orbits.constant` for `constants`."""
    first, width = key_sets[0], key_sets[0].width
    return Orbits(
        first=np.ascontiguousarray(first.first[slots]),
        cell=first.cell,
        zobrist=np.stack([each.zobrist for each in key_sets]) if key_sets[1:] else first.zobrist[np.newaxis],
        constant=constants,
        width=width,
        cells=np.zeros_like(constants),
        before=np.zeros_like(constants),
        sums=np.zeros(constants.shape[:2], np.uint64),
        keys=np.zeros((2, width), np.uint64),
        order=np.zeros((2, width), np.int64),
    )


def fingerprints(key_sets: Sequence[OrbitKeys], rows: Sequence[str]) -> NDArray[np.uint64]:
    """The fingerprints of the orbits of any rows: uint64[rows, 2]."""
    for each in key_sets:
        each.update()
    found = np.zeros((len(rows), 2), np.uint64)
    orbits_of_rows(values_of(rows), orbits_of(key_sets, slice(None), constants_of(key_sets)), found)
    return found


def constants_of(key_sets: Sequence[OrbitKeys]) -> NDArray[np.uint64]:
    """The initial content of the cells, [words, renamings, cells]."""
    return np.stack([np.tile(each.constants, (len(each.merging.renamings), 1)) for each in key_sets])


def _room(known: int) -> int:
    return 1 << (known - 1).bit_length() if known else 0


def values_of(rows: Sequence[str]) -> NDArray[np.uint32]:
    """The codes of the values in rows, [rows, slots]."""
    text = "".join(rows).encode("utf-32-le", "surrogatepass")
    return np.frombuffer(text, np.dtype("<u4")).reshape(len(rows), -1)
