"""Evaluates a function in the compiled walk, by following its pieces through the step cache.

An action takes a random option at each choice. Only if that gives no step, it runs again with the next option.
"""

import numpy as np
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.loops.kernel_pieces import (
    ASKED,
    REGISTER_BITS,
    REGISTER_MASK,
    STEP,
    WHOLE,
    PieceTrees,
    bucket_of,
)
from clusterproof.checker.search.engines.learned.machine_code.machine_code import subroutine
from clusterproof.checker.search.native_walks.arrays import (
    CHANGED,
    CHOICES,
    ENTRY,
    FIRST_PIECE,
    FOUND,
    FUNCTION,
    GO_ON,
    JUDGE,
    LEARN,
    MARKS,
    MOVES,
    OF_STATES,
    OF_STEPS,
    PIECE,
    TRUTH,
    URGENT,
    WHOLE_PIECE,
    WRITTEN,
    Registers,
    Walk,
)
from clusterproof.checker.search.native_walks.tables import VALUE, add, find, mixed
from clusterproof.checker.search.native_walks.watching import exclude, has, include, next_stale

NOTES, ACTOR = 0, 1
"""The registers after the two rows: see `PieceCache`."""

PLAIN_STEP, AWAITED_STEP, EXHAUSTED, AWAITED_EXHAUSTED = range(-4, -8, -1)
"""The ends of an outcome of a whole action: a step or an exhausted pool, and whether the clock waits for it. Such a
step writes a slot of the second row if step properties see another value there than the next state has.
"""

_DISABLED, _UNKNOWN = -8, -9
"""The further ends of a run: a leaf without outcomes, and a missing leaf."""

IS_STEP, IS_MOVE, IS_AWAITED, EXHAUSTS = 1, 2, 4, 8
"""The traits of an outcome. A step is no move if renumbering undoes it."""


@subroutine
def undo(at: NDArray[np.int64], registers: Registers) -> None:
    """Take back all that a function has written."""
    for index in range(at[WRITTEN]):
        register = registers.written[index]
        registers.values[register], registers.is_written[register] = registers.rows[register], 0
    at[WRITTEN] = 0


@subroutine
def find_outcome(trees: PieceTrees, walk: Walk, instance: int, wanted: int, seed: int) -> int:
    """Find an outcome with a wanted trait, and make it the next step. Returns FOUND, LEARN, or else GO_ON."""
    at, facts = walk.at, walk.functions.facts
    piece, all_traits = facts[instance, FIRST_PIECE], 0
    at[CHOICES] = 0
    while True:
        end = _run(trees, walk, instance, piece, seed, False)
        if end == _UNKNOWN:
            return LEARN
        traits = 0 if end in (WHOLE, _DISABLED) else _traits(walk, instance, end)
        undo(at, walk.registers)
        if traits & wanted:
            return FOUND
        all_traits |= traits
        if end == WHOLE:
            piece, at[CHOICES] = facts[instance, WHOLE_PIECE], 0
        elif not _next_branch(at, walk.registers.choices):
            break
    if all_traits == 0:
        exclude(walk.functions.stale, instance)
    return GO_ON


@subroutine
def judge_stale(trees: PieceTrees, walk: Walk, kind: int) -> int:
    """Update the TRUTH of the stale properties in a set. Returns GO_ON, LEARN or JUDGE."""
    at, functions = walk.at, walk.functions
    function = next_stale(functions, kind, walk.order.weights.shape[0])
    while function >= 0:
        end, notes = WHOLE, 0
        for column in (FIRST_PIECE, WHOLE_PIECE):
            if end == WHOLE:
                end = _run(trees, walk, function, functions.facts[function, column], 0, kind in (OF_STATES, OF_STEPS))
                if end == _UNKNOWN:
                    return LEARN
                notes = walk.registers.values[2 * walk.starts.shape[1] + NOTES]
                undo(at, walk.registers)
        entry = find(walk.results, function << 32 | notes)
        if entry == 0:
            at[ENTRY] = add(walk.results, function << 32 | notes)
            return JUDGE
        functions.facts[function, TRUTH] = walk.results[entry, VALUE]
        exclude(functions.stale, function)
        function = next_stale(functions, kind, function + 1)
    return GO_ON


@subroutine
def _run(trees: PieceTrees, walk: Walk, function: int, piece: int, seed: int, is_observer: bool) -> int:
    """Follow one branch from a piece, and return its end. The function watches all that it reads."""
    at, registers, functions, leaves = walk.at, walk.registers, walk.functions, trees.leaves
    width, depth = walk.starts.shape[1], 0
    at[FUNCTION] = function
    while piece >= 0:
        child = trees.roots[piece]
        while child > 0:
            register = child & REGISTER_MASK
            if register < functions.watchers.shape[0]:
                include(functions.watchers[register], function)
            if is_observer and register < 2 * width:
                functions.is_observed[register if register < width else register - width] = 1
            child = trees.table[bucket_of(trees.table, child >> REGISTER_BITS << 32 | registers.values[register]), 1]
        if child >= ASKED:
            at[PIECE] = piece
            return _UNKNOWN
        options, place = leaves[-2 - child], -1 - child
        if options == 0:
            return _DISABLED
        if options > 1:
            if depth == registers.choices.shape[0]:
                return WHOLE
            if depth == at[CHOICES]:
                registers.choices[depth, 0], registers.choices[depth, 1], at[CHOICES] = 0, options, depth + 1
            for _ in range((mixed(seed, depth) + registers.choices[depth, 0]) % options):
                place += 2 + 2 * leaves[place + 1]
            depth += 1
        for write in range(place + 2, place + 2 + 2 * leaves[place + 1], 2):
            register = leaves[write]
            registers.values[register] = leaves[write + 1]
            if not registers.is_written[register]:
                registers.is_written[register], registers.written[at[WRITTEN]] = 1, register
                at[WRITTEN] += 1
        piece = leaves[place]
    return piece


@subroutine
def _next_branch(at: NDArray[np.int64], choices: NDArray[np.int32]) -> bool:
    """Go to the next option of the last choice that has one left. Returns whether there is such a choice."""
    while at[CHOICES]:
        last = at[CHOICES] - 1
        choices[last, 0] += 1
        if choices[last, 0] < choices[last, 1]:
            return True
        at[CHOICES] = last
    return False


@subroutine
def _traits(walk: Walk, instance: int, end: int) -> int:
    """Make the writes of a run the next step, and return its traits."""
    if end <= EXHAUSTED:
        return EXHAUSTS | (IS_AWAITED if end == AWAITED_EXHAUSTED else 0)
    at, registers, width = walk.at, walk.registers, walk.starts.shape[1]
    values, traits, changed = registers.values, 0, 0
    for index in range(at[WRITTEN]):
        register = registers.written[index]
        slot = register if register < width else register - width
        if register >= 2 * width or (register >= width and registers.is_written[slot]):
            continue
        include(walk.functions.watchers[slot], instance)  # a write is a change as soon as the slot has another value
        seen = values[width + slot] if registers.is_written[width + slot] else values[slot]
        if values[slot] != registers.rows[slot] or seen != registers.rows[slot]:
            change = registers.step[changed]
            change[0], change[1], change[2] = slot, values[slot], seen
            changed += 1
            if end != STEP or slot < walk.state_slots:
                traits |= IS_STEP | (IS_MOVE if values[slot] != registers.rows[slot] else 0)
    at[CHANGED], at[MOVES], at[MARKS] = changed, traits & IS_MOVE, values[2 * width + NOTES]
    is_awaited = end == AWAITED_STEP or (end == STEP and has(walk.functions.sets[URGENT], instance))
    return traits | (IS_AWAITED if is_awaited and traits & IS_MOVE else 0)
