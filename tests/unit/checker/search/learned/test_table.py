"""The table of fingerprints: everything that is inserted is found again, also while it grows part by part."""

from unittest import mock

import numpy as np
import pytest
from hypothesis import given
from hypothesis import strategies as st

from clusterproof.checker.search.engines.learned.full_states import find, nonzero
from clusterproof.checker.search.engines.learned.loops.kernel import Table
from clusterproof.checker.search.engines.learned.loops.kernel_table import SHARDS, home, insert, shard_of
from clusterproof.checker.search.engines.learned.search import table as tables
from clusterproof.checker.search.engines.learned.search.table import (
    FIRST_TABLE,
    PARTS,
    bytes_to_grow,
    enlarged,
    first_table,
)
from clusterproof.checker.search.engines.learned.search.threads import Threads

SIZE = 32

near_an_end = st.integers(0, 5) | st.integers(2**64 - 2**59, 2**64 - 1)
fingerprints = near_an_end | st.integers(0, 2**64 - 1)
halves = st.integers(0, 2).map(lambda half: half << 32)
pairs = st.lists(st.tuples(fingerprints, halves), min_size=1, max_size=SIZE - 8)


def table_of(size: int, *, wide: bool) -> Table:
    """Return an empty table for the numbers of states, and for their additional fingerprints."""
    first, plain = np.zeros(size, np.uint64), np.zeros(size, np.uint64)
    return Table(first, np.zeros(size if wide else 1, np.uint32), np.zeros(size, np.uint32), plain)


@pytest.mark.slow
@given(pairs, pairs, st.booleans(), st.integers(1, 9), st.integers(24, 400))
def test_what_is_put_in_is_found(drawn, asked, wide, workers, room):
    """Each inserted state is found by its fingerprints, and no other, also in the table that this one becomes."""
    known: dict[tuple[int, int], int] = {}
    for first, second in drawn:
        known.setdefault((max(first, 1), second * wide), len(known) + 7)
    small = table_of(SIZE, wide=wide)
    hashes = np.array(list(known), np.uint64)
    insert(small, hashes, ~hashes, 7)

    def check(table: Table) -> None:
        for first, second in [*drawn, *asked]:
            place = find(table, nonzero(np.array([first], np.uint64)), np.array([second], np.uint64))[0]
            number = known.get((max(first, 1), second * wide))
            assert (int(table.state[place]) if table.first[place] else None) == number
            assert table.plain[place] == (~table.first[place] if table.first[place] else 0)

    check(small)
    threads = Threads(workers)
    with mock.patch.multiple(tables, MIN_BUCKETS=1, SMALL_TABLE=1, LARGE_TABLE=64), threads:
        check(enlarged(small, room, threads))


@given(st.integers(0, 2**64 - 1), st.integers(1, 2**33 // SHARDS))
def test_a_state_belongs_to_one_share(fingerprint, share_size):
    """The search for a fingerprint begins in its own share of a table of any size, up to 2 ** 33 places."""
    place = home(np.uint64(fingerprint), np.uint64(share_size * SHARDS))

    assert int(place) // share_size == shard_of(np.uint64(fingerprint))


@pytest.mark.parametrize(("wide", "place_bytes"), [(False, 8), (True, 12)])
def test_a_place_has_as_many_bytes_as_a_state_needs(wide, place_bytes):
    """A place of the table takes 8 bytes with one fingerprint, and 12 with two, also when the table grows."""
    table = first_table(wide=wide, graph=False, merging=False)

    assert sum(column.nbytes for column in table if len(column) > 1) == place_bytes * FIRST_TABLE
    assert bytes_to_grow(table, FIRST_TABLE) == place_bytes * (3 * FIRST_TABLE + FIRST_TABLE // PARTS)


@pytest.mark.slow
@pytest.mark.parametrize("workers", [1, 2])
def test_the_old_table_is_given_back_meanwhile(workers, monkeypatch):
    """While a large table grows, there is memory for the new one and a few parts of the old one."""
    monkeypatch.setattr(tables, "LARGE_TABLE", 1)
    monkeypatch.setattr(tables, "MIN_BUCKETS", 1)
    old = table_of(1 << 22, wide=False)
    hashes = np.random.default_rng(1).integers(1, 2**64, (3 << 20, 1), np.uint64)
    insert(old, hashes, hashes, 0)
    before, sizes = len(old.first), []
    run = Threads.run

    def noted(self, parts, *arguments):
        sizes.append(len(old.first))
        return run(self, parts, *arguments)

    monkeypatch.setattr(Threads, "run", noted)
    with (threads := Threads(workers)):
        new = enlarged(old, (3 << 20) + 1, threads)

    assert (len(new.first), np.count_nonzero(new.first)) == (before * 5 // 4, 3 << 20)
    assert len(sizes) == PARTS
    assert all(size <= before * (len(sizes) - n) // len(sizes) + 1000 for n, size in enumerate(sizes))
    more_places = before // 4 + before // PARTS
    assert bytes_to_grow(table_of(before, wide=False), (3 << 20) + 1) == (8 + 4 + 8) * more_places
