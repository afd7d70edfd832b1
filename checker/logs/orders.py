"""The partial order of a log's events, which decides which events may come next.

Each event is an interval in the order, and comes after all events that end before it begins. Events are read lazily,
and are freed with the last position that refers to them.
"""

import math
from collections.abc import Iterable, Iterator, Sequence
from typing import Literal, NamedTuple

from clusterproof.checker.logs.events import Event

Order = Literal["position", "time", "process"]
Moment = tuple[float, float]
NEVER: Moment = (math.inf, math.inf)


def beginning(event: Event) -> Moment:
    """The start of an event in the order by time. Calls with equal times overlap; instants do not."""
    return -math.inf if event.start is None else event.start, event.line if event.end is None else 0


class Entry:
    """An event in a lazy linked list that is sorted by `begins`. A call without an answer never ends."""

    __slots__ = ("_following", "_rest", "begins", "by_time", "ends", "event", "known_latest", "unlinked")

    def __init__(self, event: Event, rest: Iterator[Event] | None, *, by_time: bool) -> None:
        self.event, self.by_time = event, by_time
        self.begins: Moment = beginning(event) if by_time else (0, event.line)
        self.ends = (event.end, math.inf) if by_time and event.end is not None else self.begins
        if event.ok is None or (by_time and event.start is None and event.end is None):
            self.ends = NEVER
        self.unlinked = Entry(event, None, by_time=by_time) if event.ok is None and rest is not None else None
        """For a call without an answer, an unlinked copy. The entry itself would keep the rest of the log alive."""
        self._rest = rest
        self._following: Entry | None = None
        self.known_latest = math.inf if by_time and self.ends == NEVER else None

    @property
    def following(self) -> Entry | None:
        """The next entry of the stream."""
        if self._rest is not None:
            self._following, self._rest = _first(self._rest, by_time=self.by_time), None
        return self._following

    @property
    def latest(self) -> float:
        """The time by which the event has happened: its own, or else that of the next answered call with a time."""
        passed: list[Entry] = []
        entry: Entry | None = self
        while entry is not None and entry.known_latest is None:
            event = entry.event
            time = event.start if event.end is None else event.end
            if time is not None and event.ok is not None:
                entry.known_latest = time
                break
            passed.append(entry)
            entry = entry.following
        latest = math.inf if entry is None or entry.known_latest is None else entry.known_latest
        for each in passed:
            each.known_latest = latest
        return latest


def _first(events: Iterator[Event], *, by_time: bool) -> Entry | None:
    event = next(events, None)
    return None if event is None else Entry(event, events, by_time=by_time)


class Position(NamedTuple):
    """The events of a log that are not explained yet."""

    calls: tuple[Entry, ...]
    """The answered calls that may come next, sorted by their ends."""
    unanswered: tuple[Entry, ...]
    """The calls without an answer that have begun and may still happen."""
    unread: tuple[Entry | None, ...]
    """For each stream, the first entry that cannot come yet."""

    def holds_back(self, entry: Entry) -> bool:
        """Whether an earlier call of the same process has to happen first. Calls that only touch do not overlap."""
        event = entry.event
        if not entry.by_time or event.process is None or event.start is None:
            return False
        own = (_span(each.event) for each in self.calls if each.event.process == event.process)
        return any(span < _span(event) and span[1] <= event.start for span in own)

    def after(self, entry: Entry) -> Position:
        """The position after one of the entries has happened."""
        if entry.event.ok is None:
            return self._replace(unanswered=tuple(each for each in self.unanswered if each is not entry))
        return _filled([each for each in self.calls if each is not entry], self.unanswered, self.unread)


def first_position(events: Iterable[Event], order: Order) -> Position:
    """The position before all events. For the order by time they are sorted by `beginning`."""
    streams: Sequence[Iterator[Event]] = [iter(events)]
    if order == "process":
        streams = [_of_process(events, name) for name in dict.fromkeys(event.process for event in events)]
    return _filled([], (), [_first(stream, by_time=order == "time") for stream in streams])


def _of_process(events: Iterable[Event], name: str | None) -> Iterator[Event]:
    return (event for event in events if event.process == name)


def _filled(calls: list[Entry], unanswered: tuple[Entry, ...], unread: Sequence[Entry | None]) -> Position:
    """Add the entries that begin before any call of their stream ends."""
    rest = list(unread)
    for stream, entry in enumerate(unread):
        own = (each for each in calls if len(rest) == 1 or (entry and each.event.process == entry.event.process))
        limit = min((each.ends for each in own), default=NEVER)
        while (first := rest[stream]) is not None and first.begins <= limit:
            if first.unlinked is not None:
                unanswered = tuple(sorted((*unanswered, first.unlinked), key=_by_end))
            else:
                calls.append(first)
                limit = min(limit, first.ends)
            rest[stream] = first.following
    return Position(tuple(sorted(calls, key=_by_end)), unanswered, tuple(rest))


def _span(event: Event) -> tuple[float, float, int]:
    start = -math.inf if event.start is None else event.start
    end = event.start if event.end is None and event.ok is not None else event.end
    return start, math.inf if end is None else end, event.line


def _by_end(entry: Entry) -> tuple[Moment, int]:
    return entry.ends, entry.event.line
