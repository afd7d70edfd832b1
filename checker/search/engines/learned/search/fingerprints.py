"""The fingerprints of initial states, and the probability of a collision."""

from typing import Any

import numpy as np
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.trees.columns import Columns

FIRST_ROW_FINGERPRINT = np.uint64(0x5DC20AA7B2A27137)
"""An arbitrary constant that looks random."""

MAX_CHANCE = 1e-3
"""If the probability of a missed state is larger, nothing is proved."""

MAX_STATES = 2**32 - 2
"""State numbers have 32 bits, and the last one stands for the unknown state."""


def fingerprints_of(rows: NDArray[Any], columns: Columns, *, wide: bool) -> NDArray[np.uint64]:
    """The fingerprints of initial states, [rows, 1 or 2 if wide]. Every step changes them by its writes."""
    found = np.zeros((len(rows), 1 + wide), np.uint64)
    for word in range(1 + wide):
        found[:, word] = FIRST_ROW_FINGERPRINT
        for column in range(rows.shape[1]):
            found[:, word] ^= columns.zobrist[word, columns.offset[column] + rows[:, column].astype(np.int64)]
    return found


def chance_missed(states: int, bits: int) -> float:
    """The probability that two of this many states share a fingerprint, so that one was missed."""
    return float(states) ** 2 / 2.0 ** (bits + 1)


def max_distinguished(bits: int) -> int:
    """The number of states up to which the probability of a collision stays below MAX_CHANCE."""
    return min(MAX_STATES, int((MAX_CHANCE * 2.0 ** (bits + 1)) ** 0.5))
