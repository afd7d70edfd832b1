"""Reads the parts of a status that all kinds share: times and conditions. A damaged part only gets a warning."""

from collections.abc import Callable
from datetime import UTC, datetime
from functools import partial

from attrs import Factory

from clusterproof.data_classes import define, frozen
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.fields import Fields

UNSET = "0001-01-01T00:00:00Z"
"""The zero value of a time in Go."""


@frozen(kw_only=True)
class Condition:
    """An item of status.conditions."""

    status: str
    reason: str
    message: str
    since: int | None

    @property
    def holds(self) -> bool:
        """Whether its status is True, and neither False nor Unknown."""
        return self.status == "True"


def parse_time(text: str) -> int:
    """The seconds since 1970 of a date or a time in RFC 3339; without a zone, in UTC. Raises ValueError.

    >>> parse_time("1970-01-02"), parse_time("1970-01-01T01:00:30+01:00")
    (86400, 30)
    """
    time = datetime.fromisoformat(text)
    if not 1970 <= time.year < 9999:
        raise ValueError(text)
    return int((time if time.tzinfo else time.replace(tzinfo=UTC)).timestamp())


@define
class StatusFields:
    """Reads fields of statuses, and remembers the damaged ones and the latest time."""

    damaged: list[ManifestError] = Factory(list)
    latest_time: int | None = None

    def attempt[T](self, read: Callable[[], T], default: T) -> T:
        """The result of a function; the default if a field is damaged."""
        try:
            return read()
        except ManifestError as error:
            self.damaged.append(error)
            return default

    def each[T](self, fields: Fields, name: str, read: Callable[[Fields], T]) -> list[T]:
        """The results of a function for the items of a list that are not damaged."""
        items: tuple[Fields, ...] = self.attempt(partial(fields.items, name), ())
        found = (self.attempt(partial(read, item), None) for item in items)
        return [each for each in found if each is not None]

    def date(self, fields: Fields, name: str) -> int | None:
        """A time that may lie in the future."""

        def read() -> int | None:
            text = fields.text(name, "")
            try:
                return None if text in ("", UNSET) else parse_time(text)
            except ValueError:
                fields.fail(name, "must be a time such as 2026-01-31T12:00:00Z")

        return self.attempt(read, None)

    def time(self, fields: Fields, name: str) -> int | None:
        """The time of something that has happened."""
        found = self.date(fields, name)
        if found is not None:
            self.latest_time = max(found, self.latest_time or found)
        return found

    def conditions(self, status: Fields) -> dict[str, Condition]:
        """The conditions by their type."""
        return dict(self.each(status, "conditions", self._condition))

    def _condition(self, fields: Fields) -> tuple[str, Condition]:
        self.time(fields, "lastHeartbeatTime")
        return fields.text("type", ""), Condition(
            status=fields.choice("status", ("True", "False", "Unknown"), "Unknown"),
            reason=fields.text("reason", ""),
            message=fields.text("message", ""),
            since=self.time(fields, "lastTransitionTime"),
        )
