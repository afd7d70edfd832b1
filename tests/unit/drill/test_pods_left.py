"""Where the last pods of an autoscaled Deployment may be."""

from __future__ import annotations

import pytest
from support.kubernetes.upstream_callers import get_pods_to_delete

from clusterproof.checker.drill.plan.grouping import applications
from clusterproof.checker.drill.rules.pods_left import left_together, max_left
from clusterproof.models.kubernetes.api import NodeSpec
from clusterproof.models.kubernetes.api.topology import HOSTNAME, ZONE
from clusterproof.models.kubernetes.decisions.replicaset import PodView
from clusterproof.models.kubernetes.manifests.load import load_document_texts

WEB = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: web, resources: {requests: {cpu: 100m}}}]}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  minReplicas: 2
  maxReplicas: 10
  metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 80}}}]
"""
APART = """{affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [
      {topologyKey: KEY, labelSelector: {matchLabels: {app: web}}}]}}, containers"""


def left(text: str, workers: int, key: str) -> dict[str, int]:
    """Return how many pods may be left in one place on so many workers in two zones."""
    nodes = [
        NodeSpec(name=f"n{n}", role="worker", labels={HOSTNAME: f"n{n}", ZONE: str(n % 2)}) for n in range(workers)
    ]
    (application,) = applications(load_document_texts([("web.yaml", text)]))
    return dict(max_left(application, nodes, key))


@pytest.mark.parametrize(
    ("text", "workers", "key", "pods"),
    [
        pytest.param(WEB, 4, HOSTNAME, 2, id="eight pods on four workers can leave two on one"),
        pytest.param(WEB, 6, HOSTNAME, 1, id="ten pods on six workers leave one on each"),
        pytest.param(WEB, 6, ZONE, 3, id="six pods on six workers can leave three in a zone"),
        pytest.param(WEB.replace("{containers", APART.replace("KEY", HOSTNAME)), 6, ZONE, 3, id="apart on workers"),
    ],
)
def test_how_many_pods_may_be_left_in_one_place(text: str, workers: int, key: str, pods: int) -> None:
    """It depends on how many pods there were at most, and on how many workers."""
    assert left(text, workers, key) == {"Deployment/web": pods}


@pytest.mark.parametrize(
    "text",
    [
        pytest.param(WEB.replace("maxReplicas: 10", "maxReplicas: 2"), id="a fixed number of pods"),
        pytest.param(WEB.replace("requests: {cpu: 100m}", ""), id="an autoscaler that cannot scale"),
        pytest.param(WEB.replace("{containers", APART.replace("KEY", ZONE)), id="pods in different zones"),
    ],
)
def test_pods_that_are_never_together(text: str) -> None:
    """Nothing is said of a Deployment that never shrinks, or whose pods may not be in one place."""
    assert left(text, 4, ZONE) == {}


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
