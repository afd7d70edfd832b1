"""The features of a cluster by which a step of one pod can take a step away from another. Reductions exclude them."""

from __future__ import annotations

from collections.abc import Iterator

from clusterproof.models.kubernetes.setup.initial.pod_pools import pod_pools, possible_specs
from clusterproof.models.kubernetes.state.scope import ClusterScope


def couplings(scope: ClusterScope, *, evicts: bool = True) -> Iterator[str]:
    """Why it may matter how far the termination of a pod has progressed. evicts: whether a node may be drained."""
    pools = [frozenset(each.pods) for each in pod_pools(scope)]
    found = {
        "a pod names its node": any(each.node_name for each in possible_specs(scope)),
        "a quota or a webhook may refuse requests": scope.quotas or scope.webhooks,
        "a pod may keep a drain from beginning": evicts and scope.user.missing_flags,
        # It expects fewer pods while one of the workloads has none, and then allows another eviction.
        "a budget selects pods of several workloads": evicts
        and any(sum(not pool.isdisjoint(pods) for pool in pools) > 1 for pods in scope.pods_of_budget.values()),
    }
    return (why for why, applies in found.items() if applies)
