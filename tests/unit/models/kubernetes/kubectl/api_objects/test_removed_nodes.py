"""What kubectl shows of a node that its user has given up."""

from typing import Any

from support.kubernetes.clusters import WORKER, changed, pod, running_cluster
from support.kubernetes.runs import Run

from clusterproof.models.kubernetes.components import kubectl_nodes, kubelet
from clusterproof.models.kubernetes.kubectl.api_objects.add_ons import add_on_pods
from clusterproof.models.kubernetes.kubectl.api_objects.events import events
from clusterproof.models.kubernetes.kubectl.api_objects.nodes import nodes
from clusterproof.models.kubernetes.state.names import RemovableNodeId


def test_a_node_that_was_deleted_is_not_listed() -> None:
    """A deleted node and its pods in kube-system are not listed, and a node out of service shows its taint."""
    giving_up: dict[str, Any] = {
        "targets": {"delete_node": (WORKER,), "taint_out_of_service": (WORKER,)},
        "actions": {"delete-node": 1, "taint-out-of-service": 1},
    }
    run = Run(running_cluster(pod(), **giving_up))
    run.take(kubectl_nodes.taint_out_of_service, RemovableNodeId(WORKER))
    (listed,) = (each for each in nodes(run.now) if each["metadata"]["name"] == WORKER)
    assert listed["spec"]["taints"] == [
        {"key": "node.kubernetes.io/out-of-service", "value": "nodeshutdown", "effect": "NoExecute"}
    ]

    run.take(kubectl_nodes.delete_node, RemovableNodeId(WORKER))
    assert [each["metadata"]["name"] for each in nodes(run.now)] == ["kind-control-plane"]
    assert not any(each["spec"]["nodeName"] == WORKER for each in add_on_pods(run.now))

    run.cluster = changed(run.cluster, "machines", WORKER, synced=False)
    run.take(kubelet.register_node, WORKER)
    assert [(each["reason"], each["message"]) for each in events(run.now)] == [
        ("RemovingNode", "Node kind-worker event: Removing Node kind-worker from Controller"),
        ("RegisteredNode", "Node kind-worker event: Registered Node kind-worker in Controller"),
    ]
