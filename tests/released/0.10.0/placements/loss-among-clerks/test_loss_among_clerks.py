"""replicas-converge once broke like this; the test fails until it is fixed.

0. Deployment/till has 1/1 pods ready; till-a runs on worker-1, Deployment/clerk has 3/3 pods ready; clerk-a runs on worker-2; clerk-b runs on worker-3; clerk-c runs on worker-4
1. +0s  FAULT crash-node(worker-1): A worker fails and does not come back.
2. +50s  node-lifecycle.mark_unreachable(worker-1): There was no heartbeat during the grace period: the node's Ready condition becomes Unknown.
3. +50s  node-lifecycle.mark_pod_not_ready(till-a): The pods of a node that became Unknown lose their Ready condition, and so their endpoints.
4. +50s  node-lifecycle.mirror_no_schedule(worker-1): The NoSchedule taint follows the condition at once. Source: doNoScheduleTaintingPass.
5. +50s  node-lifecycle.taint_no_execute(worker-1): An Unknown node gets the NoExecute taint, unless all zones are lost.
6. +50s  replicaset-controller.update_status(till-1): Write the counters of the status if they have changed. Source: replica_set_utils.go (updateReplicaSetStatus).
7. +50s  deployment-controller.update_status(till): Write the Deployment's status if its ReplicaSets changed it, or if the deadline is exceeded.
8. +50s  taint-eviction.schedule(till-a): The pod tolerates the NoExecute taint of its node for some time: the wait begins, in the controller's memory.
9. +60s  node-lifecycle.allow_next_taint(the only zone): The zone's rate limiter allows the next taint.
10. +350s  taint-eviction.delete(till-a): The pod does not tolerate the taint, or no longer: it is deleted with its own grace period.
11. +350s  replicaset-controller.create_pod(till-1): There are too few active pods: create one. A terminating pod is replaced at once.
12. +350s  scheduler.report_unschedulable(till-b): No node fits: the pod's condition PodScheduled reports this. Any change causes another attempt.

Broken: exactly the desired pods are running and ready
- till (since the start)
- till-b (since step 11)
  also false: the status is up to date, and all its counts equal spec.replicas
  Pod/till-b cannot be scheduled:
    worker-1: node(s) had untolerated taint {node.kubernetes.io/unreachable: }
    worker-2: node(s) didn't match pod anti-affinity rules
    worker-3: node(s) didn't match pod anti-affinity rules
    worker-4: node(s) didn't match pod anti-affinity rules
    look at spec.template.spec.tolerations, spec.template.spec.affinity.podAntiAffinity of Deployment/till (placements/loss-among-clerks/app.yaml:2)
"""

from __future__ import annotations

from clusterproof.testing import assert_fixed, system_from

STEPS = [
    "fault.crash_node(worker-1)",
    "clock.advance() -> +50s",
    "node-lifecycle.mark_unreachable(worker-1)",
    "node-lifecycle.mark_pod_not_ready(till-a)",
    "node-lifecycle.mirror_no_schedule(worker-1)",
    "node-lifecycle.taint_no_execute(worker-1)",
    "replicaset-controller.update_status(till-1)",
    "deployment-controller.update_status(till)",
    "taint-eviction.schedule(till-a)",
    "clock.advance() -> +10s",
    "node-lifecycle.allow_next_taint(the only zone)",
    "clock.advance() -> +290s",
    "taint-eviction.delete(till-a)",
    "replicaset-controller.create_pod(till-1)",
    "scheduler.report_unschedulable(till-b)",
]


def test_replicas_converge_deployment_till() -> None:
    """Neither the steps nor similar runs break the property."""
    system = system_from(
        manifests=["app.yaml"],
        faults={"crash-node": 1},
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
