"""A drill leaves out work that changes no answer."""

from __future__ import annotations

import pytest
from support.kubernetes.clusters import manifests, stateful_set, topology

from clusterproof.checker.search.cluster_simulator.simulated_cluster import SimulatedCluster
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
