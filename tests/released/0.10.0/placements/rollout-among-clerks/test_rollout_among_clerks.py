"""replicas-converge once broke like this; the test fails until it is fixed.

0. Deployment/till has 1/1 pods ready; till-a runs on worker-1, Deployment/clerk has 3/3 pods ready; clerk-a runs on worker-2; clerk-b runs on worker-3; clerk-c runs on worker-4
1. +0s  user.rollout(till): `kubectl rollout restart` (or `set image`): the pod template becomes the next one in scope.
2. +0s  deployment-controller.create_new_replica_set(till): The template has no ReplicaSet yet: create it, with the replicas that the strategy allows now.
3. +0s  replicaset-controller.create_pod(till-2): There are too few active pods: create one. A terminating pod is replaced at once.
4. +0s  replicaset-controller.update_status(till-2): Write the counters of the status if they have changed. Source: replica_set_utils.go (updateReplicaSetStatus).
5. +0s  deployment-controller.update_status(till): Write the Deployment's status if its ReplicaSets changed it, or if the deadline is exceeded.
6. +0s  scheduler.report_unschedulable(till-b): No node fits: the pod's condition PodScheduled reports this. Any change causes another attempt.

Broken: exactly the desired pods are running and ready
- till (since step 1)
- till-a (since the start)
- till-b (since step 3)
  also false: the status is up to date, and all its counts equal spec.replicas
  Pod/till-b cannot be scheduled:
    worker-1: node(s) didn't match pod anti-affinity rules
    worker-2: node(s) didn't match pod anti-affinity rules
    worker-3: node(s) didn't match pod anti-affinity rules
    worker-4: node(s) didn't match pod anti-affinity rules
    look at spec.template.spec.affinity.podAntiAffinity of Deployment/till (placements/rollout-among-clerks/app.yaml:2)
"""

from __future__ import annotations

from clusterproof.testing import assert_fixed, system_from

STEPS = [
    "user.rollout(till)",
    "deployment-controller.create_new_replica_set(till)",
    "replicaset-controller.create_pod(till-2)",
    "replicaset-controller.update_status(till-2)",
    "deployment-controller.update_status(till)",
    "scheduler.report_unschedulable(till-b)",
]


def test_replicas_converge_deployment_till() -> None:
    """Neither the steps nor similar runs break the property."""
    system = system_from(
        manifests=["app.yaml"],
        actions=[{"action": "rollout", "object_name": "Deployment/till"}],
        settings={
            "workers": "4",
            "control_plane": "managed",
            "recovery": "on",
            "model": "0.10",
            "autoscaled": "min",
            "startup": "10s",
        },
        properties=["replicas-converge"],
        beside=__file__,
    )
    assert_fixed(
        system,
        STEPS,
        property_name="replicas-converge",
        object_name="Deployment/till",
        says="After the last fault, a Deployment has exactly the wanted pods, all ready, and its status says so.",
        simulated=True,
        similar_runs=True,
    )
