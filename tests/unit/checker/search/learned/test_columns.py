"""Rows in the arrays of the learned engine."""

import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st

from clusterproof.checker.search.engines.learned.trees.columns import Columns

CHARACTERS = st.integers(0, 40).map(chr)


@pytest.mark.slow
@given(st.lists(st.lists(CHARACTERS, min_size=5, max_size=5).map("".join), min_size=1, max_size=6))
def test_rows_come_back(rows):
    """Every row can be read back from the arrays, which keep only the slots that vary."""
    columns = Columns(rows[0])
    for row in rows:
        columns.fit((slot, c) for slot, c in enumerate(row) if c != rows[0][slot])
    values = [columns.values(row) for row in rows]
    together = np.array(values, columns.kind).reshape(len(rows), len(columns.slots))

    assert [columns.row(each) for each in values] == rows
    assert list(columns.rows(together)) == rows


def test_values_are_numbered_through():
    """A value may have the number of a surrogate, which is not a character by itself."""
    columns = Columns("a")
    columns.fit([(0, "\ud800")])

    assert list(columns.rows(np.array([[0xD800]], columns.kind))) == ["\ud800"]


def test_columns_that_came_since_hold_what_the_first_row_does():
    """If a slot starts to vary later, rows that were stored before have its first value."""
    columns = Columns("aaa")
    columns.fit([(1, "b")])
    before = np.array([columns.values("aba")], columns.kind)
    columns.fit([(2, "c")])

    assert list(columns.rows(before)) == [columns.row(before[0])] == ["aba"]
    assert columns.values("abc") == [ord("b"), ord("c")]


def test_a_constant_contributes_nothing():
    """The first value of a slot is 0 in both fingerprints, and all others are different and not 0."""
    columns = Columns("a")
    columns.fit([(0, "z")])
    first, second = columns.zobrist

    assert first[ord("a")] == second[ord("a")] == 0
    assert len({*first.tolist(), *second.tolist()}) == 2 * columns.capacity[0] - 1
