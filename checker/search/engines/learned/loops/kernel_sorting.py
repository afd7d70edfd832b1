"""Canonical ordering of interchangeable ids by partition refinement, compiled: see orbits/keys.py.

Each sorted id gets a key from its own cell and from its pairs with unordered ids, regardless of their names. Ids with
equal keys are usually *twins*: exchanging them, and perhaps two unordered ids, changes nothing, so their order does not
matter. Otherwise the keys are refined with the keys of their neighbours. If a tie remains, one id is individualised,
and the keys are refined again.

Every order gives a correct fingerprint. If the tied ids are not equivalent, an orbit may get several fingerprints. This
needs at least five unordered and five sorted ids, in two cycles of different length.
"""

from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.machine_code.machine_code import subroutine


class IdTable(NamedTuple):
    """The cells of a row under one renaming, and working memory for sorting."""

    cells: NDArray[np.uint64]
    """The cell of unordered id u and sorted id s is at u * width + s. Ids count from 1, and 0 stands for no id."""
    size: int
    """The number of cells, without padding."""
    width: int
    keys: NDArray[np.uint64]
    """[2, width]: the sort key of each sorted id, and its next key during refinement."""
    order: NDArray[np.int64]
    """[2, width]: the ids in order from index 1 on, and the size of the tie at each branch."""


@subroutine
def mixed(bits: np.uint64) -> np.uint64:
    """The finaliser of splitmix64, as in orbits/keys.py."""
    bits = (bits ^ (bits >> np.uint64(30))) * np.uint64(0xBF58476D1CE4E5B9)
    bits = (bits ^ (bits >> np.uint64(27))) * np.uint64(0x94D049BB133111EB)
    return bits ^ (bits >> np.uint64(31))


@subroutine
def combined(table: IdTable) -> np.uint64:
    """The fingerprint of the cells, with the sorted ids in their order."""
    cells, order = table.cells, table.order
    total = np.uint64(0)
    for start in range(0, table.size, table.width):
        line = cells[start]
        for rank in range(1, table.width):
            line += mixed(cells[start + order[0, rank]] ^ (np.uint64(rank) * np.uint64(0x9E3779B97F4A7C15)))
        total += mixed(line) if start > 0 else line
    return mixed(total)


@subroutine
def sort_ids(table: IdTable, branch: int, choice: int) -> int:
    """Sort the ids, and return the number of branches: the ties that were broken by individualising an id.

    Each branch takes the first tied id, except that the one with the number `branch` takes the id at `choice`.
    """
    keys, order = table.keys, table.order
    for s in range(1, table.width):
        keys[0, s] = mixed(table.cells[s])
        order[0, s] = s
    branches = known = 0
    while True:
        refine_keys(table)
        distinct = sort_by_keys(table)
        tied = first_tied(table)
        if tied == 0:
            return branches
        if distinct > known:
            known = distinct
            continue
        end = tied + 1
        while end < table.width and keys[0, order[0, end]] == keys[0, order[0, tied]]:
            end += 1
        order[1, branches] = end - tied
        chosen = order[0, tied + choice if branches == branch else tied]
        keys[0, chosen] = mixed(keys[0, chosen] + np.uint64(1))
        known = distinct + 1
        branches += 1


@subroutine
def refine_keys(table: IdTable) -> None:
    """Hash into the key of each sorted id its pairs with unordered ids, and the keys of their other partners."""
    cells, width, keys = table.cells, table.width, table.keys
    for s in range(1, width):
        keys[1, s] = keys[0, s]
    for start in range(width, table.size, width):
        line = cells[start]
        for s in range(1, width):
            line += mixed(cells[start + s] ^ keys[0, s])
        line = mixed(line)
        for s in range(1, width):
            keys[1, s] += mixed(cells[start + s] ^ line)
    for s in range(1, width):
        keys[0, s] = mixed(keys[1, s])


@subroutine
def sort_by_keys(table: IdTable) -> int:
    """Sort the ids by their keys, and return the number of distinct keys."""
    keys, order = table.keys, table.order
    distinct = 1
    for end in range(2, table.width):
        moving, rank = order[0, end], end
        while rank > 1 and keys[0, order[0, rank - 1]] > keys[0, moving]:
            order[0, rank] = order[0, rank - 1]
            rank -= 1
        order[0, rank] = moving
        distinct += int(rank == 1 or keys[0, order[0, rank - 1]] != keys[0, moving])
    return distinct


@subroutine
def first_tied(table: IdTable) -> int:
    """The rank of the first group of ids that have equal keys but are not twins; 0 if there is none."""
    keys, order = table.keys, table.order
    first = 1
    for rank in range(2, table.width):
        if keys[0, order[0, rank]] != keys[0, order[0, first]]:
            first = rank
        elif not are_twins(table, order[0, rank - 1], order[0, rank]):
            return first
    return 0


@subroutine
def are_twins(table: IdTable, one: int, other: int) -> bool:
    """Whether exchanging two sorted ids, and at most two unordered ids with them, changes nothing."""
    cells, width = table.cells, table.width
    if cells[one] != cells[other]:
        return False
    first = second = 0
    for start in range(width, table.size, width):
        if cells[start + one] != cells[start + other]:
            if second > 0:
                return False
            first, second = start, first
    if first == 0:
        return True
    if second == 0 or cells[first + one] != cells[second + other] or cells[first + other] != cells[second + one]:
        return False
    distinct = 0
    for s in range(width):
        distinct += int(cells[first + s] != cells[second + s])
    return distinct == 2  # the two lines differ only in the exchanged columns


@subroutine
def count_automorphisms(table: IdTable) -> int:
    """A lower bound on the number of renamings of unordered and sorted ids that change nothing."""
    branches = sort_ids(table, -1, 0)
    found = combined(table)
    count = count_twin_permutations(table)
    for branch in range(branches - 1, -1, -1):  # sorting overwrites the ties of later branches
        equivalent = 1
        for choice in range(1, table.order[1, branch]):
            sort_ids(table, branch, choice)
            equivalent += int(combined(table) == found)
        count *= equivalent
    return count


@subroutine
def count_twin_permutations(table: IdTable) -> int:
    """The number of renamings that change nothing and move only ids with equal keys or equal lines."""
    cells, width, keys, order = table.cells, table.width, table.keys, table.order
    count = twins = 1
    for rank in range(2, width):
        twins = twins + 1 if keys[0, order[0, rank]] == keys[0, order[0, rank - 1]] else 1
        count *= twins
    for start in range(width, table.size, width):
        twins = 1
        for before in range(width, start, width):
            s = 0
            while s < width and cells[before + s] == cells[start + s]:
                s += 1
            twins += int(s == width)
        count *= twins
    return count
