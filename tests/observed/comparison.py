"""Compares the ways in which the model's cluster may go with what a real control plane did."""

from collections.abc import Iterator
from itertools import pairwise

from attrs import define, field
from observed.model import courses
from observed.recording import Counts, Recording

TOLERANCE = 10.0
"""Seconds by which the times may differ: kubelets, controllers and kubectl look again only from time to time."""
DRIFT = 0.05
"""By how much more they may differ for each second since the beginning."""
MOMENT = 7
"""Seconds that a number may last in only one of two courses.

In the model containers stop at once, and kubectl does not wait for 5 seconds before it repeats a refused eviction.
"""

Changes = list[tuple[int, Counts]]
"""From when on there is how much."""


def nearest(recording: Recording) -> tuple[Changes, int]:
    """Return the model's course that agrees with the recorded one for longest, and until when."""
    end = recording.seconds
    seen = _Timeline(recording.seen, end)
    best: tuple[Changes, int] = ([], -1)
    for changes in courses(recording):
        whole = _Timeline([each for each in changes if each[0] < end], end)
        agreed = min(seen.agrees_with(whole), whole.agrees_with(seen))
        if agreed > best[1]:
            best = changes, agreed
        if agreed == end:
            break
    return best


@define(eq=False)
class _Timeline:
    """A course until its end."""

    changes: Changes
    end: int
    _near: dict[tuple[int, int], set[int]] = field(init=False, factory=dict)
    """For each number of each kind the seconds at which there nearly are as many."""

    def __attrs_post_init__(self) -> None:
        for kind, count, begin, until in self._runs():
            first, last = begin - TOLERANCE - begin * DRIFT, until + TOLERANCE + until * DRIFT
            self._near.setdefault((kind, count), set()).update(range(int(first), int(last) + 1))

    def _runs(self) -> Iterator[tuple[int, int, int, int]]:
        """From when until when each number stays the same."""
        for kind in range(len(self.changes[0][1])):
            changes = [(begin, found[kind]) for begin, found in self.changes]
            changes = [each for n, each in enumerate(changes) if n == 0 or each[1] != changes[n - 1][1]]
            for (begin, count), (until, _) in pairwise([*changes, (self.end, 0)]):
                yield kind, count, begin, until

    def has(self, kind: int, count: int, begin: int, until: int) -> int:
        """Until when there nearly are as many as in another course, which may differ for a moment."""
        near = self._near.get((kind, count), set())
        differs = (second for second in range(begin, until) if second not in near)
        return until if until - begin <= MOMENT else next(differs, until)

    def agrees_with(self, other: _Timeline) -> int:
        """Until when there nearly is everything that another course has."""
        runs = list(other._runs())
        return min((found for run in runs if (found := self.has(*run)) < run[-1]), default=self.end)
