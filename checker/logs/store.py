"""Keeps the events of a log in a temporary file, so that they can be sorted and read again in bounded memory."""

import json
import sqlite3
from collections.abc import Iterable, Iterator
from typing import Any

from clusterproof.checker.logs.events import NOT_LOGGED, Event
from clusterproof.checker.logs.orders import Order, beginning
from clusterproof.data_classes import frozen


class Store:
    """The events, each with its part of the log. Events without a part belong to all parts."""

    def __init__(self, events: Iterable[tuple[str | None, Event]]) -> None:
        self._database = sqlite3.connect("")  # SQLite deletes this file itself
        try:
            self._database.execute("CREATE TABLE events (line INTEGER PRIMARY KEY, part, time, tie, ok, ends, data)")
            self._database.executemany("INSERT INTO events VALUES (?, ?, ?, ?, ?, ?, ?)", map(_row, events))
            self._database.execute("CREATE INDEX parts ON events (part)")
        except BaseException:
            self.close()
            raise

    def close(self) -> None:
        """Delete the file."""
        self._database.close()

    def count(self) -> int:
        """The number of events."""
        return int(self._one("count(*)"))

    def unanswered(self) -> int:
        """The number of calls without an answer."""
        return int(self._one("count(*)", "ok IS NULL"))

    def first_without_time(self) -> int | None:
        """The first line that has no time."""
        line: int | None = self._one("min(line)", "time IS NULL")
        return line

    def has_durations(self) -> bool:
        """Whether some call has a start and an end."""
        return bool(self._one("count(*)", "ends"))

    def parts(self) -> Iterator[str]:
        """The names of the parts, in the order of their first lines."""
        query = "SELECT part FROM events WHERE part IS NOT NULL GROUP BY part ORDER BY min(line)"
        return (json.loads(part) for (part,) in self._database.execute(query))

    def events(self, part: str | None, order: Order) -> Iterable[Event]:
        """The sorted events of a part, which can be read any number of times."""
        return _Events(self._database, part, order == "time")

    def _one(self, what: str, where: str = "1") -> Any:
        return self._database.execute(f"SELECT {what} FROM events WHERE {where}").fetchone()[0]  # noqa: S608  (constants)


def _row(entry: tuple[str | None, Event]) -> tuple[Any, ...]:
    part, event = entry
    result = [] if event.result is NOT_LOGGED else [event.result]
    data = json.dumps([event.action, event.args, result, event.after, event.ok, event.start, event.end, event.process])
    name = None if part is None else json.dumps(part)  # as JSON, because SQLite refuses some texts
    return event.line, name, event.start, beginning(event)[1], event.ok, event.end is not None, data


@frozen
class _Events:
    """The events of one part."""

    database: sqlite3.Connection
    part: str | None
    by_time: bool

    def __iter__(self) -> Iterator[Event]:
        where = "" if self.part is None else "WHERE part = :part OR part IS NULL"
        query = f"SELECT line, data FROM events {where} ORDER BY {'time, tie, ' * self.by_time}line"  # noqa: S608  (constants)
        for line, data in self.database.execute(query, {"part": json.dumps(self.part)}):
            action, args, result, after, ok, start, end, process = json.loads(data)
            given = result[0] if result else NOT_LOGGED
            yield Event(
                line=line, action=action, args=args, result=given, after=after, ok=ok, start=start, end=end,
                process=process,
            )  # fmt: skip
