"""Decision trees in one array of integers: they map the values that a function reads to its result.

A tree belongs to one instance. An inner node names the column that the function reads next, and has a child for each
value. A leaf stands for a result. A *hole* is a combination of values that has not occurred yet. Branches join after a
fold (see spec/runtime/folds.py), so a tree may be a directed acyclic graph.

A function that reads many slots has thousands of paths, which differ in few values. So each path is divided into
segments, and each segment is stored once. A path then costs only its new segments, also when the trees are rebuilt.
"""

from collections.abc import Container, Iterator, Sequence
from typing import NamedTuple

import numpy as np
from attrs import field
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.trees.columns import Columns
from clusterproof.data_classes import define
from clusterproof.errors import ImpureError, impure
from clusterproof.runtime.folds import BEGIN, Folds, Join

HOLE = -1
"""An unknown child. Leaf n is stored as -2 - n, and an inner node as its position and its column."""

COLUMN_BITS = 20
"""An inner node is stored as `position << COLUMN_BITS | column`."""

COLUMN_MASK = (1 << COLUMN_BITS) - 1

DIRECT = -(2**31)
"""The root of the n-th abandoned tree is DIRECT + n. Its leaves come from pieces: see `learning/cuts.py`."""

MAX_CHILDREN = 1 << 10
"""A node has room for every value of its column. A tree that needs a wider node has to be abandoned."""

MAX_SEGMENT = 8
"""The limit on slots in a segment. Short segments let paths share their beginnings."""


class Segment(NamedTuple):
    """A part of a path through a tree. It leads from one numbered *point* to another point or to a leaf."""

    root: int
    start: int
    """The point at which it begins. The first points are the roots."""
    slots: tuple[int, ...]
    """The slots that were read, in order. Those of the state after a step are shifted by the length of a row."""
    values: str
    """The character in each of these slots."""
    then: Join | int | None
    """Its end: a Join, an encoded leaf, or None for a point to which no other segment leads."""


@define(eq=False)
class Forest:
    """A tree for each root, all in one array."""

    columns: Columns
    """Slots without a column are constant, and get no nodes."""
    names: Sequence[str]
    """The name of each root's function, for messages."""
    max_children: float = MAX_CHILDREN
    too_wide: set[int] = field(init=False, factory=set)
    """The roots that read a column with more values. They learn nothing, so their holes stay."""
    nodes: NDArray[np.int64] = field(init=False)
    """An inner node at position p has its child for value v at p + v: HOLE, a leaf, or an inner node."""
    roots: NDArray[np.int64] = field(init=False)
    """The top of each tree, encoded like a child."""
    paths: list[int] = field(init=False)
    """The number of paths that were learned for each root."""
    segments: dict[Segment, int] = field(init=False, factory=dict)
    """All learned segments in order, each with the point or encoded leaf at its end."""
    direct: list[int] = field(init=False, factory=list)
    """The roots whose trees were abandoned."""
    layout: int = field(init=False, default=0)
    """Counts the changes that invalidate positions in `nodes`."""
    _points: int = field(init=False)
    _joined: dict[tuple[int, Join], int] = field(init=False, factory=dict)
    """The point for the beginning of a fold and a result so far."""
    _positions: dict[int, int] = field(init=False)
    """The position in `nodes` of each point."""
    _used: int = field(init=False, default=0)
    _node_view: memoryview = field(init=False)
    _column_of: list[int] = field(init=False)
    _widths: list[float] = field(init=False)

    def __attrs_post_init__(self) -> None:
        self._points = len(self.names)
        self.paths = [0] * len(self.names)
        self.roots = np.full(len(self.names), HOLE, np.int64)
        self._clear()

    def _clear(self) -> None:
        """Empty the arrays, but keep the segments."""
        self.roots[:] = HOLE
        self.roots[self.direct] = DIRECT + np.arange(len(self.direct))
        self.nodes = np.full(4096, HOLE, np.int64)
        self._node_view = memoryview(self.nodes)
        self._used = 0
        self._positions = {}
        before, columns = self.columns.column_of, len(self.columns.slots)
        self._column_of = [*before, *(column if column < 0 else columns + column for column in before)]
        self._widths = self._present_widths()
        self.layout += 1

    def _present_widths(self) -> list[float]:
        return [min(capacity, self.max_children + 1) for capacity in self.columns.capacity]

    def add(self, root: int, row: str, reads: tuple[int, ...], folds: Folds | None, leaf: int) -> None:
        """Learn the path of one evaluation. For a step, `row` is two rows side by side.

        Raises ImpureError if the path contradicts an earlier one.
        """
        self.paths[root] += 1
        if folds is None and len(reads) <= MAX_SEGMENT:
            self._end_of(Segment(root, root, reads, "".join([row[slot] for slot in reads]), -2 - leaf), root)
            return
        point = begin = root
        for slots, join in _segments(reads, folds):
            point = self._end_of(Segment(root, point, slots, "".join([row[slot] for slot in slots]), join), begin)
            if join == BEGIN:
                begin = point
        self._end_of(Segment(root, point, (), "", -2 - leaf), begin)

    def _end_of(self, segment: Segment, begin: int) -> int:
        """Return the end of a segment, and learn the segment if it is new. `begin` is the start of its fold."""
        end = self.segments.get(segment)
        if end is None:
            then = segment.then
            if isinstance(then, int):
                end = then
            else:
                self._points += 1
                end = self._points
                if then is not None and then != BEGIN:
                    end = self._joined.setdefault((begin, then), end)
            self._insert(segment, end)
            self.segments[segment] = end
        return end

    def follow_columns(self) -> None:
        """Rebuild the trees if columns were added or enlarged, unless those were too wide already."""
        if self._widths != self._present_widths():
            self._rebuild()

    def _rebuild(self) -> None:
        self._clear()
        for segment, end in self.segments.items():
            self._insert(segment, end)

    def abandon(self, root: int) -> None:
        """Stop using the tree of a root. Its nodes go with the next rebuild."""
        self.roots[root] = DIRECT + len(self.direct)
        self.direct.append(root)
        self.segments = {segment: end for segment, end in self.segments.items() if segment.root != root}
        self.layout += 1

    def forget(self, roots: Container[int]) -> None:
        """Drop the learned paths of some roots."""
        self.paths = [0 if root in roots else paths for root, paths in enumerate(self.paths)]
        self.segments = {segment: end for segment, end in self.segments.items() if segment.root not in roots}
        self._rebuild()

    def _insert(self, segment: Segment, end: int) -> None:
        """Walk down from the start of a stretch, adding the nodes that are missing."""
        if segment.root in self.too_wide or segment.root in self.direct:
            return
        position = -1 - segment.root if segment.start == segment.root else self._positions[segment.start]
        child = self._child(position)
        for slot, character in zip(segment.slots, segment.values, strict=True):
            column = self._column_of[slot]
            if column < 0:
                continue
            if child == HOLE and self._widths[column % len(self._widths)] > self.max_children:
                self.too_wide.add(segment.root)
                return
            if child == HOLE:
                child = self._new_node(column)
                self._set(position, child)
            elif child < HOLE or child & COLUMN_MASK != column:
                raise self._impure(segment.root)
            position = (child >> COLUMN_BITS) + ord(character)
            child = self._node_view[position]
        if end >= 0:  # all paths to a point share the child of the first one
            first = self._positions.setdefault(end, position)
            if first == position:
                return
            end = self._child(first)
        if child == HOLE:
            self._set(position, end)
        elif child != end:
            raise self._impure(segment.root)

    def _child(self, position: int) -> int:
        """The child at a position; the position of a root is -1 - root."""
        return int(self.roots[-1 - position]) if position < 0 else self._node_view[position]

    def _set(self, position: int, child: int) -> None:
        if position < 0:
            self.roots[-1 - position] = child
        else:
            self._node_view[position] = child

    def _new_node(self, column: int) -> int:
        start, capacity = self._used, self.columns.capacity
        self._used += capacity[column % len(capacity)]
        if self._used > len(self.nodes):
            larger = np.full(max(2 * len(self.nodes), self._used), HOLE, np.int64)
            larger[:start] = self.nodes[:start]
            self.nodes = larger
            self._node_view = memoryview(larger)
        return start << COLUMN_BITS | column

    def _impure(self, root: int) -> ImpureError:
        return impure(self.names[root], "read something else in an equal state")


def _segments(reads: tuple[int, ...], folds: Folds | None) -> Iterator[tuple[tuple[int, ...], Join | None]]:
    """Divide the reads of an evaluation into segments, each with the join at its end."""
    for slots, join in ((reads, None),) if folds is None else folds.trail():
        last = (len(slots) - 1) // MAX_SEGMENT * MAX_SEGMENT
        for start in range(0, last, MAX_SEGMENT):
            yield slots[start : start + MAX_SEGMENT], None
        yield slots[last:], join
