"""Finds the proxy that serves a route among the workloads of the manifests, and the Service in front of it.

Sources: https://kubernetes.io/docs/concepts/services-networking/ingress/#ingress-class,
https://gateway-api.sigs.k8s.io/geps/gep-1762/ (the label of a Gateway's pods), and
https://istio.io/latest/docs/reference/config/networking/gateway/
"""

import re
from collections.abc import Iterable, Iterator, Mapping
from functools import cached_property

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.written import ObjectKey, WrittenObject, at, items_of
from clusterproof.models.kubernetes.manifests.masking.known_words import INGRESS_CLASS
from clusterproof.models.kubernetes.manifests.routes import TRAEFIK_ROUTES, gateways_of

NGINX = "ingress-nginx"

PRODUCTS: Mapping[str, tuple[str, str]] = {
    NGINX: (r"ingress-nginx|^nginx($|-)|-nginx$", r"ingress-nginx[/-]controller|nginx-ingress-controller"),
    "nginx-ingress": (r"nginx\.org/|^nginx$", r"nginx/nginx(-plus)?-ingress"),
    "traefik": ("traefik", r"(^|/|-)traefik(:|@|$)"),
    "haproxy": ("haproxy", r"haproxytech/kubernetes-ingress|haproxy-ingress"),
    "kong": ("kong", r"(^|/)kong(-gateway)?(:|@|$)"),
    "apisix": ("apisix", r"/apisix(:|@|$)"),
    "openshift-router": ("openshift", "haproxy-router"),
}
"""The ingress controllers whose own pods proxy requests: patterns for the controller or class, and the image."""

MERGED_GATEWAYS_LABEL = "gateway.envoyproxy.io/owning-gatewayclass"
GATEWAY_LABELS = ("gateway.networking.k8s.io/gateway-name", "gateway.envoyproxy.io/owning-gateway-name")
"""The pod labels that hold the name of a Gateway."""

DEFAULT_CLASS = "ingressclass.kubernetes.io/is-default-class"

ProxyWorkload = api.Deployment | api.DaemonSet | api.StatefulSet


@frozen(kw_only=True)
class RouteClass:
    """The class of an Ingress or a Gateway. A field is empty if it is unknown."""

    name: str = ""
    controller: str = ""
    target_type: str = ""
    """From the IngressClassParams of AWS, where it overrides the annotation: `ip` or `instance`."""

    def matches(self, pattern: str) -> bool:
        """Whether the controller matches a pattern. The name is used if the controller is unknown."""
        return re.search(pattern, self.controller or self.name) is not None


@frozen(kw_only=True)
class Proxy:
    """The pods that take the requests of a route."""

    product: str
    """The key in PRODUCTS; empty for another product."""
    service: api.Service | None


def workloads_of(manifests: api.Manifests) -> list[ProxyWorkload]:
    """The workloads of the kinds that serve requests."""
    return [*manifests.deployments, *manifests.daemon_sets, *manifests.stateful_sets]


def selects(service: api.Service, workload: ProxyWorkload) -> bool:
    """Whether a Service selects all pods of a workload."""
    same_namespace = service.metadata.namespace == workload.metadata.namespace
    return (
        same_namespace and service.selector is not None and service.selector.items() <= workload.template.labels.items()
    )


class Proxies:
    """The classes, Gateways and proxies of some manifests."""

    def __init__(self, manifests: api.Manifests) -> None:
        self._manifests = manifests
        self._workloads = workloads_of(manifests)
        self._written = {each.key: each for each in manifests.written}
        self._classes = {
            (o.kind, o.metadata.name): o for o in manifests.written if o.kind.endswith(("Class", "IngressClassParams"))
        }
        self._known: dict[tuple[ObjectKey | None, RouteClass, bool], Proxy | None] = {}

    def class_of(self, route: WrittenObject) -> RouteClass:
        """The class of an Ingress, or of the first Gateway of a route."""
        if route.kind == "Route":
            return RouteClass(name="openshift-default")
        if route.kind in TRAEFIK_ROUTES:
            return RouteClass(name="traefik")
        if route.kind == "Ingress":
            name = route.value("spec.ingressClassName") or route.metadata.annotations.get("kubernetes.io/ingress.class")
            return self._class("IngressClass", name or self._default_class, "spec.controller")
        gateways = filter(None, map(self._written.get, gateways_of(route)))
        name = next((each.value("spec.gatewayClassName") for each in gateways), None)
        return self._class("GatewayClass", name, "spec.controllerName")

    @cached_property
    def _default_class(self) -> str:
        marked = (key for key, each in self._classes.items() if each.metadata.annotations.get(DEFAULT_CLASS) == "true")
        return next((name for _, name in marked), "")

    def _class(self, kind: str, name: object, field: str) -> RouteClass:
        if not isinstance(name, str):
            return RouteClass()
        written = self._classes.get((kind, name))
        controller = written.value(field) if written else None
        parameters = written and self._classes.get(("IngressClassParams", str(written.value("spec.parameters.name"))))
        target = parameters.value("spec.targetType") if parameters else None
        return RouteClass(
            name=name, controller=controller if isinstance(controller, str) else "", target_type=str(target or "")
        )

    def proxy_of(self, route: WrittenObject) -> Proxy | None:
        """The proxy of a route; None if it is not in the manifests, or is ambiguous."""
        key = next(iter(gateways_of(route)), None), self.class_of(route), route.kind == "Ingress"
        if key not in self._known:
            self._known[key] = self._proxy(*key)
        return self._known[key]

    def _proxy(self, gateway: ObjectKey | None, route_class: RouteClass, is_ingress: bool) -> Proxy | None:
        found = [("", each) for each in self._gateway_workloads(gateway)] if gateway else []
        if gateway and not found:
            labelled = (e for e in self._workloads if e.template.labels.get(MERGED_GATEWAYS_LABEL) == route_class.name)
            found = [("", each) for each in labelled]
        if not found and (is_ingress or route_class.name):
            found = self._class_controllers(route_class)
        return Proxy(product=found[0][0], service=self._service_of(found[0][1])) if len(found) == 1 else None

    def _gateway_workloads(self, key: ObjectKey) -> Iterator[ProxyWorkload]:
        """The workloads that Istio's Gateway selects, or that name a Gateway of the Gateway API."""
        gateway = self._written.get(key)
        selector = gateway.value("spec.selector") if gateway else None
        for each in self._workloads:
            labels = each.template.labels
            if isinstance(selector, Mapping):
                if selector.items() <= labels.items():
                    yield each
            elif key[3] in map(labels.get, GATEWAY_LABELS) and key[2] in _namespaces_of_gateway(each):
                yield each

    def _class_controllers(self, route_class: RouteClass) -> list[tuple[str, ProxyWorkload]]:
        """The controllers whose arguments name this class, or else those of its product that name no class."""
        names = {route_class.name.lower(), route_class.controller.lower()}
        named = [(product, each) for product, each, classes in self._controllers if classes & names]
        return named or [
            (product, each)
            for product, each, classes in self._controllers
            if not route_class.name or (not classes and route_class.matches(PRODUCTS[product][0]))
        ]

    @cached_property
    def _controllers(self) -> list[tuple[str, ProxyWorkload, set[str]]]:
        """The known ingress controllers, each with the classes that its arguments name."""
        images = {product: re.compile(image) for product, (_, image) in PRODUCTS.items()}
        return [
            (product, each, set(self._classes_named(each)))
            for each in self._workloads
            for product, image in images.items()
            if any(image.search(container.image) for container in each.template.spec.containers)
        ]

    def _classes_named(self, workload: ProxyWorkload) -> Iterator[str]:
        written = self._written.get(("apps", type(workload).__name__, *_name(workload.metadata)))
        for container in items_of(written.value("spec.template.spec.containers")) if written else ():
            for word in (*items_of(at(container, "command")), *items_of(at(container, "args"))):
                if match := INGRESS_CLASS.fullmatch(str(word).lower()):
                    yield match[1]

    def _service_of(self, workload: ProxyWorkload) -> api.Service | None:
        """The Service through which requests from outside most likely reach a workload."""
        services = [each for each in self._manifests.services if selects(each, workload)]
        return max(services, key=_exposure, default=None)


def _name(metadata: api.ObjectMeta) -> tuple[str, str]:
    return metadata.namespace, metadata.name


def _namespaces_of_gateway(workload: ProxyWorkload) -> Iterable[str | None]:
    """Envoy Gateway runs the pods of all Gateways in its own namespace."""
    return workload.metadata.namespace, workload.template.labels.get("gateway.envoyproxy.io/owning-gateway-namespace")


def _exposure(service: api.Service) -> tuple[bool, bool, bool]:
    ports = {port.port for port in service.ports}
    return service.type == "LoadBalancer", service.type == "NodePort", 80 in ports
