"""A drill leaves out work that changes no answer."""

import json
from pathlib import Path

import pytest
from support.harness.commands import run_on
from support.kubernetes.builder import ZONE, app, as_text, node, prefers, requests
from support.kubernetes.clusters import manifests, stateful_set, topology
from support.kubernetes.drills import drill_cells

from clusterproof.checker.cli import main
from clusterproof.checker.k8s.drill import run
from clusterproof.checker.k8s.drill.fixes import trials
from clusterproof.checker.k8s.drill.report import screen
from clusterproof.checker.k8s.drill.simulate.loops import Loop
from clusterproof.checker.k8s.simulator.simulated_cluster import SimulatedCluster
from clusterproof.models.kubernetes.check_scope import Scope
from clusterproof.models.kubernetes.components import statefulset_controller

pytestmark = pytest.mark.slow


def test_a_stateful_set_lists_its_pods_once_for_all(monkeypatch):
    """A rollout takes the same steps with a fraction of the listings, also after an undo."""
    listings, views = [], statefulset_controller._views
    monkeypatch.setattr(statefulset_controller, "_views", lambda *given: listings.append(1) or views(*given))

    def rolled_out():
        listings.clear()
        versions = [manifests(stateful_set(10, pod=each)) for each in ("", "hostname: new")]
        sim = SimulatedCluster(versions, topology(2), Scope())
        sim.recording = True
        sim.do("apply")
        sim.run()
        deployed = sim.mark()
        for _ in range(2):
            sim.undo(deployed)
            sim.do("apply")
            sim.run()
        return sim.history, len(listings)

    steps, few = rolled_out()
    monkeypatch.setattr(statefulset_controller, "shared", lambda function, *given: function(*given))
    expected, many = rolled_out()

    assert steps == expected
    assert sum(each.action is statefulset_controller.delete_pod for each in steps) == 10
    assert few < many / 5


def test_a_loop_of_evictions_ends_at_its_first_repetition(monkeypatch):
    """The cell is the same as after hours of it."""
    instants, is_closed = [], Loop.is_closed
    monkeypatch.setattr(Loop, "is_closed", lambda loop: instants.append(1) or is_closed(loop))
    nodes = [node(name, size={"cpu": "4", "memory": "8Gi", "pods": "9"}) for name in ("n1", "n2")]

    def drilled():
        instants.clear()
        found = drill_cells("worker-lost", app(replicas=2), nodes=nodes, options="--set deployment/web.memory=5Gi")
        assert "evicts web again and again" in found.said
        return found.outage(), len(instants)

    cell, few = drilled()
    monkeypatch.setattr(Loop, "_repeats", lambda _: False)
    expected, many = drilled()

    assert cell == expected
    assert few < many / 2


@pytest.mark.parametrize(
    ("limit", "words", "is_confirmed"),
    [(0, [], False), (100, [], True), (0, ["--explain=web"], True), (0, ["--json=out.json"], False), (0, ["-v"], True)],
)
def test_a_large_cluster_confirms_fixes_only_for_details(limit, words, is_confirmed, tmp_path, monkeypatch, capsys):
    """It shows the fix all the same, and says what was not tried."""
    drills, confirmed = [], run.confirmed
    monkeypatch.setattr(run, "confirmed", lambda *given: drills.append(1) or confirmed(*given))
    monkeypatch.setattr(run, "MAX_PODS_FOR_SCREEN", limit)
    monkeypatch.chdir(tmp_path)
    (tmp_path / "web.yaml").write_text(
        app(container={"readinessProbe": None, "ports": [{"containerPort": 80}]}, replicas=2)
    )

    main(["drill", "-f", "web.yaml", "--event=rollout", "--cores=1", "--placements=0", *words])

    said = " ".join(capsys.readouterr().out.split())
    assert "with fix" in said
    assert (bool(drills), "not tried The fix may harm" not in said) == (is_confirmed, is_confirmed)
    if "--json=out.json" in words:
        data = json.loads((tmp_path / "out.json").read_text())
        assert data["fixes_tried_alone"]
        assert "not tried beside the other applications" in data["findings"][0]["change"]


@pytest.mark.usefixtures("in_empty_folder")
@pytest.mark.parametrize(("words", "fixed"), [([], 1), (["-v"], 2)])
def test_a_file_has_the_fixes_of_the_screen(words, fixed, monkeypatch):
    """The JSON and the page say for which workloads no fix was searched."""
    monkeypatch.setenv("GITHUB_ACTIONS", "true")
    monkeypatch.delenv("GITHUB_STEP_SUMMARY", raising=False)
    monkeypatch.delenv("GITHUB_OUTPUT", raising=False)
    monkeypatch.setattr(screen, "MAX_BLOCKS", 1)
    unprobed = app("a", container={"readinessProbe": None, "ports": [{"containerPort": 80}]}, replicas=2)
    options = ["drill", "--event=rollout", "--placements=0", "--html=page.html", *words]

    data = run_on(options, unprobed, app("b", replicas=2, strategy={"type": "Recreate"})).data

    tried = {each["workload"] for each in (*data["changes"], *data["questions"])}
    assert len(tried) == fixed
    assert tried | {*data["untried_workloads"]} == {"Deployment/a", "Deployment/b"}
    assert tried.isdisjoint(data["untried_workloads"])
    assert ("No fix was searched" in Path("page.html").read_text()) == (not words)


@pytest.mark.parametrize(("cpu", "fits"), [("500m", False), ("64", True)])
def test_an_unconfirmed_spread_has_a_condition_if_capacity_is_short(cpu, fits, tmp_path, monkeypatch, capsys):
    """Its trial has large nodes, so only the drill of the whole cluster sees that one zone has no room."""
    monkeypatch.setattr(trials, "SMALL_CLUSTER", 0)
    monkeypatch.chdir(tmp_path)
    sizes = {"a": "64", "b": "64", "c": cpu}
    nodes = (node(name, {ZONE: name}, {"cpu": each, "memory": "8Gi", "pods": "110"}) for name, each in sizes.items())
    (tmp_path / "nodes.yaml").write_text(as_text(*nodes))
    (tmp_path / "web.yaml").write_text(app(container=requests(cpu="1"), replicas=3, pod=prefers()))

    def said(limit):
        monkeypatch.setattr(run, "MAX_PODS_FOR_SCREEN", limit)
        main(["drill", "-f", "web.yaml", "--nodes=nodes.yaml", "--event=zone-lost", "--cores=1", "--placements=0"])
        return " ".join(capsys.readouterr().out.split())

    assert ("DoNotSchedule" in said(100)) == fits
    assert ("caution Capacity is short" not in said(0)) == fits
