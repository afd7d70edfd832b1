"""service-available once broke like this; the test fails until it is fixed.

0. StatefulSet/vote has 2/2 pods ready; vote-0 runs on n1; vote-1 runs on n3
1. +0s  FAULT reboot-node(n1): A worker goes down and comes back.
2. +0s  user.drain(n3): `kubectl drain`: cordon the node, list its pods once, evict them one by one, and wait until they are gone.
3. +0s  kubectl.evict(n3, vote-1): POST an eviction: the pod is deleted at once without a budget; otherwise the budget is charged first.
4. +0s  kubelet[n3].hear_deletion(vote-1): The kubelet sees that a pod is being deleted, or is gone, and begins to stop it: preStop, then SIGTERM.
5. +0s  kubelet[n3].stop_container(vote-1): The container of a terminating pod exits on SIGTERM, or by SIGKILL, and is removed. This needs no API server.
6. +0s  kubelet[n3].finish_deletion(vote-1): Nothing of a pod is left on the machine: DELETE its object with grace period 0.
7. +0s  endpointslice-controller.sync(vote): Write the complete slice if it differs from the pods.
8. +0s  kube-proxy[n3].program_rules(vote): Write the complete rules of a Service into the kernel. Equal rules are no step.
9. +0s  kube-proxy[n2].program_rules(vote): Write the complete rules of a Service into the kernel. Equal rules are no step.
10. +0s  reboot.start_node(n1): A worker is back after a reboot. Of its pods, it starts only the static ones by itself.

Broken: connections to the Service are answered
- vote-0 (since step 1)
"""

from __future__ import annotations

from clusterproof.testing import assert_fixed, system_from

STEPS = [
    "fault.reboot_node(n1)",
    "user.drain(n3)",
    "kubectl.evict(n3, vote-1)",
    "kubelet[n3].hear_deletion(vote-1)",
    "kubelet[n3].stop_container(vote-1)",
    "kubelet[n3].finish_deletion(vote-1)",
    "endpointslice-controller.sync(vote)",
    "kube-proxy[n3].program_rules(vote)",
    "kube-proxy[n2].program_rules(vote)",
    "reboot.start_node(n1)",
]


def test_service_available_service_vote() -> None:
    """Neither the steps nor similar runs break the property."""
    system = system_from(
        manifests=["app.yaml"],
        nodes="nodes.yaml",
        faults={"reboot-node": 1},
        actions=[{"action": "drain", "object_name": "n3"}],
        settings={"recovery": "on", "model": "0.10", "startup": "10s"},
        properties=["service-available"],
        beside=__file__,
    )
    assert_fixed(
        system,
        STEPS,
        property_name="service-available",
        object_name="Service/vote",
        says="connections to the Service are answered",
        simulated=True,
        similar_runs=True,
    )
