"""Large workloads are drilled with fewer pods, if no rule depends on exact numbers of pods or nodes."""

from __future__ import annotations

import pytest

from clusterproof.checker.drill.plan.fewer_pods import with_fewer_pods
from clusterproof.checker.drill.plan.grouping import applications
from clusterproof.models.kubernetes.manifests.load import load_document_texts

DEPLOYMENT = """\
apiVersion: apps/v1
kind: Deployment
metadata: {{name: web}}
spec:
  replicas: 20
  strategy: {{rollingUpdate: {{maxUnavailable: {unavailable}}}}}
  selector: {{matchLabels: {{app: web}}}}
  template:
    metadata: {{labels: {{app: web}}}}
    spec:
      containers:
      - {{name: web, image: i}}
{more}
"""
APART = """\
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}
"""
SPREAD = """\
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: DoNotSchedule
        labelSelector: {matchLabels: {app: web}}
"""
BUDGET = """\
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web}
spec: {minAvailable: 15, selector: {matchLabels: {app: web}}}
"""
TWIN = "---\n" + DEPLOYMENT.format(unavailable="25%", more="").replace("{name: web}", "{name: twin}")


@pytest.mark.parametrize(
    ("unavailable", "more", "pods"),
    [
        pytest.param("25%", "", 8, id="nothing counts pods"),
        pytest.param("25%", SPREAD, 8, id="spread over zones"),
        pytest.param("25%", BUDGET.replace("15", "50%"), 8, id="a budget in percent"),
        pytest.param("25%", BUDGET.replace("15", "90%"), 10, id="a budget that would let no pod of fewer go"),
        pytest.param("25%", APART, 20, id="pods keep apart"),
        pytest.param("25%", BUDGET, 20, id="a budget counts pods"),
        pytest.param("25%", BUDGET.replace("15", "5%").replace("minAvailable", "maxUnavailable"), 8, id="one may go"),
        pytest.param("25%", BUDGET.replace("15", "90%").replace("minAvailable", "maxUnavailable"), 10, id="one stays"),
        pytest.param("25%", BUDGET.replace("15", "50%") + TWIN, 20, id="a shared budget"),
        pytest.param("25%", SPREAD.replace("maxSkew: 1", "maxSkew: 9"), 20, id="the skew counts pods"),
        pytest.param("3", "", 20, id="the strategy counts pods"),
    ],
)
def test_how_many_of_twenty_pods_are_drilled(unavailable: str, more: str, pods: int) -> None:
    """A Deployment is made smaller only as far as its rules mean the same."""
    (application,) = applications(
        load_document_texts([("k8s.yaml", DEPLOYMENT.format(unavailable=unavailable, more=more))])
    )

    assert with_fewer_pods(application).manifests.deployments[0].replicas == pods
