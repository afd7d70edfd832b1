"""The compiled successor generation: it walks the trees of each row, and updates fingerprints with the writes."""

import numpy as np
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.loops.kernel import (
    DEFERRED,
    EXHAUSTIONS,
    MOVED,
    STUTTERING,
    Level,
    Misses,
    Scratch,
    Steps,
    Trees,
    ZobristKeys,
    changes_row,
    record_miss,
    walk,
)
from clusterproof.checker.search.engines.learned.loops.kernel_orbits import (
    Orbits,
    begin_orbit,
    orbit_of_step,
    orbits_of_part,
)
from clusterproof.checker.search.engines.learned.loops.kernel_properties import StepTrees, check_steps, trees_of_part
from clusterproof.checker.search.engines.learned.loops.kernel_table import shard_of
from clusterproof.checker.search.engines.learned.machine_code.machine_code import compiled, subroutine
from clusterproof.checker.search.engines.learned.trees.bundles import BundleArrays
from clusterproof.checker.search.engines.learned.trees.effects import (
    AWAITED,
    CHANGED,
    END,
    EXHAUSTED,
    FIRST,
    FLAGS,
    KEEPS_CLOCK,
    RENUMBERS,
    STEPPED,
    SURE,
    EffectArrays,
)
from clusterproof.checker.search.engines.learned.trees.forest import DIRECT

MAX_DIRECT = 2**20
"""An upper bound on the number of abandoned trees."""


@subroutine
def child_of_root(level: Level, r: int, trees: Trees, root: int) -> int:
    """The top of a tree, or the leaf from its pieces if the tree was abandoned."""
    child = int(trees.roots[root])
    return child if child >= DIRECT + MAX_DIRECT else int(level.direct[r - level.first_direct, child - DIRECT])


@subroutine
def find_leaves(
    level: Level,
    r: int,
    trees: Trees,
    group: BundleArrays,
    found: int,
    misses: Misses,
    scratch: Scratch,
    counts: NDArray[np.int64],
) -> int:
    """Append the leaves of the enabled instances in `group` to `scratch.leaves`, sorted by root.

    `found` is the number of leaves there already. Return the new number, or -1 if a tree has a hole.
    """
    rows, bundles, lists, leaves = level.rows, group.array, scratch.lists, scratch.leaves
    height = 1
    lists[0] = 0
    while height > 0:
        height -= 1
        position = lists[height] + 2
        alone, bundled = bundles[position - 2], bundles[position - 1]
        for _ in range(alone):
            root, node = bundles[position], bundles[position + 1]
            position += 2
            child = int(trees.nodes[node]) if node >= 0 else child_of_root(level, r, trees, root)
            child, _ = walk(rows, r, trees.nodes, child, 0)
            if child == -1:
                record_holes(level, r, trees, group, misses, counts)
                return -1
            if child != -2:
                index = found
                while index > 0 and leaves[index - 1, 0] > root:
                    leaves[index, 0], leaves[index, 1] = leaves[index - 1, 0], leaves[index - 1, 1]
                    index -= 1
                leaves[index, 0], leaves[index, 1] = root, -2 - child
                found += 1
        for _ in range(bundled):
            bundle = bundles[position]
            position += 1
            rest = bundles[bundle + 1 + rows[r, bundles[bundle]]]
            if rest > 0:
                lists[height] = rest
                height += 1
    return found


@subroutine
def record_holes(
    level: Level, r: int, trees: Trees, group: BundleArrays, misses: Misses, counts: NDArray[np.int64]
) -> None:
    """Record the holes of a group of trees on a row."""
    for root in range(group.first, group.end):
        child, hole = walk(level.rows, r, trees.nodes, child_of_root(level, r, trees, root), -1 - root)
        if child == -1:
            record_miss(misses, counts, r, root, hole, -1)


@subroutine
def is_awaited(level: Level, r: int, first: int, leaves: int, effects: EffectArrays, scratch: Scratch) -> bool:
    """Whether one of the leaves from `first` on has a step that the clock waits for."""
    for index in range(first, leaves):
        leaf = scratch.leaves[index, 1]
        if effects.leaves[leaf, 1] & KEEPS_CLOCK:
            return True
        for effect in range(effects.leaves[leaf, 0], effects.leaves[leaf + 1, 0]):
            if effects.records[effect, FLAGS] & AWAITED and changes_row(level.rows, r, effects, effect):
                return True
    return False


@subroutine
def add_last(
    level: Level,
    r: int,
    leaves: int,
    trees: Trees,
    effects: EffectArrays,
    misses: Misses,
    scratch: Scratch,
    counts: NDArray[np.int64],
) -> int:
    """Unless a step is awaited, add the leaves of the actions that run last, and then of the clock.

    Return the number of leaves, or -1 if a tree has a hole.
    """
    if is_awaited(level, r, 0, leaves, effects, scratch):
        return leaves
    if trees.last.first < trees.last.end:
        first = leaves
        leaves = find_leaves(level, r, trees, trees.last, first, misses, scratch, counts)
        for index in range(first, leaves):
            if scratch.leaves[index, 0] < trees.queue_end and is_awaited(level, r, index, index + 1, effects, scratch):
                scratch.leaves[first, 0], scratch.leaves[first, 1] = scratch.leaves[index, 0], scratch.leaves[index, 1]
                return first + 1
        if leaves < 0 or is_awaited(level, r, first, leaves, effects, scratch):
            return leaves
    if trees.clock < 0:
        return leaves
    child, hole = walk(level.rows, r, trees.nodes, child_of_root(level, r, trees, trees.clock), -1 - trees.clock)
    if child == -1:
        record_miss(misses, counts, r, trees.clock, hole, -1)
        return -1
    if child != -2:
        scratch.leaves[leaves, 0], scratch.leaves[leaves, 1] = trees.clock, -2 - child
        return leaves + 1
    return leaves


@subroutine
def record_exhaustion(
    r: int, leaf: int, effects: EffectArrays, steps: Steps, counts: NDArray[np.int64], first: int
) -> None:
    """Record an instance that needed an id from an exhausted pool."""
    if not effects.exhausted_seen[leaf]:
        effects.exhausted_seen[leaf] = 1
    steps.exhausted[first + counts[EXHAUSTIONS], 0] = r
    steps.exhausted[first + counts[EXHAUSTIONS], 1] = leaf
    counts[EXHAUSTIONS] += 1


@subroutine
def emit(
    level: Level,
    r: int,
    leaves: int,
    step: int,
    first_exhausted: int,
    part: int,
    effects: EffectArrays,
    zobrist: ZobristKeys,
    orbits: Orbits | None,
    steps: Steps,
    scratch: Scratch,
    counts: NDArray[np.int64],
) -> int:
    """Write the steps from a row to `steps`, beginning at index `step`. Return the next free index."""
    rows = level.rows
    wide = level.hashes.shape[1] - 1
    one, two = level.hashes[r, 0], level.hashes[r, wide]
    before = step
    if orbits is not None:
        begin_orbit(rows, r, orbits_of_part(orbits, part))
    for index in range(leaves):
        leaf = scratch.leaves[index, 1]
        if effects.leaves[leaf, 1] & EXHAUSTED:
            level.marks[r] |= MOVED
            record_exhaustion(r, leaf, effects, steps, counts, first_exhausted)
        for effect in range(effects.leaves[leaf, 0], effects.leaves[leaf + 1, 0]):
            changed = effects.records[effect, SURE] < effects.records[effect, END]
            first, second = one ^ effects.delta[effect, 0], two ^ effects.delta[effect, wide]
            for write in range(effects.records[effect, FIRST], effects.records[effect, SURE]):
                column, value = effects.writes[write, 0], effects.writes[write, 1]
                old = int(rows[r, column])
                if old != value:
                    changed = True
                    position = zobrist.offset[column]
                    first ^= zobrist.keys[0, position + old] ^ zobrist.keys[0, position + value]
                    if wide:
                        second ^= zobrist.keys[1, position + old] ^ zobrist.keys[1, position + value]
            # Threads share `seen`: they write only 1, and only where it is missing, so they rarely contend.
            if changed:
                if not effects.seen[effect, CHANGED]:
                    effects.seen[effect, STEPPED] = effects.seen[effect, CHANGED] = 1
                steps.hashes[step, 0] = first
                if wide:
                    steps.hashes[step, 1] = second
                steps.origins[step, 0] = r
                steps.origins[step, 1] = effect
                if orbits is not None:
                    orbit_of_step(rows, r, effect, effects, orbits_of_part(orbits, part), steps.keys[step])
                steps.status[step] = shard_of(steps.keys[step, 0])
                step += 1
            else:
                counts[STUTTERING] += 1
                if effects.records[effect, FLAGS] & RENUMBERS and not effects.seen[effect, STEPPED]:
                    effects.seen[effect, STEPPED] = 1
    if step > before:
        level.marks[r] |= MOVED
    return step


@compiled
def take_steps(
    level: Level,
    todo: NDArray[np.int32],
    trees: Trees,
    effects: EffectArrays,
    zobrist: ZobristKeys,
    orbits: Orbits | None,
    step_trees: StepTrees | None,
    steps: Steps,
    spans: NDArray[np.int64],
    misses: Misses,
    scratch: Scratch,
    counts: NDArray[np.int64],
    done: int,
    part: int,
) -> None:
    """Generate the steps from one part of the rows in `todo`. A row with a hole is deferred as a whole.

    spans: [parts, 2], receives the range of each part's steps.
    done: the mark for finished rows.
    """
    parts = spans.shape[0]
    start, stop = todo.shape[0] * part // parts, todo.shape[0] * (part + 1) // parts
    own_misses = Misses(misses.holes[part], misses.deferred[start:stop])
    own = Scratch(scratch.leaves[part], scratch.lists[part], scratch.pair[part])
    own_counts = counts[part]
    first_exhausted = steps.exhausted.shape[0] * part // parts
    end = spans[part, 0] = steps.origins.shape[0] * part // parts
    for position in range(start, stop):
        r = todo[position]
        leaves = find_leaves(level, r, trees, trees.regular, 0, own_misses, own, own_counts)
        if leaves >= 0 and (trees.clock >= 0 or trees.last.first < trees.last.end):
            leaves = add_last(level, r, leaves, trees, effects, own_misses, own, own_counts)
        if step_trees is not None and leaves > 0:
            own_trees = trees_of_part(step_trees, part)
            leaves = check_steps(level, r, leaves, effects, own_trees, own_misses, own, own_counts)
        if leaves < 0:
            own_misses.deferred[own_counts[DEFERRED]] = r
            own_counts[DEFERRED] += 1
        else:
            end = emit(level, r, leaves, end, first_exhausted, part, effects, zobrist, orbits, steps, own, own_counts)
            level.marks[r] |= done
    spans[part, 1] = end
