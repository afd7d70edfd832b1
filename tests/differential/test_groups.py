"""Workloads checked separately, compared with one check of all of them together."""

from pathlib import Path
from typing import Any

import pytest
from support.harness.commands import Ran, run_command
from support.harness.effort import only_if_full
from support.kubernetes.group_manifests import AWAY_FROM, service, workload

from clusterproof.checker.k8s.recovery import proving
from clusterproof.checker.running.groups import separate_groups

NO_FAULTS = ("--fault", "stop-control-plane=0", "--fault", "crash-container=0")
BOTH_FAULTS = ("--fault=stop-control-plane=1", "--fault=crash-container=1")
SMALL_NODES = ("--workers=2", "--set=node_cpu=4", "--set=node_memory=8Gi")
TWO = (workload("web"), service("web"), workload("db"))
BOTH = (workload("web"), service("both", "{tier: any}"), workload("db"))
FULL_NODES = (workload("web", cpu="1100m"), service("web"), workload("db", cpu="1100m"))
ONE_CANNOT = (workload("web"), workload("db", replicas=2, spec=AWAY_FROM.format("db")))
DRAINED = """\
target: ""
manifests: k8s.yaml
actions: [{drain: worker-1}]
"""


def check(path: Path, *words: str) -> Ran:
    """Check the manifests in k8s.yaml, or a check file."""
    return run_command("check", *(words or ("-f", "k8s.yaml")), "--try-fixes=off", "--json", str(path / "run.json"))


def verdicts(data: dict[str, Any]) -> dict[tuple[str, str], Any]:
    """Return the verdict for each property and object, and the length of the trace if there is one."""
    told = {
        (one["name"], one["object"]): (one["verdict"], len(one["trace"]["states"]) if one["trace"] else 0)
        for one in data["properties"]
    }
    return told | {(one["name"], one["object"]): "not checked" for one in data["not_checked"]}


@pytest.mark.parametrize(
    ("documents", "words"),
    [
        *only_if_full(pytest.param(TWO, ["-f", "k8s.yaml", *BOTH_FAULTS], id="as shipped")),
        pytest.param(FULL_NODES, ["-f", "k8s.yaml", *BOTH_FAULTS], id="full nodes"),
        *only_if_full(
            pytest.param(TWO, ["-f", "k8s.yaml", *NO_FAULTS, "--fault", "crash-node=1"], id="a node crashes"),
            pytest.param(TWO, ["drained.yaml", *NO_FAULTS, "--timing", "untimed"], id="drained, untimed"),
        ),
        pytest.param(TWO, ["drained.yaml", *NO_FAULTS], id="drained"),
        *only_if_full(pytest.param(BOTH, ["-f", "k8s.yaml", *BOTH_FAULTS], id="a Service over both")),
        pytest.param(ONE_CANNOT, ["-f", "k8s.yaml", *NO_FAULTS, "--fault", "crash-node=1"], id="one refuted"),
    ],
)
def test_apart_and_together(documents, words, tmp_path, monkeypatch):
    """Separate checks of workloads give the same verdicts as one common check, and traces of the same length."""
    monkeypatch.chdir(tmp_path)
    Path("k8s.yaml").write_text("---\n".join(documents))
    Path("drained.yaml").write_text(DRAINED)
    monkeypatch.setattr(proving, "played_alone", lambda *_: ())  # a simulated counterexample would spare the search
    # With symmetry, a pod without any claim could get the verdict of an interchangeable pod.
    words = [*words, *SMALL_NODES, "--symmetry", "off", "--cores=1"]
    apart = check(tmp_path, *words)
    together = check(tmp_path, *words, "--slicing", "off")

    assert len(apart.data["explorations"]) > len(together.data["explorations"])
    assert apart.data["exhaustive"]
    assert together.data["exhaustive"]
    assert verdicts(apart.data) == verdicts(together.data)
    assert documents is BOTH or apart.data["states"] < together.data["states"]


def with_liveness(name: str, seconds: int) -> str:
    """Return a Deployment whose container is restarted this long after it stops answering."""
    probe = f"livenessProbe: {{tcpSocket: {{port: 80}}, periodSeconds: {seconds}, failureThreshold: 1}}"
    return workload(name, container=probe)


@pytest.fixture
def hanging(tmp_path, monkeypatch):
    """Return a check in which two pods restart together only if one hangs when an unrelated rollout continues."""
    monkeypatch.chdir(tmp_path)
    other = workload("other", labels={"tier": "own"}, minReadySeconds=35)
    documents = (with_liveness("slow", 60), with_liveness("quick", 20), service("both", "{tier: any}"), other)
    Path("k8s.yaml").write_text("---\n".join(documents))
    Path("check.yaml").write_text("manifests: k8s.yaml\nactions: [{rollout: deployment/other}]\n")
    return ["check.yaml", "--workers", "1", *NO_FAULTS, "--fault", "fail-probe=2", "--property", "service-available"]


@pytest.mark.slow
def test_a_fault_strikes_at_a_moment_of_another_group(hanging, tmp_path):
    """A small cluster is refuted by a run that no group has alone."""
    (answer,) = check(tmp_path, *hanging).data["properties"]
    assert answer["verdict"] == "REFUTED"


@pytest.mark.slow
@pytest.mark.parametrize(("bound", "most"), [("MAX_PLACEMENTS", 0), ("MAX_STATES", 500)])
def test_a_large_cluster_names_the_missing_moments(bound, most, hanging, tmp_path, monkeypatch):
    """If the whole cluster is too large, the proofs of its groups stay, and the first screen says what they assume."""
    monkeypatch.setattr(separate_groups, bound, most)
    ran = check(tmp_path, *hanging)
    (answer,) = ran.data["properties"]
    assert answer["verdict"] == "PROVED"
    assert "--slicing off" in ran.screen.partition("Assumed:")[2]
