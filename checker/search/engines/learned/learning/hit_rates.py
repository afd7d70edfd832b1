"""Pauses the learning of a property whose tree has a low hit rate, and resumes it if the rate would be high.

If a property reads new values in nearly every state, as a sum of all accounts does, no path of its tree is used twice,
and adding a path takes longer than the call. Only counts decide, so the decision is the same on every machine.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence

from attrs import Factory

from clusterproof.checker.search.shared.memo import Projection
from clusterproof.data_classes import define

WINDOW = 2048
"""The number of states over which a hit rate is measured."""

STOP_ABOVE, RESUME_BELOW = 0.95, 0.5
"""The miss rates at which learning stops and resumes."""

MAX_REMEMBERED = 1 << 20


@define(eq=False)
class _Paused:
    """A property that is called directly."""

    reads: Projection = Factory(Projection)
    hashes: set[int] = Factory(set)
    """The hashes of the combinations of values that it has read."""
    new: int = 0
    """The number of new combinations in this window."""


@define(eq=False)
class HitRates:
    """The hit rates of state properties, by root. The learning of each is paused at most once."""

    _states: int = 0
    _paths: Sequence[int] = ()
    _paused: dict[int, _Paused] = Factory(dict)
    _resumed: set[int] = Factory(set)

    def pause(self, root: int, slots: Collection[int]) -> None:
        """Record that a property, which has read these slots, is called directly from now on."""
        self._paused[root] = _Paused()
        self._paused[root].reads.widen(slots)

    def count_calls(self, root: int, rows: Sequence[str]) -> None:
        """Count the direct calls that a tree could not have answered."""
        if (paused := self._paused.get(root)) is not None:
            if len(paused.hashes) > MAX_REMEMBERED:
                paused.hashes.clear()
            before = len(paused.hashes)
            paused.hashes.update(map(hash, map(paused.reads.of, rows)))
            paused.new += len(paused.hashes) - before

    def changes(self, states: int, paths: Sequence[int]) -> Iterator[tuple[int, bool]]:
        """Count more states, and yield each root whose learning should stop (False) or resume (True).

        paths: the number of paths that each tree has learned so far.
        """
        self._states += states
        if self._states < WINDOW:
            return
        window, before = self._states, self._paths or [0] * len(paths)
        self._states, self._paths = 0, paths
        for root, (now, earlier) in enumerate(zip(paths, before, strict=True)):
            if root not in self._paused:
                if now - earlier > STOP_ABOVE * window and root not in self._resumed:
                    yield root, False
            elif self._paused[root].new < RESUME_BELOW * window:
                del self._paused[root]
                self._resumed.add(root)
                yield root, True
            else:
                self._paused[root].new = 0
