"""The arrays that the compiled loops write to, and how they grow."""

from typing import Any

import numpy as np
from attrs import field
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.array_files import is_in_file
from clusterproof.checker.search.engines.learned.loops.kernel import (
    DEFERRED,
    EXHAUSTIONS,
    GAP_BYTES,
    HOLES,
    Found,
    Misses,
    Scratch,
    Steps,
    Table,
)
from clusterproof.checker.search.engines.learned.loops.kernel_table import BLOCK, SHARDS
from clusterproof.checker.search.engines.learned.search.moved_states import MovedStates
from clusterproof.checker.search.engines.learned.search.table import bytes_to_grow, enlarged, first_table
from clusterproof.checker.search.engines.learned.search.threads import Threads
from clusterproof.checker.search.engines.learned.trees.columns import Columns
from clusterproof.data_classes import define

MISSES = 1 << 16
"""The capacity for holes, and for the rows that a loop may defer."""

FIRST_FOUND, MANY_FOUND = 1 << 16, 1 << 20
"""The initial capacity for new states, and the capacity from which it grows slowly."""

MAX_STEPS = 1 << 22
"""The limit on the steps of one chunk. Only the used part of their buffer takes memory."""

EDGES = 1 << 19
"""The size of the buffer for edges."""

GRAPH_BYTES = 28
"""The memory for an edge during the search for cycles, besides its entry in `OutputArrays.edges`."""

STATE_BYTES = 60
"""The memory for a state during the search for cycles, if the edges are in files."""


@define(eq=False)
class OutputArrays:
    """The hash table, new rows, edges and working memory of one search."""

    wide: bool
    """Whether a state has two fingerprints."""
    graph: bool
    """Whether state numbers and edges are stored."""
    merging: bool
    """Whether states are looked up by their orbits."""
    threads: Threads
    new: int = field(init=False, default=0)
    """The number of states in the next level so far."""
    moved: MovedStates | None = field(init=False, default=None)
    """The first of these states, if they are in files. The others are in `found`."""
    edges: list[NDArray[np.uint32]] = field(init=False, factory=list)
    """The flushed edges."""
    buffered_edges: int = field(init=False, default=0)
    """The number of edges in `_edge_buffer`."""
    table: Table = field(init=False)
    found: Found = field(init=False)
    steps: Steps = field(init=False)
    misses: Misses = field(init=False)
    scratch: Scratch = field(init=False)
    chosen: NDArray[np.int64] = field(init=False)
    _edge_buffer: NDArray[np.uint32] = field(init=False)
    _spare_found: Found = field(init=False)

    def __attrs_post_init__(self) -> None:
        self.table = first_table(wide=self.wide, graph=self.graph, merging=self.merging)
        self.found = self._spare_found = self._found(0, 0, np.uint8)
        self.steps = self._steps(0, 0)
        self.misses = Misses(np.empty((1, MISSES, 4), np.int32), np.empty(MISSES, np.int32))
        self.scratch = _scratch(1, 1, 0, np.uint8)
        self.chosen = np.empty((min(self.threads.count, SHARDS), BLOCK), np.int64)
        self._edge_buffer = np.empty((0, 3), np.uint32)

    def growth_bytes(self, states: int, more: int, findings: int) -> int:
        """An upper bound on the further memory for `more` new states, including the final search for cycles.

        states: the number of states before the next level.
        findings: the number of properties. With a graph, each may store a byte for every state.
        """
        new, found = self.new - self.moved_states + more, self.found
        each = int(found.rows.shape[1]) * int(found.rows.itemsize) + 16 + 8
        larger = new * each if new > len(found.origins) else more * each
        bookkeeping = new * 8 + (self.new + more) * (1 + findings * self.graph)
        states += self.new + more
        return larger + bookkeeping + bytes_to_grow(self.table, states) + self._graph_bytes(states)

    def _graph_bytes(self, states: int) -> int:
        """The memory for the final search for cycles."""
        if self.edges and is_in_file(self.edges[0]):
            return states * STATE_BYTES
        return (sum(map(len, self.edges)) + self.buffered_edges) * GRAPH_BYTES

    def make_table(self, states: int) -> None:
        """Grow the table until this many states fit."""
        self.table = enlarged(self.table, states, self.threads)

    def make_found(self, more: int, columns: Columns) -> None:
        """Make room for `more` new rows, with all columns."""
        used, old = self.new - self.moved_states, self.found
        before, size = old.rows.shape[1], len(old.origins)
        if before == len(columns.slots) and old.rows.dtype == columns.kind and used + more <= size:
            return
        if used + more > size:  # untouched pages are free, but the system may limit overcommit
            size = max(used + more, 8 * size if size < MANY_FOUND else size * 3 // 2, len(self._spare_found.origins))
        new = self._found(max(size, FIRST_FOUND), len(columns.slots), columns.kind)
        new.rows[:used, :before] = old.rows[:used]
        new.rows[:used, before:] = columns.first_values(before)
        new.hashes[:used], new.origins[:used] = old.hashes[:used], old.origins[:used]
        self.found = new

    def take_found(self) -> Found:
        """Hand over the new states, which stay valid until the next call. Raises OSError if writing to files fails."""
        if self.moved is not None:
            self.move_found(self.moved.columns)
            all_moved, self.moved, self.new = self.moved.all(), None, 0
            return all_moved
        new, found = self.new, self.found
        self.new, self.found, self._spare_found = 0, self._spare_found, found
        # If the room grew during the next level, one thread would have to copy what is there.
        if 2 * new > MANY_FOUND and len(self.found.origins) < new * 3 // 2:
            self.found = self._found(2 * new, found.rows.shape[1], found.rows.dtype)
        return Found(found.rows[:new], found.hashes[:new], found.origins[:new])

    @property
    def moved_states(self) -> int:
        """The number of new states that are in files."""
        return 0 if self.moved is None else self.moved.count

    def bytes_to_move(self, columns: Columns) -> int:
        """The disk space that moving the new states to files takes."""
        each = len(columns.slots) * np.dtype(columns.kind).itemsize + 8 * (1 + self.wide) + 8
        again = 0 if self.moved is None else self.moved.bytes_to_widen()
        return (self.new - self.moved_states) * each + again

    def move_found(self, columns: Columns) -> None:
        """Move the new states to files. Raises OSError."""
        if self.new > self.moved_states:
            self.moved = self.moved or MovedStates(columns, 1 + self.wide)
            used, (rows, hashes, origins) = self.new - self.moved_states, self.found
            self.moved.add(Found(rows[:used], hashes[:used], origins[:used]))
        self.found = self._spare_found = self._found(0, 0, np.uint8)

    def make_steps(self, parts: int, rows: int, effects: int, leaves: int) -> None:
        """Make room for the steps from this many rows, each with at most this many effects and leaves."""
        rows = -(-rows // parts) * parts
        if len(self.steps.origins) < rows * effects or len(self.steps.exhausted) < rows * leaves:
            self.steps = self._steps(rows * effects, rows * leaves)

    def make_parts(self, parts: int) -> None:
        """Make room for the holes of this many parts."""
        if parts > len(self.misses.holes):
            self.misses = self.misses._replace(holes=np.empty((parts, MISSES, 4), np.int32))

    def make_scratch(self, parts: int, leaves: int, columns: int, kind: Any) -> None:
        """Make working memory for these numbers of parts, leaves of one row, and columns."""
        old = self.scratch
        fits = len(old.leaves) >= parts and old.leaves.shape[1] >= leaves + GAP_BYTES
        if not fits or old.pair.shape[2] != 2 * columns + GAP_BYTES or old.pair.dtype != kind:
            self.scratch = _scratch(max(parts, len(old.leaves)), leaves, columns, kind)

    def missed(self, rows: int, counts: NDArray[np.int64]) -> tuple[NDArray[np.int32], NDArray[np.int32]]:
        """The holes that a loop over this many rows has found, and the rows that it has deferred."""
        if not counts[:, DEFERRED].any():
            return self.misses.holes[0, :0], self.misses.deferred[:0]
        holes = [own[: count[HOLES]] for own, count in zip(self.misses.holes, counts, strict=False)]
        starts = [rows * part // len(counts) for part in range(len(counts))]
        deferred = [self.misses.deferred[at : at + count[DEFERRED]] for at, count in zip(starts, counts, strict=True)]
        return np.concatenate(holes)[:MISSES], np.concatenate(deferred)

    def exhausted(self, counts: NDArray[np.int64]) -> NDArray[np.int32]:
        """The row and leaf of each instance that needed an id from an exhausted pool, from all parts of a loop."""
        starts = [len(self.steps.exhausted) * part // len(counts) for part in range(len(counts))]
        return np.concatenate(
            [self.steps.exhausted[at : at + count[EXHAUSTIONS]] for at, count in zip(starts, counts, strict=True)]
        )

    def make_edges(self, more: int) -> NDArray[np.uint32]:
        """Return the space for `more` edges."""
        if self.buffered_edges + more > len(self._edge_buffer):
            self.flush_edges()
            self._edge_buffer = np.empty((max(more, EDGES), 3), np.uint32)
        self.buffered_edges += more
        return self._edge_buffer[self.buffered_edges - more : self.buffered_edges]

    def flush_edges(self) -> None:
        """Move the buffered edges to `edges`."""
        if self.buffered_edges:
            self.edges.append(self._edge_buffer[: self.buffered_edges])
            self._edge_buffer, self.buffered_edges = self._edge_buffer[self.buffered_edges :], 0

    def _found(self, size: int, columns: int, kind: Any) -> Found:
        rows, hashes = np.empty((size, columns), kind), np.empty((size, 1 + self.wide), np.uint64)
        return Found(rows, hashes, np.empty((size, 2), np.uint32))

    def _steps(self, steps: int, exhausted: int) -> Steps:
        hashes = np.empty((steps, 1 + self.wide), np.uint64)
        return Steps(
            origins=np.empty((steps, 2), np.int32),
            hashes=hashes,
            keys=np.empty_like(hashes) if self.merging else hashes,
            status=np.empty(steps, np.uint8),
            buckets=np.empty(steps if self.graph else 1, np.int64),
            exhausted=np.empty((exhausted, 2), np.int32),
        )


def counts_of(parts: int) -> NDArray[np.int64]:
    """Zero counts for each part of a loop: see `kernel.HOLES`."""
    return np.zeros((parts, GAP_BYTES // 4), np.int64)


def _scratch(parts: int, leaves: int, columns: int, kind: Any) -> Scratch:
    return Scratch(
        np.empty((parts, leaves + GAP_BYTES, 2), np.int32),
        np.empty((parts, leaves + GAP_BYTES), np.int32),
        np.empty((parts, 1, 2 * columns + GAP_BYTES), kind),
    )
