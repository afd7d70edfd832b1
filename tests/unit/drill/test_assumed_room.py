"""Nodes whose size nobody says have room for all pods."""

from __future__ import annotations

import pytest

from clusterproof.checker.inputs.clusters.assumed_capacity import with_room
from clusterproof.models.kubernetes.manifests.load import load_document_texts
from clusterproof.models.kubernetes.manifests.managed_cluster import managed_topology

PODS = """\
apiVersion: {0}
kind: {1}
metadata: {{name: web}}
spec:
  {2}
  template:
    metadata: {{labels: {{app: web}}}}
    spec:
      restartPolicy: {3}
      containers: [{{name: web, image: web, resources: {{requests: {{cpu: {4}, memory: 1Gi}}}}}}]
"""


@pytest.mark.parametrize(
    ("kind", "cpu", "cores"),
    [("Deployment", 3, 4), ("Deployment", 5, 32), ("Job", 3, 4), ("Job", 5, 16)],
    ids=["enough", "too large", "a Job", "a large Job"],
)
def test_nodes_are_as_large_as_needed(kind: str, cpu: int, cores: int) -> None:
    """Nodes keep their size if all pods fit, otherwise each has room for all of them twice, as during a rollout."""
    is_job = kind == "Job"
    spec = "parallelism: 1" if is_job else "replicas: 2\n  selector: {matchLabels: {app: web}}"
    text = PODS.format("batch/v1" if is_job else "apps/v1", kind, spec, "Never" if is_job else "Always", cpu)
    found = with_room(managed_topology(2), load_document_texts([("web.yaml", text)]))

    assert [node.allocatable["cpu"] for node in found.nodes] == [cores * 1000] * 2


def test_devices_and_mistakes() -> None:
    """Nodes have the GPUs that pods ask for, but are not made large enough for a pod of 100 cores."""
    spec = "replicas: 1\n  selector: {matchLabels: {app: web}}"
    text = PODS.format("apps/v1", "Deployment", spec, "Always", "1}, limits: {example.com/gpu: 1")
    gpu, mistake = (
        with_room(managed_topology(1), load_document_texts([("web.yaml", each)])).nodes[0].allocatable
        for each in (text, PODS.format("apps/v1", "Deployment", spec, "Always", "100"))
    )

    assert gpu["example.com/gpu"] == 2
    assert mistake["cpu"] == 4000
