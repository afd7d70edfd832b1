"""replicas-converge once broke like this; the test fails until it is fixed.

0. Deployment/till has 1/1 pods ready; till-a runs on worker-1, Deployment/gate has 1/1 pods ready; gate-a runs on worker-1
1. +0s  FAULT crash-node(worker-1): A worker fails and does not come back.
2. +50s  node-lifecycle.mark_unreachable(worker-1): There was no heartbeat during the grace period: the node's Ready condition becomes Unknown.
3. +50s  node-lifecycle.mark_pod_not_ready(till-a): The pods of a node that became Unknown lose their Ready condition, and so their endpoints.
4. +50s  replicaset-controller.update_status(till-1): Write the counters of the status if they have changed. Source: replica_set_utils.go (updateReplicaSetStatus).
5. +50s  deployment-controller.update_status(till): Write the Deployment's status if its ReplicaSets changed it, or if the deadline is exceeded.
6. +50s  node-lifecycle.mark_pod_not_ready(gate-a): The pods of a node that became Unknown lose their Ready condition, and so their endpoints.
7. +50s  replicaset-controller.update_status(gate-1): Write the counters of the status if they have changed. Source: replica_set_utils.go (updateReplicaSetStatus).
8. +50s  deployment-controller.update_status(gate): Write the Deployment's status if its ReplicaSets changed it, or if the deadline is exceeded.
9. +50s  endpointslice-controller.sync(gate): Write the complete slice if it differs from the pods.
10. +50s  kube-proxy[worker-2].program_rules(gate): Write the complete rules of a Service into the kernel. Equal rules are no step.
11. +50s  node-lifecycle.mirror_no_schedule(worker-1): The NoSchedule taint follows the condition at once. Source: doNoScheduleTaintingPass.
12. +50s  node-lifecycle.taint_no_execute(worker-1): An Unknown node gets the NoExecute taint, unless all zones are lost.
13. +50s  taint-eviction.schedule(till-a): The pod tolerates the NoExecute taint of its node for some time: the wait begins, in the controller's memory.
14. +50s  taint-eviction.schedule(gate-a): The pod tolerates the NoExecute taint of its node for some time: the wait begins, in the controller's memory.
15. +60s  node-lifecycle.allow_next_taint(the only zone): The zone's rate limiter allows the next taint.
16. +350s  taint-eviction.delete(till-a) -> deletion=refused: The pod does not tolerate the taint, or no longer: it is deleted with its own grace period.
17. +350s  taint-eviction.delete(gate-a): The pod does not tolerate the taint, or no longer: it is deleted with its own grace period.
18. +350s  replicaset-controller.create_pod(gate-1): There are too few active pods: create one. A terminating pod is replaced at once.
19. +350s  scheduler.bind(gate-b) -> node=worker-2: POST the binding of an unbound pod to a feasible node. A pod is bound at most once.
20. +350s  kubelet[worker-2].start_container(gate-b): A pod bound to this node has no container: start one. Source: SyncPod, computePodActions.
21. +350s  kubelet[worker-2].report_status(gate-b): PATCH the pod's status if it differs from the machine. Source: pkg/kubelet/status/status_manager.go.
22. +350s  replicaset-controller.update_status(gate-1): Write the counters of the status if they have changed. Source: replica_set_utils.go (updateReplicaSetStatus).
23. +350s  deployment-controller.update_status(gate): Write the Deployment's status if its ReplicaSets changed it, or if the deadline is exceeded.
24. +350s  endpointslice-controller.sync(gate): Write the complete slice if it differs from the pods.
25. +350s  kube-proxy[worker-2].program_rules(gate): Write the complete rules of a Service into the kernel. Equal rules are no step.
26. +360s  application.listen(gate-b): The application of a pod has started: it listens on its ports.

Broken: exactly the desired pods are running and ready
- till (since the start)
- till-a (since step 1)
  also false: the status is up to date, and all its counts equal spec.replicas
"""

from __future__ import annotations

from clusterproof.testing import assert_fixed, system_from

STEPS = [
    "fault.crash_node(worker-1)",
    "clock.advance() -> +50s",
    "node-lifecycle.mark_unreachable(worker-1)",
    "node-lifecycle.mark_pod_not_ready(till-a)",
    "replicaset-controller.update_status(till-1)",
    "deployment-controller.update_status(till)",
    "node-lifecycle.mark_pod_not_ready(gate-a)",
    "replicaset-controller.update_status(gate-1)",
    "deployment-controller.update_status(gate)",
    "endpointslice-controller.sync(gate)",
    "kube-proxy[worker-2].program_rules(gate)",
    "node-lifecycle.mirror_no_schedule(worker-1)",
    "node-lifecycle.taint_no_execute(worker-1)",
    "taint-eviction.schedule(till-a)",
    "taint-eviction.schedule(gate-a)",
    "clock.advance() -> +10s",
    "node-lifecycle.allow_next_taint(the only zone)",
    "clock.advance() -> +290s",
    "taint-eviction.delete(till-a) -> deletion=refused",
    "taint-eviction.delete(gate-a)",
    "replicaset-controller.create_pod(gate-1)",
    "scheduler.bind(gate-b) -> node=worker-2",
    "kubelet[worker-2].start_container(gate-b)",
    "kubelet[worker-2].report_status(gate-b)",
    "replicaset-controller.update_status(gate-1)",
    "deployment-controller.update_status(gate)",
    "endpointslice-controller.sync(gate)",
    "kube-proxy[worker-2].program_rules(gate)",
    "clock.advance() -> +10s",
    "application.listen(gate-b)",
]


def test_replicas_converge_deployment_till() -> None:
    """Neither the steps nor similar runs break the property."""
    system = system_from(
        manifests=["../../manifests/single.yaml", "../../manifests/gate.yaml"],
        group=["Deployment/gate", "Deployment/till", "Service/gate"],
        faults={"crash-node": 1},
        settings={
            "workers": "2",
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
