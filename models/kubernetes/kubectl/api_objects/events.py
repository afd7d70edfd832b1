"""Events, derived from the steps before an instant.

The model does not store them, so a run that begins with a deployed cluster has no earlier ones.
"""

from collections.abc import Iterator
from typing import Any

from clusterproof.models.kubernetes.components import apiserver
from clusterproof.models.kubernetes.kubectl.api_objects.event_recorders import RECORDERS, Event
from clusterproof.models.kubernetes.kubectl.api_objects.fields import given
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant, timestamp
from clusterproof.models.kubernetes.kubectl.api_objects.metadata import API_VERSIONS, synthetic_uid, typed


def events(instant: Instant) -> Iterator[dict[str, Any]]:
    """Every event since the start of the run, with equal ones combined, the latest at the end.

    Reports are lost while the API server is down.
    """
    seen: dict[Event, list[int | None]] = {}
    numbers: dict[Event, int] = {}
    for step in instant.past:
        recorder = RECORDERS.get(step.action)
        if recorder is not None and apiserver.is_serving(step.after):
            for event in recorder(step):
                numbers.setdefault(event, len(numbers) + 1)
                times = seen.pop(event, [])
                seen[event] = [*times, step.at_seconds]
    for event, times in seen.items():
        yield _event(event, times, numbers[event])


def _event(event: Event, times: list[int | None], number: int) -> dict[str, Any]:
    first, last = (None if at is None else timestamp(at) for at in (times[0], times[-1]))
    return typed(
        "Event",
        metadata=given(
            name=f"{event.name}.{number:016x}", namespace=event.namespace or "default", creationTimestamp=first
        ),
        involvedObject=given(
            apiVersion=API_VERSIONS[event.kind],
            kind=event.kind,
            name=event.name,
            namespace=event.namespace,
            uid=synthetic_uid(event.kind, event.namespace, event.name),
        ),
        type="Warning" if event.warning else "Normal",
        reason=event.reason,
        message=event.message,
        source=given(component=event.component, host=event.host),
        firstTimestamp=first,
        lastTimestamp=last,
        count=len(times),
    )


def events_v1(instant: Instant) -> Iterator[dict[str, Any]]:
    """The same events as objects of events.k8s.io/v1. Source: pkg/apis/events/v1/conversion.go"""
    for event in events(instant):
        yield given(
            apiVersion="events.k8s.io/v1",
            kind="Event",
            metadata=event["metadata"],
            regarding=event["involvedObject"],
            type=event["type"],
            reason=event["reason"],
            note=event["message"],
            deprecatedSource=event["source"],
            deprecatedFirstTimestamp=event.get("firstTimestamp"),
            deprecatedLastTimestamp=event.get("lastTimestamp"),
            deprecatedCount=event["count"],
        )
