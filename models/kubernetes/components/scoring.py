"""The scores of the feasible nodes, from the state of the cluster.

Source: pkg/scheduler/schedule_one.go (schedulePod), pkg/scheduler/framework/plugins/helper/spread.go
"""

from collections.abc import Sequence

import attrs

from clusterproof.models.kubernetes.api import LabelSelector
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread_scoring import default_selector, selects
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import NodeInfo, PlacedPod
from clusterproof.models.kubernetes.decisions.scoring import prioritize_nodes, select_host
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import (
    ControllerRevisionId,
    NodeId,
    OwnerId,
    ReplicaSetId,
    StatefulSetId,
)
from clusterproof.models.kubernetes.state.scope import ClusterScope
from clusterproof.models.kubernetes.state.template_hashes import distinct_hash_label, replica_set_selector


def best_nodes(
    c: Cluster, pod: PlacedPod, owner: OwnerId | None, feasible: Sequence[str], nodes: Sequence[NodeInfo]
) -> list[NodeId]:
    """The feasible nodes with the highest score.

    nodes: all nodes, as the filters saw them. Scores ignore nominated pods.
    """
    if len(feasible) > 1:
        bound = [attrs.evolve(info, pods=tuple(other for other in info.pods if other.node)) for info in nodes]
        spread = attrs.evolve(pod, default_selector=default_selector_of(c, pod, owner))
        among = [info for info in bound if info.spec.name in feasible]
        feasible = select_host(prioritize_nodes(spread, among, bound, c.scope.kubernetes_version))
    return [NodeId(name) for name in feasible]


def default_selector_of(c: Cluster, pod: PlacedPod, owner: OwnerId | None) -> LabelSelector | None:
    """The selector of the default spread constraints for a pod; None if it has its own constraints."""
    if pod.spec.topology_spread_constraints:
        return None
    services = [
        c.scope.services[s].selector or {}
        for s in c.scope.services_with_any_of(pod.labels)
        if selects(c.scope.services[s], pod) and c.services[s].exists
    ]
    controller = selector_of_controller(c.scope, owner)
    return default_selector(services, controller if controller is not None and _owner_exists(c, owner) else None)


def selector_of_controller(scope: ClusterScope, owner: OwnerId | None) -> LabelSelector | None:
    """The selector of the ReplicaSet or StatefulSet that owns a pod; other owners do not count."""
    r, revision = ReplicaSetId(owner or ""), scope.controller_revisions.get(ControllerRevisionId(owner or ""))
    if r in scope.replica_sets:
        return replica_set_selector(scope, r, distinct_hash_label(scope, r))
    if revision is None or revision.kind != "StatefulSet":
        return None
    return scope.stateful_sets[StatefulSetId(revision.owner)].manifests[0].selector


def _owner_exists(c: Cluster, owner: OwnerId | None) -> bool:
    """Whether the ReplicaSet or StatefulSet that owns a pod still exists."""
    revision = c.scope.controller_revisions.get(ControllerRevisionId(owner or ""))
    if revision is not None:
        return StatefulSetId(revision.owner) in c.stateful_sets
    return ReplicaSetId(owner or "") in c.replica_sets
