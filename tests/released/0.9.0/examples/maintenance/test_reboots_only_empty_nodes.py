"""reboots-only-empty-nodes once broke like this; the test fails until it is fixed.

0. Deployment/web has 1/1 pods ready; web-a runs on kind-worker
1. +0s  maintainer[kind-worker].list()
2. +0s  maintainer[kind-worker2].list()
3. +0s  maintainer[kind-worker].cordon()
4. +0s  maintainer[kind-worker].drain()
5. +0s  replicaset-controller.create_pod(web-1): There are too few active pods: create one. A terminating pod is replaced at once.
6. +0s  scheduler.bind(web-b) -> node=kind-worker2: POST the binding of an unbound pod to a feasible node. A pod is bound at most once.
7. +0s  maintainer[kind-worker2].cordon()
8. +0s  maintainer[kind-worker2].drain()
9. +0s  maintainer[kind-worker2].wait()
10. +0s  maintainer[kind-worker2].reboot()

Broken: a node is empty when it reboots
- web-b (since step 6)
"""

from __future__ import annotations

from clusterproof.testing import assert_fixed, system_from

STEPS = [
    "maintainer[kind-worker].list()",
    "maintainer[kind-worker2].list()",
    "maintainer[kind-worker].cordon()",
    "maintainer[kind-worker].drain()",
    "replicaset-controller.create_pod(web-1)",
    "scheduler.bind(web-b) -> node=kind-worker2",
    "maintainer[kind-worker2].cordon()",
    "maintainer[kind-worker2].drain()",
    "maintainer[kind-worker2].wait()",
    "maintainer[kind-worker2].reboot()",
]


def test_reboots_only_empty_nodes() -> None:
    """Neither the steps nor similar runs break the property."""
    system = system_from(
        target="maintenance.py:system",
        beside=__file__,
    )
    assert_fixed(
        system,
        STEPS,
        property_name="reboots-only-empty-nodes",
        says="a node is empty when it reboots",
        similar_runs=True,
        own_actions={
            "maintainer.list": "own",
            "maintainer.cordon": "own",
            "maintainer.drain": "own",
            "maintainer.wait": "own",
            "maintainer.reboot": "own",
            "maintainer.uncordon": "own",
        },
    )
