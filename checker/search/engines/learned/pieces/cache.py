"""The bounded cache of pieces: their decision trees, and the learning of what these lack.

A *piece* is a pure function of the *registers*, an array of numbers: the slots of a row, the slots after a step, the
notes, the acting instance, and local variables. Its result is a list of outcomes, each with writes to registers and
the next piece. *Notes* are the marks of an action so far, or the claims of a property.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from typing import Protocol

import numpy as np
from attrs import field
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.loops.kernel_pieces import (
    ENTRIES,
    PieceTrees,
    add_paths,
    copy_entries,
)
from clusterproof.checker.search.engines.learned.pieces.variables import Variables
from clusterproof.checker.search.engines.learned.trees.growing import Growing
from clusterproof.data_classes import define
from clusterproof.errors import impure
from clusterproof.runtime.folds import BEGIN, Folds

MAX_ENTRIES = 1 << 22
"""The cache is full with this many edges, 8 times as many words in leaves, or an eighth as many values of variables."""

FIRST_BUCKETS = 1 << 12
PAUSE_EVERY = 16
NEW_LINE = -1

Learned = tuple[Collection[int], Folds | None, Sequence[int]]
"""The result of a piece: the registers that it read, in order; its folds, if any; and its leaf (see `PieceTrees`)."""


class OutdatedError(Exception):
    """A function has given up its statements. The cache must be cleared, and then learning goes on."""


class Piece(Protocol):
    """Something that has a tree."""

    def learn(self, row: str, after: str, registers: Sequence[int]) -> Learned:
        """Run on some registers. `row` and `after` are their slots, as rows."""


@define(eq=False)
class PieceCache:
    """The pieces of one search, and their trees."""

    slots: int
    """The length of a row."""
    pieces: list[Piece] = field(init=False, factory=list)
    names: list[str] = field(init=False, factory=list)
    """The name of each one's function, for messages."""
    variables: Variables = field(init=False, factory=Variables)
    notes: int = field(init=False)
    """The register for notes."""
    actor: int = field(init=False)
    """The register for the number of the acting instance."""
    first_variable: int = field(init=False)
    """The register of a function's first variable."""
    width: int = field(init=False)
    """The number of registers. It grows with the variables of the functions that are cut."""
    misses: int = field(init=False, default=0)
    """The number of calls of pieces so far."""
    has_new_line: bool = field(init=False, default=False)
    """A statement sets it if it has run a line for the first time, which may depend on the order of a set."""
    _roots: Growing = field(init=False)
    _table: NDArray[np.int64] = field(init=False)
    leaves: Growing = field(init=False)
    _counts: NDArray[np.int64] = field(init=False)
    _joins: dict[object, int] = field(init=False, factory=dict)
    """The piece that continues after each part of a fold."""
    _origins: dict[int, int] = field(init=False, factory=dict)
    """The piece in which each of these began."""
    _spare: list[int] = field(init=False, factory=list)
    """The numbers of such pieces from before the cache was last emptied."""
    _behaviours: dict[tuple[int, ...], int] = field(init=False, factory=dict)
    """Counts the calls by their piece, the numbers of their reads and outcomes, and the piece that comes next."""

    def __attrs_post_init__(self) -> None:
        self.notes, self.actor, self.first_variable = range(2 * self.slots, 2 * self.slots + 3)
        self.width = self.first_variable
        self._roots = Growing(np.int64)
        self.clear()

    def add(self, piece: Piece, name: str) -> int:
        """Add a piece with an empty tree, and return its number."""
        self.pieces.append(piece)
        self.names.append(name)
        return self._roots.append(0)

    def trees(self, room: int = 0) -> PieceTrees:
        """The trees for compiled code, with room for this many more edges. Learning invalidates them."""
        wanted = 2 * (int(self._counts[ENTRIES]) + room)
        if wanted > len(self._table):
            larger = np.zeros((1 << wanted.bit_length(), 2), np.int64)
            copy_entries(self._table, larger)
            self._table = larger
        return PieceTrees(self._roots.array, self._table, self.leaves.array, self._counts)

    def clear(self) -> None:
        """Forget all trees. No register may hold a variable."""
        self._roots.array[:] = 0
        self._table, self._counts = np.zeros((FIRST_BUCKETS, 2), np.int64), np.zeros(2, np.int64)
        self.leaves = Growing(np.int32)
        self._spare += self._joins.values()
        self._joins.clear()
        self.variables.clear()

    def is_full(self) -> bool:
        """Whether the cache should be cleared. Only counts decide."""
        return max(int(self._counts[ENTRIES]), self.leaves.size // 8, 8 * len(self.variables)) > MAX_ENTRIES

    def learn(self, pieces: Sequence[int], registers: NDArray[np.int32], pause: Callable[[int], None]) -> list[int]:
        """Run each piece on its row of `registers`, and add the results to the trees.

        Returns for each row how often its piece has behaved in this way by now, or NEW_LINE.
        pause: is called with the index of a row: before some of them, and after a piece has raised an exception on it.
        Raises what `pause` or a piece raises; then the cache must be cleared before it is used again.
        """
        slots, width, all_pieces = self.slots, registers.shape[1], self.pieces
        text = registers[:, : 2 * slots].tobytes().decode("utf-32-le", "surrogatepass")
        numbers = memoryview(registers.reshape(-1))  # type: ignore[arg-type]
        paths: list[int] = []
        leaves: list[int] = []
        first, behaviours, times = self.leaves.size, self._behaviours, list[int]()
        for index, piece in enumerate(pieces):
            if not index % PAUSE_EVERY:
                pause(index)
            at, own = 2 * slots * index, numbers[width * index : width * index + width]
            try:
                reads, folds, leaf = all_pieces[piece].learn(
                    text[at : at + slots], text[at + slots : at + 2 * slots], own
                )
            except Exception:
                pause(index)
                raise
            if folds is None:
                paths += (piece, index, first + len(leaves), len(reads), *reads)
            else:
                self.add_folds(piece, index, own, folds, paths, leaves)
            leaves += leaf
            behaviour = piece, len(reads), *leaf[:2]
            count = behaviours[behaviour] = behaviours.get(behaviour, 0) + 1
            times.append(NEW_LINE if self.has_new_line else count)
            self.has_new_line = False
        self.misses += len(pieces)
        self.leaves.extend(np.array(leaves, np.int32))
        failed = add_paths(self.trees(len(paths)), np.array(paths, np.int32), registers, len(paths))
        if failed >= 0:
            raise impure(self.names[failed], "read something else in an equal state")
        return times

    def add_folds(
        self, piece: int, index: int, registers: Sequence[int], folds: Folds, paths: list[int], leaves: list[int]
    ) -> None:
        """Add a path whose branches join after each id of a fold. Each join begins a tree of its own."""
        origin = begin = piece = self._origins.get(piece, piece)
        for reads, join in folds.trail():
            paths += (piece, index, self.leaves.size + len(leaves), len(reads), *reads)
            if join is not None:
                key = (piece, None, *[registers[each] for each in reads]) if join == BEGIN else (begin, join)
                if key not in self._joins:
                    new = self._joins[key] = self._spare.pop() if self._spare else self.add(self.pieces[origin], "")
                    self.pieces[new], self._origins[new] = self.pieces[origin], origin
                    self.names[new] = self.names[origin]
                piece = self._joins[key]
                begin = piece if join == BEGIN else begin
                leaves += (1, piece, 0)
