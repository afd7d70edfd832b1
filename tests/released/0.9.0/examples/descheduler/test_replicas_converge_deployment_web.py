"""replicas-converge once broke like this; the test fails until it is fixed.

0. Deployment/web has 2/2 pods ready; web-a, web-b run on kind-worker, big runs on kind-worker2
1. +0s  descheduler.remove_duplicate(web-a): In a calm cluster, delete a pod that shares its node with an equal one, if another worker has none.
2. +0s  kubelet[kind-worker].hear_deletion(web-a): The kubelet sees that a pod is being deleted, or is gone, and begins to stop it: preStop, then SIGTERM.
3. +0s  kubelet[kind-worker].stop_container(web-a): The container of a terminating pod exits on SIGTERM, or by SIGKILL, and is removed. This needs no API server.
4. +0s  kubelet[kind-worker].finish_deletion(web-a): Nothing of a pod is left on the machine: DELETE its object with grace period 0.
5. +0s  replicaset-controller.create_pod(web-1): There are too few active pods: create one. A terminating pod is replaced at once.
6. +0s  replicaset-controller.update_status(web-1): Write the counters of the status if they have changed. Source: replica_set_utils.go (updateReplicaSetStatus).
7. +0s  deployment-controller.update_status(web): Write the Deployment's status if its ReplicaSets changed it, or if the deadline is exceeded.
8. +0s  scheduler.bind(web-a) -> node=kind-worker: POST the binding of an unbound pod to a feasible node. A pod is bound at most once.
9. +0s  kubelet[kind-worker].start_container(web-a): A pod bound to this node has no container: start one. Source: SyncPod, computePodActions.
10. +0s  kubelet[kind-worker].report_status(web-a): PATCH the pod's status if it differs from the machine. Source: pkg/kubelet/status/status_manager.go.
11. +10s  kubelet[kind-worker].become_ready(web-a): The readiness probe succeeds. Source: pkg/kubelet/prober.
12. +10s  kubelet[kind-worker].report_status(web-a): PATCH the pod's status if it differs from the machine. Source: pkg/kubelet/status/status_manager.go.
13. +10s  replicaset-controller.update_status(web-1): Write the counters of the status if they have changed. Source: replica_set_utils.go (updateReplicaSetStatus).
14. +10s  deployment-controller.update_status(web): Write the Deployment's status if its ReplicaSets changed it, or if the deadline is exceeded.

Broken: exactly the desired pods are running and ready
- web (since the start)
  user.delete_pod(big) may never happen, as it is not declared fair
"""

from __future__ import annotations

from clusterproof.testing import assert_fixed, system_from

STEPS = [
    "descheduler.remove_duplicate(web-a)",
    "kubelet[kind-worker].hear_deletion(web-a)",
    "kubelet[kind-worker].stop_container(web-a)",
    "kubelet[kind-worker].finish_deletion(web-a)",
    "replicaset-controller.create_pod(web-1)",
    "replicaset-controller.update_status(web-1)",
    "deployment-controller.update_status(web)",
    "scheduler.bind(web-a) -> node=kind-worker",
    "kubelet[kind-worker].start_container(web-a)",
    "kubelet[kind-worker].report_status(web-a)",
    "clock.advance() -> +10s",
    "kubelet[kind-worker].become_ready(web-a)",
    "kubelet[kind-worker].report_status(web-a)",
    "replicaset-controller.update_status(web-1)",
    "deployment-controller.update_status(web)",
]


def test_replicas_converge_deployment_web() -> None:
    """Neither the steps nor similar runs break the property."""
    system = system_from(
        target="descheduler.py:system",
        beside=__file__,
    )
    assert_fixed(
        system,
        STEPS,
        property_name="replicas-converge",
        object_name="Deployment/web",
        says="After the last fault, a Deployment has exactly the wanted pods, all ready, and its status says so.",
        loop_from=0,
        similar_runs=True,
        own_actions={"descheduler.remove_duplicate": "own"},
    )
