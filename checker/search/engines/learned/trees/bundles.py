"""Walks many trees at once: if several read the same column next, it is read only once.

In most states, most instances of a large system are disabled by the first value that they read. So the nodes that read
the same column are bundled. For each value, a bundle lists the trees to continue with, except the disabled ones.
"""

from collections import deque
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

import numpy as np
from attrs import field
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.trees.effects import DISABLED
from clusterproof.checker.search.engines.learned.trees.forest import COLUMN_BITS, COLUMN_MASK, Forest
from clusterproof.data_classes import define

DISABLED_LEAF = -2 - DISABLED
"""The child that stands for a disabled instance."""

MAX_BUNDLES = 4096
"""The limit on bundles. Deeper nodes are walked one tree at a time."""

MIN_ROWS = 4096
"""Walking all trees for this many rows takes about as long as bundling them."""

REBUNDLE_RATIO = 4
"""Bundles are rebuilt once the forest has grown by more than a quarter."""


class BundleArrays(NamedTuple):
    """Bundles for compiled code."""

    array: NDArray[np.int32]
    """See `Bundles`."""
    first: int
    """The first of the bundled roots."""
    end: int
    """The root after the last one."""


Walk = tuple[int, int, int]
"""An unfinished walk: the root, the position in `Forest.nodes` at which it continues, and the child there."""


@define(eq=False)
class Bundles:
    """The trees of the roots from `first` to before `end`, as lists and bundles in one array.

    The list at position p has array[p] trees and array[p + 1] bundles. First comes a pair for each tree: its root, and
    the position in `Forest.nodes` at which its walk continues, or -1 for the root itself. Then come the positions of
    the bundles.
    The bundle at position p reads column array[p], and continues with the list at array[p + 1 + value] unless that is
    0. A walk begins with the list at 0.

    Children are looked up in the forest during the walk, so paths that were learned later are found, though not
    bundled. Only a new layout of the forest invalidates the bundles.
    """

    forest: Forest
    first: int
    end: int
    _array: NDArray[np.int32] = field(init=False)
    _layout: int = field(init=False, default=-1)
    _segments: int = field(init=False, default=0)
    _rows: int = field(init=False, default=0)

    def arrays(self, rows: int) -> BundleArrays:
        """Return the bundles for a walk over this many rows.

        They are rebuilt if much was learned, unless walking has taken less time than bundling would.
        """
        self._rows += rows
        layout, segments = self.forest.layout, len(self.forest.segments)
        if layout != self._layout:
            self._layout, self._segments = layout, 0
            self._array = np.array(self._build(0), np.int32)
        if self._rows >= MIN_ROWS and segments - self._segments > self._segments // REBUNDLE_RATIO:
            self._rows, self._segments = 0, segments
            self._array = np.array(self._build(MAX_BUNDLES), np.int32)
        return BundleArrays(self._array, self.first, self.end)

    def _build(self, max_bundles: int) -> list[int]:
        """Build the array breadth-first, with about `max_bundles` bundles at most."""
        nodes_data, roots = self.forest.nodes.data, self.forest.roots.tolist()
        array: list[int] = []
        all_walks = [(root, -1, roots[root]) for root in range(self.first, self.end) if roots[root] != DISABLED_LEAF]
        pending, bundles = deque([(-1, all_walks)]), 0
        while pending:
            referrer, walks = pending.popleft()
            if referrer >= 0:
                array[referrer] = len(array)
            alone, bundled = _by_column(walks) if bundles < max_bundles else (walks, [])
            bundles += len(bundled)
            array += len(alone), len(bundled)
            for root, node, _ in alone:
                array += root, node
            positions = len(array)
            array += [0] * len(bundled)
            for position, (column, members) in enumerate(bundled, positions):
                array[position] = len(array)
                pending.extend(self._after(nodes_data, column, members, len(array) + 1))
                array += [column] + [0] * self.forest.columns.capacity[column]
        return array

    def _after(
        self, nodes_data: Sequence[int], column: int, members: list[Walk], first: int
    ) -> Iterator[tuple[int, list[Walk]]]:
        """For each value of a column: the position of the pointer to its list, and the walks that continue."""
        nodes = [(root, node >> COLUMN_BITS) for root, _, node in members]
        for value in range(self.forest.columns.capacity[column]):
            left = [
                (root, at + value, child) for root, at in nodes if (child := nodes_data[at + value]) != DISABLED_LEAF
            ]
            if left:
                yield first + value, left


def _by_column(walks: Iterable[Walk]) -> tuple[list[Walk], list[tuple[int, list[Walk]]]]:
    """Divide walks into single ones, and groups that read the same column next."""
    alone: list[Walk] = []
    reading: dict[int, list[Walk]] = {}
    for walk in walks:
        if walk[2] >= 0:
            reading.setdefault(walk[2] & COLUMN_MASK, []).append(walk)
        else:
            alone.append(walk)
    alone += (members[0] for members in reading.values() if len(members) == 1)
    return alone, [(column, members) for column, members in reading.items() if len(members) > 1]
