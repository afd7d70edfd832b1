"""replicas-converge once broke like this; the test fails until it is fixed.

0. Deployment/till has 1/1 pods ready; till-a runs on kind-worker, Deployment/clerk has 2/2 pods ready; clerk-a runs on kind-worker2; clerk-b runs on kind-worker3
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
    kind-control-plane: node(s) had untolerated taint {node-role.kubernetes.io/control-plane: }
    kind-worker: node(s) didn't match pod anti-affinity rules
    kind-worker2: node(s) didn't match pod anti-affinity rules
    kind-worker3: node(s) didn't match pod anti-affinity rules
    look at spec.template.spec.tolerations, spec.template.spec.affinity.podAntiAffinity of Deployment/till (placements/rollout-by-the-user/app.yaml:2)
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
        faults={"crash-container": 0, "stop-control-plane": 0},
        actions=[{"action": "rollout", "object_name": "deployment/till"}],
        settings={"workers": "3", "startup": "10s"},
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
