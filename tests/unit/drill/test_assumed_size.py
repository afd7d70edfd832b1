"""A cluster that nobody has described is large enough for the pods."""

from __future__ import annotations

import pytest

from clusterproof.checker.inputs.clusters.assumed_size import workers_and_zones
from clusterproof.models.kubernetes.manifests.load import load_document_texts

WEB = """\
apiVersion: apps/v1
kind: Deployment
metadata: {{name: web}}
spec:
  replicas: 6
  selector: {{matchLabels: {{app: web}}}}
  template:
    metadata: {{labels: {{app: web}}}}
    spec: {{containers: [{{name: web, image: web{ports}}}]{more}}}
"""
APART = (
    ", affinity: {{podAntiAffinity: {{requiredDuringSchedulingIgnoredDuringExecution: "
    "[{{topologyKey: {0}, labelSelector: {{matchLabels: {{app: web}}}}}}]}}}}"
)
ZONE = "topology.kubernetes.io/zone"
SPREAD = f", topologySpreadConstraints: [{{maxSkew: 1, minDomains: 3, topologyKey: {ZONE}}}]"


@pytest.mark.parametrize(
    ("ports", "more", "expected"),
    [
        ("", "", (0, 0)),
        ("", APART.format("kubernetes.io/hostname"), (7, 0)),
        (", ports: [{containerPort: 80, hostPort: 80}]", "", (7, 0)),
        ("", APART.format(ZONE), (3, 3)),
        ("", SPREAD.replace("maxSkew: 1", "maxSkew: 1, whenUnsatisfiable: DoNotSchedule"), (3, 3)),
        ("", ", nodeSelector: {kubernetes.io/hostname: db-1}", (1, 0)),
    ],
    ids=["alone", "anti-affinity", "host port", "anti-affinity of zones", "minDomains", "a named worker"],
)
def test_pods_that_keep_apart(ports: str, more: str, expected: tuple[int, int]) -> None:
    """There is a worker more than the pods need, and as many zones as they need, for anti-affinity at most three."""
    manifests = load_document_texts([("web.yaml", WEB.format(ports=ports, more=more))])

    assert workers_and_zones(manifests) == expected
    assert workers_and_zones(manifests, spare=0)[0] == min(expected[0], 6)
