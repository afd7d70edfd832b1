"""Estimates the final number of states from the last levels of a search."""

from collections.abc import Sequence
from itertools import pairwise

MIN_FALL = 0.05
"""The growth factor is expected to fall by at least this much per level."""


def expected_states(found: Sequence[int], limit: int) -> int:
    """The expected number of states, or a number above `limit`.

    Where many components act independently, the growth factor falls from level to level, such as 1.9, 1.7, 1.6. The
    estimate assumes that it keeps falling at its latest rate.

    found: the number of states at the beginning of each of the last four levels. Fewer levels give no estimate.
    """
    if len(found) < 4:
        return limit + 1
    first, second, last = (after - before for before, after in pairwise(found))
    states, size, growth = found[-1], float(last), last / second
    fall = max(second / first - growth, MIN_FALL)
    while growth > fall and size >= 1 and states <= limit:
        growth -= fall
        size *= growth
        states += int(size)
    return states
