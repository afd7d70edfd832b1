"""Where the last pods of an autoscaled Deployment may be."""

from typing import Any

import pytest
from support.kubernetes.builder import apart, autoscaler, read, requests, workload
from support.kubernetes.upstream_callers import get_pods_to_delete

from clusterproof.checker.k8s.cluster.facts.applications import applications
from clusterproof.checker.k8s.drill.rules.pods_left import left_together, max_left
from clusterproof.models.kubernetes.api import NodeSpec
from clusterproof.models.kubernetes.api.topology import HOSTNAME, ZONE
from clusterproof.models.kubernetes.decisions.replicaset import PodView

CPU = requests(cpu="100m")


def web(container: Any = CPU, pod: Any = None, maximum: int = 10) -> list[Any]:
    """Return a Deployment with an autoscaler that follows the use of CPU."""
    return [workload("web", container, pod=pod), autoscaler(2, maximum)]


def left(objects: list[Any], workers: int, key: str) -> dict[str, int]:
    """Return how many pods may be left in one place on so many workers in two zones."""
    nodes = [
        NodeSpec(name=f"n{n}", role="worker", labels={HOSTNAME: f"n{n}", ZONE: str(n % 2)}) for n in range(workers)
    ]
    (application,) = applications(read(*objects))
    return dict(max_left(application, nodes, key))


@pytest.mark.parametrize(
    ("objects", "workers", "key", "pods"),
    [
        pytest.param(web(), 4, HOSTNAME, 2, id="eight pods on four workers can leave two on one"),
        pytest.param(web(), 6, HOSTNAME, 1, id="ten pods on six workers leave one on each"),
        pytest.param(web(), 6, ZONE, 3, id="six pods on six workers can leave three in a zone"),
        pytest.param(web(pod=apart()), 6, ZONE, 3, id="apart on workers"),
    ],
)
def test_how_many_pods_may_be_left_in_one_place(objects: list[Any], workers: int, key: str, pods: int) -> None:
    """It depends on how many pods there were at most, and on how many workers."""
    assert left(objects, workers, key) == {"Deployment/web": pods}


@pytest.mark.parametrize(
    "objects",
    [
        pytest.param(web(maximum=2), id="a fixed number of pods"),
        pytest.param(web({}), id="an autoscaler that cannot scale"),
        pytest.param(web(pod=apart(key=ZONE)), id="pods in different zones"),
    ],
)
def test_pods_that_are_never_together(objects: list[Any]) -> None:
    """Nothing is said of a Deployment that never shrinks, or whose pods may not be in one place."""
    assert left(objects, 4, ZONE) == {}


@pytest.mark.parametrize("there", [(1, 1, 1, 1), (2, 2, 2, 2), (2, 1, 2, 1), (3, 2, 2, 2), (1, 3, 2, 1)])
def test_what_a_replica_set_deletes(there: tuple[int, ...]) -> None:
    """So many pods are left in a zone as its ReplicaSet can leave there when it deletes all others."""
    places = {f"n{n}": str(n % 2) for n in range(len(there))}
    on = [f"n{number}" for number, count in enumerate(there) for _ in range(count)]
    pods = [PodView(name=str(number), node=node, phase="Running", ready=True) for number, node in enumerate(on)]

    def can_stay(zone: str, count: int) -> bool:
        unlucky = sorted(pods, key=lambda pod: places[pod.node or ""] == zone)  # ties go to those that stand first
        deleted = get_pods_to_delete(unlucky, unlucky, len(pods) - count)
        return all(places[pod.node or ""] == zone for pod in pods if pod not in deleted)

    most = max(count for zone in "01" for count in range(len(pods)) if can_stay(zone, count))

    assert left_together(dict(zip(places, there, strict=True)), places) == most
