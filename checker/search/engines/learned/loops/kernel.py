"""The arrays and flags that the compiled loops share, and the walk down a tree.

The loops do not know the meaning of a state: every argument is a number, an array, or a named tuple of these. A loop is
divided into *parts*, which threads run in parallel; its last argument is the number of the part.
"""

from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.machine_code.machine_code import subroutine
from clusterproof.checker.search.engines.learned.trees.bundles import BundleArrays
from clusterproof.checker.search.engines.learned.trees.effects import END, FIRST, SURE, EffectArrays
from clusterproof.checker.search.engines.learned.trees.forest import COLUMN_BITS, COLUMN_MASK

UNKNOWN = 0xFFFFFFFF
"""The target of a step that needed an id from an exhausted pool; its label is the leaf for this."""

ROW_DONE = 1
"""Mark of a row whose steps were all taken, except faults."""

FAULTS_DONE = 2
"""Mark of a row whose faults were all taken."""

MOVED = 4
"""Mark of a row that is no deadlock: it has a step, or one that needed an id from an exhausted pool."""

GAP_BYTES = 128
"""The padding between the scratch memory of two parts, against false sharing."""

HOLES, DEFERRED, STUTTERING, EXHAUSTIONS = range(4)
"""The columns of `counts`, which has a row for each part: the recorded holes, the deferred rows, the effects that
changed nothing, and the instances that needed an id from an exhausted pool."""


class Level(NamedTuple):
    """The frontier: the states of one level of the search."""

    rows: NDArray[np.uint8]
    """[rows, columns], of 8, 16 or 32 bits."""
    hashes: NDArray[np.uint64]
    """[rows, 1 or 2]: their fingerprints."""
    marks: NDArray[np.uint8]
    """[rows]: ROW_DONE, FAULTS_DONE and MOVED."""
    direct: NDArray[np.int32]
    """[rows, abandoned trees]: the encoded leaves that pieces have computed, from the row `first_direct` on."""
    first_direct: int
    first_number: int
    """The state number of the first row."""


class ZobristKeys(NamedTuple):
    """The contribution of each column and value to fingerprints: see `Columns.offset` and `Columns.zobrist`."""

    offset: NDArray[np.int32]
    keys: NDArray[np.uint64]


class Trees(NamedTuple):
    """The action trees for one loop: see `Forest` for `nodes` and `roots`."""

    nodes: NDArray[np.int64]
    roots: NDArray[np.int64]
    regular: BundleArrays
    """The trees that are walked for every row."""
    last: BundleArrays
    """The trees of actions that run only if no regular step is urgent."""
    queue_end: int
    """Roots in `last` before this one form a queue, in which only the first enabled action runs."""
    clock: int
    """The root of the clock, or -1."""


class Table(NamedTuple):
    """The visited set: a hash table with linear probing, ordered by fingerprint (see `home`).

    An array that the search does not need has size 1.
    """

    first: NDArray[np.uint64]
    """The fingerprint in each bucket; 0 if the bucket is free."""
    second: NDArray[np.uint32]
    """The upper half of the second fingerprint, for 96 bits."""
    state: NDArray[np.uint32]
    """The state number, if the search builds a graph."""
    plain: NDArray[np.uint64]
    """The fingerprint of the stored state itself instead of its orbit, for a graph with symmetry reduction."""


class Found(NamedTuple):
    """The buffer for new states, with `rows` and `hashes` as in `Level`."""

    rows: NDArray[np.uint8]
    hashes: NDArray[np.uint64]
    origins: NDArray[np.uint32]
    """[rows, 2]: the number of the parent state, and the effect that leads here."""


class Steps(NamedTuple):
    """The buffer for the steps from some rows, in order. Each part has an equal share of it."""

    origins: NDArray[np.int32]
    """[steps, 2]: the source row in its level, and the effect."""
    hashes: NDArray[np.uint64]
    """[steps, 1 or 2]: the fingerprints of the target."""
    keys: NDArray[np.uint64]
    """The fingerprints of the target's orbit; the same array as `hashes` without symmetry reduction."""
    status: NDArray[np.uint8]
    """[steps]: the shard of the target, or NEW or RETRY of kernel_table.py."""
    buckets: NDArray[np.int64]
    """[steps]: the bucket of the target in the table; of size 1 if the search builds no graph."""
    exhausted: NDArray[np.int32]
    """[any, 2]: the row and leaf of each instance that needed an id from an exhausted pool."""


class Misses(NamedTuple):
    """The buffer for the cases that the trees have not learned yet."""

    holes: NDArray[np.int32]
    """[parts, holes, 4]: the row, the root, the position of the hole, and the effect for a step property, else -1.
    Holes that do not fit are dropped, and met again when their rows are retried."""
    deferred: NDArray[np.int32]
    """The rows to retry after learning. Each part writes to the range of its own rows."""


class Scratch(NamedTuple):
    """Working memory for each part."""

    leaves: NDArray[np.int32]
    """[parts, leaves, 2]: the root and leaf of each enabled instance in the current row."""
    lists: NDArray[np.int32]
    """[parts, leaves]: the stack of lists in the bundles that remain to be walked."""
    pair: NDArray[np.uint8]
    """[parts, 1, 2 * columns]: the rows before and after a step, side by side."""


@subroutine
def walk(rows: NDArray[np.uint8], r: int, nodes: NDArray[np.int64], child: int, hole: int) -> tuple[int, int]:
    """Follow a tree from `child` to a leaf or a hole. Return that and its position, which is `hole` at the start."""
    while child >= 0:
        hole = (child >> COLUMN_BITS) + rows[r, child & COLUMN_MASK]
        child = nodes[hole]
    return child, hole


@subroutine
def record_miss(misses: Misses, counts: NDArray[np.int64], row: int, tree: int, hole: int, effect: int) -> None:
    """Record a hole, unless the buffer is full."""
    count = counts[HOLES]
    if count < misses.holes.shape[0]:
        misses.holes[count, 0] = row
        misses.holes[count, 1] = tree
        misses.holes[count, 2] = hole
        misses.holes[count, 3] = effect
        counts[HOLES] += 1


@subroutine
def changes_row(rows: NDArray[np.uint8], r: int, effects: EffectArrays, effect: int) -> bool:
    """Whether an effect changes a row."""
    if effects.records[effect, SURE] < effects.records[effect, END]:
        return True
    for write in range(effects.records[effect, FIRST], effects.records[effect, SURE]):
        if rows[r, effects.writes[write, 0]] != effects.writes[write, 1]:
            return True
    return False
