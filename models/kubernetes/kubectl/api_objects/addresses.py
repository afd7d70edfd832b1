"""IP addresses. The model has none, so they are invented: the same in every state, and different for each object.

The networks are those of a kind cluster: nodes 172.18.0.0/16, pods 10.244.0.0/16, Services 10.96.0.0/16.
"""

from ipaddress import IPv4Address

from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import NodeId, PodId, ServiceId

_NODES = IPv4Address("172.18.0.2")
_PODS = IPv4Address("10.244.0.2")
_SERVICES = IPv4Address("10.96.0.10")


def node_ip(c: Cluster, n: NodeId) -> str:
    """The address of a machine."""
    return str(_NODES + [*c.scope.nodes].index(n))


def pod_ip(c: Cluster, p: PodId, node: NodeId, *, host_network: bool) -> str:
    """The address of a pod: its node's address with hostNetwork, or else a fixed one for its name."""
    return node_ip(c, node) if host_network else str(_PODS + [*c.pods.ids].index(p))


def cluster_ips(c: Cluster, s: ServiceId) -> list[str]:
    """The virtual address of a Service: the requested one, "None" for a headless Service, else an invented one."""
    service = c.scope.services[s]
    if service.type == "ExternalName":
        return []
    return [service.cluster_ip or str(_SERVICES + [*c.scope.services].index(s))]
