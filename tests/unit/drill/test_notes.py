"""The lines below the answers of a drill: what has none, and what is assumed."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from clusterproof.checker.cli import main
from clusterproof.checker.drill.model.events import BY_NAME, with_zone_count
from clusterproof.checker.drill.model.outcome import Grade, Outcome, ServiceResult
from clusterproof.checker.drill.rules.notes import (
    assumed_volumes,
    more_zones,
    not_drilled,
    rules_without_effect,
)
from clusterproof.models.kubernetes.api import Manifests, NodeSpec
from clusterproof.models.kubernetes.api.topology import ZONE
from clusterproof.models.kubernetes.manifests.load import load_document_texts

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


def read(*documents: str) -> Manifests:
    """Return some manifests."""
    return load_document_texts([("k8s.yaml", "---\n".join(documents))], None)


def test_budgets_for_pods_of_operators(tmp_path, capsys: pytest.CaptureFixture[str]) -> None:
    """A budget that selects nothing is called idle only if all pods are known."""
    (tmp_path / "all.yaml").write_text(f"{DATABASE}---\n{BUDGET}---\n{POD}")
    main(["drill", "-f", str(tmp_path), "--event", "container-crash"])

    assert "protects no pod" not in capsys.readouterr().out
    assert "protects no pod" in next(rules_without_effect(read(BUDGET), has_all_pods=True))


def test_host_ports_for_clients() -> None:
    """Host ports 80 and 443 are named, because they answer only where a pod runs; those of agents are not."""
    proxy = POD.replace("image: web}", "image: web, ports: [{containerPort: 80, hostPort: 80}]}")

    assert [*not_drilled(read(proxy))] == [
        "Not drilled: the host ports of Pod/web, which answer only on workers where a pod runs."
    ]
    assert [*not_drilled(read(proxy.replace("80", "9100")))] == []


def test_only_pods_of_operators(tmp_path, capsys: pytest.CaptureFixture[str]) -> None:
    """If operators make all pods, the message says so."""
    (tmp_path / "db.yaml").write_text(DATABASE.replace("kind: Cluster", "kind: Pooler") + "---\n" + BUDGET)

    assert main(["drill", "-f", str(tmp_path)]) == 2
    assert "Pooler db: a controller that is not simulated makes its pods" in capsys.readouterr().err


def test_claims_that_are_not_in_the_manifests() -> None:
    """How many nodes can use a volume is assumed only if its claim is in no manifest."""
    assert "PersistentVolumeClaim/files (ReadWriteOnce)" in next(assumed_volumes(read(POD)))
    assert [*assumed_volumes(read(POD, CLAIM))] == []


@pytest.mark.parametrize(("zones", "known", "told"), [(2, False, True), (2, True, False), (3, False, False)])
def test_a_quorum_needs_three_zones(zones: int, known: bool, told: bool) -> None:
    """If two zones were only assumed, and a quorum does not survive the loss of one, three are recommended."""
    nodes = [NodeSpec(name=f"n{number}", role="worker", labels={ZONE: str(number % zones)}) for number in range(4)]
    setting = SimpleNamespace(labels_known=known, topology=SimpleNamespace(nodes=nodes))
    lost = {"zone-lost": Outcome(grade=Grade.NEVER)}
    rows = [ServiceResult(name="Service/db", workloads=(), pods=3, needed=2, outcomes=lost)]

    assert [*more_zones(setting, rows)] == ["db needs 3 zones to survive the loss of one: try --zones 3."] * told
    assert with_zone_count(nodes, [BY_NAME["zone-lost"]])[0].says == f"one of {zones} zones is lost"
