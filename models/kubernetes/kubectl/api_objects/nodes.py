"""Nodes as the API server has them."""

from collections.abc import Iterator
from typing import Any

from clusterproof.models.kubernetes.components import apiserver, node_objects, scheduler
from clusterproof.models.kubernetes.kubectl.api_objects.addresses import node_ip
from clusterproof.models.kubernetes.kubectl.api_objects.fields import given
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.api_objects.metadata import metadata, typed
from clusterproof.models.kubernetes.kubectl.api_objects.quantities import quantities
from clusterproof.models.kubernetes.state import Cluster, ConditionStatus
from clusterproof.models.kubernetes.state.names import NodeId

REASONS = {
    ConditionStatus.TRUE: ("KubeletReady", "kubelet is posting ready status"),
    ConditionStatus.FALSE: ("KubeletNotReady", ""),
    ConditionStatus.UNKNOWN: ("NodeStatusUnknown", "Kubelet stopped posting node status."),
}
"""Source: pkg/kubelet/nodestatus/setters.go, pkg/controller/nodelifecycle/node_lifecycle_controller.go"""


UNKNOWN = (
    "architecture",
    "bootID",
    "containerRuntimeVersion",
    "kernelVersion",
    "kubeProxyVersion",
    "machineID",
    "operatingSystem",
    "osImage",
    "systemUUID",
)
"""Fields of a node that the API requires and the model does not know."""


def nodes(instant: Instant) -> Iterator[dict[str, Any]]:
    """Every existing Node."""
    for n in node_objects.existing_nodes(instant.cluster):
        yield _node(instant, n)


def kubelet_reports(c: Cluster, n: NodeId) -> bool:
    """Whether the kubelet of a node can report to the API server."""
    return c.machines[n].kubelet and apiserver.is_reachable_from(c, n)


def _node(instant: Instant, n: NodeId) -> dict[str, Any]:
    c = instant.cluster
    node, fixed = c.nodes[n], c.scope.nodes[n]
    reason, message = REASONS[node.ready]
    ready = given(
        type="Ready",
        status=node.ready.value,
        lastHeartbeatTime=instant.latest(lambda c: kubelet_reports(c, n)),
        lastTransitionTime=instant.since(lambda c: c.nodes[n].ready is node.ready),
        reason=reason,
        message=message,
    )
    amounts = quantities(fixed.allocatable)
    return typed(
        "Node",
        metadata=metadata(instant, "Node", n, "", lambda c: node_objects.exists(c, n), labels=fixed.labels),
        spec=given(
            taints=[given(key=t.key, value=t.value, effect=t.effect) for t in scheduler.taints_of(c, n)],
            unschedulable=node.unschedulable or None,
        ),
        status=given(
            allocatable=amounts,
            conditions=[ready],
            addresses=[{"type": "InternalIP", "address": node_ip(c, n)}, {"type": "Hostname", "address": n}],
            nodeInfo={**dict.fromkeys(UNKNOWN, ""), "kubeletVersion": f"v{c.scope.kubernetes_version}"},
        ),
    )
