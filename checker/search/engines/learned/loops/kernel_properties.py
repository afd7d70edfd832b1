"""The compiled loops that evaluate properties on states and steps."""

from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.loops.kernel import (
    DEFERRED,
    Level,
    Misses,
    Scratch,
    changes_row,
    record_miss,
    walk,
)
from clusterproof.checker.search.engines.learned.machine_code.machine_code import compiled, subroutine
from clusterproof.checker.search.engines.learned.trees.effects import (
    END,
    FIRST,
    FLAGS,
    LABEL,
    NAME,
    RAW,
    RENUMBERS,
    EffectArrays,
)


class StateTrees(NamedTuple):
    """The trees of state properties, one root for each: see `Forest` and `Judgements`."""

    nodes: NDArray[np.int64]
    roots: NDArray[np.int64]
    value: NDArray[np.uint8]
    seen: NDArray[np.uint8]
    """[parts, leaves]: each part has its own copy."""
    first_seen: NDArray[np.int64]
    """[parts, leaves, 2]: each part has its own copy. The second column is unused."""


class StepTrees(NamedTuple):
    """The trees of step properties, which read two rows side by side. The other fields are as in `StateTrees`."""

    nodes: NDArray[np.int64]
    roots: NDArray[np.int64]
    active: NDArray[np.int32]
    """[properties, 2]: the first root of each property to check, and 1 if it has a root for each instance."""
    seen: NDArray[np.uint8]
    first_seen: NDArray[np.int64]


@compiled
def check_states(
    rows: NDArray[np.uint8],
    todo: NDArray[np.int32],
    first_number: int,
    trees: StateTrees,
    active: NDArray[np.int32],
    values: NDArray[np.uint8],
    misses: Misses,
    counts: NDArray[np.int64],
    part: int,
) -> None:
    """Evaluate state properties on one part of the rows in `todo`. A row with a hole is deferred.

    active: the roots to walk.
    values: [roots, rows], receives the value of each leaf.
    """
    parts = counts.shape[0]
    start, stop = todo.shape[0] * part // parts, todo.shape[0] * (part + 1) // parts
    own_misses, own_counts = Misses(misses.holes[part], misses.deferred[start:stop]), counts[part]
    seen, first_seen = trees.seen[part], trees.first_seen[part]
    for position in range(start, stop):
        r = todo[position]
        missed = False
        for root in active:
            child, hole = walk(rows, r, trees.nodes, int(trees.roots[root]), -1 - root)
            if child == -1:
                record_miss(own_misses, own_counts, r, root, hole, -1)
                missed = True
                continue
            leaf = -2 - child
            values[root, r] = trees.value[leaf]
            if not seen[leaf]:
                seen[leaf] = 1
                first_seen[leaf, 0] = first_number + r
        if missed:
            own_misses.deferred[own_counts[DEFERRED]] = r
            own_counts[DEFERRED] += 1


@subroutine
def trees_of_part(trees: StepTrees, part: int) -> StepTrees:
    """The trees of step properties, with the output arrays of one part."""
    return StepTrees(trees.nodes, trees.roots, trees.active, trees.seen[part], trees.first_seen[part])


@subroutine
def check_steps(
    level: Level,
    r: int,
    leaves: int,
    effects: EffectArrays,
    trees: StepTrees,
    misses: Misses,
    scratch: Scratch,
    counts: NDArray[np.int64],
) -> int:
    """Evaluate the step properties on every step from a row. Return `leaves`, or -1 if a tree has a hole."""
    rows, pair = level.rows, scratch.pair
    columns = rows.shape[1]
    missed = False
    for column in range(columns):
        pair[0, column] = pair[0, columns + column] = rows[r, column]
    for index in range(leaves):
        leaf = scratch.leaves[index, 1]
        for effect in range(effects.leaves[leaf, 0], effects.leaves[leaf + 1, 0]):
            if not (effects.records[effect, FLAGS] & RENUMBERS or changes_row(rows, r, effects, effect)):
                continue
            for write in range(effects.records[effect, FIRST], effects.records[effect, END]):
                pair[0, columns + effects.writes[write, 0]] = effects.writes[write, 1]
            for write in range(effects.records[effect, RAW], effects.records[effect + 1, RAW]):
                pair[0, columns + effects.raw[write, 0]] = effects.raw[write, 1]
            for prop in range(trees.active.shape[0]):
                root = trees.active[prop, 0] + trees.active[prop, 1] * effects.records[effect, LABEL]
                child, hole = walk(pair, 0, trees.nodes, int(trees.roots[root]), -1 - root)
                if child == -1:
                    record_miss(misses, counts, r, root, hole, int(effects.records[effect, NAME]))
                    missed = True
                elif not trees.seen[-2 - child]:
                    trees.seen[-2 - child] = 1
                    trees.first_seen[-2 - child, 0] = level.first_number + r
                    trees.first_seen[-2 - child, 1] = effects.records[effect, NAME]
            for write in range(effects.records[effect, FIRST], effects.records[effect, END]):
                pair[0, columns + effects.writes[write, 0]] = rows[r, effects.writes[write, 0]]
            for write in range(effects.records[effect, RAW], effects.records[effect + 1, RAW]):
                pair[0, columns + effects.raw[write, 0]] = rows[r, effects.raw[write, 0]]
    return -1 if missed else leaves
