"""Where Ingresses and HTTPRoutes send requests from outside. What makes them work is not modelled.

Sources: https://kubernetes.io/docs/concepts/services-networking/ingress/ and
https://gateway-api.sigs.k8s.io/reference/spec/#httproute
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Sequence

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.manifests.written import WrittenObject, at, items_of
from clusterproof.models.kubernetes.objects import Service

ACTION_PORT, ACTION_PREFIX = "use-annotation", "alb.ingress.kubernetes.io/actions."
"""A backend with this port names an annotation, not a Service.

Source: https://kubernetes-sigs.github.io/aws-load-balancer-controller/latest/guide/ingress/annotations/#actions
"""


@frozen(kw_only=True)
class Route:
    """Requests for an address that go to a Service.

    by: the object that says so. address: such as `shop.example.com/cart`, empty for every host. port: a number or a
    name, None for any.
    """

    by: WrittenObject
    address: str
    namespace: str
    service: str
    port: int | str | None


def routes(written: Sequence[WrittenObject]) -> Iterator[Route]:
    """The routes of all Ingresses and HTTPRoutes."""
    for each in written:
        if each.kind == "Ingress":
            yield from _of_ingress(each)
        elif each.kind == "HTTPRoute":
            yield from _of_http_route(each)


def missing_backends(written: Sequence[WrittenObject], services: Sequence[Service]) -> Iterator[str]:
    """A sentence for each Service or port that gets requests from outside, and that is not in the manifests."""
    known = {(each.metadata.namespace, each.metadata.name): each for each in services}
    told = {(each.by.source, each.namespace, each.service, each.port): each for each in routes(written)}
    for route in told.values():
        service = known.get((route.namespace, route.service))
        sends = f"{route.by.source}: {route.by.kind}/{route.by.metadata.name} sends requests to"
        if service is None:
            yield f"{sends} Service/{route.service}, which is not in these manifests."
        elif (
            route.port is not None
            and service.ports
            and route.port not in {each.port for each in service.ports} | {each.name for each in service.ports}
        ):
            has = ", ".join(str(each.port) for each in service.ports)
            yield f"{sends} port {route.port} of Service/{route.service}, which has only {has}."


def _of_ingress(ingress: WrittenObject) -> Iterator[Route]:
    found = [("", ingress.value("spec.defaultBackend"))]
    for rule in items_of(ingress.value("spec.rules")):
        host = _text(at(rule, "host"))
        found += [(host + _path(at(path, "path")), at(path, "backend")) for path in items_of(at(rule, "http", "paths"))]
    for address, backend in found:
        name, port = at(backend, "service", "name"), at(backend, "service", "port")
        number = at(port, "number") or at(port, "name")
        if number != ACTION_PORT:
            yield from _route(ingress, address, name, number, ingress.metadata.namespace)
            continue
        for target in _action_targets(ingress, _text(name)):
            service, target_port = at(target, "serviceName"), at(target, "servicePort")
            if isinstance(target_port, str) and re.fullmatch(r"[0-9]{1,5}", target_port):
                target_port = int(target_port)
            yield from _route(ingress, address, service, target_port, ingress.metadata.namespace)


def _action_targets(ingress: WrittenObject, action: str) -> Sequence[object]:
    """The target groups to which an action of the AWS load balancer forwards; none for a redirect or a fixed answer."""
    try:
        written = json.loads(ingress.metadata.annotations.get(ACTION_PREFIX + action, ""))
    except (ValueError, RecursionError):
        return ()
    return items_of(at(written, "forwardConfig", "targetGroups"))


def _of_http_route(route: WrittenObject) -> Iterator[Route]:
    hosts = [_text(each) for each in items_of(route.value("spec.hostnames"))] or [""]
    for rule in items_of(route.value("spec.rules")):
        paths = [_path(at(match, "path", "value")) for match in items_of(at(rule, "matches"))] or [""]
        for backend in items_of(at(rule, "backendRefs")):
            if at(backend, "kind") in (None, "Service"):
                namespace = _text(at(backend, "namespace")) or route.metadata.namespace
                for address in (host + path for host in hosts for path in paths):
                    yield from _route(route, address, at(backend, "name"), at(backend, "port"), namespace)


def _route(by: WrittenObject, address: str, name: object, port: object, namespace: str) -> Iterator[Route]:
    """The route, if it names a Service."""
    if isinstance(name, str):
        number = port if isinstance(port, int | str) else None
        yield Route(by=by, address=address, namespace=namespace, service=name, port=number)


def _path(value: object) -> str:
    """A path to show after its host; the root is not worth showing."""
    return _text(value).rstrip("/")


def _text(value: object) -> str:
    return value if isinstance(value, str) else ""
