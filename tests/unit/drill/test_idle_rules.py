"""Rules that should keep pods apart, but match none."""

from __future__ import annotations

import pytest
from support.kubernetes.notes import noted

WEB = """\
apiVersion: apps/v1
kind: Deployment
metadata: {{name: web}}
spec:
  replicas: 2
  selector: {{matchLabels: {{app: web}}}}
  template: {{metadata: {{labels: {{app: web}}}}, spec: {{containers: [{{name: web, image: web}}], {rule}}}}}
"""
TERM = "{{topologyKey: kubernetes.io/hostname, labelSelector: {{matchLabels: {{app: {}}}}}}}"
REQUIRED = f"affinity: {{{{podAntiAffinity: {{{{requiredDuringSchedulingIgnoredDuringExecution: [{TERM}]}}}}}}}}"
PREFERRED = (
    "affinity: {{podAntiAffinity: {{preferredDuringSchedulingIgnoredDuringExecution: "
    f"[{{{{weight: 1, podAffinityTerm: {TERM}}}}}]}}}}}}}}"
)
SPREAD = (
    "topologySpreadConstraints: [{{maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, topologyKey: kubernetes.io/hostname, "
    "labelSelector: {{matchLabels: {{app: {}}}}}}}]"
)


@pytest.mark.parametrize("rule", [REQUIRED, PREFERRED, SPREAD])
def test_rule_with_a_wrong_label(rule: str) -> None:
    """A rule that matches no pod is found, and one that matches the workload's own pods is not."""
    field = "topologySpreadConstraints" if rule == SPREAD else "podAntiAffinity"

    assert not noted("idle-spread", WEB.format(rule=rule.format("web")))
    assert field in noted("idle-spread", WEB.format(rule=rule.format("wbe")))


@pytest.mark.parametrize(("requests", "idle"), [("{memory: 1Gi}", 1), ("{cpu: 100m}", 0)])
def test_autoscaler_without_cpu_requests(requests: str, idle: int) -> None:
    """An autoscaler by CPU utilization is found if its workload requests no CPU, because it never scales."""
    scaler = (
        "{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web}, spec: {maxReplicas: 5, "
        "scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, "
        "metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}]}}"
    )
    web = WEB.format(rule="").replace("image: web", f"image: web, resources: {{requests: {requests}}}")

    assert bool(noted("idle-autoscaler", web, scaler)) == bool(idle)
