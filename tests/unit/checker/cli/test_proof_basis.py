"""What the report says that its proofs rest on."""

import json

import pytest
from support.kubernetes.group_manifests import service, workload

pytestmark = pytest.mark.slow

NO_FAULTS = "--fault", "stop-control-plane=0", "--fault", "crash-container=0"


def test_the_report_names_reductions_audit_and_limits(command, here):
    """A proof about two groups names its reductions, claims no more than these allow, and was audited."""
    (here / "app.yaml").write_text("---".join([workload("a"), service("a"), workload("b")]))
    words = "check", "-f", "app.yaml", *NO_FAULTS, "--cores", "1"
    screen, said = (" ".join(command(*words, *more).out.split()) for more in ([], ["-v"]))

    assert [word for word in ("reduction", "symmetry", "audit", "no-double-binding") if word in screen] == []
    assert "assumed conditions (deployment order, placement symmetry, compositional verification) audit" in said
    assert "random runs without reductions broke no proof" in said
    assert "service-available holds as long as one pod answers" in screen
    assert "searched all" not in screen
    assert "model of Kubernetes" in said


def test_declared_symmetry_is_tested(command):
    """The JSON says that a proof with declared symmetry rests on a test."""
    shown = command("check", "two-phase-commit", "--engine", "learned", "--symmetry", "on", "--json", "-")

    assert {"name": "declared symmetry", "rests_on": "test"} in json.loads(shown.out)["reductions"]
