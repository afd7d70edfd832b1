"""The table of fingerprints, compiled: look up the states that steps lead to, and let the table grow.

Threads divide the table among them: its first places belong to small fingerprints, and its last ones to large ones.
"""

from __future__ import annotations

from typing import TypeVar

import numpy as np
from numpy.typing import NDArray

from clusterproof.checker.engines.learned.loops.kernel import Steps, Table
from clusterproof.checker.engines.learned.machine_code.machine_code import compiled, part, prefetch

Fingerprint = TypeVar("Fingerprint", np.uint64, NDArray[np.uint64])

SHARES = 128
"""The table has so many shares, which are equal parts of its places. Each thread looks up the states of some shares."""

PUT_OFF, NEW = 254, 255
"""The status of a step whose state has to be looked up in the whole table, and of one that found a new state. The
others have the share to which their states belong."""

BLOCK = 1024
"""How many steps are read at a time, to choose those of some shares."""

AHEAD = 32
"""How many steps earlier the processor is told to load the place of a state."""


@part
def nonzero(fingerprint: np.uint64) -> np.uint64:
    """A fingerprint as in the table, where 0 marks a free place."""
    return fingerprint if fingerprint != 0 else np.uint64(1)


@part
def home(fingerprint: Fingerprint, size: np.uint64) -> Fingerprint:
    """The place of a table where the search for a fingerprint begins: at a tenth of the table for a tenth of 2 ** 64.

    So a table may have any size up to 2 ** 33, and is read and written from one end to the other when it grows.
    """
    high, low = fingerprint >> np.uint64(33), (fingerprint >> np.uint64(2)) & np.uint64(0x7FFFFFFF)
    place: Fingerprint = (high * size + ((low * size) >> np.uint64(31))) >> np.uint64(31)
    return place


@part
def upper_half(fingerprint: Fingerprint) -> Fingerprint:
    """What the table has of a second fingerprint: with the first one, 96 bits are enough for any number of states."""
    half: Fingerprint = fingerprint >> np.uint64(32)
    return half


@part
def share_of(fingerprint: np.uint64) -> np.uint64:
    """The share of the table where the search for a fingerprint begins."""
    return fingerprint >> np.uint64(57)


@part
def choose_steps(steps: Steps, start: int, stop: int, first: int, last: int, chosen: NDArray[np.int64]) -> int:
    """Collect the steps with a status from `first` to `last`; returns how many there are."""
    count = 0
    for step in range(start, stop):
        chosen[count] = step
        count += int(first <= steps.status[step]) & int(steps.status[step] <= last)  # a branch would be mispredicted
    return count


@part
def load_place(table: Table, steps: Steps, step: int) -> None:
    """Let the processor load the place where the search for the state of a step begins."""
    prefetch(table.first, int(home(steps.keys[step, 0], np.uint64(table.first.shape[0]))))


@compiled
def look_up(
    table: Table,
    steps: Steps,
    spans: NDArray[np.int64],
    chosen: NDArray[np.int64],
    new: NDArray[np.int64],
    again: int,
    most: int,
    callers: int,
    number: int,
) -> int:
    """Look up the states that steps lead to, and put the new ones into the table; returns how many were put off.

    Each caller has some shares of the table, and looks up all steps that lead there in their order. So the first step
    to a new state finds it, as if there were only one caller. What would leave the places of a caller is put off.
    chosen: int64[callers, BLOCK], working memory. new: int64[callers, spans], counts the new states.
    again: 1 to look up those put off, for a single caller.
    most: if there are more new states, it stops, and returns -1 - the step to the first one that is left out.
    """
    size, one = table.first.shape[0], np.uint64(1)
    first, last = SHARES * number // callers, SHARES * (number + 1) // callers
    start_place, end_place = np.uint64(size // SHARES * first), np.uint64(size // SHARES * last)
    if again:
        first, last = PUT_OFF, PUT_OFF + 1
    wide, graph, merged = table.second.shape[0] > 1, table.state.shape[0] > 1, table.plain.shape[0] > 1
    put_off = 0
    for span in range(spans.shape[0]):
        for start in range(spans[span, 0], spans[span, 1], BLOCK):
            stop = min(start + BLOCK, spans[span, 1])
            count = choose_steps(steps, start, stop, first, last - 1, chosen[number])
            for index in range(min(AHEAD, count)):
                load_place(table, steps, chosen[number, index])
            for index in range(count):
                load_place(table, steps, chosen[number, min(index + AHEAD, count - 1)])
                step = chosen[number, index]
                fingerprint = nonzero(steps.keys[step, 0])
                other = upper_half(steps.keys[step, steps.keys.shape[1] - 1])
                place = home(fingerprint, np.uint64(size))
                while table.first[place] != 0:
                    if table.first[place] == fingerprint and (not wide or table.second[place] == other):
                        break
                    place += one
                    if place == end_place:
                        if callers > 1:
                            break
                        place = start_place
                if place == end_place:
                    steps.status[step] = PUT_OFF
                    put_off += 1
                    continue
                if table.first[place] == 0:
                    if most <= 0:
                        return int(-1 - step)
                    most -= 1
                    new[number, span] += 1
                    steps.status[step] = NEW
                    table.first[place] = fingerprint
                    if wide:
                        table.second[place] = other
                    if merged:
                        table.plain[place] = steps.hashes[step, 0]
                if graph:
                    steps.places[step] = place
    return put_off


@compiled
def move(old: Table, new: Table, borders: NDArray[np.int64], first: int, number: int) -> None:
    """Put one part of a table into a larger one, which is empty there.

    borders: free places, where the parts begin; the last one ends after `size` places more. Wherever the states between
    two free places go, no other state goes; so parts can be moved at the same time. first: number of the first part
    that is moved now.
    """
    size, places = old.first.shape[0], np.uint64(new.first.shape[0])
    wide, graph, merged = new.second.shape[0] > 1, new.state.shape[0] > 1, new.plain.shape[0] > 1
    for index in range(borders[first + number], borders[first + number + 1]):
        here = index if index < size else index - size
        fingerprint = old.first[here]
        if fingerprint != 0:
            place = free_place(new, fingerprint, places)
            new.first[place] = fingerprint
            if wide:
                new.second[place] = old.second[here]
            if graph:
                new.state[place] = old.state[here]
            if merged:
                new.plain[place] = old.plain[here]


@part
def free_place(table: Table, fingerprint: np.uint64, places: np.uint64) -> np.uint64:
    """Where to put a state that is not in the table."""
    place = home(fingerprint, places)
    while table.first[place] != 0:
        place += np.uint64(1)
        if place == places:
            place = np.uint64(0)
    return place


@compiled
def insert(table: Table, hashes: NDArray[np.uint64], plain: NDArray[np.uint64], first_number: int) -> None:
    """Put states that differ into the table, by their fingerprints.

    hashes: uint64[states, fingerprints], those they are looked up by. plain: the same where no states are
    merged, see Table.
    """
    places = np.uint64(table.first.shape[0])
    for index in range(hashes.shape[0]):
        fingerprint = nonzero(hashes[index, 0])
        place = free_place(table, fingerprint, places)
        table.first[place] = fingerprint
        if table.second.shape[0] > 1:
            table.second[place] = upper_half(hashes[index, 1])
        if table.state.shape[0] > 1:
            table.state[place] = first_number + index
        if table.plain.shape[0] > 1:
            table.plain[place] = plain[index, 0]
