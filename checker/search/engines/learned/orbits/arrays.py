"""Arranges the keys for the fingerprints of orbits by column, for the compiled loops."""

from collections.abc import Callable, Sequence

import numpy as np
from attrs import field
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.loops.kernel_orbits import Orbits
from clusterproof.checker.search.engines.learned.orbits.classes import Classes
from clusterproof.checker.search.engines.learned.orbits.keys import (
    OrbitKeys,
    constants_of,
    fingerprints,
    orbits_of,
    values_of,
)
from clusterproof.checker.search.engines.learned.orbits.merging import Merging, merging_of
from clusterproof.checker.search.engines.learned.trees.columns import Columns
from clusterproof.data_classes import define
from clusterproof.runtime.compiled import Compiled


@define(eq=False)
class OrbitArrays:
    """The keys for the fingerprints of orbits, which grow with the columns and values."""

    columns: Columns
    merging: Merging
    keys: tuple[OrbitKeys, ...]
    """One set for each fingerprint of a state."""
    _cached: Orbits | None = field(init=False, default=None)
    _cached_for: tuple[int, int] = field(init=False, default=(-1, -1))

    @classmethod
    def of(cls, compiled: Compiled, columns: Columns, classes: Classes, *, wide: bool) -> OrbitArrays:
        """The keys for a system. `wide` gives each state two fingerprints."""
        merging = merging_of(compiled, classes)
        return cls(columns, merging, tuple(OrbitKeys(compiled, merging, seed) for seed in range(1 + wide)))

    def update(self, pause: Callable[[], None] = lambda: None) -> bool:
        """Add keys for the values that have appeared, and return whether there were any: see `OrbitKeys.update`."""
        known = self.keys[0].known
        for keys in self.keys:
            keys.update(pause)
        return self.keys[0].known > known

    def arrays(self) -> Orbits:
        """Return the arrays for compiled code. A new value or column invalidates them."""
        self.update()
        version = self.keys[0].known, len(self.columns.slots)
        if self._cached is None or version != self._cached_for:
            self._cached, self._cached_for = self._of_columns(), version
        return self._cached

    def fingerprints(self, rows: Sequence[str]) -> NDArray[np.uint64]:
        """The fingerprints of the orbits of any rows: uint64[rows, 2]."""
        return fingerprints(self.keys, rows)

    def _of_columns(self) -> Orbits:
        keys, columns = self.keys[0], self.columns
        constants = constants_of(self.keys)
        constant = [slot for slot, column in enumerate(columns.column_of) if column < 0]
        entries = keys.first[constant] + values_of([columns.first_row])[0, constant]
        for word, each in enumerate(self.keys):
            np.bitwise_xor.at(constants[word].T, keys.cell[entries], each.zobrist[entries])
        return orbits_of(self.keys, columns.slots, constants)
