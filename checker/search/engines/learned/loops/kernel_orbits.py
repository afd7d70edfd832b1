"""The compiled fingerprints of orbits, which are equal for states that differ only by a renaming of ids.

orbits/keys.py defines the fingerprint. These functions update it with the writes of a step, and undo the update.
"""

from typing import Any, NamedTuple

import numpy as np
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.loops.kernel import GAP_BYTES
from clusterproof.checker.search.engines.learned.loops.kernel_sorting import (
    IdTable,
    combined,
    count_automorphisms,
    mixed,
    sort_ids,
)
from clusterproof.checker.search.engines.learned.machine_code.machine_code import compiled, subroutine
from clusterproof.checker.search.engines.learned.trees.effects import END, FIRST, EffectArrays


class Orbits(NamedTuple):
    """The keys for the fingerprints of orbits (see `OrbitKeys`), and working memory.

    A *word* is the first or the second fingerprint of a state.
    """

    first: NDArray[np.int64]
    """[columns]: the entry of each column's value 0."""
    cell: NDArray[np.int32]
    """[entries]: the cell to which each value contributes."""
    zobrist: NDArray[np.uint64]
    """[words, entries, renamings]: the key of each value."""
    constant: NDArray[np.uint64]
    """[words, renamings, cells]: the content of each cell that does not depend on the row."""
    width: int
    """The number of cells in a line: see `IdTable`."""
    cells: NDArray[np.uint64]
    """Like `constant`: the cells of the current row."""
    before: NDArray[np.uint64]
    """Like `constant`: the cells before the current step."""
    sums: NDArray[np.uint64]
    """[words, renamings]: the sum of the hashes of all cells in `before` except the first. Used without sorted ids."""
    keys: NDArray[np.uint64]
    """See `IdTable.keys`."""
    order: NDArray[np.int64]
    """See `IdTable.order`."""


@subroutine
def orbits_of_part(orbits: Orbits, part: int) -> Orbits:
    """The arrays with the working memory of one part."""
    return Orbits(
        orbits.first,
        orbits.cell,
        orbits.zobrist,
        orbits.constant,
        orbits.width,
        orbits.cells[part],
        orbits.before[part],
        orbits.sums[part],
        orbits.keys[part],
        orbits.order[part],
    )


def for_parts(orbits: Orbits, parts: int) -> Orbits:
    """The arrays with new working memory for each part."""

    def padded(array: NDArray[Any]) -> NDArray[Any]:
        *outer, inner = array.shape
        return np.empty((parts, *outer, inner + GAP_BYTES // array.itemsize), array.dtype)

    cells, before, sums = padded(orbits.cells), padded(orbits.before), padded(orbits.sums)
    return orbits._replace(cells=cells, before=before, sums=sums, keys=padded(orbits.keys), order=padded(orbits.order))


@subroutine
def id_table(word: int, renaming: int, orbits: Orbits) -> IdTable:
    """The cells of the row under one renaming."""
    return IdTable(orbits.cells[word, renaming], orbits.constant.shape[2], orbits.width, orbits.keys, orbits.order)


@subroutine
def begin_orbit(rows: NDArray[np.uint8], r: int, orbits: Orbits) -> None:
    """Compute the cells of a row."""
    for word in range(orbits.cells.shape[0]):
        for renaming in range(orbits.cells.shape[1]):
            cells = orbits.cells[word, renaming]
            for cell in range(orbits.constant.shape[2]):
                cells[cell] = orbits.constant[word, renaming, cell]
            for column in range(rows.shape[1]):
                entry = orbits.first[column] + rows[r, column]
                cells[orbits.cell[entry]] ^= orbits.zobrist[word, entry, renaming]
            total = np.uint64(0)
            for cell in range(orbits.constant.shape[2]):
                orbits.before[word, renaming, cell] = cells[cell]
                total += mixed(cells[cell])
            orbits.sums[word, renaming] = total - mixed(cells[0])


@subroutine
def toggle_writes(rows: NDArray[np.uint8], r: int, effect: int, effects: EffectArrays, orbits: Orbits) -> None:
    """Apply the writes of an effect to the cells. A second call undoes them."""
    for write in range(effects.records[effect, FIRST], effects.records[effect, END]):
        column = effects.writes[write, 0]
        old, new = orbits.first[column] + rows[r, column], orbits.first[column] + effects.writes[write, 1]
        old_cell, new_cell = orbits.cell[old], orbits.cell[new]
        for word in range(orbits.cells.shape[0]):
            for renaming in range(orbits.cells.shape[1]):
                orbits.cells[word, renaming, old_cell] ^= orbits.zobrist[word, old, renaming]
                orbits.cells[word, renaming, new_cell] ^= orbits.zobrist[word, new, renaming]


@subroutine
def orbit_of_step(
    rows: NDArray[np.uint8], r: int, effect: int, effects: EffectArrays, orbits: Orbits, keys: NDArray[np.uint64]
) -> None:
    """Store the fingerprints of the orbit of a step's target in `keys`. Call `begin_orbit` on the row first."""
    toggle_writes(rows, r, effect, effects, orbits)
    if orbits.width > 1:
        hash_cells(orbits, keys)
        toggle_writes(rows, r, effect, effects, orbits)
        return
    renamings = orbits.cells.shape[1]
    for word in range(orbits.cells.shape[0]):
        key = np.uint64(0)
        for renaming in range(renamings):
            cells, before = orbits.cells[word, renaming], orbits.before[word, renaming]
            key += mixed(orbits.sums[word, renaming] + sum_and_undo(rows, r, effect, effects, orbits, cells, before))
        keys[word] = mixed(key) if renamings > 1 else key


@subroutine
def sum_and_undo(
    rows: NDArray[np.uint8],
    r: int,
    effect: int,
    effects: EffectArrays,
    orbits: Orbits,
    cells: NDArray[np.uint64],
    before: NDArray[np.uint64],
) -> np.uint64:
    """Return the first cell plus the effect's change to the sum of the others, and restore the cells."""
    total: np.uint64 = cells[0]
    cells[0] = before[0]
    for write in range(effects.records[effect, FIRST], effects.records[effect, END]):
        column = effects.writes[write, 0]
        for value in (np.int64(rows[r, column]), np.int64(effects.writes[write, 1])):
            cell = orbits.cell[orbits.first[column] + value]
            if cells[cell] != before[cell]:
                total += mixed(cells[cell]) - mixed(before[cell])
                cells[cell] = before[cell]
    return total


@subroutine
def hash_cells(orbits: Orbits, keys: NDArray[np.uint64]) -> None:
    """Store the fingerprints of the current cells in `keys`."""
    fingerprints, renamings = orbits.cells.shape[0], orbits.cells.shape[1]
    for word in range(fingerprints):
        keys[word] = 0
    for renaming in range(renamings):
        if orbits.width > 1:
            sort_ids(id_table(0, renaming, orbits), -1, 0)
        for word in range(fingerprints):
            keys[word] += hash_renamed(word, renaming, orbits)
    if renamings > 1:
        for word in range(fingerprints):
            keys[word] = mixed(keys[word])


@subroutine
def hash_renamed(word: int, renaming: int, orbits: Orbits) -> np.uint64:
    """The hash of the cells under one renaming. The ids must be sorted already."""
    if orbits.width > 1:
        return combined(id_table(word, renaming, orbits))
    return mixed(orbits.cells[word, renaming, 0] + orbits.sums[word, renaming])


@compiled
def orbits_of_rows(rows: NDArray[Any], orbits: Orbits, keys: NDArray[np.uint64]) -> None:
    """Store the fingerprints of the orbits of some rows in `keys`, [rows, words]."""
    for r in range(rows.shape[0]):
        begin_orbit(rows, r, orbits)
        hash_cells(orbits, keys[r])


@compiled
def full_states(rows: NDArray[np.uint8], per_part: Orbits, permutations: int, part: int) -> int:
    """The total size of the orbits of one part of the rows, by the orbit-stabiliser theorem.

    per_part: see `for_parts`.
    permutations: the order of the symmetry group.
    """
    orbits, parts = orbits_of_part(per_part, part), per_part.cells.shape[0]
    total = 0
    for r in range(rows.shape[0] * part // parts, rows.shape[0] * (part + 1) // parts):
        begin_orbit(rows, r, orbits)
        unchanged = count_automorphisms(id_table(0, 0, orbits))
        same, first = 0, np.uint64(0)
        for renaming in range(orbits.cells.shape[1]):
            sort_ids(id_table(0, renaming, orbits), -1, 0)
            found = hash_renamed(0, renaming, orbits)
            first = found if renaming == 0 else first
            same += int(found == first)
        total += permutations // (unchanged * same)
    return total
