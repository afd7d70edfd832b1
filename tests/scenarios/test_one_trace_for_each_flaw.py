"""Equal workers share one trace and one picture, and different flaws keep their own."""

import json
import re
from pathlib import Path

import pytest
from support.harness.commands import run_on
from support.kubernetes.builder import apart, as_text, budget, workload

from clusterproof.testing import PropertyFailed, check, system_from

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

DRAIN = "drain-is-not-blocked"


def blocked(name):
    return [workload(name, replicas=2), budget(name, minAvailable=2)]


def failing_check(words: str, *objects) -> str:
    """Return what a check prints that must fail."""
    ran = run_on(f"check {words}", *objects)
    assert ran.code == 1
    return ran.out


def saved(folder="found"):
    """The metadata of each trace in a folder, in which each trace has one picture."""
    traces = sorted(Path(folder).rglob("*.json"))
    assert [each.with_suffix(".svg") for each in traces] == sorted(Path(folder).rglob("*.svg"))
    return [json.loads(each.read_text())["#meta"] for each in traces]


def test_equal_workers_share_one_trace():
    """Both workers keep their verdicts, but the files, -v and the page have the steps once."""
    printed = failing_check("--event upgrade -v --out found --json out.json --html out.html", *blocked("api"))

    results = json.loads(Path("out.json").read_text())["properties"]
    refuted = [each["object"] for each in results if (each["name"], each["verdict"]) == (DRAIN, "REFUTED")]
    assert refuted == ["Node/worker-1", "Node/worker-2"]
    assert [each["object"] for each in saved()] == ["Node/worker-1"]
    assert printed.count("  user.drain(") == 1
    assert f"This is the same flaw as for {DRAIN} [Node/worker-1]." in printed
    for text in (printed, Path("out.html").read_text()):
        assert set(re.findall(r"found/[\w-]+\.json", text)) == {f"found/{DRAIN}-Node-worker-1.json"}


def test_two_budgets_keep_their_traces():
    """The screen shows them as one finding, because they need the same kind of fix."""
    failing_check("--event upgrade --out found", *blocked("api"), *blocked("web"))

    causes = [re.findall(r"PodDisruptionBudget/\w+", each["why"]["happened"][0]) for each in saved()]
    assert sorted(causes) == [["PodDisruptionBudget/api"], ["PodDisruptionBudget/web"]]


def test_two_events_keep_their_traces():
    """One workload breaks one property in two ways."""
    failing_check("--workers 2 --event rollout --event worker-lost --out found", workload(replicas=2, pod=apart()))

    assert sorted(each["events"] for each in saved()) == [["rollout"], ["worker-lost"]]


def test_a_failing_test_saves_one_trace():
    """Its text still names both workers."""
    Path("app.yaml").write_text(as_text(*blocked("api")))
    with pytest.raises(PropertyFailed, match=r"Node/worker-2\]\n +steps +This is the same flaw"):
        check(system_from(manifests="app.yaml", events="upgrade"), out="found")

    assert [each["object"] for each in saved()] == ["Node/worker-1"]
