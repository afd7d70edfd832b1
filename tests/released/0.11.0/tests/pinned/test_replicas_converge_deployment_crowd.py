"""replicas-converge once broke like this; the test fails until it is fixed.

0. Deployment/crowd has 10/10 pods ready; crowd-a, crowd-f, crowd-g, crowd-h run on worker-1; crowd-b, crowd-c, crowd-d, crowd-e, crowd-i, crowd-j run on worker-2
1. +0s  FAULT crash-node(worker-1): A worker fails and does not come back.
2. +50s  node-lifecycle.mark_unreachable(worker-1): There was no heartbeat during the grace period: the node's Ready condition becomes Unknown.
3. +50s  node-lifecycle.mark_pod_not_ready(crowd-a): The pods of a node that became Unknown lose their Ready condition, and so their endpoints.
4. +50s  replicaset-controller.update_status(crowd-1): Write the counters of the status if they have changed. Source: replica_set_utils.go (updateReplicaSetStatus).
5. +50s  deployment-controller.update_status(crowd): Write the Deployment's status if its ReplicaSets changed it, or if the deadline is exceeded.
6. +50s  node-lifecycle.mark_pod_not_ready(crowd-f): The pods of a node that became Unknown lose their Ready condition, and so their endpoints.
7. +50s  replicaset-controller.update_status(crowd-1): Write the counters of the status if they have changed. Source: replica_set_utils.go (updateReplicaSetStatus).
8. +50s  deployment-controller.update_status(crowd): Write the Deployment's status if its ReplicaSets changed it, or if the deadline is exceeded.
9. +50s  node-lifecycle.mark_pod_not_ready(crowd-g): The pods of a node that became Unknown lose their Ready condition, and so their endpoints.
10. +50s  replicaset-controller.update_status(crowd-1): Write the counters of the status if they have changed. Source: replica_set_utils.go (updateReplicaSetStatus).
11. +50s  deployment-controller.update_status(crowd): Write the Deployment's status if its ReplicaSets changed it, or if the deadline is exceeded.
12. +50s  node-lifecycle.mark_pod_not_ready(crowd-h): The pods of a node that became Unknown lose their Ready condition, and so their endpoints.
13. +50s  replicaset-controller.update_status(crowd-1): Write the counters of the status if they have changed. Source: replica_set_utils.go (updateReplicaSetStatus).
14. +50s  deployment-controller.update_status(crowd): Write the Deployment's status if its ReplicaSets changed it, or if the deadline is exceeded.
15. +50s  node-lifecycle.mirror_no_schedule(worker-1): The NoSchedule taint follows the condition at once. Source: doNoScheduleTaintingPass.
16. +50s  node-lifecycle.taint_no_execute(worker-1): An Unknown node gets the NoExecute taint, unless all zones are lost.
17. +50s  taint-eviction.schedule(crowd-a): The pod tolerates the NoExecute taint of its node for some time: the wait begins, in the controller's memory.
18. +50s  taint-eviction.schedule(crowd-f): The pod tolerates the NoExecute taint of its node for some time: the wait begins, in the controller's memory.
19. +50s  taint-eviction.schedule(crowd-g): The pod tolerates the NoExecute taint of its node for some time: the wait begins, in the controller's memory.
20. +50s  taint-eviction.schedule(crowd-h): The pod tolerates the NoExecute taint of its node for some time: the wait begins, in the controller's memory.
21. +60s  node-lifecycle.allow_next_taint(the only zone): The zone's rate limiter allows the next taint.
22. +350s  taint-eviction.delete(crowd-a): The pod does not tolerate the taint, or no longer: it is deleted with its own grace period.
23. +350s  replicaset-controller.create_pod(crowd-1): There are too few active pods: create one. A terminating pod is replaced at once.
24. +350s  scheduler.bind(crowd-k) -> node=worker-2: POST the binding of an unbound pod to a feasible node. A pod is bound at most once.
25. +350s  kubelet[worker-2].start_container(crowd-k): A pod bound to this node has no container: start one. Source: SyncPod, computePodActions.
26. +350s  kubelet[worker-2].report_status(crowd-k): PATCH the pod's status if it differs from the machine. Source: pkg/kubelet/status/status_manager.go.
27. +350s  replicaset-controller.update_status(crowd-1): Write the counters of the status if they have changed. Source: replica_set_utils.go (updateReplicaSetStatus).
28. +350s  deployment-controller.update_status(crowd): Write the Deployment's status if its ReplicaSets changed it, or if the deadline is exceeded.
29. +350s  taint-eviction.delete(crowd-f): The pod does not tolerate the taint, or no longer: it is deleted with its own grace period.
30. +350s  replicaset-controller.create_pod(crowd-1): There are too few active pods: create one. A terminating pod is replaced at once.
31. +350s  scheduler.bind(crowd-l) -> node=worker-2: POST the binding of an unbound pod to a feasible node. A pod is bound at most once.
32. +350s  kubelet[worker-2].start_container(crowd-l): A pod bound to this node has no container: start one. Source: SyncPod, computePodActions.
33. +350s  kubelet[worker-2].report_status(crowd-l): PATCH the pod's status if it differs from the machine. Source: pkg/kubelet/status/status_manager.go.
34. +350s  replicaset-controller.update_status(crowd-1): Write the counters of the status if they have changed. Source: replica_set_utils.go (updateReplicaSetStatus).
35. +350s  deployment-controller.update_status(crowd): Write the Deployment's status if its ReplicaSets changed it, or if the deadline is exceeded.
36. +350s  taint-eviction.delete(crowd-g): The pod does not tolerate the taint, or no longer: it is deleted with its own grace period.
37. +350s  replicaset-controller.create_pod(crowd-1): There are too few active pods: create one. A terminating pod is replaced at once.
38. +350s  scheduler.report_unschedulable(crowd-m): No node fits: the pod's condition PodScheduled reports this. Any change causes another attempt.
39. +350s  taint-eviction.delete(crowd-h): The pod does not tolerate the taint, or no longer: it is deleted with its own grace period.
40. +350s  replicaset-controller.create_pod(crowd-1): There are too few active pods: create one. A terminating pod is replaced at once.
41. +350s  scheduler.report_unschedulable(crowd-n): No node fits: the pod's condition PodScheduled reports this. Any change causes another attempt.

Broken: exactly the desired pods are running and ready
- crowd (since step 1)
- crowd-m (since step 37)
- crowd-n (since step 40)
  also false: the status is up to date, and all its counts equal spec.replicas
  Pod/crowd-m cannot be scheduled:
    worker-1: node(s) had untolerated taint {node.kubernetes.io/unreachable: }
    worker-2: Insufficient cpu
    look at spec.template.spec.tolerations, spec.template.spec.containers[].resources.requests.cpu of Deployment/crowd (manifests/many.yaml:2)
  Pod/crowd-n cannot be scheduled:
    worker-1: node(s) had untolerated taint {node.kubernetes.io/unreachable: }
    worker-2: Insufficient cpu
    look at spec.template.spec.tolerations, spec.template.spec.containers[].resources.requests.cpu of Deployment/crowd (manifests/many.yaml:2)
"""

from __future__ import annotations

from clusterproof.testing import assert_fixed, system_from

STEPS = [
    "fault.crash_node(worker-1)",
    "clock.advance() -> +50s",
    "node-lifecycle.mark_unreachable(worker-1)",
    "node-lifecycle.mark_pod_not_ready(crowd-a)",
    "replicaset-controller.update_status(crowd-1)",
    "deployment-controller.update_status(crowd)",
    "node-lifecycle.mark_pod_not_ready(crowd-f)",
    "replicaset-controller.update_status(crowd-1)",
    "deployment-controller.update_status(crowd)",
    "node-lifecycle.mark_pod_not_ready(crowd-g)",
    "replicaset-controller.update_status(crowd-1)",
    "deployment-controller.update_status(crowd)",
    "node-lifecycle.mark_pod_not_ready(crowd-h)",
    "replicaset-controller.update_status(crowd-1)",
    "deployment-controller.update_status(crowd)",
    "node-lifecycle.mirror_no_schedule(worker-1)",
    "node-lifecycle.taint_no_execute(worker-1)",
    "taint-eviction.schedule(crowd-a)",
    "taint-eviction.schedule(crowd-f)",
    "taint-eviction.schedule(crowd-g)",
    "taint-eviction.schedule(crowd-h)",
    "clock.advance() -> +10s",
    "node-lifecycle.allow_next_taint(the only zone)",
    "clock.advance() -> +290s",
    "taint-eviction.delete(crowd-a)",
    "replicaset-controller.create_pod(crowd-1)",
    "scheduler.bind(crowd-k) -> node=worker-2",
    "kubelet[worker-2].start_container(crowd-k)",
    "kubelet[worker-2].report_status(crowd-k)",
    "replicaset-controller.update_status(crowd-1)",
    "deployment-controller.update_status(crowd)",
    "taint-eviction.delete(crowd-f)",
    "replicaset-controller.create_pod(crowd-1)",
    "scheduler.bind(crowd-l) -> node=worker-2",
    "kubelet[worker-2].start_container(crowd-l)",
    "kubelet[worker-2].report_status(crowd-l)",
    "replicaset-controller.update_status(crowd-1)",
    "deployment-controller.update_status(crowd)",
    "taint-eviction.delete(crowd-g)",
    "replicaset-controller.create_pod(crowd-1)",
    "scheduler.report_unschedulable(crowd-m)",
    "taint-eviction.delete(crowd-h)",
    "replicaset-controller.create_pod(crowd-1)",
    "scheduler.report_unschedulable(crowd-n)",
]


def test_replicas_converge_deployment_crowd() -> None:
    """Neither the steps nor similar runs break the property."""
    system = system_from(
        manifests=["../../manifests/many.yaml"],
        faults={"crash-node": 1, "reboot-node": 1},
        settings={
            "workers": "2",
            "control_plane": "managed",
            "node_cpu": "4",
            "room": "own",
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
        object_name="Deployment/crowd",
        says="After the last fault, a Deployment has exactly the wanted pods, all ready, and its status says so.",
    )
