"""Records the calls of a learner. Repeating them in another process gives the same learner.

Values, columns and leaves are numbered in the order of their first occurrence, and functions depend only on the row. So
it is enough to store which functions were called on which rows.
"""

from array import array

import numpy as np
from attrs import field
from numpy.typing import NDArray

from clusterproof.data_classes import define

ACTION, LEARN, STATE, STEP, RENAME, CUT_ACTION, CUT_PROPERTY, MISSES, CLEAR, FIT, NAME, JUDGE = range(12)
"""The kinds of calls. LEARN adds the results of the ACTION calls before it to the trees, and RENAME gives new values
their keys for symmetry. The others are those of `Cuts`."""


@define(eq=False)
class Journal:
    """The recorded calls, with one entry for each in `kinds`, `roots`, `effects` and `ends`."""

    first_row: str
    """The row of each call is stored as its differences from this one."""
    kinds: array[int] = field(init=False, factory=lambda: array("B"))
    roots: array[int] = field(init=False, factory=lambda: array("i"))
    effects: array[int] = field(init=False, factory=lambda: array("q"))
    ends: array[int] = field(init=False, factory=lambda: array("q"))
    """The end of each call's differences in `slots` and `values`."""
    slots: array[int] = field(init=False, factory=lambda: array("I"))
    values: array[int] = field(init=False, factory=lambda: array("I"))
    misses: array[int] = field(init=False, factory=lambda: array("i"))
    """The misses of pieces. Their call has their number as its root, and their width as its effect."""

    def record_misses(self, misses: NDArray[np.int32]) -> None:
        """Add the learning of some misses of pieces."""
        self.record(MISSES, len(misses), effect=misses.shape[1])
        self.misses.frombytes(misses.tobytes())

    def record(self, kind: int, root: int = -1, row: str = "", effect: int = -1) -> None:
        """Add one call."""
        for slot, character in enumerate(row):
            if character != self.first_row[slot]:
                self.slots.append(slot)
                self.values.append(ord(character))
        self.kinds.append(kind)
        self.roots.append(root)
        self.effects.append(effect)
        self.ends.append(len(self.slots))

    def arrays(self) -> dict[str, NDArray[np.generic]]:
        """The journal as named arrays."""
        calls = np.array([self.kinds, self.roots, self.effects, self.ends], np.int64)
        differences = np.array([self.slots, self.values], np.uint32)
        return {"calls": calls, "differences": differences, "misses": np.array(self.misses, np.int32)}
