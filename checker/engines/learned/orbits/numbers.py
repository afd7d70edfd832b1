"""The numbers behind fingerprints of orbits.

Every (slot, value) has a random 64-bit number, and is in a cell: about no id, about one that mixes, about one that is
sorted, or about one of each. So there is a table of cells, with a line for each mixing id and one for what is about
none, and the same for sorted ids across. Each cell is the xor of the numbers in it. All ids of a class have the same
numbers: each is counted as if it were the first one. Of one row of the search

    fingerprint = mixed(C + sum of mixed(L)), C the line about no mixing id, each L that about one
    C or L = first cell of the line + sum of mixed(other cell ^ salt), with a salt for each place of the sorted ids

so mixing ids have no order, and sorted ids have one that does not depend on their names: see loops/kernel_sorting.py.
Where other classes are permuted, each renaming of them has its own numbers, and

    fingerprint = mixed(sum of the fingerprints of the renamed rows)
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from itertools import compress, count
from operator import gt, ne

import numpy as np
from attrs import field
from numpy.typing import NDArray

from clusterproof.checker.engines.learned.loops.kernel_orbits import Orbits, orbits_of_rows
from clusterproof.checker.engines.learned.orbits.classes import IdClass
from clusterproof.checker.engines.learned.orbits.merging import Merging, Named, ids_in_paths, ids_in_slot
from clusterproof.checker.symmetry.renaming import Renamer, Renaming
from clusterproof.compiled import Compiled
from clusterproof.data_classes import define

_SALT = 0x9E3779B97F4A7C15
_WIDTH = 32  # bits for the value in the key of a (slot, value): more values than that no slot may take


def mixed(bits: NDArray[np.uint64]) -> NDArray[np.uint64]:
    """A one-to-one shuffle of 64-bit numbers without any pattern left (the finalizer of splitmix64)."""
    bits = (bits ^ (bits >> np.uint64(30))) * np.uint64(0xBF58476D1CE4E5B9)
    bits = (bits ^ (bits >> np.uint64(27))) * np.uint64(0x94D049BB133111EB)
    return bits ^ (bits >> np.uint64(31))


@define(eq=False)
class Numbers:
    """Cell and numbers of each (slot, value), growing as values appear.

    The number of value v (its character's code point) of slot s is at place `first[s] + v` of the arrays.

    seed: other seeds give other numbers, e.g. for the second half of a 128-bit fingerprint.
    width: how many cells a line has, one for each sorted id and one about none.
    marks: uint64[cells], what is always in a cell: the class of an id, in the cell about nothing else.
    first: int64, shape (slots,), the place of a slot's value 0. Changes when a slot outgrows its places.
    cell: int32, shape (places,), the cell; it is the same under every renaming.
    number: uint64, shape (renamings, places), the number under each renaming; 0 where no value is yet.
    """

    compiled: Compiled
    merging: Merging
    seed: int = 0
    width: int = field(init=False)
    marks: NDArray[np.uint64] = field(init=False)
    first: NDArray[np.int64] = field(init=False)
    cell: NDArray[np.int32] = field(init=False)
    number: NDArray[np.uint64] = field(init=False)
    _known: list[int] = field(init=False)  # per slot: of how many values the numbers are there
    _places: list[int] = field(init=False)  # per slot: for how many values there is room
    _renamers: list[Renamer | None] = field(init=False)  # None changes nothing
    _classes: tuple[IdClass, ...] = field(init=False)  # those that mix or are sorted
    _cell_of: dict[Named, int] = field(init=False)  # per id of these: the cell about it alone
    _to_first: dict[Named, Renamer] = field(init=False)  # for the others than the first of a class: takes its place
    _in_path: list[tuple[Named, ...]] = field(init=False)  # per slot: the ids of these that its path names
    _composed: list[NDArray[np.int64]] = field(init=False)  # per renaming: which ones others are if they come after it
    _images: dict[tuple[int, int], tuple[int, NDArray[np.uint64], int]] = field(init=False, factory=dict)

    def __attrs_post_init__(self) -> None:
        compiled, merging = self.compiled, self.merging
        self._renamers = [Renamer(compiled, each) if i else None for i, each in enumerate(merging.renamings)]
        self._composed = _composed(merging.renamings)
        self._classes = *merging.mixing, *merging.ordered
        self._number_cells()
        self._to_first = {
            (number, identity): Renamer(compiled, each.exchange(each.ids[0], identity))
            for number, each in enumerate(self._classes)
            for identity in each.ids[1:]
        }
        self._in_path = ids_in_paths(compiled, self._classes)
        self._known = [0] * len(self._in_path)
        self._places = [0] * len(self._in_path)
        self.first = np.zeros(len(self._in_path), np.int64)
        self.cell = np.zeros(0, np.int32)
        self.number = np.zeros((len(self._renamers), 0), np.uint64)

    def _number_cells(self) -> None:
        """Give each id a line of cells, or a place in every line."""
        named = [(number, identity) for number, each in enumerate(self._classes) for identity in each.ids]
        mixing = [(number, identity) for number, identity in named if number < len(self.merging.mixing)]
        self.width = 1 + len(named) - len(mixing)
        self._cell_of = {each: line * self.width for line, each in enumerate(mixing, start=1)}
        self._cell_of |= {each: place for place, each in enumerate(named[len(mixing) :], start=1)}
        self.marks = np.zeros((1 + len(mixing)) * self.width, np.uint64)
        for (number, _), cell in self._cell_of.items():
            self.marks[cell] = number

    @property
    def known(self) -> int:
        """How many (slot, value) have their numbers."""
        return sum(self._known)

    # ---------------------------------------------------------------- growing
    def update(self, pause: Callable[[], None] = lambda: None) -> None:
        """Take in the values that have appeared. Their images under renaming become values, too.

        pause: is called before each value, and may raise an exception; the next call then goes on with that value.
        """
        keys: list[tuple[int, int, int, NDArray[np.uint64]]] = []
        decode = self.compiled.schema.decode
        try:
            while [*map(len, decode)] != self._known:  # naming the images of one value makes new values of other slots
                for slot in compress(count(), map(ne, map(len, decode), self._known)):
                    for value in range(self._known[slot], len(decode[slot])):
                        pause()
                        keys.append((slot, value, *self._keys(slot, value)))
                        self._known[slot] += 1
        finally:
            self._store(keys)

    def _store(self, keys: Sequence[tuple[int, int, int, NDArray[np.uint64]]]) -> None:
        """Put the cells and numbers of some (slot, value) into the arrays."""
        if any(map(gt, self._known, self._places)):
            self._make_room()
        if keys:
            places = [self.first[slot] + value for slot, value, _, _ in keys]
            salt = np.uint64((self.seed + 1) * _SALT % 2**64)
            self.cell[places] = [cell for _, _, cell, _ in keys]
            self.number[:, places] = mixed(mixed(np.array([each for *_, each in keys], np.uint64)) + salt).T

    def _keys(self, slot: int, value: int) -> tuple[int, NDArray[np.uint64]]:
        """The cell of a (slot, value), and per renaming which (slot, value) it counts as.

        Renaming a renamed value is one renaming, too. So the images of a value need nothing but another order.
        """
        known = self._images.pop((slot, value), None)
        if known is not None:
            cell, keys, renaming = known
            return cell, keys[self._composed[renaming]]
        named = dict.fromkeys((*self._in_path[slot], *ids_in_slot(self.compiled, slot, value, self._classes)))
        cell = sum(self._cell_of[each] for each in named)
        to_first = [self._to_first[each] for each in named if each in self._to_first]
        found: list[int] = []
        images: dict[tuple[int, int], int] = {}
        for number, renamer in enumerate(self._renamers):
            there, character = slot, chr(value)
            if renamer is not None:
                there, character = renamer.moved[there], renamer.character(there, character)
                images.setdefault((there, ord(character)), number)
            for first in to_first:
                there, character = first.moved[there], first.character(there, character)
            found.append(there << _WIDTH | ord(character))
        keys = np.array(found, np.uint64)
        for (there, image), number in images.items():
            if image >= self._known[there] and (there, image) != (slot, value):  # it comes later
                self._images[there, image] = cell, keys, number
        return cell, keys

    def _make_room(self) -> None:
        """New arrays with room for all values: for a power of two of them per slot."""
        first, cell, number, old = self.first, self.cell, self.number, self._places
        self._places = [
            places if known <= places else _room(known) for known, places in zip(self._known, old, strict=True)
        ]
        ends = np.cumsum(self._places, dtype=np.int64)
        self.first = ends - np.array(self._places, np.int64)
        self.cell = np.zeros(sum(self._places), np.int32)
        self.number = np.zeros((len(self._renamers), sum(self._places)), np.uint64)
        moved = np.arange(len(cell)) + np.repeat(self.first - first, old)
        self.cell[moved], self.number[:, moved] = cell, number


def orbits_of(numbers: Sequence[Numbers], slots: Sequence[int] | slice, rest: NDArray[np.uint64]) -> Orbits:
    """What the loops need for rows with the values of some slots, and what is always in the cells (see Orbits)."""
    first, width = numbers[0], numbers[0].width
    return Orbits(
        first=np.ascontiguousarray(first.first[slots]),
        cell=first.cell,
        number=np.stack([each.number for each in numbers]),
        rest=rest,
        width=width,
        cells=np.zeros_like(rest),
        begun=np.zeros_like(rest),
        sums=np.zeros(rest.shape[:2], np.uint64),
        keys=np.zeros((2, width), np.uint64),
        order=np.zeros((2, width), np.int64),
    )


def fingerprints(numbers: Sequence[Numbers], rows: Sequence[str]) -> NDArray[np.uint64]:
    """The fingerprints of the orbits of any rows: uint64[rows, 2]."""
    for each in numbers:
        each.update()
    found = np.zeros((len(rows), 2), np.uint64)
    orbits_of_rows(values_of(rows), orbits_of(numbers, slice(None), marks_of(numbers)), found)
    return found


def marks_of(numbers: Sequence[Numbers]) -> NDArray[np.uint64]:
    """What is in the cells without any value: uint64[numbers, renamings, cells]."""
    return np.stack([np.tile(each.marks, (len(each.number), 1)) for each in numbers])


def _composed(renamings: Sequence[Renaming]) -> list[NDArray[np.int64]]:
    """For each renaming the numbers of all renamings that begin with it, in the order of what follows."""
    ids = [(hint, identity) for hint, to in renamings[0].items() for identity in to]
    places = {named: place for place, named in enumerate(ids)}
    moves = np.array([[places[hint, each[hint][identity]] for hint, identity in ids] for each in renamings], np.int64)
    numbers = {move.tobytes(): number for number, move in enumerate(moves)}
    return [np.array([numbers[move.tobytes()] for move in moves[:, first]], np.int64) for first in moves]


def _room(known: int) -> int:
    return 1 << (known - 1).bit_length() if known else 0


def values_of(rows: Sequence[str]) -> NDArray[np.uint32]:
    """Rows as the numbers of their values, shape (rows, slots)."""
    text = "".join(rows).encode("utf-32-le", "surrogatepass")
    return np.frombuffer(text, np.dtype("<u4")).reshape(len(rows), -1)
