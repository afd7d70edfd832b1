"""Turns the arguments of `operator_system` into the steps of the user and the cluster at the start."""

from collections.abc import Collection, Iterator, Sequence
from pathlib import Path

from attrs import field

from clusterproof.data_classes import define
from clusterproof.errors import SpecError
from clusterproof.models.kubernetes.api.rest.values import Body
from clusterproof.models.operators.api_server import (
    ApiServer,
    Fresh,
    Kind,
    NotModelledError,
    Objects,
    Request,
    Response,
)
from clusterproof.models.operators.api_server.etcd import SYSTEM_NAMESPACES
from clusterproof.models.operators.api_server.messages import MERGE_PATCH
from clusterproof.models.operators.definitions import DEFINITION, Definitions
from clusterproof.models.operators.model import UserCommand
from clusterproof.models.operators.running.outside import Service, service_for
from clusterproof.models.operators.running.rerun import constant_reply
from clusterproof.models.operators.scenario import Apply, Delete, Edit, UserStep, Wait, objects_in
from clusterproof.models.operators.world import ArgumentError, ServiceCall

_Place = tuple[Kind, str, str]
"""The kind, the namespace and the name of an object."""


def kind_named(server: ApiServer, name: str, api_version: str = "") -> Kind:
    """A kind that the user names. Raises SpecError."""
    try:
        return server.kind(name, api_version)
    except LookupError as error:
        versions = ", ".join(each.api_version for each in server.kinds if each.kind == name)
        short = f'or write only crds=[{{"apiVersion": "GROUP/VERSION", "kind": "{name}"}}]'
        raise SpecError(f"{error} in crds=\n  {f'the cluster has it in {versions}' if versions else short}") from None


def script_of(
    server: ApiServer, user: Sequence[UserStep], existing: Sequence[Body], here: Path
) -> Iterator[UserCommand]:
    """Turn the user's steps into commands, one for each object."""
    applied: dict[_Place, Body] = {}
    present = [_place(server, each) for each in existing if each["kind"] != DEFINITION]
    for step in user:
        if isinstance(step, Wait):
            yield UserCommand("wait", None, "", "", {"seconds": step.seconds})
        elif isinstance(step, Apply):
            for body in (each for each in objects_in(step.manifests, here) if each["kind"] != DEFINITION):
                place = _place(server, body)
                yield UserCommand("apply", *place, body, _apply_patch(applied.get(place, {}), body))
                applied[place] = body
        else:
            place, is_short = _place_named(server, step.target, [*applied], present), step.target.count("/") == 1
            if isinstance(step, Delete):
                options = {"propagationPolicy": step.cascade.capitalize()}
                yield UserCommand("delete", *place, options, omits_namespace=is_short)
            else:
                yield UserCommand("edit", *place, step.changes, omits_namespace=is_short)


def _place(server: ApiServer, body: Body) -> _Place:
    kind, metadata = kind_named(server, body["kind"], body["apiVersion"]), body["metadata"]
    return kind, (metadata.get("namespace") or "default") if kind.namespaced else "", metadata["name"]


def _place_named(server: ApiServer, target: str, applied: Sequence[_Place], existing: Sequence[_Place]) -> _Place:
    """A name without a namespace means the scenario's object, and not a copy that the operator makes elsewhere."""
    parts = target.split("/")
    if len(parts) not in (2, 3) or not all(parts):
        raise SpecError(f'"{target}" names no object.\n  write "Kind/name" or "Kind/namespace/name"')
    kind, namespace, name = kind_named(server, parts[0]), "".join(parts[1:-1]), parts[-1]
    own, others = (
        sorted({each[1] for each in places if (each[0].resource, each[2]) == (kind.resource, name)})
        for places in (applied, existing)
    )
    found = own or others
    if not namespace and len(found) > 1:
        message = f'"{target}" names objects in several namespaces.\n'
        raise SpecError(message + f'  write "{parts[0]}/{found[0]}/{name}" or another of them')
    return kind, namespace or "".join(found), name


def checked_steps(user: object) -> list[UserStep]:
    """The argument `user` as a list. Raises SpecError."""
    steps = [*user] if isinstance(user, list | tuple) else [user]
    known = [each for each in steps if isinstance(each, Apply | Edit | Delete | Wait)]
    if not steps or len(known) < len(steps):
        raise SpecError('user is no list of steps.\n  write e.g. user=[apply("db.yaml"), delete("Database/db")]')
    return known


def _identity(body: Body) -> tuple[str, ...]:
    return body["apiVersion"], body["kind"], body["metadata"].get("namespace") or "default", body["metadata"]["name"]


def _apply_patch(last: Body, body: Body) -> Body:
    """The merge patch of `kubectl apply`. It removes the fields that the last manifest had and this one lacks."""
    inner = {
        key: _apply_patch(last[key], body[key])
        for key in last
        if all(isinstance(each.get(key), dict) for each in (last, body))
    }
    return dict.fromkeys(last) | body | inner


@define(eq=False)
class Setup:
    """The cluster before the operator starts. It answers the requests that the operator sends while it is imported."""

    definitions: Definitions
    services: tuple[Service, ...]
    objects: Objects = ()
    requests: list[Request | ServiceCall] = field(factory=list)
    watched: Collection[tuple[str, str]] = ()
    """The groups and plurals that the operator has handlers for. Its cluster has them, so its start may list them."""
    not_found: Request | None = None
    """The last request, if it has got 404."""
    _request_count: int = 0

    @property
    def server(self) -> ApiServer:
        """The API server."""
        return self.definitions.server

    def create(self, existing: Sequence[Body], script: Sequence[UserCommand]) -> None:
        """Create the objects that are there at the start, and the namespaces that no step creates."""
        made = {each.name for each in script if each.kind and each.kind.resource == "namespaces"}
        made |= {each["metadata"]["name"] for each in existing if each["kind"] == "Namespace"}
        needed = {each["metadata"].get("namespace") for each in existing} | {each.namespace for each in script}
        names = sorted(filter(None, needed - made - {*SYSTEM_NAMESPACES}))
        namespaces: list[Body] = [
            {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": each}} for each in names
        ]
        last = {_identity(each): each for each in (*namespaces, *existing)}  # as with `kubectl apply`
        for body in sorted(last.values(), key=lambda each: each["kind"] != "Namespace"):
            if body["kind"] != DEFINITION:
                kind = kind_named(self.server, body["kind"], body["apiVersion"])
                namespace = body["metadata"].get("namespace") or "default"
                is_there = kind.resource == "namespaces" and body["metadata"]["name"] in SYSTEM_NAMESPACES
                patch = Request.of("PATCH", kind.path(namespace, body["metadata"]["name"]), body, MERGE_PATCH)
                response = self._handle(patch if is_there else Request.of("POST", kind.path(namespace), body))
                if response.code < 400 and body.get("status") and "status" in kind.subresources:
                    path = kind.path(namespace, body["metadata"]["name"], "status")
                    response = self._handle(Request.of("PATCH", path, {"status": body["status"]}, MERGE_PATCH))
                if response.code >= 400:
                    raise ArgumentError(f"existing: the API server refuses an object: {response.body().get('message')}")
        self._link_owners(existing)

    def _link_owners(self, existing: Sequence[Body]) -> None:
        """The API server gives out new uids, so the garbage collector would delete the children in `existing`."""
        stored = {each.key: each.body()["metadata"] for each in (*SYSTEM_NAMESPACES.values(), *self.objects)}
        places = [(_place(self.server, each), each["metadata"]) for each in existing if each["kind"] != DEFINITION]

        def linked(reference: Body, namespace: str) -> Body:
            for (kind, at, name), given in places:
                is_named = (kind.kind, name) == (reference["kind"], reference["name"]) and at in ("", namespace)
                if is_named and given.get("uid") in (None, reference["uid"]):
                    return reference | {"uid": stored[kind.resource, at, name]["uid"]}
            return reference

        for (kind, namespace, name), given in places:
            if references := [linked(each, namespace) for each in given.get("ownerReferences") or ()]:
                patch = {"metadata": {"ownerReferences": references}}
                self._handle(Request.of("PATCH", kind.path(namespace, name), patch, MERGE_PATCH))

    def send(self, request: Request) -> Response:
        """Answer a request of code that is being imported."""
        if "://" in request.path:
            return self.ask(request)
        if constant := self.definitions.accept(request) or constant_reply(self.server, request):
            return constant
        self.definitions.make_up_for(request)
        if any(f"/{group}/" in request.path and request.path.endswith(f"/{plural}") for group, plural in self.watched):
            self.definitions.make_up_list(request)
        self.requests += [request] * ("/customresourcedefinitions" not in request.path)  # these never change
        return self._handle(request)

    def ask(self, request: Request | ServiceCall) -> Response:
        """Answer a call of a service outside the cluster, without changing the service."""
        self.requests.append(request)
        service = service_for(self.services, request)
        return service.answer(service.fields_at_start(), request, 0)[1]

    def _handle(self, request: Request) -> Response:
        self._request_count += 1
        fresh = Fresh.numbered(self._request_count, "2030-01-01T00:00:00Z")._replace(
            version=f"7770{self._request_count:09}"
        )
        try:
            self.objects, response = self.server.handle(self.objects, request, fresh)
        except NotModelledError as error:
            raise SpecError(str(error)) from None
        self.not_found = request if response.code == 404 else None
        return response
