"""The node lifecycle controller: zones, eviction rates and the grace period."""

import pytest

from clusterproof.models.kubernetes.decisions.node_lifecycle import (
    ZoneState,
    compute_zone_state,
    eviction_rate,
    node_monitor_grace_seconds,
    zone_key,
)

NORMAL, PARTIAL, FULL = ZoneState.NORMAL, ZoneState.PARTIAL_DISRUPTION, ZoneState.FULL_DISRUPTION


@pytest.mark.parametrize(("version", "seconds"), [("1.29", 40), ("1.31.9", 40), ("1.32", 50), ("1.35.0", 50)])
def test_the_grace_period_grew_with_1_32(version: str, seconds: int) -> None:
    """The grace period for heartbeats is 40 seconds up to 1.31, and 50 seconds from 1.32 on."""
    assert node_monitor_grace_seconds(version) == seconds


@pytest.mark.parametrize(
    ("ready", "lost", "state"),
    [(0, 0, NORMAL), (0, 1, FULL), (1, 2, NORMAL), (0, 3, FULL), (2, 3, PARTIAL), (3, 3, NORMAL), (1, 3, PARTIAL)],
)
def test_zone_state(ready: int, lost: int, state: ZoneState) -> None:
    """A zone without ready nodes is fully disrupted; one with more than two and at least 55 % lost nodes, partially."""
    assert compute_zone_state(["True"] * ready + ["Unknown"] * lost) is state


def test_the_rate_falls_in_a_partly_lost_zone() -> None:
    """In a partially disrupted zone, evictions are slower if it is large, and stop if it is small."""
    assert eviction_rate(NORMAL, 3) == eviction_rate(FULL, 3) == 0.1
    assert eviction_rate(PARTIAL, 50) == 0
    assert eviction_rate(PARTIAL, 51) == 0.01


def test_zones_are_told_apart_by_region_and_zone() -> None:
    """Zones are identified by region and zone, from the stable labels or else the old ones; nodes without labels share
    one zone.
    """
    stable = {"topology.kubernetes.io/region": "r", "topology.kubernetes.io/zone": "z"}
    old = {"failure-domain.beta.kubernetes.io/region": "r", "failure-domain.beta.kubernetes.io/zone": "z"}

    assert zone_key(stable) == zone_key(old) == zone_key({**old, **stable}) != ""
    assert zone_key({}) == zone_key({"kubernetes.io/hostname": "n"}) == ""
