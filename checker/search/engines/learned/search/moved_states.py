"""New states that do not fit into memory. They stay in files until their level is complete."""

from typing import Any

import numpy as np
from attrs import field

from clusterproof.checker.search.engines.learned.array_files import ArrayFile, in_parts
from clusterproof.checker.search.engines.learned.loops.kernel import Found
from clusterproof.checker.search.engines.learned.trees.columns import Columns
from clusterproof.data_classes import define


@define(eq=False)
class MovedStates:
    """The first of a level's new states, in files."""

    columns: Columns
    fingerprints: int
    """The number of fingerprints of a state, 1 or 2."""
    count: int = field(init=False, default=0)
    """The number of states."""
    _kind: Any = field(init=False, default=np.uint8)
    _width: int = field(init=False, default=0)
    _rows: ArrayFile = field(init=False, factory=ArrayFile)
    _hashes: ArrayFile = field(init=False, factory=ArrayFile)
    _origins: ArrayFile = field(init=False, factory=ArrayFile)

    @property
    def size(self) -> int:
        """The size of the files in bytes."""
        return self._rows.size + self._hashes.size + self._origins.size

    def add(self, found: Found) -> None:
        """Add the states that were found next. Raises OSError; then none of them was added."""
        self._widen()
        start = self.count * self._width * np.dtype(self._kind).itemsize
        for part in in_parts(found.rows):
            wide = self.columns.widened(part)
            self._rows.write(wide, start)
            start += wide.nbytes
        self._hashes.write(found.hashes, self.count * 8 * self.fingerprints)
        self._origins.write(found.origins, self.count * 8)
        self.count += len(found.origins)

    def all(self) -> Found:
        """The states, as read-only arrays. Raises OSError."""
        return Found(
            self._rows.array(self._kind, (self.count, self._width)),
            self._hashes.array(np.uint64, (self.count, self.fingerprints)),
            self._origins.array(np.uint32, (self.count, 2)),
        )

    def bytes_to_widen(self) -> int:
        """The disk space for a copy of the rows with the columns that were added since; 0 if there are none."""
        kind, width = self.columns.kind, len(self.columns.slots)
        return 0 if (kind, width) == (self._kind, self._width) else self.count * width * np.dtype(kind).itemsize

    def _widen(self) -> None:
        """Add the new columns to the rows."""
        kind, width = self.columns.kind, len(self.columns.slots)
        if self.bytes_to_widen():
            wider = ArrayFile()
            for part in in_parts(self.all().rows):
                wider.write(self.columns.widened(part), wider.size)
            self._rows = wider
        self._kind, self._width = kind, width
