"""The nodes that are lost with a zone.

Its control-plane nodes are among them, even if they take no pods. If one survived, the node controller would see a
partial disruption and stop its evictions. In a zone without any ready node, it evicts at the normal rate.
Source: https://kubernetes.io/docs/concepts/architecture/nodes/#rate-limits-on-eviction
"""

from clusterproof.models.kubernetes.api.status import READY_TAINTS
from clusterproof.models.kubernetes.api.topology import has_quorum_without
from clusterproof.models.kubernetes.decisions.node_lifecycle import zone_name
from clusterproof.models.kubernetes.state.names import NodeId
from clusterproof.models.kubernetes.state.scope import ClusterScope


def nodes_in_zone_of(scope: ClusterScope, n: NodeId) -> list[NodeId]:
    """All nodes in the zone of a node; none if it has no zone."""
    if not zone_name(scope.nodes[n].labels):
        return []
    return [each for each in scope.nodes if scope.zone_of[each] == scope.zone_of[n]]


def worker_of_each_zone(scope: ClusterScope) -> list[NodeId]:
    """The first worker of each zone that has one."""
    first: dict[str, NodeId] = {}
    for n, node in scope.nodes.items():
        if scope.is_worker(n) and zone_name(node.labels):
            first.setdefault(scope.zone_of[n], n)
    return [*first.values()]


def can_lose_zone_of(scope: ClusterScope, n: NodeId) -> bool:
    """Whether a node has a zone, and a majority of the control plane is ready outside it.

    Without that majority, no object changes any more, so the lost pods would look ready forever.
    """
    lost = nodes_in_zone_of(scope, n)
    left = [each for each in scope.control_planes if each not in lost]
    if not lost or 2 * len(left) <= len(scope.control_planes):  # the model runs etcd on each of them
        return False
    nodes = [*scope.nodes.values()]
    down = [each.name for each in nodes if any(taint.key in READY_TAINTS.values() for taint in each.taints)]
    return has_quorum_without(nodes, [*lost, *down])
