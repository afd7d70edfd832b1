"""The workers among the nodes of a cluster, and their zones."""

from collections.abc import Collection, Mapping, Sequence

from clusterproof.models.kubernetes.api import NodeSpec
from clusterproof.models.kubernetes.api.topology import ZONE
from clusterproof.models.kubernetes.state.names import NodeId


def workers_of(nodes: Collection[NodeSpec]) -> list[NodeId]:
    """The nodes that can be lost like workers; all nodes if none can."""
    workers = [NodeId(n.name) for n in nodes if n.can_be_lost]
    return workers or [NodeId(n.name) for n in nodes]


def zones_of(nodes: Sequence[NodeSpec]) -> Mapping[str, tuple[NodeId, ...]]:
    """The workers of each zone; empty if there are fewer than two zones."""
    workers, zones = set(workers_of(nodes)), dict[str, tuple[NodeId, ...]]()
    for node in nodes:
        if node.name in workers and ZONE in node.labels:
            zones[node.labels[ZONE]] = (*zones.get(node.labels[ZONE], ()), NodeId(node.name))
    return zones if len(zones) > 1 else {}
