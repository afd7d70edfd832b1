"""Which workloads are drilled together, and which applications have the same shape."""

from __future__ import annotations

from collections.abc import Sequence

import pytest

from clusterproof.checker.drill.plan.grouping import Application, applications
from clusterproof.checker.drill.plan.selecting import services_without_workload
from clusterproof.checker.drill.plan.shape import shape_of
from clusterproof.models.kubernetes.manifests.load import load_document_texts
from clusterproof.models.kubernetes.setup.workloads import full_name, template_of

WORKLOAD = """\
apiVersion: apps/v1
kind: {kind}
metadata: {{name: {name}}}
spec:
  replicas: {replicas}
  selector: {{matchLabels: {{app: {name}}}}}
  template:
    metadata: {{labels: {{app: {name}, tier: {tier}}}}}
    spec: {spec}
"""
SERVICE = """\
apiVersion: v1
kind: Service
metadata: {{name: {name}}}
spec: {{selector: {{{key}: {value}}}, ports: [{{port: {port}}}]}}
"""
BUDGET = """\
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: calm}
spec: {maxUnavailable: 1, selector: {matchLabels: {tier: back}}}
"""
AUTOSCALER = """\
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  minReplicas: 3
  maxReplicas: 9
"""
JOB = """\
apiVersion: batch/v1
kind: Job
metadata: {name: migrate}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: i}]}}}
"""


def workload(name: str, port: int = 80, *, kind: str = "Deployment", replicas: int = 1, tier: str = "front") -> str:
    """Return the manifest of a workload whose container has one port."""
    spec = f"{{containers: [{{name: {name}, image: {name}, ports: [{{containerPort: {port}}}]}}]}}"
    return WORKLOAD.format(kind=kind, name=name, replicas=replicas, tier=tier, spec=spec)


def service(name: str, port: int = 80, key: str = "app", value: str = "") -> str:
    """Return the manifest of a Service over the pods with one label."""
    return SERVICE.format(name=name, key=key, value=value or name, port=port)


def made(*documents: str) -> list[Application]:
    """Return the applications of some manifests."""
    return applications(load_document_texts([("k8s.yaml", "---\n".join(documents))], None))


def names(found: Sequence[Application]) -> list[list[str]]:
    """Return the workloads of each application."""
    return [[full_name(each) for each in application.workloads] for application in found]


def test_independent_workloads_are_drilled_apart() -> None:
    """Workloads that share nothing are separate applications, each with its own Services."""
    found = made(workload("web"), service("web"), workload("db"), service("db"))

    assert names(found) == [["Deployment/web"], ["Deployment/db"]]
    assert [[each.metadata.name for each in one.manifests.services] for one in found] == [["web"], ["db"]]


@pytest.mark.parametrize("shared", [service("both", key="tier", value="back"), BUDGET], ids=["Service", "budget"])
def test_what_is_shared_keeps_together(shared: str) -> None:
    """Workloads behind one Service or under one budget are drilled together."""
    assert names(made(workload("one", tier="back"), workload("two", tier="back"), shared)) == [
        ["Deployment/one", "Deployment/two"]
    ]


def test_only_what_runs_for_good_is_drilled() -> None:
    """A Job, or a workload without replicas, is not drilled."""
    assert names(made(JOB, workload("idle", replicas=0), workload("web"))) == [["Deployment/web"]]


def test_load_generators_are_not_missed() -> None:
    """A load generator is drilled only if a Service leads to it."""
    assert names(made(workload("loadgenerator"), workload("web"))) == [["Deployment/web"]]
    assert names(made(workload("loadgenerator"), service("loadgenerator"))) == [["Deployment/loadgenerator"]]


def test_services_without_pods_are_known() -> None:
    """A Service whose selector matches no workload is found, so that the report can mention it."""
    manifests = load_document_texts([("k8s.yaml", "---\n".join((workload("web"), service("web"), service("old"))))])

    assert services_without_workload(manifests) == ["Service/old"]


def test_autoscaled_workloads_are_small() -> None:
    """A workload with an autoscaler is drilled with the fewest pods that the autoscaler allows."""
    [application] = made(workload("web"), AUTOSCALER)

    assert application.workloads[0].replicas == 3


def test_an_autoscaler_cannot_scale_a_daemon_set() -> None:
    """A DaemonSet keeps one pod on each node although an autoscaler names it."""
    daemons = workload("web", kind="DaemonSet").replace("  replicas: 1\n", "")
    [application] = made(daemons, AUTOSCALER.replace("Deployment", "DaemonSet"))

    assert ([*map(full_name, application.workloads)], application.scalers) == (["DaemonSet/web"], {})


def test_keda_decides_how_many_pods_there_are() -> None:
    """A ScaledObject gives the number of pods; without one, a queue needs none and a Service one pod."""
    scaled = "{{apiVersion: keda.sh/v1alpha1, kind: ScaledObject, metadata: {{name: web}}, spec: {}}}\n"
    to_two = scaled.format("{scaleTargetRef: {name: web}, minReplicaCount: 2}")
    to_zero = scaled.format("{scaleTargetRef: {name: web}}")

    [two], [one] = made(workload("web"), to_two), made(workload("web"), service("web"), to_zero)

    assert [application.workloads[0].replicas for application in (two, one)] == [2, 1]
    assert made(workload("web"), to_zero) == []


@pytest.mark.parametrize(("web", "ports"), [(80, [80, 9090]), (81, [80, 81, 9090])], ids=["served", "not served"])
def test_a_second_port_need_not_be_declared(web: int, ports: list[int]) -> None:
    """A port that no container declares is taken to be listened on, because containerPort has no effect."""
    [application] = made(workload("web"), service("web", web), service("metrics", 9090, value="web"))

    [container] = template_of(application.workloads[0]).spec.containers
    assert [port.container_port for port in container.ports] == ports


def test_a_port_that_a_probe_asks_need_not_be_declared() -> None:
    """If a probe and a Service use a port that no container declares, something listens there."""
    probed = workload("web").replace("ports: [", "readinessProbe: {tcpSocket: {port: 8080}}, ports: [")

    [application] = made(probed, service("web", 8080))

    [container] = template_of(application.workloads[0]).spec.containers
    assert [port.container_port for port in container.ports] == [80, 8080]


QUOTA = "{apiVersion: v1, kind: ResourceQuota, metadata: {name: team}, spec: {hard: {%s}}}\n"


@pytest.mark.parametrize(
    ("hard", "left"),
    [
        ("pods: 9", None),
        ("pods: 3", {"pods": 2}),
        ("pods: 1", {"pods": 0}),
        ("requests.cpu: 9", {"requests.cpu": 9000}),
    ],
    ids=["loose", "tight", "full", "unsaid"],
)
def test_quotas_count_if_they_are_tight(hard: str, left: dict[str, int] | None) -> None:
    """A quota belongs to an application if it refuses pods or has no room for them twice, beside all others."""
    found = made(workload("web", replicas=2), workload("cart"), QUOTA % hard)[0].manifests.resource_quotas

    assert [dict(each.hard) for each in found] == ([] if left is None else [left])


def test_names_and_ports_make_no_shape() -> None:
    """Applications that differ only by names and ports have the same shape; one with more pods has another one."""
    cart_service = service("cart", 80).replace("port: 80", "port: 80, targetPort: 7070")
    web, cart, large = made(
        workload("web", 80), service("web", 80), workload("cart", 7070), cart_service,
        workload("large", 90, replicas=2), service("large", 90),
    )  # fmt: skip

    assert shape_of(web) == shape_of(cart) != shape_of(large)


def test_headless_services_are_another_shape() -> None:
    """An application with a headless Service has another shape, because DNS follows its pods differently."""
    headless = service("cart").replace("ports:", "clusterIP: None, ports:")
    web, cart = made(workload("web"), service("web"), workload("cart"), headless)

    assert shape_of(web) != shape_of(cart)


def test_wrong_port_is_another_shape() -> None:
    """An application whose Service sends to a port on which nothing listens has another shape."""
    right, wrong = made(workload("web", 80), service("web", 80), workload("cart", 70), service("cart", 71))

    assert shape_of(right) != shape_of(wrong)
