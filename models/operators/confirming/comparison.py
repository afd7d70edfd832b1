"""Sends the model's requests to a real server, and compares the answers.

The two servers invent different uids, versions, names and addresses. Each value of the model is paired with the real
one when it first appears in an object, and is translated in everything that is sent or compared later.
"""

import json
import re
from collections.abc import Callable, Iterator

from attrs import Factory

from clusterproof.data_classes import define
from clusterproof.models.kubernetes.api.rest.values import Body, Json, text_of, value_at, without_fields
from clusterproof.models.operators.api_server import ApiServer, Objects, Request, Response, Stored
from clusterproof.models.operators.api_server.messages import MERGE_PATCH
from clusterproof.models.operators.confirming.real_server import RealServerError

_ANY_VALUE = frozenset(
    {"creationTimestamp", "deletionTimestamp", "healthCheckNodePort", "lastPhaseTransitionTime", "nodePort"}
)
"""Fields that only have to exist on both sides."""

_NOT_COMPARED = frozenset({"managedFields", "resourceVersion", "remainingItemCount"})
"""Fields that are not compared. Versions are checked by their effect: a stale write is a conflict on both sides."""

_SERVER_FIELDS = ("uid", "resourceVersion", "creationTimestamp", "generation")
_MIN_ID_LENGTH = 5
_MISSING = object()


@define
class Comparison:
    """Keeps a real server in step with the model."""

    model: ApiServer
    send: Callable[[Request], Response]
    _real: dict[str, str] = Factory(dict)
    """The real server's value for each value that the model generated."""
    _objects: Objects = ()
    """The objects that both servers are known to have."""

    def create(self, objects: Objects) -> None:
        """Create the objects that exist at the start. Raises RealServerError."""
        for stored in sorted(objects, key=lambda each: (bool(each.namespace), "ownerReferences" in each.text)):
            body = stored.body()
            kind = self.model.kind(stored.resource, body["apiVersion"])
            new = body | {"metadata": without_fields(body["metadata"], *_SERVER_FIELDS)}
            if stored.resource == "services" and body["spec"].get("clusterIP") != "None":
                new["spec"] = without_fields(body["spec"], "clusterIP", "clusterIPs")
            response = self._send(Request.of("POST", kind.path(stored.namespace), new, agent="kubectl"))
            if response.code == 201 and "status" in kind.subresources and "status" in body:
                path = kind.path(stored.namespace, stored.name, "status")
                response = self._send(Request.of("PATCH", path, {"status": body["status"]}, MERGE_PATCH))
            if response.code >= 400:
                raise RealServerError(f"the real API server refuses an object: {response.body()['message']}")
            self._pair(body, response.body())
        self._objects = objects

    def response_difference(self, request: Request, expected: Response) -> str:
        """Send a request, and describe how the real response differs; empty if it does not."""
        response = self._send(request)
        wanted, found = expected.body(), response.body()
        if response.code != expected.code or (response.code >= 400 and wanted.get("reason") != found.get("reason")):
            said = f" ({found['message']})" if found.get("message") else ""
            return f"the model answers {expected.code}, and the real server {response.code}{said}"
        if response.code >= 400:
            return ""
        if "items" in wanted and "items" in found:
            return self._list_difference(wanted["items"], found["items"])
        return self._difference(wanted, found)

    def objects_difference(self, objects: Objects) -> str:
        """Describe how the real objects differ from those of the model; empty if they do not."""
        before, self._objects = self._objects, objects
        now = {each.key: each for each in objects}
        for stored in sorted({*before} ^ {*objects}):
            current = now.get(stored.key)
            response = self._send(Request("GET", self._path(stored)))
            title = f"{stored.body()['kind']}/{stored.name}"
            if (current is None) != (response.code == 404):
                return f"{title} exists only {'on the real server' if current is None else 'in the model'}"
            if current is not None and (difference := self._difference(current.body(), response.body())):
                return f"{title}: {difference}"
        return ""

    def _path(self, stored: Stored) -> str:
        return self.model.kind(stored.resource, stored.body()["apiVersion"]).path(stored.namespace, stored.name)

    def _list_difference(self, wanted: list[Body], found: list[Body]) -> str:
        """Compare two lists, ignoring the objects that the real server created by itself."""
        by_name = {_namespaced_name(each): each for each in found}
        for item in wanted:
            other = by_name.pop(self._translated(_namespaced_name(item)), None)
            if other is None:
                return f"the real list lacks {item['metadata']['name']}"
            if difference := self._difference(item, other):
                return f"{item['metadata']['name']}: {difference}"
        surplus = [each["metadata"] for each in by_name.values() if each["metadata"]["uid"] in self._real.values()]
        return f"the real list also has {surplus[0]['name']}" if surplus else ""

    def _difference(self, wanted: Body, found: Body) -> str:
        self._pair(wanted, found)
        return next(_differences(json.loads(self._translated(text_of(wanted))), found, ""), "")

    def _pair(self, wanted: Body, found: Body) -> None:
        generated = ["metadata.name"] if value_at(wanted, "metadata.generateName") else []
        allocated = ["spec.clusterIP"] if wanted.get("kind") == "Service" else []
        for path in ("metadata.uid", "metadata.resourceVersion", *generated, *allocated):
            ours, theirs = value_at(wanted, path), value_at(found, path)
            if isinstance(ours, str) and isinstance(theirs, str) and len(ours) >= _MIN_ID_LENGTH:
                self._real[ours] = theirs

    def _translated(self, text: str) -> str:
        known = "|".join(map(re.escape, sorted(self._real, key=len, reverse=True)))
        return re.sub(rf"(?:{known})(?!\d)", lambda found: self._real[found[0]], text) if known else text

    def _send(self, request: Request) -> Response:
        query = tuple((name, self._translated(value)) for name, value in request.query)
        return self.send(
            request._replace(path=self._translated(request.path), query=query, body=self._translated(request.body))
        )


def _namespaced_name(body: Body) -> str:
    return f"{body['metadata'].get('namespace', '')}/{body['metadata']['name']}"


def _differences(wanted: Json, found: Json, path: str) -> Iterator[str]:
    if isinstance(wanted, dict) and isinstance(found, dict):
        for name in sorted({*wanted, *found} - _NOT_COMPARED):
            if not (name in _ANY_VALUE and name in wanted and name in found):
                yield from _differences(wanted.get(name, _MISSING), found.get(name, _MISSING), f"{path}.{name}")
    elif isinstance(wanted, list) and isinstance(found, list) and len(wanted) == len(found):
        for index, pair in enumerate(zip(wanted, found, strict=True)):
            yield from _differences(*pair, f"{path}[{index}]")
    elif wanted != found:
        ours, theirs = ("missing" if each is _MISSING else text_of(each) for each in (wanted, found))
        yield f"{path} is {ours} in the model, and {theirs} on the real server"
