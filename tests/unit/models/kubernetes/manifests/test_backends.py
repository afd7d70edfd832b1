"""The addresses of manifests: their names, who sends their requests, and which proxy is on the way."""

import pytest
from support.kubernetes.clusters import (
    deployment,
    ingress,
    internal_service,
    load_balancer,
    manifests,
    namespace,
    service,
)

from clusterproof.models.kubernetes.api.traffic import Backend
from clusterproof.models.kubernetes.manifests.backends import read_backends
from clusterproof.models.kubernetes.manifests.errors import ManifestError

AWS, GATEWAY_API = "service.beta.kubernetes.io/aws-load-balancer", "gateway.networking.k8s.io/v1"
NGINX = "registry.k8s.io/ingress-nginx/controller:v1.13.0"
INSIDE = internal_service()
TO_WEB = "rules: [{backendRefs: [{name: web, port: 80}]}]"
BY_HEADER = "rules: [{matches: [{headers: [{name: Host, value: b.org}]}], backendRefs: [{name: web}]}]"


def backends(*documents: str) -> tuple[Backend, ...]:
    """Return the backends of these documents."""
    return read_backends(manifests(*documents))


def custom(version: str, kind: str, spec: str, name: str = "shop") -> str:
    """Return an object; `spec` is flow YAML."""
    return f"{{apiVersion: {version}, kind: {kind}, metadata: {{name: {name}}}, spec: {{{spec}}}}}"


def proxy(name: str, image: str = NGINX, arguments: str = "", labels: str = "") -> str:
    """Return a Deployment with a Service for its metrics, and a public one of the same name."""
    pods = deployment(image=image, container=f"args: [{arguments}]").replace("web", name)
    pods = pods.replace("metadata: {labels: {", f"metadata: {{labels: {{{labels}")
    metrics = INSIDE.replace("name: web", f"name: {name}-metrics").replace("web", name)
    return "\n---\n".join((pods, metrics, load_balancer().replace("web", name)))


@pytest.mark.parametrize(
    ("documents", "sender"),
    [
        ((service(), ingress()), "ingress-nginx"),
        ((service(), ingress("public", "nginx.ingress.kubernetes.io/rewrite-target: /")), "ingress-nginx"),
        ((service(), ingress("nginx", "nginx.ingress.kubernetes.io/service-upstream: 'true'")), "kube-proxy"),
        ((service(), ingress("traefik")), "other-proxy"),
        ((service(), ingress(), proxy("f5", "nginx/nginx-ingress:5")), "other-proxy"),
        ((service(), ingress("alb")), "aws-alb-instance"),
        ((service(), ingress("alb", "alb.ingress.kubernetes.io/target-type: ip")), "aws-alb-ip"),
        ((INSIDE, ingress("alb")), "aws-alb-ip"),
        ((service(), ingress("nginx", "alb.ingress.kubernetes.io/target-type: ip")), "ingress-nginx"),
        ((service(), ingress("gce")), "gke-neg"),
        ((service(), ingress("nginx", "clusterproof/sender: gke-ingress-instance")), "gke-ingress-instance"),
        ((load_balancer(),), "other-load-balancer"),
        ((load_balancer(f"{AWS}-type: external"),), "aws-nlb-instance"),
        ((load_balancer(f"{AWS}-type: external, {AWS}-nlb-target-type: ip"),), "aws-nlb-ip"),
        ((load_balancer("networking.gke.io/load-balancer-type: Internal"),), "gke-load-balancer"),
    ],
)
def test_classes_and_annotations_name_the_sender(documents: tuple[str, ...], sender: str) -> None:
    """The class of a route decides who sends, and annotations decide where it does not."""
    assert backends(*documents)[0].sender == sender


@pytest.mark.parametrize(
    ("interval", "times"), [("5", {"registration": 5, "health_check": 10}), ("15", {}), ("soon", {})]
)
def test_the_health_check_of_an_ingress_sets_its_times(interval: str, times: dict[str, int]) -> None:
    """A shorter interval registers and drops targets earlier."""
    (found,) = backends(INSIDE, ingress("alb", f"alb.ingress.kubernetes.io/healthcheck-interval-seconds: '{interval}'"))

    assert dict(found.times) == times


@pytest.mark.parametrize(
    ("controller", "label", "gate"),
    [
        ("ingress.k8s.aws/alb", "elbv2.k8s.aws", "yes"),
        ("eks.amazonaws.com/alb", "elbv2.k8s.aws", "no"),
        ("eks.amazonaws.com/alb", "eks.amazonaws.com", "yes"),
    ],
)
def test_each_controller_of_aws_has_its_label_for_gates(controller: str, label: str, gate: str) -> None:
    """EKS Auto Mode ignores the label of the open-source controller."""
    its_class = custom("networking.k8s.io/v1", "IngressClass", f"controller: {controller}", "public")
    labelled = namespace(f"{label}/pod-readiness-gate-inject: enabled")

    assert backends(INSIDE, ingress("public"), its_class, labelled)[0].gate == gate


def test_an_unknown_sender_is_refused_with_the_known_ones() -> None:
    """A misspelt sender gets one line with its place and the names to write."""
    with pytest.raises(ManifestError, match=r"web.yaml:\d+: metadata.annotations.clusterproof/sender: .*aws-alb-ip"):
        backends(service(), ingress("alb", "clusterproof/sender: alb"))


@pytest.mark.parametrize(
    ("documents", "addresses"),
    [
        ((ingress().replace("host: www.example.org, ", "").replace("path: /,", "path: /a,"),), ["Ingress/web/a"]),
        ((ingress("nginx", "nginx.ingress.kubernetes.io/canary: 'true'"),), []),
        ((custom(GATEWAY_API, "GRPCRoute", f"hostnames: [a.org, b.org], {TO_WEB}"),), ["a.org", "b.org"]),
        ((custom(GATEWAY_API, "HTTPRoute", f"parentRefs: [{{kind: Service, name: web}}], {TO_WEB}"),), []),
        ((custom(GATEWAY_API, "HTTPRoute", "rules: [{backendRefs: [{name: web, weight: 0}]}]"),), []),
        (
            (
                custom(GATEWAY_API, "Gateway", "listeners: [{name: a, hostname: a.org}, {name: b, hostname: b.org}]"),
                custom(GATEWAY_API, "HTTPRoute", f"parentRefs: [{{name: shop, sectionName: b}}], {TO_WEB}"),
            ),
            ["b.org"],
        ),
        ((custom("route.openshift.io/v1", "Route", "host: a.org, path: /x, to: {name: web}"),), ["a.org/x"]),
        ((custom(GATEWAY_API, "HTTPRoute", f"hostnames: [a.org, b.org], {BY_HEADER}"),), ["b.org"]),
        ((custom("route.openshift.io/v1", "Route", "to: {name: web}"),), ["Route/shop"]),
        ((custom("networking.istio.io/v1", "VirtualService", "hosts: 1, gateways: [[]], http: [3]"),), []),
    ],
)
def test_each_kind_of_route_has_its_addresses(documents: tuple[str, ...], addresses: list[str]) -> None:
    """An address is a host with a path, or else is named after its object; routes without requests have none."""
    assert [each.address for each in backends(service(), *documents)] == addresses


def test_a_virtual_service_is_an_address_only_with_a_gateway() -> None:
    """Istio's Gateway selects the proxy, and a VirtualService without one stays inside the mesh."""
    rule = "{match: [{uri: {prefix: /api}}], route: [{destination: {host: web.default.svc.cluster.local}}]}"
    istio, spec = "networking.istio.io/v1", f"hosts: [a.org], http: [{rule}]"
    around = service(), proxy("edge", "auto", labels="istio: in, "), custom(istio, "Gateway", "selector: {istio: in}")

    public = backends(custom(istio, "VirtualService", f"gateways: [mesh, shop], {spec}"), *around)
    inside = backends(custom(istio, "VirtualService", spec), *around)

    assert [(each.address, each.controller) for each in public] == [("a.org/api", "edge"), ("LoadBalancer/edge", "")]
    assert [each.address for each in inside] == ["LoadBalancer/edge"]


def test_the_pods_of_a_gateway_name_it() -> None:
    """The proxy of a route is the workload with the label of its Gateway."""
    route = custom(GATEWAY_API, "HTTPRoute", f"parentRefs: [{{name: main}}], {TO_WEB}")
    pods = proxy("edge", "envoy", labels="gateway.networking.k8s.io/gateway-name: main, ")

    assert backends(service(), route, pods)[0].controller == "edge"
    assert backends(service(), route)[0].missing_controller == "the Gateway main"


@pytest.mark.parametrize(
    ("class_name", "proxies", "controller"),
    [
        ("nginx", [proxy("edge")], "edge"),
        ("inner", [proxy("edge", NGINX, "--ingress-class=nginx"), proxy("in", NGINX, "--ingress-class=inner")], "in"),
        ("nginx", [proxy("edge", NGINX, "--ingress-class=inner")], ""),
        ("nginx", [proxy("edge"), proxy("other")], ""),
        ("traefik", [proxy("edge"), proxy("other", "traefik:v3")], "other"),
    ],
)
def test_an_ingress_belongs_to_the_controller_of_its_class(
    class_name: str, proxies: list[str], controller: str
) -> None:
    """The public Service of the only controller that fits is on the way; otherwise the controller is missing."""
    found = backends(service(), ingress(class_name), *proxies)[0]

    assert (found.controller, bool(found.missing_controller)) == (controller, not controller)
