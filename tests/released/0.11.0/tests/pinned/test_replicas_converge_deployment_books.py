"""replicas-converge once broke like this; the test fails until it is fixed.

0. Deployment/books has 0/1 pods ready; books-a Pending

Broken: exactly the desired pods are running and ready
- books (since the start)
- books-a (since the start)
  also false: the status is up to date, and all its counts equal spec.replicas
  Pod/books-a cannot be scheduled:
    worker-1: node(s) didn't find available persistent volumes to bind
    worker-2: node(s) didn't find available persistent volumes to bind
    look at spec.template.spec.volumes of Deployment/books (manifests/claim.yaml:19)
"""

from __future__ import annotations

from clusterproof.testing import assert_fixed, system_from

STEPS: list[str] = []


def test_replicas_converge_deployment_books() -> None:
    """Neither the steps nor similar runs break the property."""
    system = system_from(
        manifests=["../../manifests/claim.yaml"],
        faults={"crash-container": 1},
        settings={"recovery": "on", "autoscaled": "min", "start": "sampled", "startup": "10s"},
        properties=["replicas-converge"],
        beside=__file__,
    )
    assert_fixed(
        system,
        STEPS,
        property_name="replicas-converge",
        object_name="Deployment/books",
        says="After the last fault, a Deployment has exactly the wanted pods, all ready, and its status says so.",
    )
