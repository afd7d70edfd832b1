"""Reads the backends of Ingresses, Gateway API routes, and the routes of OpenShift, Istio and Traefik.

Sources: https://kubernetes.io/docs/concepts/services-networking/ingress/,
https://gateway-api.sigs.k8s.io/reference/spec/, openshift/api (route/v1/types.go),
https://istio.io/latest/docs/reference/config/networking/virtual-service/, and
https://doc.traefik.io/traefik/routing/providers/kubernetes-crd/
"""

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from functools import partial

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Service
from clusterproof.models.kubernetes.api.remarks import Flaw, Remark
from clusterproof.models.kubernetes.api.written import ObjectKey, WrittenObject, at, items_of

ACTION_PORT, ACTION_PREFIX = "use-annotation", "alb.ingress.kubernetes.io/actions."
"""A backend with this port names an annotation, not a Service.

Source: https://kubernetes-sigs.github.io/aws-load-balancer-controller/latest/guide/ingress/annotations/#actions
"""


CANARY = "nginx.ingress.kubernetes.io/canary"
GATEWAY_API, ISTIO = "gateway.networking.k8s.io", "networking.istio.io"
GATEWAY_ROUTES = ("HTTPRoute", "GRPCRoute", "TLSRoute", "TCPRoute", "UDPRoute")
TRAEFIK = ("traefik.io", "traefik.containo.us")
TRAEFIK_ROUTES = ("IngressRoute", "IngressRouteTCP", "IngressRouteUDP")


@frozen(kw_only=True)
class Route:
    """A rule that sends the requests for an address to a Service."""

    by: WrittenObject
    address: str
    """The host and path, such as `shop.example.com/cart`; only the path if the route is for every host."""
    namespace: str
    service: str
    port: int | str | None
    """A number or a name, None for any."""
    gets_requests: bool = True
    """Whether external requests use the route. They do not if its weight is 0, or if it is inside a mesh."""

    @property
    def has_host(self) -> bool:
        """Whether it is for a certain host."""
        return self.address[:1] not in ("", "/")


def routes(written: Sequence[WrittenObject]) -> Iterator[Route]:
    """The routes of all objects."""
    gateways = {each.key: each for each in written if each.kind == "Gateway"}
    for each in written:
        group = each.key[0]
        if each.kind == "Ingress":
            yield from _ingress_routes(each)
        elif group == GATEWAY_API and each.kind in GATEWAY_ROUTES:
            yield from _gateway_api_routes(each, gateways)
        elif (group, each.kind) == ("route.openshift.io", "Route"):
            yield from _openshift_routes(each)
        elif (group, each.kind) == (ISTIO, "VirtualService"):
            yield from _virtual_service_routes(each)
        elif group in TRAEFIK and each.kind in TRAEFIK_ROUTES:
            yield from _traefik_routes(each)


def gateways_of(route: WrittenObject) -> list[ObjectKey]:
    """The Gateways that a route of the Gateway API or a VirtualService names."""
    own = route.metadata.namespace
    if route.key[0] == ISTIO:
        names = [_text(each).rpartition("/") for each in items_of(route.value("spec.gateways")) if each != "mesh"]
        return [(ISTIO, "Gateway", namespace or own, name) for namespace, _, name in names]
    return [_gateway(each, own) for each in items_of(route.value("spec.parentRefs")) if _is_gateway(each)]


def _is_gateway(parent: object) -> bool:
    return at(parent, "kind") != "Service"


def _gateway(parent: object, own: str) -> ObjectKey:
    return GATEWAY_API, "Gateway", _text(at(parent, "namespace")) or own, _text(at(parent, "name"))


def missing_backends(written: Sequence[WrittenObject], services: Sequence[Service]) -> Iterator[Remark]:
    """A remark for each Service or port that gets requests from outside, and that is not in the manifests."""
    known = {(each.metadata.namespace, each.metadata.name): each for each in services}
    found = (*routes(written), *_services_of_rollouts(written))
    unique = {(each.by.source, each.namespace, each.service, each.port): each for each in found}
    for route in unique.values():
        service = known.get((route.namespace, route.service))
        sends = f"{route.by.kind}/{route.by.metadata.name} sends requests to"
        remark = partial(Remark, about=route.by.key[1:], part=route.service, source=route.by.source)
        if service is None:
            text = f"{sends} Service/{route.service}, which is not in these manifests."
            if any(name == route.service for _, name in known):
                text = f"{sends} Service/{route.service} in {route.namespace}, but it is not put into that namespace."
            yield remark(flaw=Flaw.MISSING_SERVICE, text=text)
        elif (
            route.port is not None
            and service.ports
            and route.port not in {each.port for each in service.ports} | {each.name for each in service.ports}
        ):
            has = ", ".join(str(each.port) for each in service.ports)
            text = f"{sends} port {route.port} of Service/{route.service}, which has only {has}."
            yield remark(flaw=Flaw.MISSING_PORT, port=route.port, text=text)


def _services_of_rollouts(written: Sequence[WrittenObject]) -> Iterator[Route]:
    """Argo Rollouts creates no pod without them. Source: argoproj/argo-rollouts, getReferencedServices"""
    for each in (each for each in written if each.key[:2] == ("argoproj.io", "Rollout") and not each.is_stored):
        for path in ("blueGreen.active", "blueGreen.preview", "canary.stable", "canary.canary"):
            yield from _route(each, "", each.value(f"spec.strategy.{path}Service") or None, None, is_idle=True)


def _ingress_routes(ingress: WrittenObject) -> Iterator[Route]:
    found = [("", ingress.value("spec.defaultBackend"))]
    for rule in items_of(ingress.value("spec.rules")):
        host = _text(at(rule, "host"))
        found += [(host + _path(at(path, "path")), at(path, "backend")) for path in items_of(at(rule, "http", "paths"))]
    annotations = ingress.metadata.annotations
    is_idle = annotations.get(CANARY) == "true" and annotations.get(f"{CANARY}-weight", "0") == "0"
    for address, backend in found:
        name, port = at(backend, "service", "name"), at(backend, "service", "port")
        number = at(port, "number") or at(port, "name")
        if number != ACTION_PORT:
            yield from _route(ingress, address, name, number, is_idle=is_idle)
            continue
        for target in _action_targets(ingress, _text(name)):
            service, target_port = at(target, "serviceName"), _number(at(target, "servicePort"))
            yield from _route(ingress, address, service, target_port, is_idle=at(target, "weight") == 0)


def _action_targets(ingress: WrittenObject, action: str) -> Sequence[object]:
    """The target groups to which an action of the AWS load balancer forwards; none for a redirect or a fixed answer."""
    try:
        written = json.loads(ingress.metadata.annotations.get(ACTION_PREFIX + action, ""))
    except ValueError, RecursionError:
        return ()
    return items_of(at(written, "forwardConfig", "targetGroups"))


def _gateway_api_routes(route: WrittenObject, gateways: Mapping[ObjectKey, WrittenObject]) -> Iterator[Route]:
    parents = items_of(route.value("spec.parentRefs"))
    hosts = [_text(each) for each in items_of(route.value("spec.hostnames"))] or _listener_hosts(route, gateways)
    in_mesh = bool(parents) and not any(map(_is_gateway, parents))
    for rule in items_of(route.value("spec.rules")):
        matches = items_of(at(rule, "matches")) or [None]
        addresses = [host + _path(at(each, "path", "value")) for each in matches for host in _hosts_of(each) or hosts]
        for backend in items_of(at(rule, "backendRefs")):
            if at(backend, "kind") in (None, "Service"):
                name, port, namespace = at(backend, "name"), at(backend, "port"), _text(at(backend, "namespace"))
                is_idle = in_mesh or at(backend, "weight") == 0
                for address in addresses:
                    yield from _route(route, address, name, port, namespace, is_idle=is_idle)


def _hosts_of(match: object) -> list[str]:
    """The host that a match asks for by its header."""
    exact = (each for each in items_of(at(match, "headers")) if at(each, "type") in (None, "Exact"))
    return [_text(at(each, "value")) for each in exact if _text(at(each, "name")).lower() == "host"]


def _listener_hosts(route: WrittenObject, gateways: Mapping[ObjectKey, WrittenObject]) -> list[str]:
    """A route without hostnames has those of the listeners to which it is attached."""
    hosts = [
        _text(at(listener, "hostname"))
        for parent in items_of(route.value("spec.parentRefs"))
        if (gateway := gateways.get(_gateway(parent, route.metadata.namespace)))
        for listener in items_of(gateway.value("spec.listeners"))
        if at(parent, "sectionName") in (None, at(listener, "name"))
    ]
    return list(dict.fromkeys(hosts)) or [""]


def _openshift_routes(route: WrittenObject) -> Iterator[Route]:
    """The routes of an OpenShift Route. They have no port, because it names a port of the pods."""
    address = _text(route.value("spec.host")) + _path(route.value("spec.path"))
    for backend in (route.value("spec.to"), *items_of(route.value("spec.alternateBackends"))):
        yield from _route(route, address, at(backend, "name"), None, is_idle=at(backend, "weight") == 0)


def _virtual_service_routes(service: WrittenObject) -> Iterator[Route]:
    """The routes of a VirtualService to Services. Without a Gateway it has none: it only acts inside the mesh."""
    hosts = [_text(each) for each in items_of(service.value("spec.hosts"))] if gateways_of(service) else []
    for rule in (each for kind in ("http", "tls", "tcp") for each in items_of(service.value(f"spec.{kind}"))):
        uris = [at(match, "uri") for match in items_of(at(rule, "match"))]
        paths = [_path(at(uri, "prefix") or at(uri, "exact") or at(uri, "regex")) for uri in uris] or [""]
        targets = items_of(at(rule, "route"))
        for target in targets:
            named = re.fullmatch(r"([^.]+)(?:\.([^.]+)\.svc(?:\..+)?)?", _text(at(target, "destination", "host")))
            port, is_idle = at(target, "destination", "port", "number"), len(targets) > 1 and not at(target, "weight")
            for address in (("" if host == "*" else host) + path for host in hosts for path in paths):
                yield from _route(service, address, named[1], port, named[2] or "", is_idle=is_idle) if named else ()


def _traefik_routes(route: WrittenObject) -> Iterator[Route]:
    """The routes of an IngressRoute to Services. A name with @ is that of another provider, such as api@internal."""
    for rule in items_of(route.value("spec.routes")):
        match = _text(at(rule, "match"))
        hosts = [each for each in _arguments("Host|HostSNI", match) if each != "*"] or [""]
        paths = [*map(_path, _arguments("Path|PathPrefix", match))] or [""]
        for target in items_of(at(rule, "services")):
            name, namespace, is_idle = at(target, "name"), _text(at(target, "namespace")), at(target, "weight") == 0
            if at(target, "kind") in (None, "Service") and "@" not in _text(name):
                for address in (host + path for host in hosts for path in paths):
                    yield from _route(route, address, name, _number(at(target, "port")), namespace, is_idle=is_idle)


def _arguments(matchers: str, rule: str) -> list[str]:
    """The arguments of some matchers in a rule of Traefik, unless they are negated.

    >>> _arguments("Host", "(Host(`a.io`, `b.io`) || Host(`c.io`)) && !Host(`d.io`)")
    ['a.io', 'b.io', 'c.io']
    """
    calls = re.findall(rf"(?<![!\w])(?:{matchers})\(([^()]*)\)", rule)
    return [each for call in calls for each in re.findall(r'[`"]([^`"]*)[`"]', call)]


def _number(port: object) -> object:
    """A port that may be a number in quotes."""
    return int(port) if isinstance(port, str) and re.fullmatch(r"[0-9]{1,5}", port) else port


def _route(
    by: WrittenObject, address: str, name: object, port: object, namespace: str = "", *, is_idle: bool
) -> Iterator[Route]:
    """The route, if it names a Service. namespace: empty for the namespace of the object."""
    if isinstance(name, str):
        yield Route(
            by=by,
            address=address,
            namespace=namespace or by.metadata.namespace,
            service=name,
            port=port if isinstance(port, int | str) else None,
            gets_requests=not is_idle,
        )


def _path(value: object) -> str:
    """A path to show after its host; empty for the root."""
    path = _text(value).rstrip("/")
    return f"/{path}" if path and not path.startswith("/") else path


def _text(value: object) -> str:
    return value if isinstance(value, str) else ""
