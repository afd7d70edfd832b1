"""drain-is-not-blocked once broke like this; the test fails until it is fixed.

0. Deployment/till has 1/1 pods ready; till-a runs on n3
1. +0s  user.drain(n3): `kubectl drain`: cordon the node, list its pods once, evict them one by one, and wait until they are gone.

Broken: Every drain finishes, and is not blocked by a PodDisruptionBudget, a stuck pod or a missing flag.
- n3 (since step 1)
"""

from __future__ import annotations

from clusterproof.testing import assert_fixed, system_from

STEPS = [
    "user.drain(n3)",
]


def test_drain_is_not_blocked_node_n3() -> None:
    """Neither the steps nor similar runs break the property."""
    system = system_from(
        manifests=["app.yaml"],
        nodes="nodes.yaml",
        faults={"crash-container": 0, "stop-control-plane": 0},
        actions=[{"action": "drain", "object_name": "n3"}],
        settings={"startup": "10s"},
        properties=["drain-is-not-blocked"],
        beside=__file__,
    )
    assert_fixed(
        system,
        STEPS,
        property_name="drain-is-not-blocked",
        object_name="Node/n3",
        says="Every drain finishes, and is not blocked by a PodDisruptionBudget, a stuck pod or a missing flag.",
        simulated=True,
        whole_dump=True,
        similar_runs=True,
    )
