"""A client for reconcile functions on plain dicts, for a sketch or a port from another language."""

import json
from collections.abc import Callable, Mapping
from urllib.parse import urlencode

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.rest.values import Body, controller_reference
from clusterproof.models.operators.api_server import ApiServer, Kind, Request, Response
from clusterproof.models.operators.api_server.messages import APPLY_PATCH, JSON, MERGE_PATCH
from clusterproof.models.operators.running.sandbox import entered_sandbox

Bodies = list[Body]


class ApiError(Exception):
    """The API server has refused a request. With the status 504, nobody knows whether the request took effect.

    It has the attributes `status`, `reason` and `message`.
    """

    def __init__(self, status: int, reason: str, message: str = "") -> None:
        super().__init__(status, reason, message)
        self.status, self.reason, self.message = status, reason, message


class NotFound(ApiError):
    """There is no such object."""


class AlreadyExists(ApiError):
    """There is an object with this name."""


class Conflict(ApiError):
    """The object has changed since it was read."""


_ERRORS = {error.__name__: error for error in (NotFound, AlreadyExists, Conflict)}


@frozen
class Api:
    """The API server, as a reconcile function gets it in its parameter `api`.

    Kinds are written as in manifests. The namespace is that of the reconciled object unless it is given. With
    `cached=True`, reads of watched kinds come from the cache unless they say `live=True`.
    """

    _server: ApiServer
    _send: Callable[[Request, bool], Response]
    _namespace: str

    def get(self, kind: str, name: str, namespace: str | None = None, *, live: bool = False) -> Body:
        """An object. Raises NotFound."""
        return self._request("GET", self._kind(kind).path(namespace or self._namespace, name), live=live)

    def find(self, kind: str, name: str, namespace: str | None = None, *, live: bool = False) -> Body | None:
        """An object, or None."""
        try:
            return self.get(kind, name, namespace, live=live)
        except NotFound:
            return None

    def list(
        self, kind: str, namespace: str | None = None, *, labels: Mapping[str, str] | None = None, live: bool = False
    ) -> Bodies:
        """The objects with some labels. The namespace "" stands for all."""
        known = self._kind(kind)
        selector = ",".join(f"{key}={value}" for key, value in sorted((labels or {}).items()))
        path = known.path(self._namespace if namespace is None else namespace)
        items = self._request("GET", f"{path}?{urlencode({'labelSelector': selector})}", live=live)["items"]
        return [{"apiVersion": known.api_version, "kind": known.kind, **each} for each in items]

    def create(self, body: Body, *, owner: Body | None = None) -> Body:
        """Create an object, which the garbage collector deletes with its owner. Raises AlreadyExists."""
        kind, namespace, _ = self._locate(body)
        return self._request("POST", kind.path(namespace), _complete(body, kind, owner))

    def update(self, body: Body) -> Body:
        """Replace an object. Raises Conflict if it has changed since its resourceVersion."""
        kind, namespace, name = self._locate(body)
        return self._request("PUT", kind.path(namespace, name), _complete(body, kind))

    def update_status(self, body: Body) -> Body:
        """Replace the status of an object. Raises Conflict if it has changed since its resourceVersion."""
        kind, namespace, name = self._locate(body)
        return self._request("PUT", kind.path(namespace, name, "status"), _complete(body, kind))

    def apply(self, body: Body, *, owner: Body | None = None) -> Body:
        """Create or change an object with server-side apply, and take its fields from other managers."""
        kind, namespace, name = self._locate(body)
        path = f"{kind.path(namespace, name)}?fieldManager=operator&force=true"
        return self._request("PATCH", path, _complete(body, kind, owner), APPLY_PATCH)

    def patch(self, kind: str, name: str, changes: Body, namespace: str | None = None) -> Body:
        """Change some fields with a merge patch. None removes a field."""
        path = self._kind(kind).path(namespace or self._namespace, name)
        return self._request("PATCH", path, changes, MERGE_PATCH)

    def patch_status(self, kind: str, name: str, status: Body, namespace: str | None = None) -> Body:
        """Change fields of the status with a merge patch, through its subresource. Leave out the key `status`."""
        path = self._kind(kind).path(namespace or self._namespace, name, "status")
        return self._request("PATCH", path, {"status": status}, MERGE_PATCH)

    def delete(self, kind: str, name: str, namespace: str | None = None, *, uid: str | None = None) -> None:
        """Delete an object. Raises NotFound, or Conflict if it has another uid."""
        path = self._kind(kind).path(namespace or self._namespace, name)
        self._request("DELETE", path, {"preconditions": {"uid": uid}} if uid else None)

    def _kind(self, name: str, api_version: str = "") -> Kind:
        try:
            return self._server.kind(name, api_version)
        except LookupError:
            kind = {"apiVersion": api_version or "GROUP/VERSION", "kind": name}
            entered_sandbox().refuse(f"uses the unknown kind {name}", f"crds=[{json.dumps(kind)}], or its whole CRD")

    def _locate(self, body: Body) -> tuple[Kind, str, str]:
        metadata = body.get("metadata", {})
        kind = self._kind(body["kind"], body.get("apiVersion", ""))
        return kind, metadata.get("namespace") or self._namespace, metadata.get("name", "")

    def _request(
        self, method: str, url: str, body: Body | None = None, content_type: str = JSON, *, live: bool = False
    ) -> Body:
        response = self._send(Request.of(method, url, body, content_type, "operator"), live)
        answer = response.body()
        if response.code >= 400:
            reason = answer.get("reason", "")
            raise _ERRORS.get(reason, ApiError)(response.code, reason, answer.get("message", ""))
        return answer


def _complete(body: Body, kind: Kind, owner: Body | None = None) -> Body:
    body = {"apiVersion": kind.api_version, **body}
    if owner is None:
        return body
    return body | {"metadata": {**body.get("metadata", {}), "ownerReferences": [controller_reference(owner)]}}
