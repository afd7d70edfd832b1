"""The fix for a cluster that lacks room: more nodes like one that it has."""

from collections import Counter
from collections.abc import Collection, Iterable
from itertools import count

import attrs

from clusterproof.models.kubernetes.api import NodeSpec, Topology
from clusterproof.models.kubernetes.api.status import HEALTH_TAINTS
from clusterproof.models.kubernetes.api.topology import (
    CONTROL_PLANE_LABELS,
    ETCD_ROLE,
    HOSTNAME,
    OTHER_SERVER_LABELS,
    OtherPod,
)
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix, MoreNodes
from clusterproof.suggested_changes import SuggestedChange
from clusterproof.wording import counted

POOL_KEYS = ("pool", "nodegroup", "nodegroup-name", "node-group", "instancegroup")
"""The endings of the labels that name a pool, as with Karpenter, EKS, GKE, AKS, eksctl, Hetzner and kOps."""
_PASSING_TAINTS = (
    *HEALTH_TAINTS,
    "node.kubernetes.io/unschedulable",
    "karpenter.sh/disrupted",
    "karpenter.sh/disruption",
    "ToBeDeletedByClusterAutoscaler",
)
"""The taints that tell the state of one node, and not the purpose of its pool."""


def add_nodes(nodes: MoreNodes, *, is_counted: bool = False) -> SuggestedChange:
    """The advice to add nodes. is_counted: whether it names their number, which only a trial can confirm."""
    text = f"Add {counted(nodes.number, 'node') if is_counted else 'nodes'} like {nodes.like}"
    text += f" to the pool {nodes.pool}." if nodes.pool else "."
    return SuggestedChange(text, adds_nodes=True, fixes=(Fix(nodes=nodes, shown={}, what_to_do=text),))


def added_nodes(changes: Iterable[str]) -> list[MoreNodes]:
    """The nodes that some changes add."""
    return [fix.nodes for each in changes for fix in SuggestedChange.of(each).fixes if fix.nodes]


def room_taken_by(pods: Iterable[OtherPod]) -> Counter[str]:
    """The requests of some pods together, with their number under `pods`."""
    taken = Counter[str]()
    for pod in pods:
        taken.update({**pod.requests, "pods": 1})
    return taken


def size_with(node: NodeSpec, pods: Iterable[OtherPod]) -> dict[str, int]:
    """What a node can allocate, with the room that has been set aside for some of its `other_pods`."""
    taken = room_taken_by(pods)
    return {resource: amount + taken[resource] for resource, amount in node.allocatable.items()}


def pool_name(node: NodeSpec) -> str:
    """The name of a node's pool; empty if no label names it."""
    return next((value for key, value in node.for_reports.labels.items() if _names_a_pool(key)), "")


def _names_a_pool(label: str) -> bool:
    return label.lower().endswith(POOL_KEYS)


def new_node_like(node: NodeSpec, taken_names: Collection[str]) -> NodeSpec:
    """A new, healthy node of the same kind. Of the pods outside the model, it has only the static ones and daemons."""
    name = next(name for number in count(1) if (name := f"new-node-{number}") not in taken_names)
    daemons = tuple(each for each in node.other_pods if each.is_static or each.workload.startswith("DaemonSet/"))
    # Drivers of local volumes repeat the name in labels of their own.
    labels = {
        key: name if value == node.name and not _names_a_pool(key) else value for key, value in node.labels.items()
    }
    if node.role != "worker":  # the copy is a worker, and no member of etcd
        roles = (*CONTROL_PLANE_LABELS, *OTHER_SERVER_LABELS, ETCD_ROLE)
        labels = {key: value for key, value in labels.items() if key not in roles}
    return NodeSpec(
        name=name,
        labels={**labels, HOSTNAME: name},
        taints=tuple(each for each in node.taints if each.key not in _PASSING_TAINTS),
        allocatable=size_with(node, (each for each in node.other_pods if each not in daemons)),
        other_pods=daemons,
    )


def with_copies(topology: Topology, node: NodeSpec, number: int) -> Topology:
    """The cluster with some copies of a node."""
    nodes = {each.name: each for each in topology.nodes}
    for _ in range(number):
        copy = new_node_like(node, nodes)
        nodes[copy.name] = copy
    return attrs.evolve(topology, nodes=tuple(nodes.values()))
