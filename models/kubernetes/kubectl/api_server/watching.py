"""Watches: replays the changes from a step on, as if the run continued while the client watches.

Source: https://kubernetes.io/docs/reference/using-api/api-concepts/#efficient-detection-of-changes
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.rest.errors import bad_request
from clusterproof.models.kubernetes.api.rest.selection import Selects
from clusterproof.models.kubernetes.kubectl.api_server.dates import as_of_now
from clusterproof.models.kubernetes.kubectl.api_server.outages import outage
from clusterproof.models.kubernetes.kubectl.api_server.resources import Resource
from clusterproof.models.kubernetes.kubectl.api_server.store import (
    Objects,
    RunStore,
    revised,
    revision_of,
)
from clusterproof.models.kubernetes.kubectl.api_server.tables import table
from clusterproof.models.kubernetes.kubectl.printers.table import ApiObject

STEP_SECONDS, RUN_SECONDS = 1.0, 20.0
"""How long a step is shown, and the longest time for a whole run."""
BOOKMARK_SECONDS = 60.0
INITIAL_EVENTS_END = "k8s.io/initial-events-end"


class EventBatch(NamedTuple):
    """Events to send, and how long to wait after them."""

    events: list[dict[str, Any]]
    wait_seconds: float


@frozen(kw_only=True)
class Watch:
    """A watch of the selected objects of a kind."""

    store: RunStore
    resource: Resource
    selects: Selects
    options: Mapping[str, str]
    """The query parameters."""
    as_table: bool

    def batches(self, step: int) -> Iterator[EventBatch]:
        """The events, without end. Raises StatusError for a wrong resourceVersion.

        Clients that keep a copy of a whole list, such as k9s, stay at the step. All others see how the run goes on.
        """
        revision = self.options.get("resourceVersion") or "0"
        if not (revision.isascii() and revision.isdecimal() and len(revision) < 10):
            raise bad_request(f"invalid resource version: {revision!r}")
        shown: Objects = {}
        if revision != "0" and not self._wants_all:
            step = min(int(revision) - 1, self.store.last)
            shown = self._selected(step)
        goes_on = not self._has_bookmarks or "metadata.name=" in self.options.get("fieldSelector", "")
        return self._played(step, shown, self.store.last if goes_on else step)

    def _played(self, step: int, shown: Objects, last: int) -> Iterator[EventBatch]:
        """The events from a step to the last one. Nothing arrives during an outage; its changes come together later."""
        pause = min(STEP_SECONDS, RUN_SECONDS / max(1, self.store.last))
        end = [self._bookmark(step, {INITIAL_EVENTS_END: "true"})] if self._wants_all else []
        yield EventBatch([*self._changes(step, shown), *end], pause)
        shown = self._selected(step)
        for later in range(step + 1, last + 1):
            events = []
            if outage(self.store.instant(later).cluster) is None:
                events, shown, step = [*self._changes(later, shown)], self._selected(later), later
            yield EventBatch(events, pause)
        while True:
            yield EventBatch([self._bookmark(step, {})] if self._has_bookmarks else [], BOOKMARK_SECONDS)

    @property
    def _has_bookmarks(self) -> bool:
        return self.options.get("allowWatchBookmarks") in ("1", "true")

    @property
    def _wants_all(self) -> bool:
        """Whether the client reads the initial list from the watch, too."""
        return self.options.get("sendInitialEvents") in ("1", "true")

    def _selected(self, step: int) -> Objects:
        return {key: one for key, one in self.store.objects(self.resource, step).items() if self.selects(one)}

    def _changes(self, step: int, shown: Objects) -> Iterator[dict[str, Any]]:
        """The events that bring the client's objects to the state after a step."""
        present = self._selected(step)
        for key, one in shown.items():
            if key not in present:
                yield self._event("DELETED", one, step)
        for key, one in present.items():
            if one != shown.get(key):
                yield self._event("MODIFIED" if key in shown else "ADDED", one, step)

    def _event(self, kind: str, one: ApiObject, step: int) -> dict[str, Any]:
        instant, sent = self.store.instant(step), revised(one, step)
        if self.as_table:
            included = self.options.get("includeObject", "Metadata")
            sent = table(self.resource, [sent], instant, revision_of(step), included)
        return {"type": kind, "object": as_of_now(sent, instant)}

    def _bookmark(self, step: int, annotations: Mapping[str, str]) -> dict[str, Any]:
        """A BOOKMARK event, which tells a client the current resourceVersion."""
        metadata = {"resourceVersion": revision_of(step), "annotations": annotations}
        marker = {"kind": self.resource.kind, "apiVersion": self.resource.api_version, "metadata": metadata}
        return {"type": "BOOKMARK", "object": marker}
