"""Pods that a LimitRange refuses."""

from __future__ import annotations

from pathlib import Path

import pytest

from clusterproof.checker.drill.model.outcome import Grade, ServiceResult
from clusterproof.checker.drill.planning import planned_drill
from clusterproof.checker.drill.simulate.parallel import Runner
from clusterproof.checker.inputs.targets.request import DrillChoice, Request

WORKLOAD = """
---
apiVersion: apps/v1
kind: Deployment
metadata: {{name: {name}}}
spec:
  replicas: 2
  selector: {{matchLabels: {{app: {name}}}}}
  template:
    metadata: {{labels: {{app: {name}, tier: web}}}}
    spec:
      containers:
      - name: web
        image: web
        readinessProbe: {{tcpSocket: {{port: 80}}}}
        resources: {{requests: {{cpu: {cpu}}}}}
"""
LIMITS = "\n---\n{apiVersion: v1, kind: LimitRange, metadata: {name: small}, spec: {limits: [%s]}}"


def rows_with(limits: str, folder: Path, more: str = "") -> dict[str, ServiceResult]:
    """Return the rows of two Deployments that differ only by their requests, `large` and `little`."""
    file = folder / "web.yaml"
    workloads = WORKLOAD.format(name="large", cpu=2) + WORKLOAD.format(name="little", cpu="500m")
    file.write_text(workloads + more + LIMITS % limits)
    plan = planned_drill(Request(manifests=(str(file),), drill=DrillChoice(events=("rollout",))))
    return {row.name: row for row in plan.run(Runner()).rows}


@pytest.mark.parametrize("limits", ["{type: Container, max: {cpu: 1}}", "{type: Container, default: {cpu: 1}}"])
def test_only_the_workload_with_too_large_requests_is_refused(limits: str, tmp_path: Path) -> None:
    """A workload whose pods are refused never runs, and one like it with smaller requests does."""
    rows = rows_with(limits, tmp_path)

    broken = rows["Deployment/large"].broken
    assert broken is not None
    assert broken.quoted.happened[0].startswith("LimitRange/small refuses new pods: ")
    assert "LimitRange/small: change its amounts" in broken.quoted.change[0]
    assert rows["Deployment/little"].broken is None
    assert not rows["Deployment/little"].outcomes["rollout"].is_outage


def test_a_service_that_lacks_the_pods_of_one_workload(tmp_path: Path) -> None:
    """If one of two workloads behind a Service is refused, the other one answers, and the rollout does not end."""
    spec = "{selector: {tier: web}, ports: [{port: 80}]}"
    service = f"\n---\n{{apiVersion: v1, kind: Service, metadata: {{name: web}}, spec: {spec}}}"
    row = rows_with("{type: Container, max: {cpu: 1}}", tmp_path, service)["Service/web"]

    assert row.broken is None
    assert row.lacks is not None
    assert row.outcomes["rollout"].grade is Grade.UNFINISHED


def test_pods_within_the_limits_run(tmp_path: Path) -> None:
    """A LimitRange that allows what the containers request refuses nothing."""
    rows = rows_with("{type: Container, min: {cpu: 100m}, max: {cpu: 2}}", tmp_path)

    assert [row.broken for row in rows.values()] == [None, None]
