"""Where a drill says that a change belongs."""

from __future__ import annotations

from pathlib import Path

import pytest

from clusterproof.checker.cli import main

WORKLOAD = """\
apiVersion: apps/v1
kind: Deployment
metadata: {{name: {0}, annotations: {{clusterproof/may-run-twice: "true"}}}}
spec:
  replicas: 1
  selector: {{matchLabels: {{app: {0}}}}}
  template:
    metadata: {{labels: {{app: {0}}}}}
    spec: {{containers: [{{name: c, image: i}}]}}
---
"""
BUDGET = """\
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  maxUnavailable: 0
"""


def said(capsys: pytest.CaptureFixture[str], event: str, path: Path, *options: str) -> str:
    """Return what a drill prints, without white space."""
    main(["drill", "-f", str(path), "--event", event, "--cores=1", *options])
    return "".join(capsys.readouterr().out.split())


def test_a_fix_belongs_to_the_line_of_its_field(capsys: pytest.CaptureFixture[str], tmp_path: Path) -> None:
    """A finding names the line to change, in a Deployment or a PodDisruptionBudget."""
    (tmp_path / "web.yaml").write_text(WORKLOAD.format("web") + BUDGET)

    assert "/web.yaml:16):" in said(capsys, "upgrade", tmp_path / "web.yaml")
    assert "/web.yaml:5):" in said(capsys, "worker-lost", tmp_path / "web.yaml")


def test_the_full_report_has_every_place(capsys: pytest.CaptureFixture[str], tmp_path: Path) -> None:
    """With -v, each workload with the same cause has its line."""
    (tmp_path / "w.yaml").write_text(WORKLOAD.format("web") + WORKLOAD.format("cart"))

    assert f"Thesamecauseaffectscart({tmp_path}/w.yaml:15)." in said(capsys, "worker-lost", tmp_path, "-v")
