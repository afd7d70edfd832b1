"""service-available once broke like this; the test fails until it is fixed.

0. Deployment/till has 2/2 pods ready; till-a, till-b run on worker-1
1. +0s  user.rollout(till): `kubectl rollout restart` (or `set image`): the pod template becomes the next one in scope.
2. +0s  deployment-controller.create_new_replica_set(till): The template has no ReplicaSet yet: create it, with the replicas that the strategy allows now.
3. +0s  deployment-controller.scale_replica_set(till): Scale the next ReplicaSet to the size that the strategy demands.
4. +0s  deployment-controller.scale_replica_set(till): Scale the next ReplicaSet to the size that the strategy demands.
5. +0s  replicaset-controller.create_pod(till-2): There are too few active pods: create one. A terminating pod is replaced at once.
6. +0s  scheduler.bind(till-c) -> node=worker-1: POST the binding of an unbound pod to a feasible node. A pod is bound at most once.
7. +0s  kubelet[worker-1].start_container(till-c): A pod bound to this node has no container: start one. Source: SyncPod, computePodActions.
8. +0s  kubelet[worker-1].report_status(till-c): PATCH the pod's status if it differs from the machine. Source: pkg/kubelet/status/status_manager.go.
9. +0s  replicaset-controller.delete_pod(till-1) -> victim=till-a: There are too many active pods: delete one that ranks first. Of equally ranked pods, any may be deleted.
10. +0s  kubelet[worker-1].hear_deletion(till-a): The kubelet sees that a pod is being deleted, or is gone, and begins to stop it: preStop, then SIGTERM.
11. +0s  replicaset-controller.update_status(till-1): Write the counters of the status if they have changed. Source: replica_set_utils.go (updateReplicaSetStatus).
12. +0s  deployment-controller.update_status(till): Write the Deployment's status if its ReplicaSets changed it, or if the deadline is exceeded.
13. +0s  replicaset-controller.update_status(till-2): Write the counters of the status if they have changed. Source: replica_set_utils.go (updateReplicaSetStatus).
14. +0s  deployment-controller.update_status(till): Write the Deployment's status if its ReplicaSets changed it, or if the deadline is exceeded.
15. +0s  endpointslice-controller.sync(till): Write the complete slice if it differs from the pods.
16. +0s  kube-proxy[worker-1].program_rules(till): Write the complete rules of a Service into the kernel. Equal rules are no step.
17. +0s  kube-proxy[worker-2].program_rules(till): Write the complete rules of a Service into the kernel. Equal rules are no step.
18. +5s  kubelet[worker-1].stop_container(till-a): The container of a terminating pod exits on SIGTERM, or by SIGKILL, and is removed. This needs no API server.
19. +5s  kubelet[worker-1].finish_deletion(till-a): Nothing of a pod is left on the machine: DELETE its object with grace period 0.
20. +5s  endpointslice-controller.sync(till): Write the complete slice if it differs from the pods.
21. +10s  kubelet[worker-1].become_ready(till-c): The readiness probe succeeds. Source: pkg/kubelet/prober.
22. +10s  kubelet[worker-1].report_status(till-c): PATCH the pod's status if it differs from the machine. Source: pkg/kubelet/status/status_manager.go.
23. +10s  replicaset-controller.update_status(till-2): Write the counters of the status if they have changed. Source: replica_set_utils.go (updateReplicaSetStatus).
24. +10s  deployment-controller.scale_replica_set(till): Scale the next ReplicaSet to the size that the strategy demands.
25. +10s  deployment-controller.scale_replica_set(till): Scale the next ReplicaSet to the size that the strategy demands.
26. +10s  replicaset-controller.create_pod(till-2): There are too few active pods: create one. A terminating pod is replaced at once.
27. +10s  scheduler.bind(till-a) -> node=worker-1: POST the binding of an unbound pod to a feasible node. A pod is bound at most once.
28. +10s  kubelet[worker-1].start_container(till-a): A pod bound to this node has no container: start one. Source: SyncPod, computePodActions.
29. +10s  kubelet[worker-1].report_status(till-a): PATCH the pod's status if it differs from the machine. Source: pkg/kubelet/status/status_manager.go.
30. +10s  replicaset-controller.delete_pod(till-1) -> victim=till-b: There are too many active pods: delete one that ranks first. Of equally ranked pods, any may be deleted.
31. +10s  kubelet[worker-1].hear_deletion(till-b): The kubelet sees that a pod is being deleted, or is gone, and begins to stop it: preStop, then SIGTERM.
32. +10s  replicaset-controller.update_status(till-1): Write the counters of the status if they have changed. Source: replica_set_utils.go (updateReplicaSetStatus).
33. +10s  FAULT stop-control-plane(): A control-plane node stops, with everything that runs on it.
34. +15s  kubelet[worker-1].stop_container(till-b): The container of a terminating pod exits on SIGTERM, or by SIGKILL, and is removed. This needs no API server.
35. +20s  clock.advance() -> +5s

Broken: connections to the Service are answered
- till-a (since step 28)
- till-b (since step 34)
- till-c (since step 21)
"""

from __future__ import annotations

from clusterproof.testing import assert_fixed, system_from

STEPS = [
    "user.rollout(till)",
    "deployment-controller.create_new_replica_set(till)",
    "deployment-controller.scale_replica_set(till)",
    "deployment-controller.scale_replica_set(till)",
    "replicaset-controller.create_pod(till-2)",
    "scheduler.bind(till-c) -> node=worker-1",
    "kubelet[worker-1].start_container(till-c)",
    "kubelet[worker-1].report_status(till-c)",
    "replicaset-controller.delete_pod(till-1) -> victim=till-a",
    "kubelet[worker-1].hear_deletion(till-a)",
    "replicaset-controller.update_status(till-1)",
    "deployment-controller.update_status(till)",
    "replicaset-controller.update_status(till-2)",
    "deployment-controller.update_status(till)",
    "endpointslice-controller.sync(till)",
    "kube-proxy[worker-1].program_rules(till)",
    "kube-proxy[worker-2].program_rules(till)",
    "clock.advance() -> +5s",
    "kubelet[worker-1].stop_container(till-a)",
    "kubelet[worker-1].finish_deletion(till-a)",
    "endpointslice-controller.sync(till)",
    "clock.advance() -> +5s",
    "kubelet[worker-1].become_ready(till-c)",
    "kubelet[worker-1].report_status(till-c)",
    "replicaset-controller.update_status(till-2)",
    "deployment-controller.scale_replica_set(till)",
    "deployment-controller.scale_replica_set(till)",
    "replicaset-controller.create_pod(till-2)",
    "scheduler.bind(till-a) -> node=worker-1",
    "kubelet[worker-1].start_container(till-a)",
    "kubelet[worker-1].report_status(till-a)",
    "replicaset-controller.delete_pod(till-1) -> victim=till-b",
    "kubelet[worker-1].hear_deletion(till-b)",
    "replicaset-controller.update_status(till-1)",
    "fault.stop_control_plane()",
    "clock.advance() -> +5s",
    "kubelet[worker-1].stop_container(till-b)",
    "clock.advance() -> +5s",
]


def test_service_available_service_till() -> None:
    """Neither the steps nor similar runs break the property."""
    system = system_from(
        manifests=["../../manifests/frozen.yaml"],
        faults={"stop-control-plane": 1},
        actions=[{"action": "rollout", "object_name": "Deployment/till"}],
        settings={"recovery": "on", "model": "0.10", "startup": "10s"},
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
        similar_runs=True,
    )
