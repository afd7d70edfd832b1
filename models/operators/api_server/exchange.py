"""One request about a resource, with everything that its answer depends on."""

import json

import yaml

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.rest.decoding import add_custom_defaults, decoded, pruned
from clusterproof.models.kubernetes.api.rest.defaulting import add_defaults
from clusterproof.models.kubernetes.api.rest.errors import NotModelledError, bad_request, not_found
from clusterproof.models.kubernetes.api.rest.kinds import Kind
from clusterproof.models.kubernetes.api.rest.values import Body, Json, text_of
from clusterproof.models.operators.api_server.etcd import find
from clusterproof.models.operators.api_server.messages import Fresh, Objects, Request, Response, Stored

Handled = tuple[Objects, Response]


@frozen
class Exchange:
    """A request while it is handled."""

    objects: Objects
    request: Request
    fresh: Fresh
    kind: Kind
    namespace: str
    name: str
    subresource: str

    def found(self) -> Stored | None:
        """The object that the path names, if it exists."""
        return find(self.objects, (self.kind.resource, self.namespace, self.name))

    def existing(self) -> Stored:
        """The object that the path names. Raises StatusError."""
        stored = self.found()
        if stored is None:
            raise not_found(self.kind.resource, self.name)
        return stored

    def sent(self) -> Json:
        """The body of the request; None without one. Raises StatusError."""
        text = self.request.body
        try:
            return json.loads(text or "null")
        except ValueError as error:
            if not self.request.content_type.endswith("yaml"):
                raise bad_request(f"the body is not JSON: {error}") from None
        try:
            return json.loads(json.dumps(yaml.safe_load(text), default=str))
        except yaml.YAMLError as error:
            raise bad_request(f"error decoding YAML: {error}") from None

    def read(self, stored: Stored) -> Body:
        """A stored object in the version of the request."""
        body = stored.body()
        if body["apiVersion"] != self.kind.api_version:
            if not self.kind.is_custom:
                raise NotModelledError(f"the conversion from {body['apiVersion']} is not modelled; use that version")
            body = pruned(body, self.kind.schema, []) | {"apiVersion": self.kind.api_version}
        return body

    def completed(self, value: Json, unknown: list[str]) -> Body:
        """A new object with its defaults and without unknown fields. Raises DecodingError."""
        kind = self.kind
        body: Body = (pruned if kind.is_custom else decoded)(value, kind.schema, unknown)
        (add_custom_defaults if kind.is_custom else add_defaults)(body, kind.schema)
        body.setdefault("metadata", {})
        return body

    def to_store(self, body: Body, managers: str) -> Stored:
        """An object in the version in which it is stored."""
        kind = self.kind
        if kind.is_custom:
            body = body | {"apiVersion": f"{kind.group}/{kind.stored_version}"}
        return Stored(kind.resource, self.namespace, body["metadata"]["name"], text_of(body), managers)
