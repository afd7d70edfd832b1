"""service-available once broke like this; the test fails until it is fixed.

0. Deployment/till has 2/2 pods ready; till-a runs on n2; till-b runs on n3
1. +0s  FAULT crash-zone(n2): All nodes in the zone of a node fail and do not come back.
2. +50s  clock.advance() -> +50s

Broken: connections to the Service are answered
- till-a (since step 1)
- till-b (since step 1)
"""

from __future__ import annotations

from clusterproof.testing import assert_fixed, system_from

STEPS = [
    "fault.crash_zone(n2)",
    "clock.advance() -> +50s",
]


def test_service_available_service_till() -> None:
    """Neither the steps nor similar runs break the property."""
    system = system_from(
        manifests=["app.yaml"],
        nodes="nodes.yaml",
        faults={"crash-container": 0, "stop-control-plane": 0, "crash-zone": 1},
        settings={"startup": "10s"},
        properties=["service-available"],
        beside=__file__,
    )
    assert_fixed(
        system,
        STEPS,
        property_name="service-available",
        object_name="Service/till",
        says="connections to the Service are answered",
        simulated=True,
        whole_dump=True,
        similar_runs=True,
    )
