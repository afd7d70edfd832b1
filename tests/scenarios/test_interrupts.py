"""Ctrl-C ends each stage of a command: little work follows, the report has its findings, and nothing else passes."""

import json
import math
import pkgutil
import signal
from pathlib import Path

import pytest
from support.harness.commands import Ran, run_on
from support.kubernetes import drills
from support.kubernetes.builder import (
    app,
    autoscaler,
    budget,
    mounts,
    node,
    requests,
    service,
    webhook,
    workload,
)

from clusterproof.checker.answering import checking
from clusterproof.checker.cli import main
from clusterproof.checker.reports.files import html_report
from clusterproof.checker.running.groups import confirming
from clusterproof.checker.search.engines.learned.graphs.compressed_graph import CompressedGraph
from clusterproof.checker.search.simulator import Simulator

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

BLOCKED = (workload("a"), workload("b"), budget("b", {"app": "b"}, minAvailable=1))
"""Two groups, of which the second blocks a drain."""
FULL = (
    workload("a", container=requests(cpu=3)),
    workload("b", container=requests(cpu=3)),
    *(node(name, size={"cpu": "4", "memory": "8Gi", "pods": "110"}) for name in ("n1", "n2")),
)
"""Neither workload has room for a second pod."""
GUARDED = (workload("guard", replicas=2), service("guard"), webhook("guard"), workload("a"))
SCALED = (workload(container=requests(cpu=1), replicas=2), autoscaler(2, 4))


@pytest.fixture
def press(monkeypatch):
    """Return a function that sends Ctrl-C when another is first called. It gives the list of later simulated steps."""

    def pressing(name: str) -> list[object]:
        original, attempt = pkgutil.resolve_name(f"clusterproof.checker.{name}"), Simulator._attempt
        steps: list[object] = []

        def with_signal(*given, **more):
            monkeypatch.setattr(f"clusterproof.checker.{name}", original)
            monkeypatch.setattr(Simulator, "_attempt", lambda *each: steps.append(each) or attempt(*each))
            signal.raise_signal(signal.SIGINT)
            return original(*given, **more)

        monkeypatch.setattr(f"clusterproof.checker.{name}", with_signal)
        return steps

    return pressing


def check(options: str, *objects) -> Ran:
    """Check some objects on the Nodes among them, and try the fixes."""
    nodes = [each for each in objects if each["kind"] == "Node"]
    return run_on(f"check --try-fixes=auto {options}", *(each for each in objects if each not in nodes), nodes=nodes)


def verdicts(found) -> list[str]:
    return [each["verdict"] for each in found["cells"]]


def test_planning_ends_without_a_check(press):
    """Ctrl-C after the last group was planned is not lost."""
    steps = press("k8s.recovery.planning.excused_lines")

    ran = check("--event upgrade", *BLOCKED)

    assert (ran.json_text, steps) == (None, [])
    assert ran.err == "clusterproof: interrupted\n"


@pytest.mark.parametrize(
    ("stage", "objects"),
    [
        ("k8s.recovery.caveats.guards.Guards.divided_plan", GUARDED),
        ("k8s.recovery.caveats.guarantees.with_audit", GUARDED),
        ("k8s.simulator.simulation.Simulation.broken_by", BLOCKED),
        ("k8s.recovery.variants.played_alone", SCALED),
        ("k8s.recovery.room.witnesses.Witnesses._played", FULL),
        ("k8s.recovery.searches.event_search.EventSearch.searched", SCALED),
    ],
)
def test_a_stage_ends_at_once(press, stage, objects):
    """No step is simulated after Ctrl-C, and what has not ended proves nothing."""
    steps = press(stage)
    found = check("--event upgrade --event rollout", *objects)

    assert (found.data["interrupted"], found.data["exit_code"], steps) == (True, 3, [])
    assert set(verdicts(found.data)) == {"UNDETERMINED"}


@pytest.mark.parametrize(
    ("audit", "options"),
    [("search.engines.termination.engine.RandomRuns", "--event upgrade"), ("check.audit._Runs", "")],
)
def test_an_audit_ends_at_once(press, audit, options):
    """The proof stays, as it does at the time limit, and the result says that its audit was cut short."""
    press(audit)
    found = check(f"--property replicas-converge {options}", workload(replicas=2))

    assert {each["verdict"] for each in found.data["properties"]} == {"PROVED"}
    assert found.data["audit"]["stopped_by"] == "interrupted"


def test_a_finding_of_a_simulation_is_kept(press):
    """The report has what the screen has already shown, although the group's simulations have not ended."""
    press("k8s.recovery.proving.report_refuted")
    found = check("--event upgrade", *BLOCKED)

    assert (found.data["exit_code"], sorted(verdicts(found.data))) == (1, ["REFUTED", "UNDETERMINED"])


@pytest.mark.parametrize("stage", ["k8s.recovery.proving.joined_cells", "cli.one_environment.check_report"])
def test_a_late_signal_loses_no_report(press, stage):
    """After the last search, Ctrl-C changes no verdict, and the files are written."""
    press(stage)

    assert sorted(verdicts(check("--event upgrade", *BLOCKED).data)) == ["PROVED", "REFUTED"]


def test_a_dropped_stage_is_named(press):
    """No reason of a verdict says that Ctrl-C came, so a warning does."""
    press("k8s.recovery.proving.joined_cells")

    ran = check("--event upgrade --try-fixes off", *BLOCKED)

    assert ran.data["interrupted"]
    assert "Ctrl-C ended the check early" in ran.out


def test_a_crowded_cluster_keeps_its_finding(press, monkeypatch):
    """A counterexample counts only once the whole cluster has repeated it, which gets a moment after Ctrl-C."""
    crowded = (workload(name, container=requests(cpu="1500m"), replicas=2) for name in "ab")
    nodes = (node(name, size={"cpu": "4", "memory": "8Gi", "pods": "110"}) for name in ("n1", "n2", "n3"))
    monkeypatch.setattr(confirming, "SECONDS_AFTER_CTRL_C", math.inf)
    press("running.groups.separate_groups.with_confirmation")
    words = "--fault crash-node=1 --property service-available --set room=shared --try-fixes off"
    found = check(words, *crowded, service("a"), *nodes)

    assert (found.data["interrupted"], found.data["exit_code"]) == (True, 1)


def test_half_a_trial_is_no_trial(press, monkeypatch):
    """The search that is missing could show that the fix does harm."""
    check_subject = checking.check_subject

    def with_a_signal(*given):
        press("k8s.recovery.searches.event_search.with_audit")
        return check_subject(*given)

    monkeypatch.setattr(checking, "check_subject", with_a_signal)
    found = check("--event upgrade --event worker-lost", *BLOCKED[1:])

    assert found.data["exit_code"] == 1
    assert '"effect": "not tried"' in json.dumps(found.data)


def test_the_page_gets_few_stories(press, monkeypatch):
    """Each story may need a system of its own, so the page says how many it lacks."""
    monkeypatch.setattr(html_report, "STORIES_AFTER_CTRL_C", 1)
    press("cli.one_environment.check_report")
    check("--event upgrade --try-fixes off --html out.html", *BLOCKED, budget("a", {"app": "a"}, minAvailable=1))

    assert "the steps of 1 counterexample, after Ctrl-C" in Path("out.html").read_text()


@pytest.mark.parametrize(
    "stage",
    [
        "k8s.drill.run.with_remedies",
        "k8s.drill.run.with_questions",
        "k8s.drill.fixes.trials._Search.fixes",
        "k8s.drill.run.confirmed",
        "k8s.drill.run.cures_of",
    ],
)
def test_a_drill_ends_at_once(press, stage):
    """In and between its stages, Ctrl-C keeps the outage, and no further drill tries the written files."""
    steps = press(stage)
    found = drills.drill("upgrade", app(), options="--write-fixes fixes")

    assert (found.data["interrupted"], found.code, found.outage()[0], steps) == (True, 1, "down", [])
    assert "changes work" not in found.err


def test_written_fixes_are_not_tried_in_part(press):
    """A drill that was interrupted says nothing about the files."""
    press("k8s.drill.written_fixes.planned_drill")
    found = drills.drill("upgrade", app(replicas=2), budget(maxUnavailable=0), options="--write-fixes fixes")

    assert "The files were not tried, because the drill was interrupted." in found.err
    assert "fixes/kustomization.yaml" in found.files


def test_a_cell_is_not_ok_before_its_guess_was_tried(press):
    """A missing claim is invented in its harmless form, and the outage of its likely form needs a further drill."""
    objects = app(pod=mounts("data"))
    assert drills.drill_cells("rollout", objects).cell()["feared"]

    press("k8s.drill.run.with_feared")
    found = drills.drill_cells("rollout", objects)

    assert (found.code, found.outage()[0]) == (3, "no answer")


def test_a_large_search_builds_no_graph(press, monkeypatch):
    """The graph of a search, and the properties of its last level, take seconds for millions of states."""
    press("search.engines.learned.search.breadth_first.LearnedSearch._next_level")
    monkeypatch.setattr(CompressedGraph, "of", None)

    assert main(["check", "philosophers", "--engine=learned", "--cores=1"]) == 3
