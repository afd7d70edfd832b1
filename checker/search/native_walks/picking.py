"""Picks the next step of the compiled walk, with the strategies of `walks/schedule.py`.

Each instance gets a rank from the seed, the number of the step, and its own number. The enabled one with the lowest
rank acts. So the choice does not depend on which instances are known to be disabled, and a repetition gives the same.
"""

import numpy as np

from clusterproof.checker.search.engines.learned.loops.kernel_pieces import PieceTrees
from clusterproof.checker.search.engines.learned.machine_code.machine_code import subroutine
from clusterproof.checker.search.native_walks.arrays import (
    ALLOWED,
    CALM,
    CHANGED,
    DISTURBANCE_RATE,
    DISTURBANCES,
    FAIR,
    FOLLOWS_WRITE,
    GO_ON,
    HAS_STRUCK,
    LANE,
    LAST,
    LENGTH,
    NO_FAULTS,
    OWN_FAULTS,
    PRIORITY_CHANGES,
    SEED,
    STEP,
    STRATEGY,
    STRIKE_RATE,
    SUFFIX,
    TAKEN,
    TAKEN_AT,
    TAKER,
    URGENT,
    URGENT_FIRST,
    WRITERS,
    Order,
    Walk,
)
from clusterproof.checker.search.native_walks.following import (
    EXHAUSTS,
    IS_AWAITED,
    IS_MOVE,
    IS_STEP,
    find_outcome,
)
from clusterproof.checker.search.native_walks.tables import RANDOM_LIMIT, mixed
from clusterproof.checker.search.native_walks.watching import has, next_stale
from clusterproof.checker.search.walks.swarm import STRATEGIES

RARE, PRIORITY = STRATEGIES.index("rare"), STRATEGIES.index("priority")

OF_RESTART, OF_LANES, OF_CHANGES, OF_STEPS = range(4)
"""The series of random numbers that the seed of a walk gives."""

PRIORITIES = 1 << 20
"""The number of priorities that a lane can have at first."""

LN_2 = 0.6931471805599453


@subroutine
def pick(trees: PieceTrees, walk: Walk) -> int:
    """Find the next step, of the walk or of its suffix. Returns FOUND, GO_ON if there is none, or a request."""
    at, functions, order = walk.at, walk.functions, walk.order
    seed = mixed(at[SEED], OF_STEPS + at[STEP])
    kind, size = FAIR if at[SUFFIX] else CALM if at[HAS_STRUCK] else ALLOWED, 0
    instance = next_stale(functions, kind, 0)
    while instance >= 0:
        order.ranks[instance] = _fair_rank(walk, instance) if at[SUFFIX] else _random_rank(walk, instance, seed)
        _push(order, size, instance)
        size += 1
        instance = next_stale(functions, kind, instance + 1)
    for left in range(size, 0, -1):
        at[TAKER] = instance = _pop(order, left)
        result = _try(trees, walk, instance, IS_MOVE if at[SUFFIX] else IS_STEP, mixed(seed, 2 * instance + 2))
        if result != GO_ON:
            return result
    return GO_ON


@subroutine
def find_way_out(trees: PieceTrees, walk: Walk) -> int:
    """Find a step that rules out a deadlock, even one that the configuration excludes. The result is as for `pick`."""
    instance = next_stale(walk.functions, NO_FAULTS, 0)
    while instance >= 0:
        result = _try(trees, walk, instance, IS_MOVE | EXHAUSTS, 0)
        if result != GO_ON:
            return result
        instance = next_stale(walk.functions, NO_FAULTS, instance + 1)
    return GO_ON


@subroutine
def change_priority(walk: Walk) -> None:
    """At a few random steps, give the lane that acts the lowest priority."""
    at = walk.at
    if at[STRATEGY] == PRIORITY and not has(walk.functions.sets[DISTURBANCES], at[TAKER]):
        for change in range(at[PRIORITY_CHANGES]):
            if mixed(mixed(at[SEED], OF_CHANGES), change) % at[LENGTH] == at[STEP] + 1:
                walk.order.demoted[walk.functions.facts[at[TAKER], LANE]] = at[STEP] + 1


@subroutine
def note_step(walk: Walk) -> None:
    """In an aimed walk, record whether the next step is a strike or a write."""
    at, sets = walk.at, walk.functions.sets
    if at[FOLLOWS_WRITE] and has(sets[OWN_FAULTS], at[TAKER]):
        at[HAS_STRUCK] = 1
    at[FOLLOWS_WRITE] = 0
    if at[STRIKE_RATE] and has(sets[WRITERS], at[TAKER]):
        for change in range(at[CHANGED]):
            at[FOLLOWS_WRITE] |= walk.order.is_shared[walk.registers.step[change, 0]]


@subroutine
def _try(trees: PieceTrees, walk: Walk, instance: int, wanted: int, seed: int) -> int:
    """Find a wanted outcome of an instance, unless it has to wait for an urgent one."""
    functions = walk.functions
    is_clock = instance == walk.order.weights.shape[0] - 1
    if is_clock or has(functions.sets[LAST], instance):
        kind = URGENT if is_clock else URGENT_FIRST
        urgent = next_stale(functions, kind, 0)
        while urgent >= 0:
            result = find_outcome(trees, walk, urgent, IS_AWAITED, 0)
            if result != GO_ON:
                return max(result, GO_ON)
            urgent = next_stale(functions, kind, urgent + 1)
    return find_outcome(trees, walk, instance, wanted, seed)


@subroutine
def _fair_rank(walk: Walk, instance: int) -> float:
    """The instance that has waited longest comes first, and the clock last."""
    is_clock = instance == walk.order.weights.shape[0] - 1
    return float(walk.at[STEP] + 1 if is_clock else walk.functions.facts[instance, TAKEN_AT])


@subroutine
def _random_rank(walk: Walk, instance: int, seed: int) -> float:
    """The whole part orders strikes, disturbances and lanes. The fraction lets each come first by its weight."""
    at, facts = walk.at, walk.functions.facts
    delay = _exponential(mixed(seed, 2 * instance + 1)) / walk.order.weights[instance]
    if at[STRATEGY] == RARE:
        delay *= 1 + facts[instance, TAKEN]
    may_strike = at[FOLLOWS_WRITE] != 0 and has(walk.functions.sets[OWN_FAULTS], instance)
    if may_strike and mixed(mixed(seed, 0), 0) < at[STRIKE_RATE]:
        level = -2
    elif has(walk.functions.sets[DISTURBANCES], instance):
        level = -1 if mixed(seed, 0) < at[DISTURBANCE_RATE] else PRIORITIES + at[STEP] + 1
    elif at[STRATEGY] != PRIORITY:
        level = 0
    elif walk.order.demoted[facts[instance, LANE]]:
        level = PRIORITIES + walk.order.demoted[facts[instance, LANE]]
    else:
        level = mixed(mixed(at[SEED], OF_LANES), facts[instance, LANE]) % PRIORITIES
    return float(level + delay / (1 + delay))


@subroutine
def _exponential(random: int) -> float:
    """An exponentially distributed number. The logarithm is a series, because machine code calls no library."""
    uniform, halvings = (random + 1) / RANDOM_LIMIT, 0
    while uniform < 0.5:
        uniform *= 2
        halvings += 1
    z = (1 - uniform) / (1 + uniform)
    return halvings * LN_2 + 2 * z * (1 + z * z * (1 / 3 + z * z / 5))


@subroutine
def _precedes(order: Order, one: int, other: int) -> bool:
    return bool(order.ranks[one] < order.ranks[other] or (order.ranks[one] == order.ranks[other] and one < other))


@subroutine
def _push(order: Order, size: int, instance: int) -> None:
    """Add an instance to a binary heap of this size."""
    heap, place = order.heap, size
    while place and _precedes(order, instance, heap[(place - 1) >> 1]):
        heap[place] = heap[(place - 1) >> 1]
        place = (place - 1) >> 1
    heap[place] = instance


@subroutine
def _pop(order: Order, size: int) -> int:
    """Remove the first instance from a binary heap of this size."""
    heap, place = order.heap, 0
    first, last = heap[0], heap[size - 1]
    while 2 * place + 1 < size - 1:
        child = 2 * place + 1
        if child + 1 < size - 1 and _precedes(order, heap[child + 1], heap[child]):
            child += 1
        if _precedes(order, last, heap[child]):
            break
        heap[place] = heap[child]
        place = child
    heap[place] = last
    return int(np.int64(first))
