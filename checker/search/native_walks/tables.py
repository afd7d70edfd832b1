"""The random numbers and the hash tables of the compiled walk.

A table is one array of int64, whose length is a power of two. Each entry is a row. Entries are numbered from 1 in the
order in which they were added, so nothing depends on the values of hashes. Row 0 holds their number.
"""

import numpy as np
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.machine_code.machine_code import compiled, subroutine

Table = NDArray[np.int64]

HEAD, NEXT, KEY, VALUE = range(4)
"""The first columns: the newest entry of the bucket with this number, the next entry of the same bucket, the key, and
the first value.
"""

FIRST_CAPACITY = 1024

RANDOM_LIMIT = 1 << 62
"""All results of `mixed` are below this."""


@subroutine
def mixed(seed: int, number: int) -> int:
    """The random number with this number in the series of a seed.

    Source: G. Steele and others, "Fast splittable pseudorandom number generators" (OOPSLA 2014).
    """
    bits = np.uint64(seed) + np.uint64(number + 1) * np.uint64(0x9E3779B97F4A7C15)
    bits = (bits ^ (bits >> np.uint64(30))) * np.uint64(0xBF58476D1CE4E5B9)
    bits = (bits ^ (bits >> np.uint64(27))) * np.uint64(0x94D049BB133111EB)
    return int(np.int64((bits ^ (bits >> np.uint64(31))) >> np.uint64(2)))


@subroutine
def size_of(table: Table) -> int:
    """The number of entries, which is also the number of the last one."""
    return int(table[0, KEY])


@subroutine
def is_full(table: Table) -> bool:
    """Whether no further entry fits."""
    return bool(size_of(table) + 1 == table.shape[0])


@subroutine
def bucket_of(table: Table, key: int) -> int:
    """The bucket of a key."""
    return int(mixed(key, 0) & (table.shape[0] - 1))


@subroutine
def find(table: Table, key: int) -> int:
    """The newest entry with this key; 0 if there is none."""
    entry = table[bucket_of(table, key), HEAD]
    while entry and table[entry, KEY] != key:
        entry = table[entry, NEXT]
    return int(entry)


@subroutine
def add(table: Table, key: int) -> int:
    """Add an entry to a table that is not full, and return its number."""
    entry, bucket = size_of(table) + 1, bucket_of(table, key)
    table[0, KEY], table[entry, KEY] = entry, key
    table[entry, NEXT] = table[bucket, HEAD]
    table[bucket, HEAD] = entry
    return entry


@subroutine
def clear(table: Table) -> None:
    """Remove all entries."""
    for entry in range(1, size_of(table) + 1):
        table[bucket_of(table, table[entry, KEY]), HEAD] = 0
    table[0, KEY] = 0


@compiled
def link_entries(table: Table, count: int) -> None:
    """Add the keys that are stored in the first rows of an empty table."""
    for entry in range(1, count + 1):
        add(table, table[entry, KEY])


def new_table(columns: int) -> Table:
    """An empty table."""
    return np.zeros((FIRST_CAPACITY, columns), np.int64)


def enlarged(table: Table) -> Table:
    """A table with the same entries and four times the capacity."""
    larger = np.zeros((4 * len(table), table.shape[1]), np.int64)
    larger[1 : len(table), KEY:] = table[1:, KEY:]
    link_entries(larger, size_of(table))
    return larger
