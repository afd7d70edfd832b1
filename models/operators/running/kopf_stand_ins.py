# pyright: basic, reportArgumentType=false, reportIncompatibleMethodOverride=false
"""Stand-ins for kopf's HTTP session, and for its progress storage, whose records would differ with every retry."""

from collections.abc import Callable, Mapping
from datetime import UTC, datetime, timedelta
from typing import Any

import kopf

from clusterproof.models.operators.api_server import Request, Response
from clusterproof.models.operators.running.sandbox import entered_sandbox
from clusterproof.models.operators.transports.http_libraries import AiohttpResponse
from clusterproof.models.operators.world import BEGINNING
from clusterproof.signatures import signature_of

MAX_RETRIES = 5
"""A handler that takes `retry`, `started` or `runtime` sees them grow up to this retry. Then a day has passed."""

_BEGINNING = datetime.fromtimestamp(BEGINNING, UTC)


class Context:
    """The context and the session of kopf's client, so that its own handling of errors runs."""

    server = "https://kubernetes"
    closed = False

    def __init__(self, send: Callable[[Request], Response]) -> None:
        self.session, self._send = self, send

    async def request(self, *, method: str, url: str, json: Any, headers: Any, **_others: object) -> AiohttpResponse:
        """Send a request to the model."""
        content_type = (headers or {}).get("Content-Type", "application/json")
        return AiohttpResponse(method, url, self._send(Request.of(method.upper(), url, json, content_type, "kopf")))


class TimelessProgress(kopf.MultiProgressStorage):
    """The operator's own storage, with records that repeat if a handler fails in the same way again.

    A record holds how long the handler has been tried, and only whether it sleeps. Retries count only as far as the
    handler can notice them.
    """

    def __init__(self, storage: kopf.ProgressStorage, handlers: Mapping[str, Any], *, is_due: bool) -> None:
        super().__init__([storage])
        self._storage, self._handlers, self._is_due = storage, handlers, is_due

    def fetch(self, *, key: Any, body: Any) -> Any:
        """A record with times relative to now."""
        record: Any = self._storage.fetch(key=key, body=body)
        if record is None:
            return None
        now = _now()
        started = now - (_BEGINNING - _parsed(record["started"]))
        wakes = now + timedelta(hours=1) if record.get("delayed") and not self._is_due else None
        times = {"started": started, "delayed": wakes}  # in kopf's format, or it would store the record again
        record = {**record, **{name: each and _written(each) for name, each in times.items()}}
        return {name: each for name, each in record.items() if each is not None}

    def store(self, *, key: Any, record: Any, body: Any, patch: Any) -> None:
        """Store a record without its absolute times."""
        handler, now = self._handlers.get(key), _now()
        stored: Any = self._storage.fetch(key=key, body=body)
        wakes = _parsed(record["delayed"]) if record["delayed"] else now
        sleeps = wakes > now + timedelta(milliseconds=10)
        retries, tried_for = record["retries"], wakes - _parsed(record["started"])
        if handler is None:  # it has not run now
            tried_for = _BEGINNING - _parsed(stored["started"]) if stored else timedelta()
        elif handler.retries is None and handler.timeout is None:
            if {"retry", "started", "runtime"}.isdisjoint(signature_of(handler.fn).parameters):
                retries, tried_for = min(retries, 1), timedelta()
            elif retries >= MAX_RETRIES:
                retries, tried_for = MAX_RETRIES, timedelta(days=1)
        started = _BEGINNING - timedelta(seconds=round(tried_for.total_seconds()))
        times = {
            "started": started.isoformat(),
            "stopped": None,
            "delayed": _BEGINNING.isoformat() if sleeps else None,
        }
        timeless: Any = {**record, **times, "retries": retries, "message": None}
        self._storage.store(key=key, record=timeless, body=body, patch=patch)


def _parsed(text: str) -> datetime:
    return datetime.fromisoformat(text).replace(tzinfo=UTC)


def _written(time: datetime) -> str:
    return time.replace(tzinfo=UTC).isoformat(timespec="microseconds")


def _now() -> datetime:
    """The time, without counting that as the operator's use of the clock."""
    return datetime.fromtimestamp(entered_sandbox().now + entered_sandbox().slept, UTC)
