"""A hundred workers: random walks through such a cluster, and checks that end."""

import json
from pathlib import Path

import pytest
from support.kubernetes.clusters import deployment, service

from clusterproof.checker.cli import main

pytestmark = pytest.mark.slow

KIND = "kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha4\nnodes:\n- role: control-plane\n"


@pytest.fixture
def cluster(tmp_path: Path) -> list[str]:
    """Return the options for a Deployment of two replicas on a hundred workers."""
    (tmp_path / "kind.yaml").write_text(KIND + "- role: worker\n" * 100, encoding="utf-8")
    (tmp_path / "web.yaml").write_text(deployment(2), encoding="utf-8")
    return ["-f", str(tmp_path / "web.yaml"), "--cluster", str(tmp_path / "kind.yaml")]


def test_walks_lead_through_a_hundred_workers(cluster: list[str], capsys: pytest.CaptureFixture[str]) -> None:
    """`explore` finds placements and takes steps in a cluster of a hundred workers."""
    short = ("--seed", "1", "--examples", "2", "--steps", "20")
    code = main(["explore", *cluster, *short, "--property", "node-capacity", "--json", "-"])
    found = json.loads(capsys.readouterr().out)

    assert code != 1
    assert found["coverage"]["steps"] >= 20


def test_an_outage_of_a_hundred_workers_is_checked_exhaustively(
    cluster: list[str], capsys: pytest.CaptureFixture[str]
) -> None:
    """A hundred equal workers are treated as interchangeable, so that few placements remain and the check is
    exhaustive.
    """
    code = main(["check", *cluster, "--fault", "stop-control-plane=1", "--property", "replicas-converge", "-v"])
    said = " ".join(capsys.readouterr().out.split())

    assert code == 0
    assert "100 workers (kind-worker, ...) are equal" in said
    assert "this scope, complete up to reductions" in said


def test_ten_workers_hear_of_a_change_one_by_one(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """It only counts how many of ten equal workers have heard of a change, so few states are searched."""
    (tmp_path / "web.yaml").write_text(f"{deployment(3)}\n---\n{service()}", encoding="utf-8")
    code = main(["check", "-f", str(tmp_path / "web.yaml"), "--workers", "10", "--json", "-"])
    found = json.loads(capsys.readouterr().out)

    assert code == 0
    assert sum(one["states"] for one in found["explorations"]) < 50_000
