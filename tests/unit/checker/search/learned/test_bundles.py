"""Bundles: following many decision trees together ends at the same leaves as following each alone."""

from itertools import pairwise

import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.trees.bundles import DISABLED_LEAF, MIN_ROWS, Bundles
from clusterproof.checker.search.engines.learned.trees.columns import Columns
from clusterproof.checker.search.engines.learned.trees.forest import COLUMN_BITS, COLUMN_MASK, HOLE, Forest

SLOTS, VALUES, ROOTS = 4, 3, 5
ROWS = st.tuples(*[st.integers(0, VALUES - 1)] * SLOTS)

READS = st.lists(st.permutations(range(SLOTS)), min_size=ROOTS, max_size=ROOTS)
"""For each root, the order in which its function reads."""


def forest_of(reads: list[list[int]]) -> Forest:
    """Return a forest without any learned function."""
    columns = Columns("\0" * SLOTS)
    columns.fit((slot, chr(VALUES - 1)) for slot in range(SLOTS))
    return Forest(columns, [f"function {root}" for root in range(len(reads))])


def learn(forest: Forest, reads: list[list[int]], root: int, row: tuple[int, ...]) -> None:
    """Learn how the function of a root reads a row: up to the first 0; the leaf is the sum."""
    slots: list[int] = []
    for slot in reads[root]:
        slots.append(slot)
        if row[slot] == 0:
            break
    leaf = sum(row[slot] for slot in slots)
    forest.add(root, "".join(map(chr, row)), tuple(slots), None, leaf)


def alone(forest: Forest, root: int, row: tuple[int, ...]) -> int:
    """Return the leaf at which one tree ends."""
    child = int(forest.roots[root])
    while child >= 0:
        child = int(forest.nodes[(child >> COLUMN_BITS) + row[child & COLUMN_MASK]])
    return child


def together(array: NDArray[np.int32], forest: Forest, row: tuple[int, ...]) -> dict[int, int]:
    """Return the leaves at which all trees end, by root, without those without an effect."""
    cells, ends, lists = array.tolist(), {}, [0]
    while lists:
        place = lists.pop()
        trees, bundled = cells[place : place + 2]
        place += 2
        for _ in range(trees):
            root, start = cells[place : place + 2]
            place += 2
            child = int(forest.roots[root] if start < 0 else forest.nodes[start])
            while child >= 0:
                child = int(forest.nodes[(child >> COLUMN_BITS) + row[child & COLUMN_MASK]])
            assert root not in ends
            ends[root] = child
        for bundle in cells[place : place + bundled]:
            rest = cells[bundle + 1 + row[cells[bundle]]]
            lists += [rest] if rest else []
    return {root: end for root, end in ends.items() if end != DISABLED_LEAF}


@pytest.mark.slow
@given(READS, st.lists(st.tuples(st.integers(0, ROOTS - 1), ROWS)), st.integers(0, 40), st.lists(ROWS, min_size=1))
def test_together_as_alone(reads, learned, before, rows):
    """Bundles give the same leaves and gaps as single trees, also for functions that were learned later."""
    forest = forest_of(reads)
    for root, row in learned[:before]:
        learn(forest, reads, root, row)
    array = Bundles(forest, 1, ROOTS).arrays(MIN_ROWS).array
    for root, row in learned[before:]:
        learn(forest, reads, root, row)
    for row in rows:
        ends = {root: alone(forest, root, row) for root in range(1, ROOTS)}
        assert together(array, forest, row) == {root: end for root, end in ends.items() if end != DISABLED_LEAF}


def test_made_anew_when_needed():
    """Bundles are built again only if much was learned, or if the trees were rearranged."""
    reads = [[0, 1, 2, 3]] * ROOTS
    forest = forest_of(reads)
    bundles = Bundles(forest, 0, ROOTS)
    arrays = []
    for step in (None, (0, (0, 0, 0, 0)), None, (1, (1, 0, 0, 0)), lambda: forest.forget(())):
        if callable(step):
            step()
        elif step is not None:
            learn(forest, reads, *step)
        arrays.append(bundles.arrays(MIN_ROWS).array)

    assert [one is other for one, other in pairwise(arrays)] == [False, True, False, False]


def test_one_look_for_all():
    """Trees that read the same column first and have no effect for its value need no further steps."""
    reads = [[2, 0, 1, 3]] * ROOTS
    forest = forest_of(reads)
    for root in range(ROOTS):
        learn(forest, reads, root, (0, 0, 0, 0))
    array = Bundles(forest, 0, ROOTS).arrays(MIN_ROWS).array

    assert array[:2].tolist() == [0, 1]
    assert together(array, forest, (1, 1, 0, 1)) == {}
    assert set(together(array, forest, (1, 1, 1, 1)).values()) == {HOLE}


def test_not_bundled_for_few_rows():
    """Trees are walked one by one, with the same leaves, until so many rows were walked that bundling pays."""
    reads = [[2, 0, 1, 3]] * ROOTS
    forest = forest_of(reads)
    for root in range(ROOTS):
        learn(forest, reads, root, (0, 0, 1, 0))
    bundles = Bundles(forest, 0, ROOTS)
    few, many = bundles.arrays(MIN_ROWS - 1).array, bundles.arrays(1).array

    assert (few[:2].tolist(), many[:2].tolist()) == ([ROOTS, 0], [0, 1])
    assert together(few, forest, (0, 0, 1, 0)) == together(many, forest, (0, 0, 1, 0)) != {}
