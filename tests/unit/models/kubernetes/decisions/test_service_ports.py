"""Whether a container listens on the port of a Service, according to the manifests."""

from typing import Any

import pytest
from support.kubernetes.clusters import manifests

from clusterproof.models.kubernetes.decisions.service_ports import Target, targets

ANSWERS, REFUSES, ABSENT = Target.ANSWERS, Target.REFUSES, Target.ABSENT
SETTINGS = "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {PORT: '9090'}}"


def found(ports: str, *containers: str, spec: str = "") -> tuple[Any, ...]:
    """Return what a Service with these ports finds in a pod with these containers (flow YAML)."""
    made = ", ".join(f"{{name: c{number}, image: i, {each}}}" for number, each in enumerate(containers))
    pod = f"{{apiVersion: v1, kind: Pod, metadata: {{name: p}}, spec: {{containers: [{made}]{spec}}}}}"
    service = f"{{apiVersion: v1, kind: Service, metadata: {{name: s}}, spec: {{ports: [{ports}]}}}}"
    read = manifests(pod, service, SETTINGS)
    return targets(read.services[0], read.pods[0].spec, read.config_maps)


def declared(*ports: str) -> str:
    """Return the ports field of a container."""
    return f"ports: [{', '.join(f'{{{port}}}' for port in ports)}]"


WEB = declared("containerPort: 8080, name: http")
PORT = "env: [{name: PORT, value: '9090'}]"


@pytest.mark.parametrize(
    ("port", "container", "expected"),
    [
        ("port: 80, targetPort: 8080", "", ANSWERS),
        ("port: 80, targetPort: 8080", WEB, ANSWERS),
        ("port: 80, targetPort: http", WEB, ANSWERS),
        ("port: 80, targetPort: https", WEB, ABSENT),
        ("port: 80, targetPort: http, protocol: UDP", WEB, ABSENT),
        ("port: 80, targetPort: 9999", WEB, REFUSES),
        ("port: 8080, protocol: UDP", WEB, REFUSES),
        ("port: 80, targetPort: 8080", PORT, REFUSES),
        ("port: 80, targetPort: 9090", PORT, ANSWERS),
        ("port: 80, targetPort: 8080", f"{WEB}, {PORT}", REFUSES),
        ("port: 80, targetPort: http", f"{WEB}, {PORT}", REFUSES),
        ("port: 80, targetPort: 8080", "envFrom: [{configMapRef: {name: settings}}]", REFUSES),
        ("port: 80, targetPort: 9090", "envFrom: [{configMapRef: {name: settings}}]", ANSWERS),
    ],
)
def test_a_port_is_answered_where_a_container_listens(port: str, container: str, expected: Target) -> None:
    """A port works if a container declares it by number, by name and protocol, or in the variable PORT."""
    assert found(f"{{{port}}}", container) == (expected,)


def test_a_port_that_nobody_declares_may_be_right() -> None:
    """Port declarations are optional, so a port without one is doubted only if another declared port has no Service."""
    both = "{name: web, port: 80, targetPort: 8080}, {name: metrics, port: 9102}"

    assert found(both, WEB) == (ANSWERS, ANSWERS)
    assert found(both, declared("containerPort: 8080", "containerPort: 9103")) == (ANSWERS, REFUSES)


def test_any_container_of_the_pod_may_listen() -> None:
    """A port may belong to any container of the pod, including sidecars."""
    proxy = declared("containerPort: 8443, name: https")
    sidecar = f", initContainers: [{{name: side, image: i, restartPolicy: Always, {proxy}}}]"

    assert found("{port: 443, targetPort: https}", WEB, proxy) == (ANSWERS,)
    assert found("{port: 443, targetPort: https}", WEB, spec=sidecar) == (ANSWERS,)
