"""The availability of a Service over time, in one run of an event."""

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence

from clusterproof.checker.k8s.drill.model.outcome import FOREVER
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.components.endpoints import Availability
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import PodId

DOWN = (Availability.NONE_ANSWERED,)
FAILING = (Availability.NONE_ANSWERED, Availability.SOME_FAIL)

SWITCHOVER_SECONDS = 5
"""The time that a leader needs to hand over when it is stopped gracefully."""


@frozen
class Span:
    """An interval, in seconds since the event began."""

    begins: int
    ends: float

    @property
    def seconds(self) -> float:
        """Its length."""
        return self.ends - self.begins


@frozen
class Timeline:
    """Each availability with the second from which it holds. The last one holds forever."""

    changes: tuple[tuple[int, Availability], ...]

    @classmethod
    def of(cls, changes: Iterable[tuple[int, Availability]]) -> Timeline:
        """A timeline in which the last change of each instant counts, so that a gap of 0 seconds is no outage."""
        return cls(tuple(dict(changes).items()))

    @classmethod
    def worst(cls, timelines: Sequence[Timeline]) -> Timeline:
        """The availability of requests that need all of these, so that outages in a row become one."""
        changes = [(seconds, number, value) for number, each in enumerate(timelines) for seconds, value in each.changes]
        current, found = dict[int, Availability](), {0: Availability.ANSWERED}
        for seconds, number, value in sorted(changes, key=lambda each: each[0]):
            current[number] = value
            found[seconds] = next((each for each in FAILING if each in current.values()), Availability.ANSWERED)
        return cls(tuple(found.items()))

    def in_part(self) -> Timeline:
        """The timeline of requests of which only some need this one."""
        return Timeline(tuple((time, Availability.SOME_FAIL if each in DOWN else each) for time, each in self.changes))

    def until(self, seconds: int) -> Timeline:
        """The timeline without the changes after a given second."""
        return Timeline(tuple(change for change in self.changes if change[0] <= seconds))

    def without_start(self, seconds: int) -> Timeline:
        """The timeline without the wait for pods that need some seconds anyway. A longer wait counts in full."""
        wait = next(self.spans(DOWN), None)
        if wait is None or wait.begins > 0 or wait.ends > seconds:
            return self
        return Timeline(((0, Availability.ANSWERED), *(change for change in self.changes if change[0] >= wait.ends)))

    def spans(self, during: Collection[Availability]) -> Iterator[Span]:
        """The intervals in which the availability has one of these values."""
        since = None
        for seconds, value in self.changes:
            if value in during:
                since = seconds if since is None else since
            elif since is not None:
                yield Span(since, seconds)
                since = None
        if since is not None:
            yield Span(since, FOREVER)

    def longest(self, during: Collection[Availability]) -> Span:
        """The first of the longest spans; an empty one if there is none."""
        return max(self.spans(during), key=lambda span: span.seconds, default=Span(0, 0))


ALWAYS_DOWN = Timeline(((0, Availability.NONE_ANSWERED),))


@frozen
class Candidates:
    """The pods that may lead. Any of them may, so each pod that stops is assumed to."""

    answering: frozenset[PodId]
    wanted: frozenset[PodId]
    """The pods that exist and are not being deleted. If one of them stops answering, it had no time to hand over."""


@frozen
class Leader:
    """The candidates of a Service with a leader, and the duration of a failover."""

    candidates: Callable[[Cluster], Candidates]
    failover_seconds: int


def with_failovers(timeline: Timeline, changes: Sequence[tuple[int, Candidates]], seconds: int) -> Timeline:
    """Add a gap to a timeline whenever a leader stops. seconds: the duration of a failover.

    A gap ends early if the same pod is back. During a gap there is no leader to lose. If several pods stop at once, the
    longest gap counts.
    """
    gaps: list[tuple[int, int]] = []
    for number, (now, after) in enumerate(changes[1:], 1):
        ends = []
        for p in changes[number - 1][1].answering - after.answering:
            back = next((time for time, later in changes[number:] if p in later.answering), FOREVER)
            ends.append(int(min(back, now + (seconds if p in after.wanted else SWITCHOVER_SECONDS))))
        if ends and (not gaps or gaps[-1][1] < now):
            gaps.append((now, max(ends)))
    times = sorted({time for time, _ in timeline.changes} | {time for gap in gaps for time in gap})

    def at(time: int) -> Availability:
        if any(begins <= time < ends for begins, ends in gaps):
            return Availability.NONE_ANSWERED
        return timeline.until(time).changes[-1][1]

    return Timeline.of((time, at(time)) for time in times)
