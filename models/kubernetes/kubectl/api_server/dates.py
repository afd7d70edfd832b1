"""Dates for clients that calculate ages by themselves: a moment of the run becomes the present."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from typing import Any

from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant, Timestamp


def as_of_now(answer: Any, instant: Instant) -> Any:
    """An answer in which the instant is now, so that `kubectl describe` shows the ages of that moment."""
    return _moved(answer, timedelta(seconds=int((datetime.now(UTC) - instant.now).total_seconds())))


def _moved(value: Any, by: timedelta) -> Any:
    if isinstance(value, Timestamp):
        return value.later(by)
    if isinstance(value, dict):
        return {name: _moved(each, by) for name, each in value.items()}
    if isinstance(value, list):
        return [_moved(each, by) for each in value]
    return value
