"""The pools that get a further node when a pod needs one, and the maximum that the input shows for each."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from math import inf
from typing import NamedTuple

from clusterproof.checker.inputs.clusters.node_pools import provider_of
from clusterproof.checker.inputs.clusters.present.node_groups import ClusterAutoscaler, cluster_autoscaler, members_of
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api import Manifests, NodeSpec
from clusterproof.models.kubernetes.api.quantity import rounded_amount
from clusterproof.models.kubernetes.api.status import ClusterStatus
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.explain.catalogue.more_nodes import pool_name

KARPENTER, CLUSTER_AUTOSCALER = "Karpenter", "cluster-autoscaler"
_KARPENTER_LABELS = ("karpenter.sh/nodepool", "karpenter.sh/provisioner-name")
_DISCOVERED = "eks.amazonaws.com/nodegroup"
"""EKS tags each managed node group so that the Cluster Autoscaler discovers it."""
SURGE = 1
"""The nodes that a provider adds at least before a drain, by default. No object in the cluster shows that setting."""


class Maximum(NamedTuple):
    """A limit on new nodes. Several pools may share one."""

    left: int
    costs: Mapping[str, int]
    """For each present node, how much of it a copy uses."""


@frozen(kw_only=True)
class GrowingPool:
    """Nodes of which somebody adds more. A node may be in two: that of its autoscaler, and that of its provider."""

    name: str
    """Empty if no label names it."""
    by: str
    """Who adds them."""
    nodes: tuple[str, ...]
    """The nodes that may be copied."""
    only_for_drains: bool = False
    """Whether a provider adds a node only before it drains one of these. The new node is like the drained one."""
    maximums: tuple[Maximum, ...] = ()

    def more_like(self, node: NodeSpec, copied: Collection[str] = ()) -> float:
        """How many copies of one of its nodes may be added; it may be infinite. A lost node still counts.

        copied: for each node that has been added already, to any pool, the name of its original.
        """
        allowed = (
            max(left - sum(costs.get(each, 0) for each in copied), 0) // costs[node.name]
            for left, costs in self.maximums
            if costs.get(node.name)
        )
        return min(allowed, default=inf)


def growing_pools(manifests: Manifests, status: ClusterStatus, nodes: Sequence[NodeSpec]) -> Iterator[GrowingPool]:
    """The pools of autoscalers, and then those of providers."""
    by_karpenter = grouped((_karpenter_pool(each), each) for each in nodes if each.role == "worker")
    others = by_karpenter.pop("", [])
    yield from _of_karpenter(by_karpenter, manifests, status)
    if autoscaler := cluster_autoscaler(manifests, status):
        yield from _of_cluster_autoscaler(autoscaler, others, len(nodes))
    for (name, how), own in grouped((found, each.name) for each in others if (found := provider_of(each))).items():
        if how.new_nodes_first != "none":
            surge = Maximum(SURGE, dict.fromkeys(own, 1))
            yield GrowingPool(name=name, by=how.by, nodes=tuple(own), only_for_drains=True, maximums=(surge,))


def _karpenter_pool(node: NodeSpec) -> str:
    return next((node.labels[each] for each in _KARPENTER_LABELS if each in node.labels), "")


def _of_karpenter(
    pools: Mapping[str, Sequence[NodeSpec]], manifests: Manifests, status: ClusterStatus
) -> Iterator[GrowingPool]:
    """Its label is enough, because a provider may run it outside the cluster. But the input may show it to be down."""
    pods = [each.is_active and each.is_ready for each in status.pods if each.workload[2] == "karpenter"]
    running = pods or [each.replicas > 0 for each in manifests.deployments if each.metadata.name == "karpenter"]
    if running and not any(running):
        return
    kinds = (("karpenter.sh", "NodePool"), ("karpenter.sh", "Provisioner"))
    described = {each.metadata.name: each for each in manifests.written if each.key[:2] in kinds}
    for name, nodes in pools.items():
        pool = described.get(name)
        if pool is None or pool.value("spec.replicas") is None:  # a static pool ignores pending pods
            maximums = tuple(_limits_of(pool, nodes, status)) if pool else ()
            yield GrowingPool(name=name, by=KARPENTER, nodes=tuple(each.name for each in nodes), maximums=maximums)


def _limits_of(pool: WrittenObject, nodes: Sequence[NodeSpec], status: ClusterStatus) -> Iterator[Maximum]:
    """Karpenter counts the capacity of the nodes, which is more than they can allocate."""
    limits = pool.value("spec.limits.resources") or pool.value("spec.limits")
    capacities = {name: each.capacity for name, each in status.nodes.items()}
    sizes = {each.name: {**each.allocatable, **capacities.get(each.name, {}), "nodes": 1} for each in nodes}
    for resource, text in limits.items() if isinstance(limits, dict) else ():
        costs = {name: size.get(resource, 0) for name, size in sizes.items()}
        try:
            limit = rounded_amount(resource, str(text))
        except ValueError:
            limit = 0  # an unreadable limit promises no node
        yield Maximum(limit - sum(costs.values()), costs)


def _of_cluster_autoscaler(
    autoscaler: ClusterAutoscaler, workers: Sequence[NodeSpec], all_nodes: int
) -> Iterator[GrowingPool]:
    """If its groups are not listed, it counts only where no other pool can be the one that it scales."""
    names = {each.name: pool_name(each) for each in workers}
    pools = grouped((pool, node) for node, pool in names.items())
    most = autoscaler.max_nodes_total
    total = [Maximum(most - all_nodes, dict.fromkeys(names, 1))] if most else []

    def pool_of(nodes: Sequence[str], *maximums: Maximum) -> GrowingPool:
        return GrowingPool(name=names[nodes[0]], by=CLUSTER_AUTOSCALER, nodes=(*nodes,), maximums=(*total, *maximums))

    if autoscaler.groups is None:
        discovered = {each.name for each in workers if _DISCOVERED in each.labels}
        yield from (pool_of(each) for each in pools.values() if len(pools) == 1 or discovered.issuperset(each))
        return
    for group in autoscaler.groups:
        is_the_only_one = len(autoscaler.groups) == 1 and [*pools] == [""] and group.size in (None, len(names))
        if nodes := members_of(group, pools) or (pools[""] if is_the_only_one else ()):
            yield pool_of(nodes, Maximum(group.maximum - max(group.size or 0, len(nodes)), dict.fromkeys(nodes, 1)))
