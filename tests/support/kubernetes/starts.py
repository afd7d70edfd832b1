"""Manifests that the API server accepts, although it refuses their pods; each with a version that works."""

from collections.abc import Callable

from support.kubernetes.builder import Object, limit_range, ports, thing, workload

CLASSES = [
    thing(
        "RuntimeClass",
        "sandbox",
        "node.k8s.io/v1",
        handler="x",
        overhead={"podFixed": {"cpu": "250m"}},
        scheduling={"nodeSelector": {"kubernetes.io/os": "linux"}, "tolerations": [{"key": "a", "operator": "Exists"}]},
    ),
    thing("PriorityClass", "patient", "scheduling.k8s.io/v1", value=9, preemptionPolicy="Never"),
]


def _with_classes(**spec: object) -> list[Object]:
    return [workload(pod={"runtimeClassName": "sandbox", "priorityClassName": "patient", **spec})]


def _on_host_network(port: int) -> list[Object]:
    containers = [{"name": name, "image": "web:1", **ports(each)} for name, each in (("a", 80), ("b", port))]
    return [workload(pod={"hostNetwork": True, "containers": containers})]


def _with_ratio(limit: str) -> list[Object]:
    resources = {"requests": {"memory": "100Mi"}, "limits": {"memory": limit}}
    return [workload(container={"resources": resources}), limit_range(maxLimitRequestRatio={"memory": "1.5"})]


REFUSED: dict[str, tuple[Callable[..., list[Object]], object, object]] = {
    "controller-revision-hash": (lambda length: [workload("w" * length, kind="StatefulSet")], 56, 52),
    "hostPort": (_on_host_network, 80, 81),
    "white space": (lambda image: [workload(container={"image": image})], "web:1 ", "web:1"),
    "maxLimitRequestRatio": (_with_ratio, "151Mi", "150Mi"),
    "priority differs": (lambda value: _with_classes(priority=value), 0, 9),
    "preemptionPolicy differs": (lambda value: _with_classes(preemptionPolicy=value), "PreemptLowerPriority", "Never"),
    "preemptionPolicy needs": (lambda value: [workload(pod={"preemptionPolicy": value})], "Never", None),
    "priority needs": (lambda value: [workload(pod={"priority": value})], 5, 0),
    "with the same value": (
        lambda value: [workload(pod={"priorityClassName": "system-node-critical", "priority": value})],
        5,
        2_000_001_000,
    ),
    "overhead differs": (lambda cpu: _with_classes(overhead={"cpu": cpu}), "1", "250m"),
    "no RuntimeClass": (lambda amounts: [workload(pod={"overhead": amounts})], {"cpu": "1"}, None),
    "nodeSelector": (lambda name: _with_classes(nodeSelector={"kubernetes.io/os": name}), "windows", "linux"),
}
"""By words of the refusal: what makes a workload and the objects of its namespace, a wrong value, and a right one."""
