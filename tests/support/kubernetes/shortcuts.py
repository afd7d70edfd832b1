"""Switches off shortcuts of the drill, so that a test can compare the answers."""

import pytest

from clusterproof.checker.k8s.drill.outcomes import cluster_drill
from clusterproof.checker.k8s.drill.simulate import strikes
from clusterproof.models.kubernetes.components.faults import APPLICATION, SIDECARS


def strike_everything(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let the next drills play every event in every placement, skip no worker or zone, and crash each pod alone."""
    monkeypatch.setattr(cluster_drill, "_PLACEMENT_INDEPENDENT", frozenset())
    monkeypatch.setattr(
        "clusterproof.checker.k8s.drill.outcomes.player._AssignmentRun._is_worth_playing",
        lambda run, event, strike, **_: not strike.is_part or event.name in run.assignment.wanted,
    )
    monkeypatch.setattr(
        strikes, "_rounds", lambda world: [[(p, each)] for p in world.state.pods for each in (APPLICATION, SIDECARS)]
    )
