"""The availability of a Service over time, in one run of an event."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator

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
