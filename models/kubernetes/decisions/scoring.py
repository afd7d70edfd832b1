"""Which feasible node the scheduler chooses: any with the highest score.

The weights are those of the default profile of Kubernetes 1.29 to 1.37. ImageLocality is left out: where every node
has every image, it gives all of them the same.
Source: pkg/scheduler/schedule_one.go (prioritizeNodes, selectHost), pkg/scheduler/apis/config/v1/default_plugins.go
"""

from collections.abc import Mapping, Sequence
from functools import partial

from clusterproof.models.kubernetes.decisions.last_call import cache_last_call
from clusterproof.models.kubernetes.decisions.scheduling.inter_pod_affinity_scoring import inter_pod_affinity_score
from clusterproof.models.kubernetes.decisions.scheduling.node_affinity import node_affinity_score
from clusterproof.models.kubernetes.decisions.scheduling.node_resources_balanced_allocation import (
    node_resources_balanced_allocation_score,
)
from clusterproof.models.kubernetes.decisions.scheduling.node_resources_fit import node_resources_fit_score
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread_scoring import pod_topology_spread_score
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import NodeInfo, PlacedPod, Score
from clusterproof.models.kubernetes.decisions.scheduling.taint_toleration import taint_toleration_score

MAX_SCORED_NODES = 100
"""With more nodes, the scheduler scores only some of them. Source: schedule_one.go, numFeasibleNodesToFind"""


def why_not_scored(nodes: int) -> str:
    """The reason why the model cannot compute the scores for a cluster; empty if it can."""
    if nodes > MAX_SCORED_NODES:
        return f"of more than {MAX_SCORED_NODES} nodes only a part is scored, and there are {nodes}"
    return ""


def score_plugins(kubernetes_version: str) -> Mapping[str, tuple[int, Score]]:
    """The weight and the score function of each plugin."""
    balanced: Score = partial(node_resources_balanced_allocation_score, kubernetes_version=kubernetes_version)
    return {
        "TaintToleration": (3, taint_toleration_score),
        "NodeAffinity": (2, node_affinity_score),
        "NodeResourcesFit": (1, node_resources_fit_score),
        "PodTopologySpread": (2, pod_topology_spread_score),
        "InterPodAffinity": (2, inter_pod_affinity_score),
        "NodeResourcesBalancedAllocation": (1, balanced),
    }


@cache_last_call
def prioritize_nodes(
    pod: PlacedPod, nodes: Sequence[NodeInfo], all_nodes: Sequence[NodeInfo], kubernetes_version: str
) -> dict[str, int]:
    """The score of each feasible node, by name: the weighted sum over all plugins.

    nodes: the feasible nodes, with the pods that are bound to them.
    """
    total = dict.fromkeys((node.spec.name for node in nodes), 0)
    for weight, score in score_plugins(kubernetes_version).values():
        for node, given in zip(nodes, score(pod, nodes, all_nodes), strict=True):
            total[node.spec.name] += weight * given
    return total


def select_host(scores: Mapping[str, int]) -> list[str]:
    """The nodes with the highest score, in their order; upstream takes one of them at random."""
    highest = max(scores.values(), default=0)
    return [name for name, score in scores.items() if score == highest]
