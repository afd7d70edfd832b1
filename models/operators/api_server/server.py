"""The API server as a function from stored objects and a request to new objects and a response."""

from collections.abc import Callable, Iterable

from attrs import evolve

from clusterproof.models.kubernetes.api.rest import errors
from clusterproof.models.kubernetes.api.rest.custom_validation import unchecked_fields
from clusterproof.models.kubernetes.api.rest.discovery import discovery_document
from clusterproof.models.kubernetes.api.rest.errors import NotModelledError, StatusError, method_not_allowed
from clusterproof.models.kubernetes.api.rest.kinds import Kind, built_in_kinds, custom_kinds
from clusterproof.models.kubernetes.api.rest.selection import selection_of
from clusterproof.models.kubernetes.api.rest.values import Body, text_of, value_at
from clusterproof.models.operators.api_server import deletion, subresources, writes
from clusterproof.models.operators.api_server.cleanups import cleanups
from clusterproof.models.operators.api_server.etcd import find_all
from clusterproof.models.operators.api_server.exchange import Exchange, Handled
from clusterproof.models.operators.api_server.messages import JSON, Fresh, Objects, Request, Response, Stored
from clusterproof.models.operators.api_server.routes import Target, normal_path, target_of

_DEFINITIONS = "customresourcedefinitions.apiextensions.k8s.io"
_WITHOUT_DEFAULTS = ("CSIDriver", "ReplicationController")
"""Kinds whose defaults are not modelled."""


class ApiServer:
    """An API server with some custom resource definitions. It has no state."""

    def __init__(self, crds: Iterable[Body] = ()) -> None:
        """Raises CrdError."""
        self._serve(tuple(crds))

    def define(self, crd: Body) -> None:
        """Add a definition, in place of any other for its kind. Only for use before a search. Raises CrdError."""

        def names(each: Body) -> set[object]:
            return {(value_at(each, "spec.group"), value_at(each, f"spec.names.{name}")) for name in ("kind", "plural")}

        self._serve((*(each for each in self.crds if names(each).isdisjoint(names(crd))), crd))

    def _serve(self, crds: tuple[Body, ...]) -> None:
        self.crds = crds
        self.kinds = (*(kind for crd in self.crds for kind in custom_kinds(crd)), *built_in_kinds())
        self._by_plural = {(kind.api_version, kind.plural): kind for kind in self.kinds}
        self._by_name = {
            (name.lower(), version): kind
            for kind in reversed(self.kinds)
            for name in (
                kind.kind,
                kind.qualified,
                kind.plural,
                kind.resource,
                *kind.discovery[0].get("shortNames", ()),
            )
            for version in ("", kind.api_version)
        }
        self._by_kind = {(kind.group, kind.kind): kind for kind in reversed(self.kinds)}

    def kind(self, name: str, api_version: str = "") -> Kind:
        """The kind with a name such as Secret, secrets or deployments.apps. Raises LookupError.

        A custom kind comes before a built-in kind of the same name.
        """
        if kind := self._by_name.get((name.lower(), api_version)):
            return kind
        where = f" in {api_version}" if api_version else ""
        raise LookupError(f"there is no kind {name}{where}; if it is a custom kind, give its CustomResourceDefinition")

    @property
    def assumptions(self) -> tuple[str, ...]:
        """The assumptions about the definitions: rules and formats that the server does not evaluate."""
        unchecked = {kind.kind: list(unchecked_fields(kind.schema)) for kind in self.kinds if kind.is_custom}
        return tuple(
            f"Every {kind} passes the CEL rules, formats and patterns of {', '.join(fields[:3])}"
            + (f" and {len(fields) - 3} more fields." if len(fields) > 3 else ".")
            for kind, fields in unchecked.items()
            if fields
        )

    def target(self, request: Request) -> Target:
        """The verb, kind and object of a request. Raises NotModelledError."""
        try:
            return target_of(request, self._by_plural)
        except NotModelledError as error:
            raise NotModelledError(f"{request.method} {request.path}: {error}") from None

    def handle(self, objects: Objects, request: Request, fresh: Fresh) -> Handled:
        """The objects after a request, and its response. Raises NotModelledError."""
        target = self.target(request)
        try:
            if target.verb == "discover":
                return objects, Response(200, text_of(discovery_document(normal_path(request), self.kinds)))
            kind = _served_kind(target)
            x = Exchange(objects, request, fresh, kind, target.namespace, target.name, target.subresource)
            if kind.resource == _DEFINITIONS and target.verb in ("get", "list"):
                x = evolve(x, objects=self._definitions())
            if kind.resource == _DEFINITIONS and target.verb == "create":
                self._refuse_known_definition(value_at(x.sent(), "metadata.name"))
            if kind.resource == _DEFINITIONS and target.verb in _WRITES:  # some operators keep their own up to date
                return objects, _get(evolve(x, objects=self._definitions()))[1]
            after, response = _handler(x, target.verb)(x)
        except StatusError as error:
            return objects, Response(error.code, text_of(error.status))
        except NotModelledError as error:
            raise NotModelledError(f"{request.method} {request.path}: {error}") from None
        is_read = request.method == "GET" or (request.parameter("dryRun") and request.method != "DELETE")
        return objects if is_read else after, response

    def cleanups(self, objects: Objects) -> list[Request]:
        """The requests with which the garbage collector and other controllers may go on with deletions."""
        return cleanups(objects, self._by_kind)

    def _refuse_known_definition(self, name: object) -> None:
        """Some operators create their own definition, and expect that it exists."""
        if any(value_at(crd, "metadata.name") == name for crd in self.crds):
            raise errors.already_exists(_DEFINITIONS, str(name), is_deleted=False)

    def _definitions(self) -> Objects:
        def established(crd: Body) -> Stored:
            conditions = [{"type": name, "status": "True"} for name in ("NamesAccepted", "Established")]
            stored = [each["name"] for each in crd["spec"]["versions"] if each.get("storage")]
            status = {"acceptedNames": crd["spec"]["names"], "conditions": conditions, "storedVersions": stored}
            return Stored(_DEFINITIONS, "", crd["metadata"]["name"], text_of(crd | {"status": status}))

        return tuple(sorted(map(established, self.crds)))


def _served_kind(target: Target) -> Kind:
    kind = target.kind
    if kind is None or target.subresource.partition("/")[0] not in ("", *kind.subresources):
        if kind is not None and kind.is_custom:
            raise errors.not_found(kind.resource, target.name)
        raise errors.no_such_path()
    if (target.namespace and not kind.namespaced) or (kind.namespaced and target.name and not target.namespace):
        raise errors.no_such_path()
    is_misplaced = target.verb != "list" and kind.namespaced and not target.namespace
    needs_name = target.verb in ("update", "patch", "apply")
    if (
        is_misplaced
        or (needs_name and not target.name)
        or (target.verb == "create" and target.name and not target.subresource)
    ):
        raise method_not_allowed()
    return kind


def _handler(x: Exchange, verb: str) -> Callable[[Exchange], Handled]:
    kind, request = x.kind, x.request
    if kind.has_conversion_webhook and kind.version != kind.stored_version:
        raise NotModelledError(f"conversion webhooks are not modelled; use the stored version {kind.stored_version}")
    if request.method != "GET" and kind.kind in _WITHOUT_DEFAULTS:
        raise NotModelledError(f"objects of the kind {kind.kind} are not modelled")
    if request.parameter("dryRun") not in ("", "All"):
        raise errors.invalid("Options.meta.k8s.io", "", [errors.invalid_value("dryRun", "", 'must be "All"')])
    if request.parameter("resourceVersion"):
        raise NotModelledError("a read with a resourceVersion may return older objects, which is not modelled")
    if verb in ("create", "update") and request.content_type not in (JSON, "application/yaml", ""):
        raise StatusError(415, "UnsupportedMediaType", "the body of the request was in an unknown format")
    handler = _HANDLERS.get(x.subresource, {}).get(verb)
    if handler is None:
        raise NotModelledError(f"{verb} of the subresource {x.subresource} is not modelled")
    return handler


def _get(x: Exchange) -> Handled:
    return x.objects, Response(200, text_of(x.read(x.existing())))


def _selected(x: Exchange) -> list[Body]:
    selects = selection_of(x.kind, x.request.parameter("labelSelector"), x.request.parameter("fieldSelector"))
    return [body for each in find_all(x.objects, x.kind.resource, x.namespace) if selects(body := x.read(each))]


def _listed(x: Exchange, items: list[Body], *, has_more: bool = False) -> Response:
    """A list response. The items of a built-in list have no kind and no apiVersion."""
    if not x.kind.is_custom:
        items = [{name: each[name] for name in each.keys() - {"apiVersion", "kind"}} for each in items]
    metadata = {"resourceVersion": "1"} | ({"continue": "more" * has_more} if x.kind.is_custom or has_more else {})
    kind = f"{x.kind.kind}List"
    return Response(
        200, text_of({"apiVersion": x.kind.api_version, "kind": kind, "metadata": metadata, "items": items})
    )


def _list(x: Exchange) -> Handled:
    """The first page of a list. A request for the next one is not modelled."""
    found, limit = _selected(x), x.request.parameter("limit")
    page = found[: int(limit) or None] if limit.isdigit() else found
    return x.objects, _listed(x, page, has_more=len(page) < len(found))


def _delete_collection(x: Exchange) -> Handled:
    if x.request.parameter("limit") not in ("", "0"):
        raise NotModelledError("a deletion with a limit is not modelled")
    objects, selected = x.objects, _selected(x)
    for each in selected:
        objects, _ = deletion.delete(evolve(x, objects=objects, name=each["metadata"]["name"]))
    return objects, _listed(x, selected)


_WRITES = {"update": writes.update, "patch": writes.patch, "apply": writes.apply}
_HANDLERS: dict[str, dict[str, Callable[[Exchange], Handled]]] = {
    "": {
        "get": _get,
        "list": _list,
        "create": writes.create,
        "delete": deletion.delete,
        "deletecollection": _delete_collection,
        **_WRITES,
    },
    "status": {"get": _get, **_WRITES},
    "finalize": {"update": writes.update},
    "scale": {"get": subresources.get_scale, "update": subresources.set_scale, "patch": subresources.set_scale},
    "log": {"get": subresources.get_log},
    "binding": {"create": subresources.bind},
    "eviction": {"create": subresources.evict},
}
"""The handlers by subresource and verb."""
