"""one-takes-pods once broke like this; the test fails until it is fixed.

0. Deployment/till has 1/1 pods ready; till-a runs on kind-worker
1. +0s  servicer[kind-worker].take()
2. +0s  servicer[kind-worker].cordon()
3. +30s  servicer[kind-worker2].take()
4. +30s  servicer[kind-worker2].cordon()

Broken: a worker takes pods
"""

from __future__ import annotations

from clusterproof.testing import assert_fixed, system_from

STEPS = [
    "servicer[kind-worker].take()",
    "servicer[kind-worker].cordon()",
    "clock.advance() -> +30s",
    "servicer[kind-worker2].take()",
    "servicer[kind-worker2].cordon()",
]


def test_one_takes_pods() -> None:
    """Neither the steps nor similar runs break the property."""
    system = system_from(
        target="../../programs/own.py:leased",
        beside=__file__,
    )
    assert_fixed(
        system,
        STEPS,
        property_name="one-takes-pods",
        says="a worker takes pods",
        own_actions={"servicer.take": "own", "servicer.cordon": "own", "servicer.uncordon": "own"},
    )
