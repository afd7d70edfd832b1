"""The compiled walk, as a machine with phases. A phase that returns a request begins again at the next call."""

from clusterproof.checker.search.engines.learned.loops.kernel_pieces import PieceTrees
from clusterproof.checker.search.engines.learned.machine_code.machine_code import compiled, subroutine
from clusterproof.checker.search.native_walks.arrays import (
    BEGAN,
    CHANGED,
    CONSTRAINTS,
    DISTINCT,
    DONE,
    ENTRY,
    FINGERPRINT,
    FOLLOWS_WRITE,
    FOUND,
    GO_ON,
    GROW,
    HAS_STRUCK,
    HASH,
    LASTING,
    LENGTH,
    MARKED,
    MARKS,
    MAX_BYTES,
    MOVES,
    NO_DEADLOCK_AT,
    NO_FAULTS,
    OF_ENDINGS,
    OF_STATES,
    OF_STEPS,
    PAUSED,
    PHASE,
    RECURRED,
    SEED,
    SEEKS_DEADLOCK,
    START,
    STATE,
    STEP,
    STUCK,
    SUFFIX,
    SUFFIX_LENGTH,
    SUSPECT,
    TAIL,
    TAKEN,
    TAKEN_AT,
    TAKER,
    TRUTH,
    WALKED,
    Walk,
)
from clusterproof.checker.search.native_walks.following import ACTOR, judge_stale, undo
from clusterproof.checker.search.native_walks.history import append, bytes_of, has_space, restart_state, restore
from clusterproof.checker.search.native_walks.picking import OF_RESTART, change_priority, find_way_out, note_step, pick
from clusterproof.checker.search.native_walks.tables import KEY, VALUE, add, clear, find, is_full, mixed, size_of
from clusterproof.checker.search.native_walks.watching import assign, has, next_in_both

BEGIN, PICK, JUDGE_STEP, MOVE, JUDGE_STATE, JUDGE_TAIL, JUDGE_END = range(7)
"""The phases."""

RESTART = -1
"""The value of START for a walk that begins in a visited state."""

MAX_PHASES = 1 << 16
"""The number of phases after which the loop pauses."""

HAD_FALSE, HAD_TRUE = 1, 2
"""The bits of TAIL."""


@compiled
def go_on(trees: PieceTrees, walk: Walk, _part: int) -> int:
    """Continue a walk up to its next request."""
    undo(walk.at, walk.registers)
    width = walk.starts.shape[1]
    for _ in range(MAX_PHASES):
        phase = walk.at[PHASE]
        if is_full(walk.results) or is_full(walk.hashes):
            return GROW
        if phase == BEGIN:
            request = _begin(walk)
        elif phase == PICK:
            request = _pick(trees, walk)
        elif phase == JUDGE_STEP:
            request = _judge_step(trees, walk)
        elif phase == MOVE:
            request = _move(walk) if has_space(walk.visited, width) and has_space(walk.trail, width) else GROW
        elif phase == JUDGE_STATE:
            request = _judge_state(trees, walk)
        else:
            request = _judge_tail(trees, walk)
        if request != GO_ON:
            return request
    return PAUSED


@subroutine
def _begin(walk: Walk) -> int:
    """Jump to a visited state, or prepare a step from the first initial row to the chosen one."""
    at, registers, starts = walk.at, walk.registers, walk.starts
    width, state = starts.shape[1], 0
    if at[START] == RESTART:
        state = restart_state(walk.cells, walk.visited, at, walk.functions.is_observed, mixed(at[SEED], OF_RESTART))
    restore(walk.visited, state, starts[0], registers.values)
    at[CHANGED] = 0
    for slot in range(width):
        _set_slot(walk, slot, registers.values[slot])
        if state == 0 and starts[at[START], slot] != starts[0, slot]:
            registers.step[at[CHANGED], 0], registers.step[at[CHANGED], 1] = slot, starts[at[START], slot]
            at[CHANGED] += 1
    for lane in range(walk.order.demoted.shape[0]):
        walk.order.demoted[lane] = 0
    clear(walk.trail.states)
    at[STATE], at[FINGERPRINT] = state, walk.visited.states[state, KEY] if state else 0
    at[STEP], at[SUFFIX], at[SUSPECT], at[BEGAN], at[NO_DEADLOCK_AT] = 0, 0, 0, 0, -1
    at[FOLLOWS_WRITE], at[HAS_STRUCK] = 0, 0
    at[PHASE] = MOVE
    return GO_ON


@subroutine
def _set_slot(walk: Walk, slot: int, code: int) -> None:
    """Set a slot in the current row, and in the row after the step."""
    assign(walk.registers, walk.functions, slot, code)
    assign(walk.registers, walk.functions, walk.starts.shape[1] + slot, code)


@subroutine
def _pick(trees: PieceTrees, walk: Walk) -> int:
    """Find the next step, or end the walk or its suffix."""
    at = walk.at
    if at[STEP] == (at[WALKED] + at[SUFFIX_LENGTH] if at[SUFFIX] else at[LENGTH]):
        return _end(walk)
    request = judge_stale(trees, walk, CONSTRAINTS)
    if request != GO_ON:
        return request
    if _is_beyond(walk):
        return _end(walk)
    result = pick(trees, walk)
    if result > GO_ON:
        return result
    may_be_stuck = result == GO_ON or not has(walk.functions.sets[NO_FAULTS], at[TAKER])
    if may_be_stuck and at[SEEKS_DEADLOCK] and not at[SUFFIX] and at[NO_DEADLOCK_AT] != at[STEP]:
        return _check_deadlock(trees, walk)  # it overwrites the step, which is then picked again
    if result == GO_ON:
        return _end(walk)
    at[PHASE] = MOVE if at[SUFFIX] else JUDGE_STEP
    if at[SUFFIX]:
        at[STEP] += 1
        walk.functions.facts[at[TAKER], TAKEN_AT] = at[STEP]
        return GO_ON
    return MARKED if at[MARKS] else GO_ON


@subroutine
def _is_beyond(walk: Walk) -> bool:
    """Whether a constraint was false when it was last evaluated."""
    constraints = walk.functions.sets[CONSTRAINTS]
    function = next_in_both(constraints, constraints, walk.order.weights.shape[0])
    while function >= 0 and walk.functions.facts[function, TRUTH]:
        function = next_in_both(constraints, constraints, function + 1)
    return function >= 0


@subroutine
def _check_deadlock(trees: PieceTrees, walk: Walk) -> int:
    result = find_way_out(trees, walk)
    if result > GO_ON:
        return result
    walk.at[NO_DEADLOCK_AT] = walk.at[STEP]
    return GO_ON if result == FOUND else STUCK


@subroutine
def _judge_step(trees: PieceTrees, walk: Walk) -> int:
    """Evaluate the step properties, and count the step."""
    at, registers, width = walk.at, walk.registers, walk.starts.shape[1]
    for change in range(at[CHANGED]):
        assign(registers, walk.functions, width + registers.step[change, 0], registers.step[change, 2])
    assign(registers, walk.functions, 2 * width + ACTOR, at[TAKER])
    request = judge_stale(trees, walk, OF_STEPS)
    if request != GO_ON:
        return request
    change_priority(walk)
    note_step(walk)
    walk.functions.facts[at[TAKER], TAKEN] += 1
    at[STEP] += 1
    if not at[MOVES]:
        _apply(walk)
    at[PHASE] = MOVE if at[MOVES] else PICK
    return GO_ON


@subroutine
def _apply(walk: Walk) -> None:
    """Write the next step to the registers."""
    for change in range(walk.at[CHANGED]):
        _set_slot(walk, walk.registers.step[change, 0], walk.registers.step[change, 1])


@subroutine
def _move(walk: Walk) -> int:
    """Go to the state after the next step."""
    at, registers = walk.at, walk.registers
    fingerprint = at[FINGERPRINT]
    for change in range(at[CHANGED]):
        slot = registers.step[change, 0]
        for code in (registers.rows[slot], registers.step[change, 1]):
            entry = find(walk.hashes, slot << 32 | code)
            if entry == 0:
                at[ENTRY] = add(walk.hashes, slot << 32 | code)
                return HASH
            fingerprint ^= walk.hashes[entry, VALUE]
    at[FINGERPRINT] = fingerprint
    if at[SUFFIX]:
        _extend_suffix(walk)
    else:
        _visit(walk)
    append(walk.trail, at, registers, size_of(walk.trail.states))
    _apply(walk)
    return GO_ON


@subroutine
def _visit(walk: Walk) -> None:
    """Store the next state if it is new. Beyond the limit only initial states are stored, in which paths begin."""
    at, visited = walk.at, walk.visited
    state = find(visited.states, at[FINGERPRINT])
    at[PHASE] = PICK if state else JUDGE_STATE
    if state == 0 and (at[BEGAN] == 0 or (at[STATE] != 0 and bytes_of(visited) < at[MAX_BYTES])):
        state = append(visited, at, walk.registers, at[STATE])
    at[STATE] = state
    if at[BEGAN] == 0:
        at[BEGAN] = state


@subroutine
def _judge_state(trees: PieceTrees, walk: Walk) -> int:
    request = judge_stale(trees, walk, OF_STATES)
    if request == GO_ON:
        walk.at[PHASE] = PICK
    return request


@subroutine
def _end(walk: Walk) -> int:
    """End the walk and begin its suffix, or end the suffix."""
    at, facts = walk.at, walk.functions.facts
    if at[SUFFIX]:
        at[PHASE] = JUDGE_END
        return GO_ON
    at[SUFFIX], at[WALKED], at[DISTINCT], at[RECURRED] = size_of(walk.trail.states), at[STEP], 1, 0
    if at[SUFFIX_LENGTH] == 0:
        return DONE
    for function in range(facts.shape[0]):
        facts[function, TAKEN_AT], facts[function, TAIL] = 0, 0
    return GO_ON


@subroutine
def _extend_suffix(walk: Walk) -> None:
    """Count the next state of the suffix. If it has occurred before, the run may stay in it."""
    at = walk.at
    if find(walk.trail.states, at[FINGERPRINT]) >= at[SUFFIX]:
        at[RECURRED] += 1
        at[PHASE] = JUDGE_TAIL
    else:
        at[RECURRED] = 0
        at[DISTINCT] += 1
        at[PHASE] = PICK


@subroutine
def _judge_tail(trees: PieceTrees, walk: Walk) -> int:
    """Evaluate the liveness properties in a state that recurs, or in the last state if none does."""
    at, functions = walk.at, walk.functions
    has_loop = at[DISTINCT] <= size_of(walk.trail.states) - at[SUFFIX]
    is_in_tail = at[PHASE] == JUDGE_TAIL or not has_loop
    if is_in_tail:
        request = judge_stale(trees, walk, OF_ENDINGS)
        if request != GO_ON:
            return request
    at[SUSPECT] = 0
    properties = functions.sets[OF_ENDINGS]
    function = next_in_both(properties, properties, walk.order.weights.shape[0])
    while function >= 0:
        if is_in_tail:
            functions.facts[function, TAIL] |= HAD_TRUE if functions.facts[function, TRUTH] else HAD_FALSE
        tail = functions.facts[function, TAIL]
        if tail == HAD_FALSE or (tail & HAD_FALSE and has(functions.sets[LASTING], function)):
            at[SUSPECT] = 1
        function = next_in_both(properties, properties, function + 1)
    if at[PHASE] == JUDGE_END or at[RECURRED] > at[DISTINCT]:
        return DONE
    at[PHASE] = PICK
    return GO_ON
