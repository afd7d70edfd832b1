"""The size of the hash table, and how it grows without needing twice its memory."""

import numpy as np
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.loops.kernel import Table
from clusterproof.checker.search.engines.learned.loops.kernel_table import move
from clusterproof.checker.search.engines.learned.search.threads import Threads

FIRST_TABLE = 1 << 15
"""The initial number of buckets; a power of two."""

SMALL_TABLE, LARGE_TABLE = 1 << 21, 1 << 26
"""The sizes from which a table grows twofold instead of fourfold, and then by at most a quarter. Rehashing is the main
cost of a small table, and memory of a large one."""

PARTS = 64
"""The number of parts that each thread rehashes. A part takes twice its memory while it moves."""

MIN_BUCKETS = 1 << 16
"""The fewest buckets in such a part."""


def first_table(*, wide: bool, graph: bool, merging: bool) -> Table:
    """An empty table; see `OutputArrays` for the flags."""
    return _empty(FIRST_TABLE, wide=wide, graph=graph, merging=graph and merging)


def bytes_to_grow(table: Table, states: int) -> int:
    """The peak of additional memory while a table grows to hold this many states; 0 if it is large enough."""
    before = len(table.first)
    size = _size_for(states, before)
    each = sum(column.itemsize for column in table if len(column) > 1)
    return each * (size - before + before // PARTS) if size > before else 0


def enlarged(old: Table, states: int, threads: Threads) -> Table:
    """A table with the same content and room for this many states: the same one if it is large enough.

    It is moved part by part, beginning at the end, and the old table is shortened meanwhile.
    """
    before = len(old.first)
    size = _size_for(states, before)
    if size == before:
        return old
    new = _empty(size, wide=len(old.second) > 1, graph=len(old.state) > 1, merging=len(old.plain) > 1)
    parts = max(min(PARTS * threads.count, before // MIN_BUCKETS), 1)
    borders = _free_buckets(old.first, [before * part // parts for part in range(parts)])
    for end in range(parts, 0, -threads.count):
        start = max(end - threads.count, 0)
        threads.run(end - start, move, old, new, borders, start)
        for column in old:
            if len(column) > 1 and column.base is None:
                column.resize(int(borders[start]), refcheck=False)
    return new


def _size_for(states: int, size: int) -> int:
    """The size of a table for this many states, at least `size`. The load factor is at most 75 %."""
    while 4 * states > 3 * size:
        size += 3 * size if size < SMALL_TABLE else size if size < LARGE_TABLE else 1 << (size.bit_length() - 3)
    return size


def _empty(size: int, *, wide: bool, graph: bool, merging: bool) -> Table:
    return Table(
        np.zeros(size, np.uint64),
        np.zeros(size if wide else 1, np.uint32),
        np.zeros(size if graph else 1, np.uint32),
        np.zeros(size if merging else 1, np.uint64),
    )


def _free_buckets(first: NDArray[np.uint64], starts: list[int]) -> NDArray[np.int64]:
    """The first free bucket from each start on, and finally the first of these again, plus the table's size."""
    buckets = []
    for start in starts:
        bucket = start
        while bucket < len(first) and first[bucket]:
            bucket += 1
        buckets.append(bucket)
    return np.array([*buckets, len(first) + buckets[0]], np.int64)
