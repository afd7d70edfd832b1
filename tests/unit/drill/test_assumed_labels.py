"""Assumed nodes get the labels that pods ask for."""

from __future__ import annotations

import attrs
import pytest

from clusterproof.checker.drill.plan.grouping import applications
from clusterproof.checker.inputs.clusters.assumed_labels import with_wanted_labels
from clusterproof.models.kubernetes.api.topology import ZONE
from clusterproof.models.kubernetes.manifests.load import load_document_texts
from clusterproof.models.kubernetes.manifests.managed_cluster import managed_topology
from clusterproof.models.kubernetes.manifests.topology import default_topology

POD = """\
apiVersion: v1
kind: Pod
metadata: {{name: web}}
spec: {{containers: [{{name: web, image: web}}], {more}}}
"""
AFFINITY = (
    "affinity: {{nodeAffinity: {{requiredDuringSchedulingIgnoredDuringExecution: {{nodeSelectorTerms: "
    "[{{matchExpressions: [{{key: {0}, operator: In, values: [{1}]}}]}}]}}}}}}"
)
VOLUME = """\
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: disk}
spec:
  accessModes: [ReadWriteOnce]
  capacity: {storage: 1Gi}
  local: {path: /data}
  nodeAffinity:
    required:
      nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [minikube]}]}]
"""


def labels(key: str, more: str, volume: str = "") -> list[str | None]:
    """Return the values of a label on four nodes in two zones, for a pod with these fields."""
    topology = managed_topology(4)
    nodes = [
        attrs.evolve(n, labels={**n.labels, ZONE: f"zone-{number % 2}"}) for number, n in enumerate(topology.nodes)
    ]
    (application,) = applications(load_document_texts([("web.yaml", POD.format(more=more) + volume)]))
    found = with_wanted_labels(attrs.evolve(topology, nodes=tuple(nodes)), application.manifests)
    return [node.labels.get(key) for node in found.nodes]


@pytest.mark.parametrize(
    ("key", "more", "expected"),
    [
        ("pool", "nodeSelector: {pool: web}", ["web"] * 4),
        ("gpu", AFFINITY.format("gpu", "a100, h100"), ["a100", "a100", "h100", "h100"]),
        ("cores", AFFINITY.format("cores", '"4"').replace("In", "Gt"), ["5"] * 4),
        (ZONE, AFFINITY.format(ZONE, "eu-1a"), ["eu-1a", "zone-1"] * 2),
        ("kubernetes.io/os", "nodeSelector: {kubernetes.io/os: linux}", ["linux"] * 4),
    ],
    ids=["a new label", "several values", "a larger number", "a zone", "a label that is there"],
)
def test_labels_that_a_pod_asks_for(key: str, more: str, expected: list[str]) -> None:
    """Every assumed node gets the labels that a pod needs, zones stay different, and each value is in each zone."""
    assert labels(key, more) == expected


@pytest.mark.parametrize("kind", ["Job", "CronJob"])
def test_labels_that_a_job_asks_for(kind: str) -> None:
    """The pods of Jobs and CronJobs find the labels that they ask for, too."""
    pod = "{restartPolicy: Never, nodeSelector: {pool: batch}, containers: [{name: run, image: run}]}"
    job = f"{{template: {{spec: {pod}}}}}"
    spec = job if kind == "Job" else f"{{schedule: '@daily', jobTemplate: {{spec: {job}}}}}"
    written = f"{{apiVersion: batch/v1, kind: {kind}, metadata: {{name: run}}, spec: {spec}}}"
    found = with_wanted_labels(default_topology(), load_document_texts([("job.yaml", written)]))

    assert [node.labels.get("pool") for node in found.nodes] == [None, "batch", "batch"]


def test_local_disk_is_on_some_node() -> None:
    """One assumed node has the name that a local disk needs."""
    claim = "volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]"

    assert labels("kubernetes.io/hostname", claim, VOLUME) == ["minikube", "worker-2", "worker-3", "worker-4"]


def test_places_that_pods_are_spread_over() -> None:
    """Workers get a label over which pods have to be spread, with different values; control-plane nodes do not."""
    rack = "topologySpreadConstraints: [{maxSkew: 1, topologyKey: rack, whenUnsatisfiable: DoNotSchedule}]"
    found = with_wanted_labels(default_topology(), load_document_texts([("web.yaml", POD.format(more=rack))]))

    assert [node.labels.get("rack") for node in found.nodes] == [None, "rack-1", "rack-2"]
