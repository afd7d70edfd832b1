"""Reads the external addresses of manifests, each with its Services and the proxy or load balancer in front.

Sources: kubernetes-sigs/aws-load-balancer-controller (docs/guide/{ingress,service}/annotations.md),
https://cloud.google.com/kubernetes-engine/docs/concepts/container-native-load-balancing, and
https://kubernetes.github.io/ingress-nginx/user-guide/nginx-configuration/annotations/#service-upstream
"""

import re
from collections.abc import Iterator, Mapping

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api import traffic
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.traffic import (
    INJECT_AUTO_MODE_GATE,
    INJECT_GATE,
    SENDERS,
    Backend,
    Gate,
    Sender,
)
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.manifests.errors import ManifestError, quoted
from clusterproof.models.kubernetes.manifests.proxies import (
    NGINX,
    PRODUCTS,
    Proxies,
    Proxy,
    RouteClass,
    selects,
    workloads_of,
)
from clusterproof.models.kubernetes.manifests.routes import Route, gateways_of, routes

SENDER = "clusterproof/sender"
"""The annotation with which users name the sender of a route or of a LoadBalancer Service."""

AWS_SERVICE = "service.beta.kubernetes.io/aws-load-balancer-"
AWS_INGRESS = "alb.ingress.kubernetes.io/"
NGINX_INGRESS = "nginx.ingress.kubernetes.io/"
GKE = ("networking.gke.io/", "cloud.google.com/", "kubernetes.io/ingress.global-static-ip-name")


def read_backends(manifests: api.Manifests) -> tuple[Backend, ...]:
    """Every address with each of its Services in the manifests. Raises ManifestError for an unknown sender."""
    gates = _Gates(manifests)
    return tuple(dict.fromkeys((*_route_backends(manifests, gates), *_load_balancer_backends(manifests, gates))))


def _route_backends(manifests: api.Manifests, gates: _Gates) -> Iterator[Backend]:
    services = {(each.metadata.namespace, each.metadata.name): each for each in manifests.services}
    proxies = Proxies(manifests)
    for route in routes(manifests.written):
        service = services.get((route.namespace, route.service))
        if service is None or not route.gets_requests:
            continue
        route_class, proxy = proxies.class_of(route.by), proxies.proxy_of(route.by)
        cloud = _cloud_sender(route.by, route_class, service)
        sender = _named_sender(route.by) or cloud or _proxy_sender(route.by, route_class, proxy)
        in_cluster = sender in (traffic.KUBE_PROXY, traffic.INGRESS_NGINX, traffic.OTHER_PROXY)
        controller = proxy.service if proxy and in_cluster else None
        label = _gate_label(route_class.controller)
        yield Backend(
            address=address_of(route),
            service=Ref.to(service).qualified_name,
            sender=sender.name,
            controller=Ref.to(controller).qualified_name if controller else "",
            missing_controller=_describe_controller(route.by, route_class) if in_cluster and not controller else "",
            gate=gates.of(service, sender, label),
            gate_label=label,
            times=_times(sender, {**route.by.metadata.annotations, **service.metadata.annotations}),
            source=route.by.source,
        )


def _load_balancer_backends(manifests: api.Manifests, gates: _Gates) -> Iterator[Backend]:
    written = {Ref.to(each).qualified_name: each for each in manifests.written if each.kind == "Service"}
    for service in manifests.services:
        if service.type == "LoadBalancer":
            name = Ref.to(service).qualified_name
            own = written.get(name)
            its_class = str(own.value("spec.loadBalancerClass") or "") if own else ""
            sender, label = (own and _named_sender(own)) or _load_balancer(service, its_class), _gate_label(its_class)
            yield Backend(
                address=f"LoadBalancer/{name}",
                service=name,
                sender=sender.name,
                gate=gates.of(service, sender, label),
                gate_label=label,
                times=_times(sender, service.metadata.annotations),
                source=service.source,
            )


def address_of(route: Route) -> str:
    """The host and path of a route. A route without a host is named after its object."""
    return route.address if route.has_host else f"{route.by.kind}/{Ref.to(route.by).qualified_name}{route.address}"


def _describe_controller(route: WrittenObject, route_class: RouteClass) -> str:
    if gateways := gateways_of(route):
        return f"the Gateway {gateways[0][3]}"
    if route.kind == "Route":
        return "OpenShift's router"
    return f"the ingress controller {route_class.name}".rstrip()


def _named_sender(written: WrittenObject) -> Sender | None:
    name = written.metadata.annotations.get(SENDER)
    if name is not None and name not in SENDERS:
        problem = f"{quoted(name)} is no known proxy or load balancer; write one of {', '.join(SENDERS)}"
        line = written.line("metadata.annotations")
        raise ManifestError(written.source.file, line, f"metadata.annotations.{SENDER}", problem)
    return None if name is None else SENDERS[name]


def _has_annotation(metadata: api.ObjectMeta, prefix: str | tuple[str, ...]) -> bool:
    return any(key.startswith(prefix) for key in metadata.annotations)


def _cloud_sender(route: WrittenObject, route_class: RouteClass, service: api.Service) -> Sender | None:
    """The cloud load balancer that the class names. Annotations decide if the class has no known controller."""
    is_open = not route_class.controller and not any(route_class.matches(name) for name, _ in PRODUCTS.values())
    if route_class.matches(r"(^|[/-])alb($|-)") or (is_open and _has_annotation(route.metadata, AWS_INGRESS)):
        key = f"{AWS_INGRESS}target-type"
        target = route_class.target_type or service.metadata.annotations.get(key) or route.metadata.annotations.get(key)
        # Nodes can be the targets only if the Service has a node port.
        is_default = service.type == "ClusterIP" or route_class.controller.startswith("eks.amazonaws.com/")
        return traffic.ALB_IP if target == "ip" or (not target and is_default) else traffic.ALB_INSTANCE
    groups = service.metadata.annotations.get("cloud.google.com/neg", "")
    is_on_gke = _has_annotation(route.metadata, GKE) or re.search(r'"ingress"\s*:\s*true', groups)
    if route_class.matches(r"^gce($|-)|^gke-l7|^networking\.gke\.io/") or (not route_class.name and is_on_gke):
        return traffic.GKE_INGRESS_INSTANCE if re.search(r'"ingress"\s*:\s*false', groups) else traffic.GKE_NEG
    return None


def _proxy_sender(route: WrittenObject, route_class: RouteClass, proxy: Proxy | None) -> Sender:
    is_meant = route_class.matches(PRODUCTS[NGINX][0]) or _has_annotation(route.metadata, NGINX_INGRESS)
    if route.kind != "Ingress" or not (proxy.product == NGINX if proxy else is_meant):
        return traffic.OTHER_PROXY
    to_service = route.metadata.annotations.get(f"{NGINX_INGRESS}service-upstream") == "true"
    return traffic.KUBE_PROXY if to_service else traffic.INGRESS_NGINX


def _load_balancer(service: api.Service, its_class: str) -> Sender:
    annotations = service.metadata.annotations
    kind = annotations.get(f"{AWS_SERVICE}type")
    by_class = its_class in ("service.k8s.aws/nlb", "eks.amazonaws.com/nlb")
    target = annotations.get(f"{AWS_SERVICE}nlb-target-type", "ip" if its_class.startswith("eks.") else "instance")
    if kind == "nlb-ip" or (target == "ip" and kind != "nlb"):  # the type nlb belongs to the old controller
        return traffic.NLB_IP
    if by_class or kind in ("external", "nlb"):
        return traffic.NLB_INSTANCE
    is_on_gke = its_class.startswith(GKE) or _has_annotation(service.metadata, GKE)
    return traffic.GKE_LOAD_BALANCER if is_on_gke else traffic.OTHER_LOAD_BALANCER


def _times(sender: Sender, annotations: Mapping[str, str]) -> tuple[tuple[str, int], ...]:
    """The delays of an AWS load balancer that its health check annotations change. An ALB adds a target after one
    check.
    """

    def number(key: str, default: int) -> int:
        text = annotations.get(key, "")
        return int(text) if re.fullmatch(r"[1-9][0-9]{0,2}", text) else default

    if sender in (traffic.ALB_IP, traffic.ALB_INSTANCE):
        interval = number(f"{AWS_INGRESS}healthcheck-interval-seconds", 15)
        to_join, to_drop = interval, interval * number(f"{AWS_INGRESS}unhealthy-threshold-count", 2)
    elif sender in (traffic.NLB_IP, traffic.NLB_INSTANCE):
        interval = number(f"{AWS_SERVICE}healthcheck-interval", 10)
        to_join = interval * number(f"{AWS_SERVICE}healthcheck-healthy-threshold", 3)
        to_drop = interval * number(f"{AWS_SERVICE}healthcheck-unhealthy-threshold", 3)
    else:
        return ()
    times = {"registration": to_join} if sender.targets == "pods" and to_join != sender.registration else {}
    if to_drop != sender.health_check:
        times |= {"health_check": to_drop} | ({"delay": to_drop} if sender.targets == "nodes" else {})
    return tuple(times.items())


def _gate_label(controller: str) -> str:
    return INJECT_AUTO_MODE_GATE if controller.startswith("eks.amazonaws.com/") else INJECT_GATE


class _Gates:
    """Finds out which pods have a readiness gate. Source: aws-load-balancer-controller, pod_readiness_gate.md"""

    def __init__(self, manifests: api.Manifests) -> None:
        self._labels = {each.metadata.name: each.metadata.labels for each in manifests.namespaces}
        self._with_own_gate = [
            each
            for each in workloads_of(manifests)
            if any("readinessGates" in key and "target-health." in v for key, v in each.template.spec.not_modelled)
        ]

    def of(self, service: api.Service, sender: Sender, label: str) -> Gate:
        """Whether the pods of a Service have the gate of a sender."""
        if sender.readiness_gate != "by label":
            return "yes" if sender.readiness_gate == "always" else "no"
        if any(selects(service, each) for each in self._with_own_gate):
            return "yes"
        labels = self._labels.get(service.metadata.namespace)
        if labels is None:
            return "unknown"
        return "yes" if "enabled" in (labels.get(label), labels.get(INJECT_AUTO_MODE_GATE)) else "no"
