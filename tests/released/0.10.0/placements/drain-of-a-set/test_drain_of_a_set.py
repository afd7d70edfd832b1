"""drain-is-not-blocked once broke like this; the test fails until it is fixed.

0. StatefulSet/vote has 2/2 pods ready; vote-0 runs on worker-1; vote-1 runs on worker-3
1. +0s  user.drain(worker-3): `kubectl drain`: cordon the node, list its pods once, evict them one by one, and wait until they are gone.

Broken: Every drain finishes, and is not blocked by a PodDisruptionBudget, a stuck pod or a missing flag.
- worker-3 (since step 1)
"""

from __future__ import annotations

from clusterproof.testing import assert_fixed, system_from

STEPS = [
    "user.drain(worker-3)",
]


def test_drain_is_not_blocked_node_worker_3() -> None:
    """Neither the steps nor similar runs break the property."""
    system = system_from(
        manifests=["app.yaml"],
        faults={"crash-container": 0, "stop-control-plane": 0},
        actions=[{"action": "drain", "object_name": "worker-3"}],
        settings={"workers": "3", "control_plane": "managed", "startup": "10s"},
        properties=["drain-is-not-blocked"],
        beside=__file__,
    )
    assert_fixed(
        system,
        STEPS,
        property_name="drain-is-not-blocked",
        object_name="Node/worker-3",
        says="Every drain finishes, and is not blocked by a PodDisruptionBudget, a stuck pod or a missing flag.",
        simulated=True,
        similar_runs=True,
    )
