"""Requests, responses and stored objects. All are tuples of strings, so that they can be part of a state."""

import json
from typing import NamedTuple
from urllib.parse import parse_qsl, unquote, urlsplit

from clusterproof.models.kubernetes.api.rest.values import Body, Json, text_of

JSON = "application/json"
JSON_PATCH = "application/json-patch+json"
MERGE_PATCH = "application/merge-patch+json"
STRATEGIC_MERGE_PATCH = "application/strategic-merge-patch+json"
APPLY_PATCH = "application/apply-patch+yaml"


class Request(NamedTuple):
    """An HTTP request."""

    method: str
    path: str
    query: tuple[tuple[str, str], ...] = ()
    content_type: str = JSON
    body: str = ""
    agent: str = "client"
    """The User-Agent up to its first slash. It names the field manager unless the query does."""
    headers: tuple[tuple[str, str], ...] = ()
    """The headers with lower-case names. Only requests to services outside the cluster have them."""

    @classmethod
    def of(cls, method: str, url: str, body: Json = None, content_type: str = JSON, agent: str = "client") -> Request:
        """The request for a URL, whose host is ignored, and a body of plain data."""
        parts = urlsplit(url)
        query = tuple(sorted(parse_qsl(parts.query)))
        return cls(method, unquote(parts.path), query, content_type, "" if body is None else text_of(body), agent)

    def parameter(self, name: str) -> str:
        """The value of a query parameter; empty if it is missing."""
        return next((value for key, value in self.query if key == name), "")

    def flag(self, name: str) -> bool:
        """Whether a query parameter is true. Source: apimachinery/pkg/runtime/conversion.go"""
        return self.parameter(name).lower() not in ("", "0", "false")


class Response(NamedTuple):
    """An HTTP response."""

    code: int
    text: str

    def body(self) -> Body:
        """A new copy of the content. A log has none."""
        body: Body = json.loads(self.text or "{}")
        return body


Key = tuple[str, str, str]
"""Resource, namespace and name."""


class Stored(NamedTuple):
    """An object in etcd."""

    resource: str
    """The plural and the group: secrets, deployments.apps."""
    namespace: str
    name: str
    text: str
    managers: str = ""
    """The fields of each field manager, as JSON. Responses do not contain it."""

    @property
    def key(self) -> Key:
        """Identifies the object."""
        return self.resource, self.namespace, self.name

    def body(self) -> Body:
        """A new copy of the object."""
        body: Body = json.loads(self.text)
        return body


Objects = tuple[Stored, ...]
"""Everything in etcd, sorted."""


class Fresh(NamedTuple):
    """The new values that one request may use. The server compares them only for equality."""

    version: str
    uid: str
    suffix: str
    """The five characters that follow a generateName."""
    now: str

    @classmethod
    def numbered(cls, number: int, now: str = "2033-05-18T00:00:00Z") -> Fresh:
        """Values that differ for each number below 10,000."""
        return cls(f"7770{number:04}", f"7771{number:04}-0000-4000-8000-000000000000", f"q{number:04}", now)
