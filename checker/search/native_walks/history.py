"""The visited states of the compiled walk, and the choice of one in which a walk restarts."""

import numpy as np
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.machine_code.machine_code import subroutine
from clusterproof.checker.search.native_walks.arrays import (
    CELL,
    CHANGED,
    END,
    FINGERPRINT,
    GROUPED,
    INSTANCE,
    MEMBERS,
    MEMBERS_USED,
    PARENT,
    REGROUPED_AT,
    RESTARTS,
    SIZE,
    TAKER,
    Cells,
    Log,
    Registers,
)
from clusterproof.checker.search.native_walks.tables import add, clear, find, is_full, mixed, size_of
from clusterproof.checker.search.walks.cells import FEW_STATES, TRIED

BYTES_PER_STATE, BYTES_PER_CHANGE = 120, 12
"""The memory of a state in the log and in the cells, and of each slot in which it differs from the previous one."""


@subroutine
def has_space(log: Log, width: int) -> bool:
    """Whether any further state fits."""
    return not is_full(log.states) and bool(log.states[size_of(log.states), END] + width <= log.changes.shape[0])


@subroutine
def bytes_of(log: Log) -> int:
    """The memory that the states use."""
    states = size_of(log.states)
    return int(BYTES_PER_STATE * states + BYTES_PER_CHANGE * log.states[states, END])


@subroutine
def append(log: Log, at: NDArray[np.int64], registers: Registers, parent: int) -> int:
    """Add the state after the next step, which has FINGERPRINT, and return its entry."""
    entry = add(log.states, at[FINGERPRINT])
    end = log.states[entry - 1, END]
    for change in range(at[CHANGED]):
        slot, code = registers.step[change, 0], registers.step[change, 1]
        if code != registers.rows[slot]:
            log.changes[end, 0], log.changes[end, 1], log.changes[end, 2] = slot, registers.rows[slot], code
            end += 1
    log.states[entry, PARENT], log.states[entry, INSTANCE], log.states[entry, END] = parent, at[TAKER], end
    return entry


@subroutine
def restore(log: Log, entry: int, first: NDArray[np.int32], row: NDArray[np.int32]) -> None:
    """Write the row of a state. Entry 0 stands for `first`, the first initial row."""
    for slot in range(first.shape[0]):
        row[slot] = -1
    while entry:
        for change in range(log.states[entry - 1, END], log.states[entry, END]):
            if row[log.changes[change, 0]] < 0:
                row[log.changes[change, 0]] = log.changes[change, 2]
        entry = log.states[entry, PARENT]
    for slot in range(first.shape[0]):
        if row[slot] < 0:
            row[slot] = first[slot]


@subroutine
def restart_state(cells: Cells, visited: Log, at: NDArray[np.int64], is_observed: NDArray[np.uint8], seed: int) -> int:
    """A visited state in a cell where few walks have restarted."""
    _add_slots(cells, size_of(visited.states), at, is_observed)
    for state in range(at[GROUPED] + 1, size_of(visited.states) + 1):
        _add_state(cells, visited, at, state)
    at[GROUPED] = size_of(visited.states)
    table, best = cells.table, 0
    for attempt in range(TRIED):
        cell = 1 + mixed(seed, attempt) % size_of(table)
        if best == 0 or table[cell, RESTARTS] < table[best, RESTARTS]:
            best = cell
    table[best, RESTARTS] += 1
    return int(cells.members[table[best, MEMBERS] + mixed(seed, TRIED) % table[best, SIZE]])


@subroutine
def _add_slots(cells: Cells, states: int, at: NDArray[np.int64], is_observed: NDArray[np.uint8]) -> None:
    """Empty the cells if further slots distinguish them. With many states, this waits until they have doubled."""
    if at[REGROUPED_AT] > FEW_STATES and states < 2 * at[REGROUPED_AT]:
        return
    are_new = False
    for slot in range(is_observed.shape[0]):
        are_new |= cells.slots[slot] != is_observed[slot]
        cells.slots[slot] = is_observed[slot]
    if are_new:
        clear(cells.table)
        at[GROUPED], at[MEMBERS_USED], at[REGROUPED_AT] = 0, 0, states


@subroutine
def _add_state(cells: Cells, visited: Log, at: NDArray[np.int64], state: int) -> None:
    """Add a state to its cell. The members of a cell move to a place of twice the size when theirs is full."""
    states, changes, table = visited.states, visited.changes, cells.table
    key = states[states[state, PARENT], CELL]
    for change in range(states[state - 1, END], states[state, END]):
        if cells.slots[changes[change, 0]]:
            of_slot = mixed(0, changes[change, 0])
            key ^= mixed(of_slot, changes[change, 1]) ^ mixed(of_slot, changes[change, 2])
    states[state, CELL] = key
    cell = find(table, key)
    if cell == 0:
        cell = add(table, key)
        table[cell, SIZE], table[cell, RESTARTS] = 0, 0
    size = table[cell, SIZE]
    if size & (size - 1) == 0:
        for member in range(size):
            cells.members[at[MEMBERS_USED] + member] = cells.members[table[cell, MEMBERS] + member]
        table[cell, MEMBERS] = at[MEMBERS_USED]
        at[MEMBERS_USED] += max(2 * size, 1)
    cells.members[table[cell, MEMBERS] + size] = state
    table[cell, SIZE] = size + 1
