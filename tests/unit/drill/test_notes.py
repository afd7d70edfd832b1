"""The lines below the answers of a drill: what has none, and what is assumed."""

from __future__ import annotations

import pytest
from support.kubernetes.dependencies import app
from support.kubernetes.notes import noted

from clusterproof.checker.cli import main

DATABASE = "{apiVersion: postgresql.cnpg.io/v1, kind: Cluster, metadata: {name: db}, spec: {instances: 3}}\n"
BUDGET = """\
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: db}
spec: {maxUnavailable: 1, selector: {matchLabels: {cluster: db}}}
"""
POD = """\
apiVersion: v1
kind: Pod
metadata: {name: web}
spec:
  containers: [{name: web, image: web}]
  volumes: [{name: files, persistentVolumeClaim: {claimName: files}}]
"""
CLAIM = """\
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: files}
spec: {accessModes: [ReadWriteMany], resources: {requests: {storage: 1Gi}}}
"""


def test_budgets_for_pods_of_operators(tmp_path, capsys: pytest.CaptureFixture[str]) -> None:
    """A budget that selects nothing is called idle only if all pods are known."""
    (tmp_path / "all.yaml").write_text(f"{DATABASE}---\n{BUDGET}---\n{POD}")
    main(["drill", "-f", str(tmp_path), "--event", "container-crash"])

    assert "protects no pod" not in capsys.readouterr().out
    assert "protects no pod" in noted("idle-budget", BUDGET, POD)


def test_host_ports_for_clients() -> None:
    """Host ports 80 and 443 are named, because they answer only where a pod runs; those of agents are not."""
    proxy = POD.replace("image: web}", "image: web, ports: [{containerPort: 80, hostPort: 80}]}")

    assert noted("host-port", proxy).startswith("Not checked: The host ports of web")
    assert not noted("host-port", proxy.replace("80", "9100"))


def test_only_pods_of_operators(tmp_path, capsys: pytest.CaptureFixture[str]) -> None:
    """If operators make all pods, the message says so."""
    (tmp_path / "db.yaml").write_text(DATABASE.replace("kind: Cluster", "kind: Pooler") + "---\n" + BUDGET)

    assert main(["drill", "-f", str(tmp_path)]) == 2
    assert "Pooler db: a controller that is not simulated makes its pods" in capsys.readouterr().err


def test_claims_that_are_not_in_the_manifests() -> None:
    """A claim is assumed only if it is in no manifest."""
    assert "PersistentVolumeClaim/files exists" in noted("missing-claim", POD)
    assert not noted("missing-claim", POD, CLAIM)


@pytest.mark.parametrize(("zones", "told"), [(2, True), (3, False)])
def test_a_quorum_needs_three_zones(zones: int, told: bool, tmp_path, capsys: pytest.CaptureFixture[str]) -> None:
    """If two zones were only assumed, and a quorum does not survive the loss of one, three are recommended."""
    (tmp_path / "etcd.yaml").write_text(app("etcd", kind="StatefulSet", replicas=3))

    main(["drill", "-f", str(tmp_path), "--event=zone-lost", f"--zones={zones}", "--cores=1", "--placements=0"])

    said = " ".join(capsys.readouterr().out.split())
    assert ("etcd needs 3 zones to survive the loss of one" in said) == told
    assert f"one of {zones} zones is lost" in said or not told
