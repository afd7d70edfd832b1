"""Which states of a recovering cluster have the same future: those that exchange equal pods, workers or zones."""

import attrs

from clusterproof.models.kubernetes.api.topology import HOSTNAME
from clusterproof.models.kubernetes.decisions.scheduler import depends_on_pods
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import PlacedPod
from clusterproof.models.kubernetes.setup.initial.equal_nodes import equal_across_zones, equal_nodes
from clusterproof.models.kubernetes.setup.initial.equal_pods import unnamed_pools
from clusterproof.models.kubernetes.setup.initial.pod_pools import pod_pools
from clusterproof.models.kubernetes.state.names import NodeId, PodId, ZoneId
from clusterproof.models.kubernetes.state.scope import ClusterScope
from clusterproof.termination import EqualStates


def equal_states(scope: ClusterScope) -> EqualStates:
    """The classes of ids. The pods that follow each other for one ordinal, or on one node, are equal, too."""
    across = equal_across_zones(scope)
    daemons = (pool for each in scope.daemon_sets.values() for pool in each.pods.values())
    return EqualStates(
        object_type=PodId,
        place_type=NodeId,
        region_type=ZoneId,
        classes={
            PodId: [*unnamed_pools(scope), *_pools_of_ordinals(scope), *daemons],
            NodeId: across or equal_nodes(scope),
            ZoneId: [[*scope.zone_of.values()]] if across else [],
        },
        region_of=scope.zone_of if across else {},
        forgets_places=not hosts_matter(scope),
    )


def _pools_of_ordinals(scope: ClusterScope) -> list[tuple[PodId, ...]]:
    return [pool for each in scope.stateful_sets.values() for pool in each.pods.values()]


def sharing_pods(scope: ClusterScope) -> set[PodId]:
    """The pods whose claim another pod may use at the same time.

    The pods of one ordinal follow each other, unless the old one disappears without a grace period.
    """
    own = set(map(frozenset, _pools_of_ordinals(scope)))
    pools = pod_pools(scope)
    sudden = {p for each in pools for p in each.pods if any(map(_has_no_grace_period, each.templates))}
    claims = (each for each in scope.claims.values() if frozenset(each.pods) not in own or sudden & {*each.pods})
    return {p for each in claims for p in each.pods}


def _has_no_grace_period(pod: PlacedPod) -> bool:
    return pod.spec.termination_grace_period_seconds == 0


def hosts_matter(scope: ClusterScope) -> bool:
    """Whether it can matter which of two equal, healthy workers has a pod, once no fault is left."""
    pods = [(by_host_only(each), len(pool.pods)) for pool in pod_pools(scope) for each in pool.templates]
    return (
        any(depends_on_pods(pod, [*scope.nodes.values()], pods) for pod, _ in pods)
        or any(volume.reach == "node" for volume in scope.volumes.values())
        or bool(sharing_pods(scope))
    )


def by_host_only(pod: PlacedPod) -> PlacedPod:
    """The pod without rules about other labels, in which equal workers agree."""
    apart = tuple(each for each in pod.spec.required_pod_anti_affinity if each.topology_key == HOSTNAME)
    spread = tuple(each for each in pod.spec.topology_spread_constraints if each.topology_key == HOSTNAME)
    spec = attrs.evolve(pod.spec, required_pod_anti_affinity=apart, topology_spread_constraints=spread)
    return attrs.evolve(pod, spec=spec)


def has_twin_for_each_node(scope: ClusterScope) -> bool:
    """Whether a pod can always take another worker in place of one that is away, with the same key."""
    twins = {n for nodes in equal_nodes(scope) for n in nodes}
    workers = filter(scope.is_worker, scope.nodes)
    return twins.issuperset((*workers, *scope.user.drains)) and not hosts_matter(scope)
