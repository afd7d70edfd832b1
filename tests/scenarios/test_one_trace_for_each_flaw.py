"""Equal workers share one trace and one picture, and different flaws keep their own."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest
from support.kubernetes.builder import apart, as_text, budget, workload

from clusterproof.checker.cli import main
from clusterproof.testing import PropertyFailed, check, system_from

pytestmark = pytest.mark.slow

DRAIN = "drain-is-not-blocked"


def blocked(name):
    return [workload(name, replicas=2), budget(name, minAvailable=2)]


@pytest.fixture(autouse=True)
def _in_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


@pytest.fixture
def run(capsys):
    """Return a function that checks some objects, and gives the printed text."""

    def running(words: str, *objects):
        Path("app.yaml").write_text(as_text(*objects))
        assert main(["check", "-f", "app.yaml", "--cores=1", "--try-fixes=off", *words.split()]) == 1
        return capsys.readouterr().out

    return running


def saved(folder="found"):
    """The metadata of each trace in a folder, in which each trace has one picture."""
    traces = sorted(Path(folder).rglob("*.json"))
    assert [each.with_suffix(".svg") for each in traces] == sorted(Path(folder).rglob("*.svg"))
    return [json.loads(each.read_text())["#meta"] for each in traces]


def test_equal_workers_share_one_trace(run):
    """Both workers keep their verdicts, but the files, -v and the page have the steps once."""
    printed = run("--event upgrade -v --out found --json out.json --html out.html", *blocked("api"))

    results = json.loads(Path("out.json").read_text())["properties"]
    refuted = [each["object"] for each in results if (each["name"], each["verdict"]) == (DRAIN, "REFUTED")]
    assert refuted == ["Node/worker-1", "Node/worker-2"]
    assert [each["object"] for each in saved()] == ["Node/worker-1"]
    assert printed.count("user.drain(") == 1
    assert f"This is the same flaw as for {DRAIN} [Node/worker-1]." in printed
    for text in (printed, Path("out.html").read_text()):
        assert set(re.findall(r"found/[\w-]+\.json", text)) == {f"found/{DRAIN}-Node-worker-1.json"}


def test_two_budgets_keep_their_traces(run):
    """The screen shows them as one finding, because they need the same kind of fix."""
    run("--event upgrade --out found", *blocked("api"), *blocked("web"))

    causes = [re.findall(r"PodDisruptionBudget/\w+", each["why"]["happened"][0]) for each in saved()]
    assert sorted(causes) == [["PodDisruptionBudget/api"], ["PodDisruptionBudget/web"]]


def test_two_events_keep_their_traces(run):
    """One workload breaks one property in two ways."""
    run("--workers 2 --event rollout --event worker-lost --out found", workload(replicas=2, pod=apart()))

    assert sorted(each["events"] for each in saved()) == [["rollout"], ["worker-lost"]]


def test_a_failing_test_saves_one_trace():
    """Its text still names both workers."""
    Path("app.yaml").write_text(as_text(*blocked("api")))
    with pytest.raises(PropertyFailed, match=r"Node/worker-2\]\n +steps +This is the same flaw"):
        check(system_from(manifests="app.yaml", events="upgrade"), out="found")

    assert [each["object"] for each in saved()] == ["Node/worker-1"]
