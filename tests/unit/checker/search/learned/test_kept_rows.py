"""States in arrays are distinguished in the same way as states in a list."""

from unittest import mock

import attrs
import numpy as np
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from clusterproof.checker.search.engines.learned.search import kept_rows
from clusterproof.checker.search.engines.learned.search.kept_rows import KeptRows
from clusterproof.checker.search.engines.learned.trees.columns import Columns
from clusterproof.checker.search.shared.rows import ListedRows, distinct_by_reads

pytestmark = pytest.mark.slow

SLOTS = 5
ROWS = st.lists(st.text(alphabet="\0\1\2\3\4\5", min_size=SLOTS, max_size=SLOTS), min_size=1, max_size=40)


def kept(rows: list[str], parts: int) -> KeptRows:
    """Store rows in this number of levels; columns are added when needed."""
    columns = Columns(rows[0])
    levels = []
    for start in range(0, len(rows), -(-len(rows) // parts)):
        part = rows[start : start + -(-len(rows) // parts)]
        columns.fit((s, c) for row in part for s, c in enumerate(row) if c != rows[0][s])
        levels.append(np.array([columns.values(row) for row in part], np.uint8).reshape(len(part), -1))
    return KeptRows(columns, levels)


@settings(deadline=None)
@given(rows=ROWS, slots=st.sets(st.integers(0, SLOTS - 1)), parts=st.integers(1, 4))
def test_rows_in_arrays_are_told_apart_as_in_a_list(rows, slots, parts):
    """Of several equal rows exactly one is found, as in a list, whichever slots are compared."""
    found = kept(rows, parts).distinct(slots)

    def kinds(some):
        return sorted(tuple(row[slot] for slot in sorted(slots)) for row in some)

    assert kinds(found) == kinds(ListedRows(rows).distinct(slots))
    assert set(found) <= set(rows)
    assert list(kept(rows, parts)) == rows
    assert len(kept(rows, parts)) == len(rows)


@settings(deadline=None)
@given(rows=ROWS, slots=st.sets(st.integers(0, SLOTS - 1)), workers=st.integers(1, 5))
def test_the_first_of_equal_rows_is_found(rows, slots, workers):
    """The first one of equal rows is found, also by several threads and while the table of fingerprints grows."""
    firsts = {}
    for row in rows:
        firsts.setdefault(tuple(row[slot] for slot in sorted(slots)), row)

    with mock.patch.multiple(kept_rows, AT_ONCE=3, MIN_ROWS=1):
        assert attrs.evolve(kept(rows, 2), workers=workers).distinct(slots) == [*firsts.values()]


@settings(deadline=None)
@given(rows=ROWS)
def test_a_sample_hides_no_row(rows):
    """A function that reads one slot, and then the slot that this one names, sees the same with a sample as without."""

    def look(row):
        return 0, ord(row[0]) % SLOTS

    expected = distinct_by_reads(kept(rows, 2), set(), look)
    with mock.patch.object(kept_rows, "SAMPLED", 1):
        assert bool(kept(rows, 2).sample()) == (len(rows) >= 10)
        assert distinct_by_reads(kept(rows, 2), set(), look) == expected
