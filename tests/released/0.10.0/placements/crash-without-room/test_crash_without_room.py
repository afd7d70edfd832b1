"""replicas-converge once broke like this; the test fails until it is fixed.

0. Deployment/till has 1/1 pods ready; till-a runs on n1, Deployment/clerk has 2/2 pods ready; clerk-a runs on n2; clerk-b runs on n3
1. +0s  FAULT crash-node(n1): A worker fails and does not come back.
2. +50s  node-lifecycle.mark_unreachable(n1): There was no heartbeat during the grace period: the node's Ready condition becomes Unknown.
3. +50s  node-lifecycle.mark_pod_not_ready(till-a): The pods of a node that became Unknown lose their Ready condition, and so their endpoints.
4. +50s  replicaset-controller.update_status(till-1): Write the counters of the status if they have changed. Source: replica_set_utils.go (updateReplicaSetStatus).
5. +50s  deployment-controller.update_status(till): Write the Deployment's status if its ReplicaSets changed it, or if the deadline is exceeded.
6. +50s  node-lifecycle.mirror_no_schedule(n1): The NoSchedule taint follows the condition at once. Source: doNoScheduleTaintingPass.
7. +50s  node-lifecycle.taint_no_execute(n1): An Unknown node gets the NoExecute taint, unless all zones are lost.
8. +50s  taint-eviction.schedule(till-a): The pod tolerates the NoExecute taint of its node for some time: the wait begins, in the controller's memory.
9. +60s  node-lifecycle.allow_next_taint(::a): The zone's rate limiter allows the next taint.
10. +350s  taint-eviction.delete(till-a): The pod does not tolerate the taint, or no longer: it is deleted with its own grace period.
11. +350s  replicaset-controller.create_pod(till-1): There are too few active pods: create one. A terminating pod is replaced at once.
12. +350s  scheduler.report_unschedulable(till-b): No node fits: the pod's condition PodScheduled reports this. Any change causes another attempt.

Broken: exactly the desired pods are running and ready
- till (since the start)
- till-b (since step 11)
  also false: the status is up to date, and all its counts equal spec.replicas
  Pod/till-b cannot be scheduled:
    n1: node(s) had untolerated taint {node.kubernetes.io/unreachable: }
    n2: Insufficient cpu
    n3: Insufficient cpu
    look at spec.template.spec.tolerations, spec.template.spec.containers[].resources.requests.cpu of Deployment/till (placements/crash-without-room/app.yaml:2)
"""

from __future__ import annotations

from clusterproof.testing import assert_fixed, system_from

STEPS = [
    "fault.crash_node(n1)",
    "clock.advance() -> +50s",
    "node-lifecycle.mark_unreachable(n1)",
    "node-lifecycle.mark_pod_not_ready(till-a)",
    "replicaset-controller.update_status(till-1)",
    "deployment-controller.update_status(till)",
    "node-lifecycle.mirror_no_schedule(n1)",
    "node-lifecycle.taint_no_execute(n1)",
    "taint-eviction.schedule(till-a)",
    "clock.advance() -> +10s",
    "node-lifecycle.allow_next_taint(::a)",
    "clock.advance() -> +290s",
    "taint-eviction.delete(till-a)",
    "replicaset-controller.create_pod(till-1)",
    "scheduler.report_unschedulable(till-b)",
]


def test_replicas_converge_deployment_till() -> None:
    """Neither the steps nor similar runs break the property."""
    system = system_from(
        manifests=["app.yaml"],
        nodes="nodes.yaml",
        faults={"crash-container": 0, "stop-control-plane": 0, "crash-node": 1},
        settings={"startup": "10s"},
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
        whole_dump=True,
        similar_runs=True,
    )
