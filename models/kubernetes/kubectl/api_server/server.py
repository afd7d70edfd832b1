"""Answers the requests of clients such as kubectl in the state after a step.

Source: https://kubernetes.io/docs/reference/using-api/api-concepts/
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property
from typing import Any
from urllib.parse import unquote

from clusterproof.data_classes import define, frozen
from clusterproof.models.kubernetes.api.rest import errors
from clusterproof.models.kubernetes.api.rest.discovery import discovery_document
from clusterproof.models.kubernetes.api.rest.selection import Selects, selection_of
from clusterproof.models.kubernetes.kubectl.api_server.dates import as_of_now
from clusterproof.models.kubernetes.kubectl.api_server.outages import ETCD_UNAVAILABLE, Outage, outage
from clusterproof.models.kubernetes.kubectl.api_server.resources import (
    EVENTS_V1,
    RESOURCES,
    Resource,
    custom_resources,
)
from clusterproof.models.kubernetes.kubectl.api_server.store import RunStore, revised, revision_of
from clusterproof.models.kubernetes.kubectl.api_server.tables import table
from clusterproof.models.kubernetes.kubectl.api_server.watching import EventBatch, Watch
from clusterproof.models.kubernetes.kubectl.printers.table import ApiObject

_DISCOVERY = re.compile(r"/api(/[^/]+)?|/apis(/[^/]+){0,2}")
_PATH = re.compile(
    r"(?P<root>/api/[^/]+|/apis/[^/]+/[^/]+)(/namespaces/(?P<namespace>[^/]+))?/(?P<plural>[^/]+)(/(?P<name>[^/]+))?"
)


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


@frozen(kw_only=True)
class _PathTarget:
    """The objects that a path names: a kind, optionally with a namespace and a name."""

    resource: Resource
    namespace: str | None
    name: str

    def has(self, one: ApiObject) -> bool:
        metadata = one["metadata"]
        return self.namespace in (None, metadata.get("namespace")) and self.name in ("", metadata["name"])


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
        target = self._target(step, request.path)
        resource, selects = target.resource, _selection(target, request.options)
        objects = [revised(one, step) for one in self.store.objects(resource, step).values() if selects(one)]
        if target.name and not objects:
            raise errors.not_found(resource.resource, target.name)
        if request.as_table:
            included = request.options.get("includeObject", "Metadata")
            return as_of_now(table(resource, objects, instant, revision_of(step), included), instant)
        if target.name:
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
        target = self._target(step, request.path)
        watching = Watch(
            store=self.store,
            resource=target.resource,
            selects=_selection(target, request.options),
            options=request.options,
            as_table=request.as_table,
        )
        return watching.batches(step)

    def _target(self, step: int, path: str) -> _PathTarget:
        """The objects that a path names. Raises StatusError if there is no such kind, or etcd is down."""
        found = _PATH.fullmatch(path)
        names = {} if found is None else {key: unquote(part or "") for key, part in found.groupdict().items()}
        resource = next((each for each in self.resources if (each.root, each.plural) == _kind_at(names)), None)
        if resource is None or (resource.namespaced and names["name"] and not names["namespace"]):
            raise errors.no_such_path()
        if self._outage(step) is Outage.NO_STORE:
            raise errors.StatusError(500, "", ETCD_UNAVAILABLE)
        return _PathTarget(resource=resource, namespace=names["namespace"] or None, name=names["name"])


def _kind_at(names: Mapping[str, str]) -> tuple[str | None, str | None]:
    return names.get("root"), names.get("plural")


def _selection(target: _PathTarget, options: Mapping[str, str]) -> Selects:
    """A predicate for the objects at a path that match both selectors of a request."""
    try:
        selects = selection_of(target.resource, options.get("labelSelector", ""), options.get("fieldSelector", ""))
    except errors.NotModelledError as error:
        raise errors.bad_request(str(error)) from None
    return lambda one: target.has(one) and selects(one)
