"""The availability of a Service over time, in one run of an event."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence

from clusterproof.checker.drill.model.outcome import FOREVER
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.components.endpoints import Availability

DOWN = (Availability.NONE_ANSWERED,)
FAILING = (Availability.NONE_ANSWERED, Availability.SOME_FAIL)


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
    """Each availability with the second from which it holds. The last one holds for ever."""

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
