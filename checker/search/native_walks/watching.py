"""Tracks which functions need a lookup: a function keeps its result until a register changes that it has read."""

import numpy as np
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.machine_code.machine_code import subroutine
from clusterproof.checker.search.native_walks.arrays import Functions, Registers


@subroutine
def has(bits: NDArray[np.uint8], function: int) -> bool:
    """Whether a set contains a function."""
    return bool(bits[function >> 3] >> (function & 7) & 1)


@subroutine
def include(bits: NDArray[np.uint8], function: int) -> None:
    """Add a function to a set."""
    bits[function >> 3] |= 1 << (function & 7)


@subroutine
def exclude(bits: NDArray[np.uint8], function: int) -> None:
    """Remove a function from a set."""
    bits[function >> 3] &= 255 - (1 << (function & 7))


@subroutine
def next_in_both(one: NDArray[np.uint8], other: NDArray[np.uint8], start: int) -> int:
    """The first function from `start` on that is in two sets; -1 if there is none."""
    skipped = start & 7
    for byte in range(start >> 3, one.shape[0]):
        bits = int(np.int64(one[byte] & other[byte])) >> skipped
        if bits:
            while not bits & 1:
                bits >>= 1
                skipped += 1
            return 8 * byte + skipped
        skipped = 0
    return -1


@subroutine
def next_stale(functions: Functions, kind: int, start: int) -> int:
    """The first stale function from `start` on in one of `Functions.sets`; -1 if there is none."""
    return next_in_both(functions.stale, functions.sets[kind], start)


@subroutine
def assign(registers: Registers, functions: Functions, register: int, code: int) -> None:
    """Set the true value of a register. If it changes, its watchers become stale."""
    if registers.rows[register] != code:
        registers.rows[register], registers.values[register] = code, code
        stale, watchers = functions.stale, functions.watchers[register]
        for byte in range(stale.shape[0]):
            stale[byte] |= watchers[byte]
            watchers[byte] = 0
