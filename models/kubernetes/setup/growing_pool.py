"""A pool to which an autoscaler or a provider adds nodes: for which pods, and how many."""

from collections.abc import Collection, Mapping
from math import inf
from typing import NamedTuple

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import NodeSpec, PodSpec
from clusterproof.models.kubernetes.setup.node_pool_objects import NodeTemplate

KARPENTER, CLUSTER_AUTOSCALER = "Karpenter", "cluster-autoscaler"
EXPENDABLE_BELOW = -10
"""The Cluster Autoscaler adds no node for a pod with a lower priority, by default."""


class Maximum(NamedTuple):
    """A limit on new nodes. Several pools may share one."""

    left: int
    costs: Mapping[str, int]
    """For each present node, how much of it a copy uses."""
    resource: str = "nodes"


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
    run_by: frozenset[str] = frozenset()
    """The workloads of its autoscaler; empty if that runs outside the cluster, or was not read."""
    template: NodeTemplate | None = None
    """None unless its NodePool was read."""

    def takes(self, pod: PodSpec) -> bool:
        """Whether it would grow for a pod that fits on its new node."""
        if self.by == CLUSTER_AUTOSCALER:
            return pod.priority >= EXPENDABLE_BELOW
        return self.template is None or self.template.may_suit(pod)

    def more_like(self, node: NodeSpec, copied: Collection[str] = ()) -> float:
        """How many copies of one of its nodes may be added; it may be infinite. A lost node still counts.

        copied: for each node that has been added already, to any pool, the name of its original.
        """
        allowed = (
            max(left - sum(costs.get(each, 0) for each in copied), 0) // costs[node.name]
            for left, costs, _ in self.maximums
            if costs.get(node.name)
        )
        return min(allowed, default=inf)
