"""drain-is-not-blocked once broke like this; the test fails until it is fixed.

0. Deployment/till has 1/1 pods ready; till-a runs on worker-2
1. +0s  user.drain(worker-2): `kubectl drain`: cordon the node, list its pods once, evict them one by one, and wait until they are gone.

Broken: Every drain finishes, and is not blocked by a PodDisruptionBudget, a stuck pod or a missing flag.
- worker-2 (since step 1)
"""

from __future__ import annotations

from clusterproof.testing import assert_fixed, system_from

STEPS = [
    "user.drain(worker-2)",
]


def test_drain_is_not_blocked_node_worker_2() -> None:
    """Neither the steps nor similar runs break the property."""
    system = system_from(
        manifests=["app.yaml"],
        faults={"crash-container": 1},
        actions=[{"action": "drain", "object_name": "worker-2"}],
        settings={
            "workers": "3",
            "control_plane": "managed",
            "recovery": "on",
            "model": "0.10",
            "startup": "10s",
        },
        properties=["drain-is-not-blocked"],
        beside=__file__,
    )
    assert_fixed(
        system,
        STEPS,
        property_name="drain-is-not-blocked",
        object_name="Node/worker-2",
        says="Every drain finishes, and is not blocked by a PodDisruptionBudget, a stuck pod or a missing flag.",
        simulated=True,
        similar_runs=True,
    )
