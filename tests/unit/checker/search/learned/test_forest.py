"""Decision trees that grow while slots begin to vary give the answers of the functions."""

from itertools import pairwise

import pytest
from hypothesis import given
from hypothesis import strategies as st

from clusterproof.checker.search.engines.learned.trees.columns import Columns
from clusterproof.checker.search.engines.learned.trees.forest import COLUMN_BITS, COLUMN_MASK, HOLE, Forest
from clusterproof.errors import ImpureError
from clusterproof.runtime.folds import Fold, FoldPart, Folds

LAMPS = 12
"""Slot 0 is a door, the next ones are lamps, and the last ten are read one by one after the lamps are counted."""

ROWS = st.lists(st.integers(0, 5), min_size=LAMPS + 11, max_size=LAMPS + 11)


def learn(forest: Forest, row: list[int]) -> int:
    """Learn what a function does that counts the lamps that are on. Return its leaf."""
    parts = tuple(FoldPart(lamp, (0, lamp) if lamp % 2 else (lamp,), row[lamp] > 0) for lamp in range(1, LAMPS + 1))
    on = sum(part.amount for part in parts)
    exact = (0, *(LAMPS + 1 + (on + n) % 10 for n in range(10)))
    fold = Fold(at=1, id_type=int, where=bool, arguments=(), collects=False, complete=True, parts=parts)
    leaf = hash((on, *(row[slot] for slot in exact))) % 1000
    forest.add(0, "".join(map(chr, row)), exact, Folds(exact, (fold,)), leaf)
    return leaf


def found(forest: Forest, row: list[int]) -> int:
    """Return the leaf at which the tree ends for a row, or HOLE."""
    child = int(forest.roots[0])
    while child >= 0:
        child = int(forest.nodes[(child >> COLUMN_BITS) + row[forest.columns.slots[child & COLUMN_MASK]]])
    return child if child == HOLE else -2 - child


@pytest.mark.slow
@given(st.lists(ROWS, min_size=1, max_size=20))
def test_answers_survive_new_columns(rows):
    """Whatever was learned while slots were constant, or had fewer values, holds after they vary."""
    columns = Columns("".join(map(chr, rows[0])))
    forest = Forest(columns, ["function"])
    leaves = []
    for row in rows:
        if columns.fit((slot, chr(value)) for slot, value in enumerate(row) if value != rows[0][slot]):
            forest.follow_columns()
        leaves.append(learn(forest, row))
        assert [found(forest, known) for known in rows[: len(leaves)]] == leaves


def test_only_new_reads_are_learned():
    """Ways of reading that differ in one value share the reads before and after it."""
    columns = Columns(chr(0) * (LAMPS + 11))
    columns.fit((slot, "\1") for slot in range(LAMPS + 11))
    forest = Forest(columns, ["function"])
    learned = []
    for on in range(LAMPS + 1):
        learn(forest, [int(slot == on > 0) for slot in range(LAMPS + 11)])
        learned.append(len(forest.segments))
    assert forest.paths == [LAMPS + 1]
    assert [after - before for before, after in pairwise(learned)][1:] == [1] * (LAMPS - 1)


def test_forgotten_functions_are_learned_again():
    """What was forgotten of a function is a gap until it is learned again."""
    columns = Columns(chr(0) * (LAMPS + 11))
    forest, row = Forest(columns, ["function"]), [0] * (LAMPS + 11)
    leaf = learn(forest, row)
    forest.forget({0})
    assert (found(forest, row), forest.paths) == (HOLE, [0])
    assert learn(forest, row) == found(forest, row) == leaf


def test_other_answers_in_an_equal_state_are_refused():
    """A function that reads the same and does something else is impure, and so is one that reads something else."""
    columns = Columns(chr(0) * 20)
    columns.fit((slot, "\1") for slot in range(20))
    for reads, leaf in ((tuple(range(19)), 2), ((*range(17), 18, 17), 1), (tuple(range(18)), 1)):
        forest = Forest(columns, ["function"])
        forest.add(0, chr(0) * 20, tuple(range(19)), None, 1)
        with pytest.raises(ImpureError, match="function read something else in an equal state"):
            forest.add(0, chr(0) * 20, reads, None, leaf)
