"""Where Ingresses and HTTPRoutes lead, and those that lead to missing Services or ports."""

import pytest
from support.kubernetes.texts import load_document_texts

from clusterproof.models.kubernetes.manifests.routes import routes

SERVICE = """
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{name: http, port: 80}]}
"""


def warnings(backend: str, service: str = SERVICE) -> tuple[str, ...]:
    """Return the warnings for an Ingress with one rule."""
    ingress = f"""
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {{name: shop}}
spec:
  rules:
  - http:
      paths:
      - {{path: /, pathType: Prefix, backend: {backend}}}
"""
    return load_document_texts([("shop.yaml", f"{ingress}---{service}")]).warnings


@pytest.mark.parametrize(
    "backend",
    [
        "{service: {name: web, port: {number: 80}}}",
        "{service: {name: web, port: {name: http}}}",
        "{resource: {apiGroup: example.com, kind: Bucket, name: files}}",
        "{}",
    ],
    ids=["number", "name", "another resource", "no backend"],
)
def test_backends_that_exist_are_fine(backend: str) -> None:
    """A port may be written as a number or a name, and other backends are not judged."""
    assert warnings(backend) == ()


def test_a_missing_service_is_named() -> None:
    """The Service of a backend may have another name, or be in another namespace, where no Ingress finds it."""
    elsewhere = SERVICE.replace("name: web}", "name: web, namespace: other}")
    missing = "Ingress/shop sends requests to Service/wep, which is not in these manifests"

    assert [missing in line for line in warnings("{service: {name: wep, port: {number: 80}}}")] == [True]
    found = warnings("{service: {name: web, port: {number: 80}}}", elsewhere)
    assert ["Service/web in default, but it is not put into that namespace" in line for line in found] == [True]


def test_a_missing_port_is_named_with_those_that_exist() -> None:
    """A port that the Service does not have is answered with the ports that it has."""
    (line,) = warnings("{service: {name: web, port: {number: 8080}}}")

    assert line.endswith("Ingress/shop sends requests to port 8080 of Service/web, which has only 80.")


def test_routes_of_the_gateway_api_are_followed() -> None:
    """An HTTPRoute leads from each of its hosts and paths to a Service, which may be in another namespace."""
    route = """
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: shop}
spec:
  hostnames: [example.com, example.org]
  rules:
  - backendRefs: [{name: web, port: 80}, {kind: Bucket, group: example.com, name: files}]
  - matches: [{path: {value: /cart}}]
    backendRefs: [{name: cart, namespace: other, port: 81}]
"""
    read = load_document_texts([("shop.yaml", f"{route}---{SERVICE}")])

    assert [(each.address, each.namespace, each.service) for each in routes(read.written)] == [
        ("example.com", "default", "web"),
        ("example.org", "default", "web"),
        ("example.com/cart", "other", "cart"),
        ("example.org/cart", "other", "cart"),
    ]
    assert ["HTTPRoute/shop sends requests to Service/cart" in line for line in read.warnings] == [True]


@pytest.mark.parametrize(
    ("action", "targets"),
    [
        ('{"type": "redirect"}', []),
        ("no JSON", []),
        ('{"forwardConfig": {"targetGroups": [{"serviceName": "web", "servicePort": "80"}]}}', [("web", 80)]),
    ],
)
def test_an_action_of_the_aws_load_balancer_is_no_service(action: str, targets: list[tuple[str, int]]) -> None:
    """With the port use-annotation, requests go where the annotation forwards them, or to no Service."""
    ingress = f"""
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {{name: shop, annotations: {{alb.ingress.kubernetes.io/actions.old: '{action}'}}}}
spec: {{defaultBackend: {{service: {{name: old, port: {{name: use-annotation}}}}}}}}
"""
    manifests = load_document_texts([("shop.yaml", f"{ingress}---{SERVICE}")])

    assert ([(each.service, each.port) for each in routes(manifests.written)], manifests.warnings) == (targets, ())
