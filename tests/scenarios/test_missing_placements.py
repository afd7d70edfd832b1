"""A search that lacks placements can prove nothing, so it goes on only where it may still refute something."""

import pytest
from support.harness.commands import run_on
from support.kubernetes.builder import ZONE, apart, budget, spread, workload

from clusterproof.checker import work_clock
from clusterproof.checker.check import early_runs, random_runs
from clusterproof.checker.k8s.recovery.scenarios.beside_proofs import RunsBesideProofs
from clusterproof.checker.k8s.recovery.searches import large_searches
from clusterproof.checker.k8s.simulator.simulation import Simulation
from clusterproof.checker.request.subject import Preparation
from clusterproof.models.kubernetes.model import ClusterModel

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

ALLOWANCE = 1_600
"""Fewer steps than the search for the placements of SPREAD takes."""
BROKEN_BY = Simulation.broken_by
SPREAD = workload(replicas=16, pod=spread(key=ZONE))


@pytest.fixture(autouse=True)
def _only_searches(monkeypatch):
    """Let the allowance end the search for placements, and let no simulation find anything."""
    monkeypatch.setattr(large_searches, "MAX_STATES", ALLOWANCE)
    monkeypatch.setattr(RunsBesideProofs, "after_the_searches", lambda _, result: result)
    monkeypatch.setattr(Simulation, "broken_by", lambda *_, **__: [])


def test_a_search_that_can_prove_nothing_is_brief(monkeypatch):
    """It gets a twentieth of its states, and still the random runs that follow a large search."""
    runs = []
    monkeypatch.setattr(early_runs, "LARGE_SLOW_STATES", ALLOWANCE)
    monkeypatch.setattr(random_runs, "random_findings", lambda *given: runs.append(given) or ())

    run = run_on("check --event container-crash", SPREAD)

    assert (run.code, run.cell("web", "container-crash")["shown"]) == (0, "simulated")
    assert ([each["states"] for each in run.data["explorations"]], len(runs)) == ([ALLOWANCE // 20], 1)


def test_a_broken_placement_keeps_its_search(monkeypatch):
    """A pod that finds no node in some of the placements is refuted, however brief other searches are."""
    monkeypatch.setattr(large_searches, "BRIEF_SHARE", 1 / ALLOWANCE)

    run = run_on("check --event container-crash --workers 4 --zones 2", SPREAD, workload("cache", pod=apart("web")))

    assert (run.code, run.cell("cache", "container-crash")["shown"]) == (1, "REFUTED")


def test_a_failed_simulation_keeps_its_search(monkeypatch):
    """The search shows that the drain is blocked for more workers than the simulations have tried."""
    monkeypatch.setattr(Simulation, "broken_by", BROKEN_BY)
    monkeypatch.setattr(large_searches, "BRIEF_SHARE", 1 / ALLOWANCE)

    run = run_on("check --event drain", SPREAD, budget(maxUnavailable=0))

    assert len([each for each in run.data["properties"] if each["verdict"] == "REFUTED"]) > 3


def test_a_slow_machine_finds_the_placements_once(monkeypatch):
    """They may take half the time of the first search, and the other events still share them."""
    deployments, deployed, keep_going = [], ClusterModel._deployed, Preparation.keep_going

    def counted(*given, first_only):
        deployments.append(first_only)
        return deployed(*given, first_only=first_only)

    def slowly(preparation, states):
        if states == ALLOWANCE // 2 and not preparation.first_only:
            later = work_clock._uncounted[0] - preparation.bounds.seconds / 2
            monkeypatch.setattr(work_clock, "_uncounted", [later, 0.0])
        return keep_going(preparation, states)

    monkeypatch.setattr(ClusterModel, "_deployed", counted)
    monkeypatch.setattr(Preparation, "keep_going", slowly)

    run = run_on("check --event container-crash --event rollout", SPREAD)

    assert ([each["shown"] for each in run.data["cells"]], deployments.count(False)) == (["simulated", "simulated"], 1)
