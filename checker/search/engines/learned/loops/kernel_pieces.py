"""The compiled loops that follow and grow the trees of pieces: see `pieces/cache.py`.

All these trees are in one hash table, because a node may have a child for any of a million values.
"""

from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.machine_code.machine_code import compiled, subroutine

HOLE, ASKED = 0, -1
"""The unknown children: no registers have led there, or some have and are recorded as a miss.

The leaf at position p of `PieceTrees.leaves` is -2 - p. An inner node is `number << REGISTER_BITS | register`.
"""

REGISTER_BITS = 24
REGISTER_MASK = (1 << REGISTER_BITS) - 1

STEP, ANSWER, WHOLE = -1, -2, -3
"""The ends of an outcome, in place of a next piece.

STEP: the registers hold the state after a step. ANSWER: the register for notes holds the result. WHOLE: a statement
has met something unusual, so the whole function has to be asked.
"""

ENTRIES, NODES = range(2)
"""The entries of `PieceTrees.counts`: the used buckets, and the inner nodes."""

MISSES, LEAVES, EFFECTS, WRITES = range(4)
"""The entries of `Successors.counts`."""

MISSED_PIECE, MISSED_ROW, MISSED_ROOT, MISSED_REGISTERS = range(4)
"""The columns of `Successors.misses`. The last is the first of the registers."""

FIRST_WRITE, ROOT, OUTCOME, NOTES = range(4)
"""The columns of `Successors.effects`."""

OPEN, NO_STEP = 0, -2
"""The result for a root and a row that is unknown yet, and that of a disabled action."""

_FULL, _UNUSUAL = -1, 1 << 30
"""The further results of `follow`: the buffers are full, or the whole function has to be asked."""


class PieceTrees(NamedTuple):
    """The tree of each piece."""

    roots: NDArray[np.int64]
    """The top of each tree, encoded like a child."""
    table: NDArray[np.int64]
    """[a power of two, 2]: `node << 32 | value` and the child for it. A free bucket has 0."""
    leaves: NDArray[np.int32]
    """A leaf is the number of its outcomes, and for each: the next piece, the number of writes, and the writes as
    pairs of register and value."""
    counts: NDArray[np.int64]
    """See ENTRIES."""


class Registers(NamedTuple):
    """The registers, and the working memory for taking back writes."""

    values: NDArray[np.int32]
    slots: int
    """The length of a row."""
    state_slots: int
    """The number of slots in the state itself. An outcome that changes only later ones, a budget, is no step."""
    notes: int
    """The register for notes."""
    undo: NDArray[np.int32]
    """[any, 2]: each written register, and its value before."""
    choices: NDArray[np.int32]
    """[any, 3]: for each leaf with outcomes left, the position of the next, their number, and the height of `undo`."""


class Successors(NamedTuple):
    """The results of `follow_pieces`."""

    results: NDArray[np.int32]
    """[rows, roots]: OPEN, -2 - n for the answer n, or 1 + n for the steps of entry n in `leaves`."""
    leaves: NDArray[np.int32]
    """The first effect of each leaf."""
    effects: NDArray[np.int32]
    """[effects, 4]: the first write, the root, the index among its outcomes, and the notes."""
    writes: NDArray[np.int32]
    """[writes, 2]: the slot and the value of each change."""
    misses: NDArray[np.int32]
    """[misses, 3 + registers]: see MISSED_PIECE."""
    counts: NDArray[np.int64]
    """See MISSES."""


@subroutine
def bucket_of(table: NDArray[np.int64], key: int) -> int:
    """The bucket that has a key, or else the free one for it."""
    mask = int(table.shape[0]) - 1
    bits = np.uint64(key) * np.uint64(0x9E3779B97F4A7C15)
    bits = (bits ^ (bits >> np.uint64(32))) * np.uint64(0xBF58476D1CE4E5B9)
    bucket = int(np.int64(bits >> np.uint64(32))) & mask
    while table[bucket, 0] != key and table[bucket, 0] != 0:
        bucket = (bucket + 1) & mask
    return bucket


@subroutine
def descend(trees: PieceTrees, piece: int, values: NDArray[np.int32]) -> tuple[int, int]:
    """Walk down the tree of a piece. Return the leaf, HOLE or ASKED, and its key; the key of the root is 0."""
    child, key = int(trees.roots[piece]), 0
    while child > 0:
        key = child >> REGISTER_BITS << 32 | int(values[child & REGISTER_MASK])
        child = int(trees.table[bucket_of(trees.table, key), 1])
    return child, key


@subroutine
def set_child(trees: PieceTrees, piece: int, key: int, child: int) -> None:
    """Store a child of the tree of a piece. The table must have a free bucket."""
    if key == 0:
        trees.roots[piece] = child
        return
    bucket = bucket_of(trees.table, key)
    trees.counts[ENTRIES] += int(trees.table[bucket, 0] == 0)
    trees.table[bucket, 0], trees.table[bucket, 1] = key, child


@compiled
def add_paths(trees: PieceTrees, paths: NDArray[np.int32], registers: NDArray[np.int32], end: int) -> int:
    """Add paths to the trees. Return -1, or the piece of a path that contradicts an earlier one.

    paths: for each its piece, its row in `registers`, its leaf's position, its length, and the registers that it read.
    end: the used length of `paths`.
    """
    at = 0
    while at < end:
        piece, row, leaf, length = paths[at], paths[at + 1], paths[at + 2], paths[at + 3]
        child, key = int(trees.roots[piece]), 0
        for position in range(at + 4, at + 4 + length):
            register = int(paths[position])
            if ASKED <= child <= HOLE:
                trees.counts[NODES] += 1
                child = int(trees.counts[NODES]) << REGISTER_BITS | register
                set_child(trees, piece, key, child)
            elif child < 0 or child & REGISTER_MASK != register:
                return int(piece)
            key = child >> REGISTER_BITS << 32 | int(registers[row, register])
            child = int(trees.table[bucket_of(trees.table, key), 1])
        if child > 0:
            return int(piece)
        set_child(trees, piece, key, -2 - int(leaf))
        at += 4 + length
    return -1


@compiled
def copy_entries(old: NDArray[np.int64], new: NDArray[np.int64]) -> None:
    """Rehash a table into a larger, empty one."""
    for index in range(old.shape[0]):
        if old[index, 0] != 0:
            bucket = bucket_of(new, int(old[index, 0]))
            new[bucket, 0], new[bucket, 1] = old[index, 0], old[index, 1]


@subroutine
def take_back(registers: Registers, height: int, to: int) -> None:
    """Undo the writes above a height."""
    for index in range(height - 1, to - 1, -1):
        registers.values[registers.undo[index, 0]] = registers.undo[index, 1]


@subroutine
def record_hole(
    trees: PieceTrees, piece: int, key: int, r: int, root: int, registers: Registers, out: Successors
) -> None:
    """Record the registers that have led to a hole. If the buffer is full, they are met again after learning."""
    miss = out.counts[MISSES]
    if miss < out.misses.shape[0]:
        set_child(trees, piece, key, ASKED)
        out.misses[miss, MISSED_PIECE], out.misses[miss, MISSED_ROW], out.misses[miss, MISSED_ROOT] = piece, r, root
        for register in range(registers.values.shape[0]):
            out.misses[miss, MISSED_REGISTERS + register] = registers.values[register]
        out.counts[MISSES] += 1


@subroutine
def record_step(rows: NDArray[np.int32], r: int, height: int, registers: Registers, out: Successors) -> None:
    """Append the differences between the registers and a row, unless the state itself is unchanged."""
    first = end = int(out.counts[WRITES])
    is_step = False
    for index in range(height):
        slot = registers.undo[index, 0]
        if slot < registers.slots:
            is_new = rows[r, slot] != registers.values[slot]
            for write in range(first, end):
                is_new = is_new and out.writes[write, 0] != slot
            if is_new:
                out.writes[end, 0], out.writes[end, 1] = slot, registers.values[slot]
                end += 1
                is_step = is_step or slot < registers.state_slots
    out.counts[WRITES] = end if is_step else first


@subroutine
def follow(
    rows: NDArray[np.int32], r: int, root: int, piece: int, trees: PieceTrees, registers: Registers, out: Successors
) -> int:
    """Take every way from a piece to the end of its function, depth first. Return a result, _FULL or _UNUSUAL."""
    leaves, choices, first_effect = trees.leaves, registers.choices, out.counts[EFFECTS]
    result, depth, height = NO_STEP, 0, 0
    while True:
        at = left = 0
        if piece >= 0:
            child, key = descend(trees, piece, registers.values)
            if child < ASKED:
                at, left = -1 - child, int(leaves[-2 - child])
            else:
                result = OPEN
                if child == HOLE:
                    record_hole(trees, piece, key, r, root, registers, out)
        elif piece != STEP:
            result = _UNUSUAL if piece == WHOLE else -2 - int(registers.values[registers.notes])
            break
        elif result != OPEN:
            effect = out.counts[EFFECTS]
            if effect == out.effects.shape[0] or out.counts[WRITES] + height > out.writes.shape[0]:
                result = _FULL
                break
            out.effects[effect, FIRST_WRITE], out.effects[effect, ROOT] = out.counts[WRITES], root
            out.effects[effect, OUTCOME] = effect - first_effect
            out.effects[effect, NOTES] = registers.values[registers.notes]
            record_step(rows, r, height, registers, out)
            out.counts[EFFECTS] += 1
            result = 1 + int(out.counts[LEAVES])
        if left == 0:
            if depth == 0:
                break
            depth -= 1
            take_back(registers, height, choices[depth, 2])
            at, left, height = int(choices[depth, 0]), int(choices[depth, 1]), int(choices[depth, 2])
        piece, end = int(leaves[at]), at + 2 + 2 * int(leaves[at + 1])
        if depth == choices.shape[0] or height + leaves[at + 1] > registers.undo.shape[0]:
            result = _UNUSUAL
            break
        if left > 1:
            choices[depth, 0], choices[depth, 1], choices[depth, 2] = end, left - 1, height
            depth += 1
        for write in range(at + 2, end, 2):
            registers.undo[height, 0], registers.undo[height, 1] = leaves[write], registers.values[leaves[write]]
            registers.values[leaves[write]] = leaves[write + 1]
            height += 1
    take_back(registers, height, 0)
    return result


@compiled
def follow_pieces(
    rows: NDArray[np.int32], starts: NDArray[np.int32], trees: PieceTrees, registers: Registers, out: Successors
) -> int:
    """Compute the open results. Return the number that stay open because of holes, or -1 if the buffers are full.

    rows: [rows, any], the first registers.
    starts: [roots, 2], the first piece of each root, and the piece for its whole function.
    """
    still_open = 0
    for r in range(rows.shape[0]):
        is_loaded = False
        for root in range(starts.shape[0]):
            if out.results[r, root] != OPEN:
                continue
            for register in range(0 if is_loaded else rows.shape[1]):
                registers.values[register] = rows[r, register]
            is_loaded = True
            effects, writes, result = out.counts[EFFECTS], out.counts[WRITES], _UNUSUAL
            for way in range(2):
                if result == _UNUSUAL:
                    result = follow(rows, r, root, int(starts[root, way]), trees, registers, out)
                    if result <= 0 or result == _UNUSUAL:
                        out.counts[EFFECTS], out.counts[WRITES] = effects, writes
            if result == _FULL:
                return -1
            if result > 0:
                out.leaves[out.counts[LEAVES]] = effects
                out.counts[LEAVES] += 1
            out.results[r, root] = result
            still_open += int(result == OPEN)
    return still_open
