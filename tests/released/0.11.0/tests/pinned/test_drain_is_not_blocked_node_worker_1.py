"""drain-is-not-blocked once broke like this; the test fails until it is fixed.

0. Deployment/till has 1/1 pods ready; till-a runs on worker-1
1. +0s  user.drain(worker-1): `kubectl drain`: cordon the node, list its pods once, evict them one by one, and wait until they are gone.

Broken: Every drain finishes, and is not blocked by a PodDisruptionBudget, a stuck pod or a missing flag.
- worker-1 (since step 1)
"""

from __future__ import annotations

from clusterproof.testing import assert_fixed, system_from

STEPS = [
    "user.drain(worker-1)",
]


def test_drain_is_not_blocked_node_worker_1() -> None:
    """Neither the steps nor similar runs break the property."""
    system = system_from(
        manifests=["../../environments/clusterproof.yaml"],
        environment="staging",
        settings={
            "recovery": "on",
            "upgrades": "1",
            "autoscaled": "min",
            "start": "sampled",
            "startup": "10s",
        },
        properties=["drain-is-not-blocked"],
        unread=[],
        beside=__file__,
    )
    assert_fixed(
        system,
        STEPS,
        property_name="drain-is-not-blocked",
        object_name="Node/worker-1",
        says="Every drain finishes, and is not blocked by a PodDisruptionBudget, a stuck pod or a missing flag.",
    )
