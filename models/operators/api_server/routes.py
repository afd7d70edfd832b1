"""Parses a request into its verb, kind and object.

Source: staging/src/k8s.io/apiserver/pkg/endpoints/request/requestinfo.go
"""

import re
from collections.abc import Mapping
from typing import NamedTuple

from clusterproof.models.kubernetes.api.rest.errors import NotModelledError
from clusterproof.models.kubernetes.api.rest.kinds import Kind
from clusterproof.models.operators.api_server.messages import APPLY_PATCH, Request

_DISCOVERY = re.compile(r"version(/.+)?|api(/[^/]+)?|apis(/[^/]+){0,2}")
_RESOURCE = re.compile(
    r"(?:api/(?P<core>[^/]+)|apis/(?P<named>[^/]+/[^/]+))"
    r"(?:/namespaces/(?P<namespace>[^/]+)(?!/(?:status|finalize)$))?"
    r"/(?P<plural>[^/]+)(?:/(?P<name>[^/]+)(?:/(?P<subresource>.+))?)?"
)
_EMPTY_NAMESPACE = re.compile(r"namespaces//(?=[^/]+$)")
"""A real server then lists all namespaces."""

_ON_OBJECT = {"GET": "get", "POST": "create", "PUT": "update", "PATCH": "patch", "DELETE": "delete"}
_ON_COLLECTION = {"GET": "list", "POST": "create", "PUT": "update", "PATCH": "patch", "DELETE": "deletecollection"}
_PARAMETERS = frozenset(
    {
        *("dryRun", "fieldManager", "fieldValidation", "force", "labelSelector", "fieldSelector", "limit"),
        *("gracePeriodSeconds", "orphanDependents", "propagationPolicy", "resourceVersion", "watch"),
        *("allowWatchBookmarks", "pretty", "timeout", "timeoutSeconds"),  # these do not change the answer
        *("exact", "export"),  # old clients send these, and today's servers ignore them
        *("container", "limitBytes", "previous", "sinceSeconds", "tailLines", "timestamps"),  # a log is always empty
    }
)


class Target(NamedTuple):
    """The verb, kind and object of a request."""

    verb: str
    """get, list, create, update, patch, apply, delete or deletecollection; discover if the answer never changes."""
    kind: Kind | None = None
    """None for discovery, and for a resource that does not exist."""
    namespace: str = ""
    name: str = ""
    subresource: str = ""


def normal_path(request: Request) -> str:
    """The path without slashes at its ends, and without double ones, which some clients send."""
    path = _EMPTY_NAMESPACE.sub("", request.path) if request.method == "GET" else request.path
    return "/".join(filter(None, path.split("/")))


def target_of(request: Request, kinds: Mapping[tuple[str, str], Kind]) -> Target:
    """Parse a request. Raises NotModelledError. kinds: by API version and plural."""
    path = normal_path(request)
    if request.method == "GET" and _DISCOVERY.fullmatch(path):
        return Target("discover")
    found = _RESOURCE.fullmatch(path)
    if found is None or request.method not in _ON_OBJECT:
        raise NotModelledError("this path is not modelled")
    if request.flag("watch") or found["plural"] == "watch":
        raise NotModelledError("a watch inside a reconcile is not modelled; return, and be called again")
    for name, _ in request.query:
        if name not in _PARAMETERS:
            raise NotModelledError(f"the parameter {name} is not modelled")
    verb = (_ON_OBJECT if found["name"] else _ON_COLLECTION)[request.method]
    return Target(
        "apply" if verb == "patch" and request.content_type == APPLY_PATCH else verb,
        kinds.get((found["core"] or found["named"], found["plural"])),
        *(found[part] or "" for part in ("namespace", "name", "subresource")),
    )
