"""Whether the remaining workers have room for all pods after one is lost."""

import pytest
from support.kubernetes.builder import limit_range, read, workload

from clusterproof.checker.k8s.cluster.packing.shortage import shortage
from clusterproof.models.kubernetes import api

GIBIBYTE = 2**30


def deployment(name: str, replicas: int, gibibytes: int, priority: int = 0) -> api.Deployment:
    """Return a Deployment whose pods request this memory."""
    container = api.Container(name="web", requests={"memory": gibibytes * GIBIBYTE})
    return api.Deployment(
        metadata=api.ObjectMeta(name=name),
        replicas=replicas,
        template=api.PodTemplate(spec=api.PodSpec(containers=(container,), priority=priority)),
        source=api.Source("k8s.yaml", 1),
    )


def web(replicas: int, gibibytes: int) -> api.Manifests:
    """Return a single Deployment."""
    return api.Manifests(deployments=(deployment("web", replicas, gibibytes),))


def workers(*gibibytes: int) -> list[api.NodeSpec]:
    """Return workers with this memory each."""
    return [
        api.NodeSpec(name=f"worker-{n}", allocatable={"memory": size * GIBIBYTE, "cpu": 4000, "pods": 110})
        for n, size in enumerate(gibibytes, 1)
    ]


@pytest.mark.parametrize(
    ("manifests", "sizes", "expected"),
    [
        (web(4, 3), (8, 8, 8), None),
        (web(6, 3), (8, 8, 8), ("worker-1", 2)),
        (web(3, 3), (8, 4, 4), ("worker-1", 1)),
        (web(2, 9), (8, 8), ("", 2)),
    ],
    ids=["enough", "one worker too few", "the largest matters", "never enough"],
)
def test_room_for_all(manifests, sizes, expected) -> None:
    """If pods fit only on all workers together, the report names the worker that must not be lost and the number of
    pods.
    """
    found = shortage(manifests, workers(*sizes))

    assert (None if found is None else (found.lost, found.pods["Deployment/web"])) == expected


@pytest.mark.parametrize(
    ("priority", "expected"),
    [(0, ("Deployment/small", True)), (10, ("Deployment/small", False)), (-10, ("Deployment/large", False))],
)
def test_who_has_to_wait(priority: int, expected: tuple[str, bool]) -> None:
    """Pods with the lowest priority lack room; with equal priorities it may be others, too."""
    manifests = api.Manifests(deployments=(deployment("large", 2, 4, priority), deployment("small", 2, 3)))

    found = shortage(manifests, workers(8, 8))

    assert found is not None
    assert (*found.pods, found.others) == expected


def test_requests_of_a_limit_range() -> None:
    """Pods without requests take the room that a LimitRange requests for them."""
    found = shortage(read(limit_range(default={"cpu": 2}), workload(replicas=3)), workers(8, 8))

    assert found is not None
    assert (found.lost, found.pods) == ("worker-1", {"Deployment/web": 1})
