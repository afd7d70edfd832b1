"""Fingerprints of orbits, compiled: equal for states that differ only by the names of interchangeable ids.

orbits/numbers.py says what such a fingerprint is. Here it is changed by what a step writes, and changed back.
"""

from __future__ import annotations

from typing import Any, NamedTuple

import numpy as np
from numpy.typing import NDArray

from clusterproof.checker.engines.learned.loops.kernel import GAP_BYTES
from clusterproof.checker.engines.learned.loops.kernel_sorting import (
    IdTable,
    combined,
    mixed,
    renamings_without_effect,
    sort_ids,
)
from clusterproof.checker.engines.learned.machine_code.machine_code import compiled, part
from clusterproof.checker.engines.learned.trees.ways import END, FIRST, WayArrays


class Orbits(NamedTuple):
    """What values contribute to the fingerprints of orbits.

    first: int64[columns], where the values of a column begin. cell: int32[places], and number: uint64[fingerprints,
    renamings, places], see orbits/numbers.py. rest: uint64[fingerprints, renamings, cells], what is in each cell
    whatever the row says. width: how many cells there are for each mixing id, see IdTable.
    The others are working memory. cells: like rest, for one row the numbers of each cell put together. begun: the same
    before a step. sums: uint64[fingerprints, renamings], without sorted ids the sum of what becomes of all cells but
    the first before a step. keys, order: see IdTable.
    """

    first: NDArray[np.int64]
    cell: NDArray[np.int32]
    number: NDArray[np.uint64]
    rest: NDArray[np.uint64]
    width: int
    cells: NDArray[np.uint64]
    begun: NDArray[np.uint64]
    sums: NDArray[np.uint64]
    keys: NDArray[np.uint64]
    order: NDArray[np.int64]


@part
def orbits_of_part(orbits: Orbits, number: int) -> Orbits:
    """The same, with the working memory of one part of several: see kernel.py."""
    return Orbits(
        orbits.first,
        orbits.cell,
        orbits.number,
        orbits.rest,
        orbits.width,
        orbits.cells[number],
        orbits.begun[number],
        orbits.sums[number],
        orbits.keys[number],
        orbits.order[number],
    )


def for_parts(orbits: Orbits, parts: int) -> Orbits:
    """The same, with working memory for each part: see kernel.py."""

    def apart(array: NDArray[Any]) -> NDArray[Any]:
        *outer, inner = array.shape
        return np.empty((parts, *outer, inner + GAP_BYTES // array.itemsize), array.dtype)

    cells, begun, sums = apart(orbits.cells), apart(orbits.begun), apart(orbits.sums)
    return orbits._replace(cells=cells, begun=begun, sums=sums, keys=apart(orbits.keys), order=apart(orbits.order))


@part
def id_table(which: int, renaming: int, orbits: Orbits) -> IdTable:
    """The cells of the row under one renaming."""
    return IdTable(orbits.cells[which, renaming], orbits.rest.shape[2], orbits.width, orbits.keys, orbits.order)


@part
def begin_orbit(rows: NDArray[np.uint8], r: int, orbits: Orbits) -> None:
    """Put the cells of a row together."""
    for which in range(orbits.cells.shape[0]):
        for renaming in range(orbits.cells.shape[1]):
            cells, number = orbits.cells[which, renaming], orbits.number[which, renaming]
            for cell in range(orbits.rest.shape[2]):
                cells[cell] = orbits.rest[which, renaming, cell]
            for column in range(rows.shape[1]):
                place = orbits.first[column] + rows[r, column]
                cells[orbits.cell[place]] ^= number[place]
            total = np.uint64(0)
            for cell in range(orbits.rest.shape[2]):
                orbits.begun[which, renaming, cell] = cells[cell]
                total += mixed(cells[cell])
            orbits.sums[which, renaming] = total - mixed(cells[0])


@part
def exchange_writes(rows: NDArray[np.uint8], r: int, way: int, ways: WayArrays, orbits: Orbits) -> None:
    """Put what a way writes into the cells of a row in the place of what was there, or the other way round."""
    for write in range(ways.ways[way, FIRST], ways.ways[way, END]):
        column = ways.writes[write, 0]
        old, new = orbits.first[column] + rows[r, column], orbits.first[column] + ways.writes[write, 1]
        old_cell, new_cell = orbits.cell[old], orbits.cell[new]
        for which in range(orbits.cells.shape[0]):
            for renaming in range(orbits.cells.shape[1]):
                orbits.cells[which, renaming, old_cell] ^= orbits.number[which, renaming, old]
                orbits.cells[which, renaming, new_cell] ^= orbits.number[which, renaming, new]


@part
def orbit_of_step(
    rows: NDArray[np.uint8], r: int, way: int, ways: WayArrays, orbits: Orbits, keys: NDArray[np.uint64]
) -> None:
    """Put the fingerprints of the orbit that a way leads to from the row that was begun with into `keys`."""
    exchange_writes(rows, r, way, ways, orbits)
    if orbits.width > 1:
        put_together(orbits, keys)
        exchange_writes(rows, r, way, ways, orbits)
        return
    renamings = orbits.cells.shape[1]
    for which in range(orbits.cells.shape[0]):
        key = np.uint64(0)
        for renaming in range(renamings):
            cells, begun = orbits.cells[which, renaming], orbits.begun[which, renaming]
            key += mixed(orbits.sums[which, renaming] + taken_back(rows, r, way, ways, orbits, cells, begun))
        keys[which] = mixed(key) if renamings > 1 else key


@part
def taken_back(
    rows: NDArray[np.uint8],
    r: int,
    way: int,
    ways: WayArrays,
    orbits: Orbits,
    cells: NDArray[np.uint64],
    begun: NDArray[np.uint64],
) -> np.uint64:
    """The first cell, plus what a way has changed in the sum of the others. The cells become what they were before."""
    total: np.uint64 = cells[0]
    cells[0] = begun[0]
    for write in range(ways.ways[way, FIRST], ways.ways[way, END]):
        column = ways.writes[write, 0]
        for value in (np.int64(rows[r, column]), np.int64(ways.writes[write, 1])):
            cell = orbits.cell[orbits.first[column] + value]
            if cells[cell] != begun[cell]:
                total += mixed(cells[cell]) - mixed(begun[cell])
                cells[cell] = begun[cell]
    return total


@part
def put_together(orbits: Orbits, keys: NDArray[np.uint64]) -> None:
    """Put the fingerprints of what is in the cells into `keys`."""
    fingerprints, renamings = orbits.cells.shape[0], orbits.cells.shape[1]
    for which in range(fingerprints):
        keys[which] = 0
    for renaming in range(renamings):
        if orbits.width > 1:
            sort_ids(id_table(0, renaming, orbits), -1, 0)
        for which in range(fingerprints):
            keys[which] += of_renamed(which, renaming, orbits)
    if renamings > 1:
        for which in range(fingerprints):
            keys[which] = mixed(keys[which])


@part
def of_renamed(which: int, renaming: int, orbits: Orbits) -> np.uint64:
    """What the cells are put together to under one renaming, after the ids were sorted."""
    if orbits.width > 1:
        return combined(id_table(which, renaming, orbits))
    return mixed(orbits.cells[which, renaming, 0] + orbits.sums[which, renaming])


@compiled
def orbits_of_rows(rows: NDArray[Any], orbits: Orbits, keys: NDArray[np.uint64]) -> None:
    """Put the fingerprints of the orbits of some rows into `keys`, uint64[rows, fingerprints]."""
    for r in range(rows.shape[0]):
        begin_orbit(rows, r, orbits)
        put_together(orbits, keys[r])


@compiled
def full_states(rows: NDArray[np.uint8], of_parts: Orbits, permutations: int, number: int) -> int:
    """How many states the orbits of one part of some rows have, all together.

    of_parts: see `for_parts`. permutations: how many renamings there are. Those that change nothing in a row make its
    orbit smaller.
    """
    orbits, parts = orbits_of_part(of_parts, number), of_parts.cells.shape[0]
    total = 0
    for r in range(rows.shape[0] * number // parts, rows.shape[0] * (number + 1) // parts):
        begin_orbit(rows, r, orbits)
        unchanged = renamings_without_effect(id_table(0, 0, orbits))
        same, first = 0, np.uint64(0)
        for renaming in range(orbits.cells.shape[1]):
            sort_ids(id_table(0, renaming, orbits), -1, 0)
            found = of_renamed(0, renaming, orbits)
            first = found if renaming == 0 else first
            same += int(found == first)
        total += permutations // (unchanged * same)
    return total
