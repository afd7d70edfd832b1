"""NodeResourcesBalancedAllocation: nodes with an equal use of cpu and memory score higher.

Source: pkg/scheduler/framework/plugins/noderesources/{balanced_allocation,resource_allocation}.go
"""

from collections.abc import Mapping, Sequence

from clusterproof.models.kubernetes.api.versions import has
from clusterproof.models.kubernetes.decisions.scheduling.node_resources_fit import (
    SCORED_RESOURCES,
    requested_with,
    scored_allocatable,
)
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import MAX_NODE_SCORE, NodeInfo, PlacedPod


def node_resources_balanced_allocation_score(
    pod: PlacedPod, nodes: Sequence[NodeInfo], _all_nodes: Sequence[NodeInfo], *, kubernetes_version: str
) -> list[int]:
    """Prefer the nodes whose used fractions of cpu and memory, including the pod, are closest to each other.

    From 1.33 on a pod that requests none of them has no such preference. From 1.36 on only the change counts.
    Source: balanced_allocation.go, PreScore and balancedResourceScorer
    """
    is_best_effort = not any(pod.requests.get(name, 0) for name in SCORED_RESOURCES)
    if is_best_effort and has(kubernetes_version, "BalanceWithoutRequests"):
        return [0] * len(nodes)
    scores = [_balance(pod.requests, node) for node in nodes]
    if not has(kubernetes_version, "BalanceWithThePod"):
        return scores
    half = MAX_NODE_SCORE // 2
    return [half + (half + score - _balance({}, node)) // 2 for score, node in zip(scores, nodes, strict=True)]


def _balance(requests: Mapping[str, int], node: NodeInfo) -> int:
    """100 for equal fractions, less half their difference (the standard deviation of two numbers), rounded down."""
    requested = requested_with(requests, node.requested)
    parts = [min(requested[name] / capacity, 1.0) for name, capacity in scored_allocatable(node).items()]
    deviation = abs(parts[0] - parts[1]) / 2 if len(parts) == len(SCORED_RESOURCES) else 0.0
    return int((1 - deviation) * MAX_NODE_SCORE)
