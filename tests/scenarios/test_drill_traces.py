"""The outages of a drill as traces of the model."""

import json
from pathlib import Path

import pytest
from support.harness.commands import run_command
from support.kubernetes.group_manifests import service, workload

from clusterproof.checker.cli import main
from clusterproof.checker.k8s.simulator.simulated_cluster import SimulatedCluster

pytestmark = pytest.mark.slow

TRACE = "out/worker-lost-1.itf.json"


@pytest.fixture(autouse=True)
def drilled(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Write the trace of a lost worker with the only pod of web."""
    monkeypatch.chdir(tmp_path)
    Path("k8s.yaml").write_text(f"{workload('web')}---\n{service('web')}")
    ran = run_command("drill", "-f", "k8s.yaml", "--workers=2", "--event=worker-lost", "--cores=1", "--out=out")
    assert ran.err == f"wrote {TRACE}: web\n"


def test_kubectl_shows_each_step(capsys: pytest.CaptureFixture[str]) -> None:
    """kubectl lists one pod before the event, and its replacement beside it at the end."""
    main(["kubectl", f"{TRACE}@0", "get", "pods"])
    before = capsys.readouterr().out
    main(["kubectl", TRACE, "get", "pods"])

    assert [line.split()[2] for line in before.splitlines()[1:]] == ["Running"]
    assert [line.split()[2] for line in capsys.readouterr().out.splitlines()[1:]] == ["Terminating", "Running"]


def test_replay_notices_changed_manifests(capsys: pytest.CaptureFixture[str]) -> None:
    """The trace replays until the manifests lead to other steps."""
    assert main(["replay", TRACE]) == 0
    assert capsys.readouterr().out.startswith("DRILL when a node is lost")

    Path("k8s.yaml").write_text(f"{workload('web', replicas=3)}---\n{service('web')}")

    assert main(["replay", TRACE]) == 2
    assert "the manifests have changed" in capsys.readouterr().err


def test_a_trace_replays_in_its_own_order(monkeypatch: pytest.MonkeyPatch) -> None:
    """A release whose simulator has another order of steps still takes those of the trace."""
    monkeypatch.setattr(SimulatedCluster, "_orders", lambda _: {})
    main(["drill", "-f", "k8s.yaml", "--workers=2", "--event=worker-lost", "--cores=1", "--out=later/out"])
    then, later = (json.loads(Path(each, TRACE).read_text())["#meta"]["run"]["steps"] for each in (".", "later"))

    assert then != later
    assert main(["replay", TRACE]) == 0


def test_a_damaged_trace_gets_one_line(capsys: pytest.CaptureFixture[str]) -> None:
    """A trace that names an unknown event is refused."""
    text = json.dumps(json.loads(Path(TRACE).read_text()))
    Path(TRACE).write_text(text.replace('[["worker-lost"', '[["flood"'))

    assert main(["replay", TRACE]) == 2
    assert "does not name a placement and events" in capsys.readouterr().err
