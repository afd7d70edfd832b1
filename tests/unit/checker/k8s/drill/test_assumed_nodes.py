"""Nodes that nobody has described are numerous and large enough for the pods, and have the labels that they ask for."""

from typing import Any

import attrs
import pytest
from support.kubernetes.builder import (
    HOSTNAME,
    ZONE,
    apart,
    bare_pod,
    job,
    mounts,
    on_nodes,
    ports,
    read,
    requests,
    spread,
    thing,
    workload,
)

from clusterproof.checker.k8s.cluster.facts.applications import applications
from clusterproof.checker.k8s.cluster.nodes.assumed_capacity import with_capacity
from clusterproof.checker.k8s.cluster.nodes.assumed_labels import with_wanted_labels
from clusterproof.checker.k8s.cluster.nodes.assumed_size import workers_and_zones
from clusterproof.models.kubernetes.manifests.managed_cluster import managed_topology
from clusterproof.models.kubernetes.manifests.topology import default_topology


def labels(key: str, pod: Any, *others: Any) -> list[str | None]:
    """Return the values of a label on four nodes in two zones, for a pod with these fields."""
    topology = managed_topology(4)
    nodes = (attrs.evolve(n, labels={**n.labels, ZONE: f"zone-{i % 2}"}) for i, n in enumerate(topology.nodes))
    (application,) = applications(read(bare_pod(**pod), *others))
    found = with_wanted_labels(attrs.evolve(topology, nodes=tuple(nodes)), application.manifests)
    return [node.labels.get(key) for node in found.nodes]


@pytest.mark.parametrize(
    ("key", "pod", "expected"),
    [
        ("pool", {"nodeSelector": {"pool": "web"}}, ["web"] * 4),
        ("gpu", on_nodes({"gpu": ["a100", "h100"]}), ["a100", "a100", "h100", "h100"]),
        ("cores", on_nodes({"cores": ["4"]}, "Gt"), ["5"] * 4),
        (ZONE, on_nodes({ZONE: ["eu-1a"]}), ["eu-1a", "zone-1"] * 2),
        ("kubernetes.io/os", {"nodeSelector": {"kubernetes.io/os": "linux"}}, ["linux"] * 4),
    ],
    ids=["a new label", "several values", "a larger number", "a zone", "a label that is there"],
)
def test_labels_that_a_pod_asks_for(key: str, pod: Any, expected: list[str]) -> None:
    """Every assumed node gets the labels that a pod needs, zones stay different, and each value is in each zone."""
    assert labels(key, pod) == expected


BATCH = job(pod={"nodeSelector": {"pool": "batch"}})
DAILY = thing("CronJob", "run", "batch/v1", spec={"schedule": "@daily", "jobTemplate": {"spec": BATCH["spec"]}})


@pytest.mark.parametrize(
    ("written", "key", "expected"),
    [
        (BATCH, "pool", ["batch", "batch"]),
        (DAILY, "pool", ["batch", "batch"]),
        (bare_pod(**spread(key="rack")), "rack", ["rack-1", "rack-2"]),
    ],
    ids=["a Job", "a CronJob", "a spread"],
)
def test_only_workers_get_labels(written: Any, key: str, expected: list[str]) -> None:
    """The pods of Jobs find their labels, too, and a label to spread over has different values."""
    found = with_wanted_labels(default_topology(), read(written))

    assert [node.labels.get(key) for node in found.nodes] == [None, *expected]


def test_local_disk_is_on_some_node() -> None:
    """One assumed node has the name that a local disk needs."""
    [terms] = on_nodes({HOSTNAME: ["minikube"]})["affinity"]["nodeAffinity"].values()
    spec = {"accessModes": ["ReadWriteOnce"], "capacity": {"storage": "1Gi"}, "local": {"path": "/data"}}
    volume = thing("PersistentVolume", "disk", spec=spec | {"nodeAffinity": {"required": terms}})

    assert labels(HOSTNAME, mounts("data"), volume) == ["minikube", "worker-2", "worker-3", "worker-4"]


@pytest.mark.parametrize(
    ("written", "resource", "amount"),
    [
        (workload("web", requests(cpu=3), replicas=2), "cpu", 4000),
        (workload("web", requests(cpu=5), replicas=2), "cpu", 32_000),
        (job("run", requests(cpu=3)), "cpu", 4000),
        (job("run", requests(cpu=5)), "cpu", 16_000),
        (workload("web", {"resources": {"limits": {"example.com/gpu": 1}}}), "example.com/gpu", 2),
        (workload("web", requests(cpu=100)), "cpu", 4000),
    ],
    ids=["enough", "too large", "a Job", "a large Job", "a device", "a mistake"],
)
def test_nodes_are_as_large_as_needed(written: Any, resource: str, amount: int) -> None:
    """Nodes keep their size if all pods fit, otherwise each holds all of them twice, as during a rollout."""
    found = with_capacity(managed_topology(2), read(written))

    assert [node.allocatable[resource] for node in found.nodes] == [amount] * 2


@pytest.mark.parametrize(
    ("container", "pod", "expected"),
    [
        ({}, {}, (0, 0)),
        ({}, apart(), (7, 0)),
        (ports(80, hostPort=80), {}, (7, 0)),
        ({}, apart(key=ZONE), (3, 3)),
        ({}, spread(key=ZONE, minDomains=3), (3, 3)),
        ({}, {"nodeSelector": {HOSTNAME: "db-1"}}, (1, 0)),
    ],
    ids=["alone", "anti-affinity", "host port", "anti-affinity of zones", "minDomains", "a named worker"],
)
def test_pods_that_keep_apart(container: Any, pod: Any, expected: tuple[int, int]) -> None:
    """There is a worker more than the pods need, and as many zones as they need, for anti-affinity at most three."""
    manifests = read(workload("web", container, pod=pod, replicas=6))

    assert workers_and_zones(manifests) == expected
    assert workers_and_zones(manifests, spare=0)[0] == min(expected[0], 6)
