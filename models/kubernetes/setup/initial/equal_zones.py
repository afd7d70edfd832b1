"""Symmetry reduction for placements: finds zones that differ only by name."""

from clusterproof.equal_names import EqualRegions
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.setup.initial.equal_nodes import equal_across_zones
from clusterproof.models.kubernetes.state.names import NodeId
from clusterproof.models.kubernetes.state.scope import ClusterScope


def equal_zones(scope: ClusterScope) -> list[EqualRegions]:
    """The classes of zones that can be exchanged, together with their nodes, without changing the scope.

    They have equally many workers of each kind. A control-plane node and a worker that something names are kinds of
    their own, so their zones equal no other.
    """
    kind = {n: n for n in scope.nodes} | {n: nodes[0] for nodes in equal_across_zones(scope) for n in nodes}
    nodes_in = grouped((scope.zone_of[n], n) for n in sorted(scope.nodes, key=lambda n: kind[n]))
    classes = grouped((tuple(kind[n] for n in nodes), zone) for zone, nodes in nodes_in.items())
    return [EqualRegions(NodeId, {z: nodes_in[z] for z in zones}) for zones in classes.values() if len(zones) > 1]
