"""The static pods of a control plane, and their nodes.

Source: https://kubernetes.io/docs/reference/setup-tools/kubeadm/implementation-details/
"""

from collections.abc import Mapping, Sequence

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.state.names import LeaseId, NodeId, StaticPodId

ETCD = "etcd"
APISERVER = "kube-apiserver"
CONTROLLER_MANAGER = LeaseId("kube-controller-manager")
SCHEDULER = LeaseId("kube-scheduler")

COMPONENTS = (ETCD, APISERVER, CONTROLLER_MANAGER, SCHEDULER)
"""The processes on every control-plane node, in the order in which they can start."""

ELECTED = (CONTROLLER_MANAGER, SCHEDULER)
"""The components with leader election."""


@frozen(kw_only=True)
class StaticPodScope:
    """The constant data of a static pod: its component, and its node."""

    component: str
    node: NodeId


def static_pod(component: str, node: NodeId) -> StaticPodId:
    """The static pod of a component; its name ends with the name of its node, as the kubelet creates it."""
    return StaticPodId(f"{component}-{node}")


def static_pods_of(control_planes: Sequence[NodeId]) -> Mapping[StaticPodId, StaticPodScope]:
    """All static pods of these nodes."""
    return {static_pod(k, n): StaticPodScope(component=k, node=n) for n in control_planes for k in COMPONENTS}
