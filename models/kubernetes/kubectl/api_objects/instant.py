"""One instant of a run: the state, and the steps before it.

A state contains neither ages nor the times at which containers ended; these come from the steps before it.
"""

from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from typing import Any

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.clock import START

TIME_FORMAT = "%Y-%m-%dT%H:%M:%SZ"
MICRO_TIME_FORMAT = "%Y-%m-%dT%H:%M:%S.%fZ"


class Timestamp(str):
    """A time in the API's format. The type distinguishes it from users' strings that look like times."""

    __slots__ = ()

    @classmethod
    def of(cls, moment: datetime) -> Timestamp:
        """The timestamp of a moment, in seconds."""
        return cls(moment.strftime(TIME_FORMAT))

    def with_microseconds(self) -> Timestamp:
        """The form that the API requires in some fields (MicroTime)."""
        return Timestamp(datetime.fromisoformat(self).strftime(MICRO_TIME_FORMAT))


@frozen(kw_only=True)
class PastStep:
    """A step that led to the instant."""

    action: str
    """The name in the form `component.action`."""
    arguments: tuple[str, ...]
    at_seconds: int | None
    """The seconds since the start; None in an untimed run."""
    before: Cluster
    after: Cluster


@frozen(kw_only=True)
class Instant:
    """A state, with its time and the steps that led to it."""

    cluster: Cluster
    at_seconds: int | None = None
    """The seconds since the start; None in an untimed run."""
    past: tuple[PastStep, ...] = ()

    @property
    def now(self) -> datetime:
        """The current time; in an untimed run always its start."""
        return START + timedelta(seconds=self.at_seconds or 0)

    def since(self, holds: Callable[[Cluster], bool]) -> Timestamp | None:
        """The timestamp since which something has been true without interruption; None in an untimed run.

        Something that is true since the start may have been true before.
        """
        if self.at_seconds is None or not holds(self.cluster):
            return None
        begun = 0
        for step in self.past:
            if not holds(step.before) and holds(step.after):
                begun = step.at_seconds or 0
        return timestamp(begun)

    def latest(self, holds: Callable[[Cluster], bool]) -> Timestamp | None:
        """The last moment at which something was true; None in an untimed run."""
        if self.at_seconds is None:
            return None
        return timestamp(self.at_seconds) if holds(self.cluster) else self.since(lambda c: not holds(c))

    def last(self, happens: Callable[[PastStep], bool]) -> Timestamp | None:
        """The timestamp of the last step of a kind; None if there was none, or in an untimed run."""
        times = [step.at_seconds for step in self.past if happens(step)]
        return timestamp(times[-1]) if times and times[-1] is not None else None

    def last_or_start(self, happens: Callable[[PastStep], bool]) -> Timestamp | None:
        """Like `last`, but the start of the run if there was no such step."""
        return self.last(happens) or self.since(lambda _: True)


def as_of_now(answer: Any, instant: Instant) -> Any:
    """An answer in which the instant is now, for clients that calculate ages by themselves, as `kubectl describe`."""
    return _moved(answer, timedelta(seconds=int((datetime.now(UTC) - instant.now).total_seconds())))


def _moved(value: Any, by: timedelta) -> Any:
    if isinstance(value, Timestamp):
        form = MICRO_TIME_FORMAT if "." in value else TIME_FORMAT
        return Timestamp((datetime.fromisoformat(value) + by).strftime(form))
    if isinstance(value, dict):
        return {name: _moved(each, by) for name, each in value.items()}
    return [_moved(each, by) for each in value] if isinstance(value, list) else value


def timestamp(at_seconds: int) -> Timestamp:
    """The timestamp of a second of a run."""
    return Timestamp.of(START + timedelta(seconds=at_seconds))
