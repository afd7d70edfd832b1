"""Answers the requests of clients such as kubectl in the state after a step.

Source: https://kubernetes.io/docs/reference/using-api/api-concepts/
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property
from typing import Any, NamedTuple
from urllib.parse import unquote

from clusterproof.data_classes import define, frozen
from clusterproof.models.kubernetes.api.rest import errors
from clusterproof.models.kubernetes.api.rest.discovery import discovery_document
from clusterproof.models.kubernetes.api.rest.errors import bad_request
from clusterproof.models.kubernetes.api.rest.selection import Selects, selection_of
from clusterproof.models.kubernetes.kubectl.api_objects.instant import as_of_now
from clusterproof.models.kubernetes.kubectl.api_server.outages import ETCD_UNAVAILABLE, Outage, outage
from clusterproof.models.kubernetes.kubectl.api_server.resources import (
    EVENTS_V1,
    RESOURCES,
    Resource,
    custom_resources,
)
from clusterproof.models.kubernetes.kubectl.api_server.store import (
    Objects,
    RunStore,
    key_of,
    revised,
    revision_of,
)
from clusterproof.models.kubernetes.kubectl.api_server.tables import table
from clusterproof.models.kubernetes.kubectl.printers.table import ApiObject

_DISCOVERY = re.compile(r"/api(/[^/]+)?|/apis(/[^/]+){0,2}")
_PATH = re.compile(
    r"(?P<root>/api/[^/]+|/apis/[^/]+/[^/]+)(/namespaces/(?P<namespace>[^/]+))?/(?P<plural>[^/]+)(/(?P<name>[^/]+))?"
)

STEP_SECONDS, RUN_SECONDS = 1.0, 20.0
"""How long a step is shown, and the longest time for a whole run."""
BOOKMARK_SECONDS = 60.0
INITIAL_EVENTS_END = "k8s.io/initial-events-end"


@frozen(kw_only=True)
class Request:
    """A GET request."""

    path: str
    options: Mapping[str, str]
    """The query parameters."""
    as_table: bool = False
    """Whether the client prefers a Table."""

    @property
    def is_watch(self) -> bool:
        """Whether the request is a watch."""
        return self.options.get("watch") in ("1", "true")


@define(eq=False)
class ApiServer:
    """Serves the steps of a run. Every method takes the number of a step, and raises StatusError."""

    store: RunStore

    @cached_property
    def resources(self) -> Sequence[Resource]:
        """Every kind that it serves."""
        return *RESOURCES, EVENTS_V1, *custom_resources(self.store.instant(0).cluster)

    def answers(self, step: int) -> bool:
        """Whether an API server runs after a step, if there is such a step; without etcd, it answers with errors."""
        return step <= self.store.last and self._outage(step) in (None, Outage.NO_STORE)

    def _outage(self, step: int) -> Outage | None:
        return outage(self.store.instant(step).cluster)

    def get(self, step: int, request: Request) -> Any:
        """The answer to a GET that is not a watch."""
        instant = self.store.instant(step)
        if request.path == "/version":
            major, minor = instant.cluster.scope.kubernetes_version.split(".")[:2]
            return {"major": major, "minor": minor, "gitVersion": f"v{major}.{minor}.0", "platform": "linux/amd64"}
        if _DISCOVERY.fullmatch(request.path):
            return discovery_document(request.path.removeprefix("/"), self.resources)
        resource, name, selects = self._target(step, request)
        objects = [revised(one, step) for one in self.store.objects(resource, step).values() if selects(one)]
        if name and not objects:
            raise errors.not_found(resource.resource, name)
        if request.as_table:
            return as_of_now(table(resource, objects, instant, revision_of(step), request.options), instant)
        if name:
            return as_of_now(objects[0], instant)
        listed = {
            "kind": f"{resource.kind}List",
            "apiVersion": resource.api_version,
            "metadata": {"resourceVersion": revision_of(step)},
            "items": objects,
        }
        return as_of_now(listed, instant)

    def watch(self, step: int, request: Request) -> Iterator[EventBatch]:
        """The answer to a watch: the changes from a step on."""
        resource, _, selects = self._target(step, request)
        return Watch(store=self.store, resource=resource, selects=selects, request=request).batches(step)

    def _target(self, step: int, request: Request) -> tuple[Resource, str, Selects]:
        """The kind and the name, if any, in a request's path, and a predicate for the objects that it asks for.

        Raises StatusError if there is no such kind, or etcd is down.
        """
        found = _PATH.fullmatch(request.path)
        names = {} if found is None else {key: unquote(part or "") for key, part in found.groupdict().items()}
        asked = names.get("root"), names.get("plural")
        resource = next((each for each in self.resources if (each.root, each.plural) == asked), None)
        if resource is None or (resource.namespaced and names["name"] and not names["namespace"]):
            raise errors.no_such_path()
        if self._outage(step) is Outage.NO_STORE:
            raise errors.StatusError(500, "", ETCD_UNAVAILABLE)
        return resource, names["name"], _selection(resource, names["namespace"], names["name"], request.options)


def _selection(resource: Resource, namespace: str, name: str, options: Mapping[str, str]) -> Selects:
    """A predicate for the objects that match both selectors, and a namespace and a name unless these are empty."""
    try:
        selects = selection_of(resource, options.get("labelSelector", ""), options.get("fieldSelector", ""))
    except errors.NotModelledError as error:
        raise errors.bad_request(str(error)) from None
    return lambda one: namespace in ("", key_of(one)[0]) and name in ("", key_of(one)[1]) and selects(one)


# ---------------------------------------------------------------- watches
# A watch replays the changes from a step on, as if the run continued while the client watches.
# Source: https://kubernetes.io/docs/reference/using-api/api-concepts/#efficient-detection-of-changes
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
    request: Request

    def batches(self, step: int) -> Iterator[EventBatch]:
        """The events, without end. Raises StatusError for a wrong resourceVersion.

        Clients that keep a copy of a whole list, such as k9s, stay at the step. All others see how the run goes on.
        """
        revision = self.request.options.get("resourceVersion") or "0"
        if not (revision.isascii() and revision.isdecimal() and len(revision) < 10):
            raise bad_request(f"invalid resource version: {revision!r}")
        shown: Objects = {}
        if revision != "0" and not self._wants_all:
            step = min(int(revision) - 1, self.store.last)
            shown = self._selected(step)
        goes_on = not self._has_bookmarks or "metadata.name=" in self.request.options.get("fieldSelector", "")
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
        return self.request.options.get("allowWatchBookmarks") in ("1", "true")

    @property
    def _wants_all(self) -> bool:
        """Whether the client reads the initial list from the watch, too."""
        return self.request.options.get("sendInitialEvents") in ("1", "true")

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
        if self.request.as_table:
            sent = table(self.resource, [sent], instant, revision_of(step), self.request.options)
        return {"type": kind, "object": as_of_now(sent, instant)}

    def _bookmark(self, step: int, annotations: Mapping[str, str]) -> dict[str, Any]:
        """A BOOKMARK event, which tells a client the current resourceVersion."""
        metadata = {"resourceVersion": revision_of(step), "annotations": annotations}
        marker = {"kind": self.resource.kind, "apiVersion": self.resource.api_version, "metadata": metadata}
        return {"type": "BOOKMARK", "object": marker}
