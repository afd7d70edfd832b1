"""service-available once broke like this; the test fails until it is fixed.

0. Deployment/till has 2/2 pods ready; till-a runs on worker-1; till-b runs on worker-3
1. +0s  FAULT reboot-node(worker-1): A worker goes down and comes back.
2. +0s  user.drain(worker-3): `kubectl drain`: cordon the node, list its pods once, evict them one by one, and wait until they are gone.
3. +0s  kubectl.evict(worker-3, till-b): POST an eviction: the pod is deleted at once without a budget; otherwise the budget is charged first.
4. +0s  kubelet[worker-3].hear_deletion(till-b): The kubelet sees that a pod is being deleted, or is gone, and begins to stop it: preStop, then SIGTERM.
5. +0s  kubelet[worker-3].stop_container(till-b): The container of a terminating pod exits on SIGTERM, or by SIGKILL, and is removed. This needs no API server.
6. +0s  kubelet[worker-3].finish_deletion(till-b): Nothing of a pod is left on the machine: DELETE its object with grace period 0.
7. +0s  endpointslice-controller.sync(till): Write the complete slice if it differs from the pods.
8. +0s  kube-proxy[worker-3].program_rules(till): Write the complete rules of a Service into the kernel. Equal rules are no step.
9. +0s  kube-proxy[worker-2].program_rules(till): Write the complete rules of a Service into the kernel. Equal rules are no step.
10. +0s  reboot.start_node(worker-1): A worker is back after a reboot. Of its pods, it starts only the static ones by itself.

Broken: connections to the Service are answered
- till-a (since step 1)
"""

from __future__ import annotations

from clusterproof.testing import assert_fixed, system_from

STEPS = [
    "fault.reboot_node(worker-1)",
    "user.drain(worker-3)",
    "kubectl.evict(worker-3, till-b)",
    "kubelet[worker-3].hear_deletion(till-b)",
    "kubelet[worker-3].stop_container(till-b)",
    "kubelet[worker-3].finish_deletion(till-b)",
    "endpointslice-controller.sync(till)",
    "kube-proxy[worker-3].program_rules(till)",
    "kube-proxy[worker-2].program_rules(till)",
    "reboot.start_node(worker-1)",
]


def test_service_available_service_till() -> None:
    """Neither the steps nor similar runs break the property."""
    system = system_from(
        manifests=["app.yaml"],
        faults={"reboot-node": 1},
        actions=[{"action": "drain", "object_name": "worker-3"}],
        settings={
            "workers": "3",
            "control_plane": "managed",
            "recovery": "on",
            "model": "0.10",
            "startup": "10s",
        },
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
