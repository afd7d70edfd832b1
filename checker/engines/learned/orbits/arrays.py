"""The numbers for fingerprints of orbits by column, for the engine's loops."""

from __future__ import annotations

from collections.abc import Callable, Sequence

import numpy as np
from attrs import field
from numpy.typing import NDArray

from clusterproof.checker.engines.learned.loops.kernel_orbits import Orbits
from clusterproof.checker.engines.learned.orbits.classes import Classes
from clusterproof.checker.engines.learned.orbits.merging import Merging, merging_of
from clusterproof.checker.engines.learned.orbits.numbers import Numbers, fingerprints, marks_of, orbits_of, values_of
from clusterproof.checker.engines.learned.trees.columns import Columns
from clusterproof.compiled import Compiled
from clusterproof.data_classes import define


@define(eq=False)
class OrbitArrays:
    """What makes fingerprints of orbits, growing with the columns and with the values that appear.

    merging: which ids vanish from them. numbers: those of each fingerprint of a state, one or two.
    """

    columns: Columns
    merging: Merging
    numbers: tuple[Numbers, ...]
    _made: Orbits | None = field(init=False, default=None)
    _made_for: tuple[int, int] = field(init=False, default=(-1, -1))

    @classmethod
    def of(cls, compiled: Compiled, columns: Columns, classes: Classes, *, wide: bool) -> OrbitArrays:
        """Those of a system. wide: whether a state is known by two fingerprints."""
        merging = merging_of(compiled, classes)
        return cls(columns, merging, tuple(Numbers(compiled, merging, seed) for seed in range(1 + wide)))

    def update(self, pause: Callable[[], None] = lambda: None) -> None:
        """Take in the values that have appeared: see `Numbers.update`."""
        for numbers in self.numbers:
            numbers.update(pause)

    def arrays(self) -> Orbits:
        """Everything for the loops; to be asked for anew after every new value."""
        self.update()
        made_for = self.numbers[0].known, len(self.columns.slots)
        if self._made is None or made_for != self._made_for:
            self._made, self._made_for = self._of_columns(), made_for
        return self._made

    def fingerprints(self, rows: Sequence[str]) -> NDArray[np.uint64]:
        """The fingerprints of the orbits of any rows: uint64[rows, 2]."""
        return fingerprints(self.numbers, rows)

    def _of_columns(self) -> Orbits:
        numbers, columns = self.numbers[0], self.columns
        rest = marks_of(self.numbers)
        constant = [slot for slot, column in enumerate(columns.column_of) if column < 0]
        places = numbers.first[constant] + values_of([columns.first_row])[0, constant]
        for which, each in enumerate(self.numbers):
            for renaming, number in enumerate(each.number):
                np.bitwise_xor.at(rest[which, renaming], numbers.cell[places], number[places])
        return orbits_of(self.numbers, columns.slots, rest)
