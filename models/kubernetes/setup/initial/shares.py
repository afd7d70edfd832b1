"""Divides the resources of the nodes among workloads, so that no pod waits because of another group.

If the application fits on one node, each workload gets a share of every node. Otherwise the cluster is crowded: each
workload gets a share of the whole cluster, which limits the number of nodes that can be full. Each group then proves
that it keeps to its shares. The arguments are in docs/adr/independent-searches.md.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from itertools import accumulate
from math import ceil

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.decisions.scheduler import may_run_on
from clusterproof.models.kubernetes.decisions.scheduling.node_affinity import can_score
from clusterproof.models.kubernetes.decisions.scheduling.node_resources_fit import capacity_of
from clusterproof.models.kubernetes.setup.initial.pod_pools import ObjectName, PodPool
from clusterproof.models.kubernetes.state.names import PodId
from clusterproof.models.kubernetes.state.scope import ClusterScope

FRACTIONS = (1.0, 0.75, 2 / 3, 0.5)
"""The fractions of a workload's possible pods that a share may have, in the order tried."""

AT_REST = 0.0
"""The smallest fraction: the pods of a workload while none is replaced."""


@frozen(kw_only=True)
class Share:
    """The maximum number of some pods at a time: on each node, or in all of a crowded cluster."""

    pods: frozenset[PodId]
    max_pods: int
    full_nodes: int = 0
    """The maximum number of nodes that lack the resources for one of these pods."""


Shares = Mapping[ObjectName, Share]


def shares_of_each_node(pools: Sequence[PodPool], scope: ClusterScope, fractions: Sequence[float]) -> Shares | None:
    """The largest shares that fit on every node together: empty if all pods fit, None if no shares do."""
    specs = [template.spec for pool in pools for template in pool.templates]
    sizes = [capacity_of(node) for node in scope.nodes.values() if any(may_run_on(spec, node) for spec in specs)]
    for fraction in fractions:
        limits = {pool.name: _limit(pool, pool.on_one_node, fraction) for pool in pools}
        used = _total_requests(pools, limits)
        if all(used[name] <= amount for size in sizes for name, amount in size.items()):
            if fraction == 1:
                return {}
            return {pool.name: Share(pods=frozenset(pool.pods), max_pods=limits[pool.name]) for pool in pools}
    return None


def shares_of_the_cluster(
    pools: Sequence[PodPool], scope: ClusterScope, fractions: Sequence[float], nodes_away: float
) -> Shares | None:
    """The largest shares with which every pod finds a node that is not full; None if there are none.

    nodes_away: how many nodes may be lost or cordoned. It only saves proofs that would fail.
    """
    if not _only_the_filter_sees_resources(pools, scope):
        return None
    sizes = {pool.name: _node_sizes(pool, scope) for pool in pools}
    choices = {pool.name: len(sizes[pool.name]) - nodes_away for pool in pools}
    choices |= {f"DaemonSet/{name}": 1 for name in scope.daemon_sets}
    for fraction in fractions:
        limits = {pool.name: _limit(pool, len(pool.pods), fraction) for pool in pools}
        used = _total_requests(pools, limits)
        full = {pool.name: max_full_nodes(pool.requests(), used, sizes[pool.name]) for pool in pools}
        if all(count == 0 or count < choices[name] for name, count in full.items()):
            return {
                pool.name: Share(pods=frozenset(pool.pods), max_pods=limits[pool.name], full_nodes=full[pool.name])
                for pool in pools
            }
    return None


def max_full_nodes(requests: Mapping[str, int], total: Mapping[str, int], sizes: Sequence[Mapping[str, int]]) -> int:
    """How many nodes the other pods can fill so that a pod does not fit. total: the requests of all, with that pod.

    >>> max_full_nodes({"cpu": 700}, {"cpu": 4200}, [{"cpu": 4000}, {"cpu": 4000}])
    1
    """
    full = 0
    for name, amount in requests.items():
        to_fill = sorted(max(size[name] - amount + 1, 0) for size in sizes if name in size)
        full += sum(needed <= total[name] - amount for needed in accumulate(to_fill))
    return full


def _only_the_filter_sees_resources(pools: Sequence[PodPool], scope: ClusterScope) -> bool:
    """Whether a full node does no more than take one choice from the scheduler."""
    specs = [template.spec for pool in pools for template in pool.templates]
    if scope.preempting_pods or any(spec.node_name or not can_score(spec) for spec in specs):
        return False
    # A host port counts as broken if it answers in no placement, and a group alone has more placements.
    policies = ((each.external_traffic_policy, each.internal_traffic_policy) for each in scope.services.values())
    return not (scope.port_mappings and any("Local" in each for each in policies))


def _limit(pool: PodPool, possible: int, fraction: float) -> int:
    return min(max(ceil(possible * fraction), pool.at_rest), possible)


def _node_sizes(pool: PodPool, scope: ClusterScope) -> list[Mapping[str, int]]:
    """The capacity of each node on which a pod of the pool may run."""
    specs = [template.spec for template in pool.templates]
    return [capacity_of(node) for node in scope.nodes.values() if any(may_run_on(spec, node) for spec in specs)]


def _total_requests(pools: Sequence[PodPool], limits: Mapping[ObjectName, int]) -> Counter[str]:
    total: Counter[str] = Counter()
    for pool in pools:
        total.update({name: amount * limits[pool.name] for name, amount in pool.requests().items()})
    return total
