"""Which workloads are drilled together, and which applications have the same shape."""

from typing import Any

import pytest
from support.kubernetes.builder import (
    NO_PROBE,
    app,
    as_text,
    autoscaler,
    budget,
    job,
    ports,
    quota,
    read,
    scaled_object,
    service,
    thing,
    workload,
)
from support.kubernetes.texts import load_document_texts

from clusterproof.checker.k8s.cluster.facts.applications import Application, applications
from clusterproof.checker.k8s.cluster.facts.argo_rollouts import ROLLOUTS, with_resolved_rollouts
from clusterproof.checker.k8s.cluster.selecting import services_without_workload
from clusterproof.checker.k8s.drill.plan.shape import shape_of
from clusterproof.models.kubernetes.setup.workloads import bare_name, full_name, template_of

BACK = {"tier": "back"}
BEHIND = [workload(name, labels=BACK) for name in ("one", "two")]


def made(*objects: Any) -> list[Application]:
    """Return the applications of some manifests."""
    return applications(read(*objects))


def listening(name: str, port: int, target: int = 0, **fields: Any) -> str:
    """Return a workload that declares one port, and a Service that sends to a port, by default to the same."""
    spec = {"ports": [{"port": 80, "targetPort": target or port}], **fields.pop("service", {})}
    return app(name, ports(port) | NO_PROBE, service=spec, **fields)


@pytest.mark.parametrize(
    ("objects", "expected"),
    [
        pytest.param([app("web"), app("db")], [["web"], ["db"]], id="nothing is shared"),
        pytest.param([*BEHIND, service("both", BACK)], [["one", "two"]], id="a Service is shared"),
        pytest.param([*BEHIND, budget("both", BACK)], [["one", "two"]], id="a budget is shared"),
        pytest.param([job(), workload("idle", replicas=0), workload()], [["web"]], id="they do not run permanently"),
        pytest.param([workload("loadgenerator"), workload()], [["web"]], id="a load generator"),
        pytest.param([app("loadgenerator")], [["loadgenerator"]], id="one with a Service"),
        pytest.param([workload(), scaled_object()], [], id="KEDA scales it to zero"),
    ],
)
def test_what_is_drilled_together(objects: list[Any], expected: list[list[str]]) -> None:
    """Workloads that run permanently are drilled, and apart unless they share something."""
    assert [[bare_name(full_name(each)) for each in one.workloads] for one in made(*objects)] == expected


def test_each_application_has_its_own_services() -> None:
    """A Service whose selector matches no workload is in none, and is found, so that the report can mention it."""
    objects = app("web"), app("db"), service("old")

    assert [[each.metadata.name for each in one.manifests.services] for one in made(*objects)] == [["web"], ["db"]]
    assert services_without_workload(read(*objects)) == ["Service/old"]


@pytest.mark.parametrize(
    ("others", "pods"),
    [([autoscaler(3, 9)], 3), ([scaled_object(minReplicaCount=2)], 2), ([service(), scaled_object()], 1)],
)
def test_autoscaled_workloads_are_small(others: list[Any], pods: int) -> None:
    """A workload is drilled with the fewest pods that its autoscaler allows, but a Service needs one."""
    [application] = made(workload(), *others)

    assert application.workloads[0].replicas == pods


def test_an_autoscaler_cannot_scale_a_daemon_set() -> None:
    """A DaemonSet keeps one pod on each node although an autoscaler names it."""
    [application] = made(workload(kind="DaemonSet"), autoscaler(3, kind="DaemonSet"))

    assert ([*map(full_name, application.workloads)], application.scalers) == (["DaemonSet/web"], {})


@pytest.mark.parametrize(
    "spec",
    [workload()["spec"], {"workloadRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}}],
    ids=["its name", "its pods"],
)
def test_a_rollout_that_is_no_workload_of_its_own(spec: Any) -> None:
    """A Rollout with the name of a Deployment that runs pods is not modelled."""
    text = as_text(thing("Rollout", "web", "argoproj.io/v1alpha1", spec=spec), workload())

    manifests = with_resolved_rollouts(load_document_texts([("web.yaml", text)], custom=ROLLOUTS))

    assert [type(each).__name__ for each in manifests.deployments] == ["Deployment"]
    assert [each.kind for each in manifests.others] == ["Rollout"]


METRICS = service("metrics", {"app": "web"}, ports=[{"port": 9090}])


@pytest.mark.parametrize(
    ("objects", "expected"),
    [
        ([listening("web", 80), METRICS], [80, 9090]),
        ([listening("web", 80, 81), METRICS], [80, 81, 9090]),
        ([app("web", ports(8080))], [8080, 80]),
    ],
    ids=["served", "not served", "a probe asks it"],
)
def test_a_port_need_not_be_declared(objects: list[Any], expected: list[int]) -> None:
    """A port that no container declares is taken to be listened on, because containerPort has no effect."""
    [application] = made(*objects)

    [container] = template_of(application.workloads[0]).spec.containers
    assert [port.container_port for port in container.ports] == expected


@pytest.mark.parametrize(
    ("hard", "left"),
    [
        ({"pods": 9}, []),
        ({"pods": 3}, [{"pods": 2}]),
        ({"pods": 1}, [{"pods": 0}]),
        ({"requests.cpu": 9}, [{"requests.cpu": 9000}]),
    ],
    ids=["loose", "tight", "full", "unsaid"],
)
def test_quotas_count_if_they_are_tight(hard: Any, left: list[Any]) -> None:
    """A quota belongs to an application if it refuses pods or does not allow them twice, beside all others."""
    found = made(workload(replicas=2), workload("cart"), quota(hard))[0].manifests.resource_quotas

    assert [dict(each.hard) for each in found] == left


@pytest.mark.parametrize(
    ("other", "is_equal"),
    [
        pytest.param(listening("cart", 7070), True, id="names and ports"),
        pytest.param(listening("cart", 80, replicas=2), False, id="more pods"),
        pytest.param(
            listening("cart", 80, service={"clusterIP": "None"}), False, id="DNS follows its pods differently"
        ),
        pytest.param(listening("cart", 70, 71), False, id="a port on which nothing listens"),
    ],
)
def test_what_makes_another_shape(other: str, is_equal: bool) -> None:
    """Applications have the same shape if they differ only by names and ports."""
    web, cart = made(listening("web", 80), other)

    assert (shape_of(web) == shape_of(cart)) == is_equal
