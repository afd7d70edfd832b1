"""replicas-converge once broke like this; the test fails until it is fixed.

0. Rollout/clerk has 1/1 pods ready; clerk-a runs on worker-1
1. +0s  user.rollout(clerk): `kubectl rollout restart` (or `set image`): the pod template becomes the next one in scope.
2. +0s  deployment-controller.create_new_replica_set(clerk): The template has no ReplicaSet yet: create it, with the replicas that the strategy allows now.
3. +0s  deployment-controller.update_status(clerk): Write the Deployment's status if its ReplicaSets changed it, or if the deadline is exceeded.
4. +0s  replicaset-controller.update_status(clerk-2): Write the counters of the status if they have changed. Source: replica_set_utils.go (updateReplicaSetStatus).

Broken: exactly the desired pods are running and ready
- clerk (since step 1)
- clerk-a (since the start)
  also false: the status is up to date, and all its counts equal spec.replicas
  ReplicaSet/clerk-2 cannot create a pod: exceeded quota: pods, requested: pods=1, used: pods=1, limited: pods=1
"""

from __future__ import annotations

from clusterproof.testing import assert_fixed, system_from

STEPS = [
    "user.rollout(clerk)",
    "deployment-controller.create_new_replica_set(clerk)",
    "deployment-controller.update_status(clerk)",
    "replicaset-controller.update_status(clerk-2)",
]


def test_replicas_converge_rollout_clerk() -> None:
    """Neither the steps nor similar runs break the property."""
    system = system_from(
        manifests=["../../manifests/argo.yaml"],
        actions=[{"action": "rollout", "object_name": "Rollout/clerk"}],
        settings={
            "unreachable_quotas": "off",
            "recovery": "on",
            "autoscaled": "min",
            "start": "sampled",
            "startup": "10s",
        },
        properties=["replicas-converge"],
        beside=__file__,
    )
    assert_fixed(
        system,
        STEPS,
        property_name="replicas-converge",
        object_name="Rollout/clerk",
        says="After the last fault, a Deployment has exactly the wanted pods, all ready, and its status says so.",
    )
