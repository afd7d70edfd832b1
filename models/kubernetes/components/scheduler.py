"""kube-scheduler: it binds every pod to any feasible node, or to one with the highest score if the scope says so.

Left out: queues and back-off, volume limits per node, the removal of scheduling gates, and other schedulers. Scores
assume the default profile, and that every node has every image.

Source: pkg/scheduler/schedule_one.go; the filters and the scores are in decisions/scheduling.
"""

from collections.abc import Mapping, Sequence

from clusterproof import Component, choose, require, weak
from clusterproof.equal_names import ignores_names
from clusterproof.models.kubernetes.api import Taint
from clusterproof.models.kubernetes.components import apiserver, node_objects, volumes
from clusterproof.models.kubernetes.components.control_plane import scheduler_runs
from clusterproof.models.kubernetes.components.scoring import best_nodes
from clusterproof.models.kubernetes.decisions import scheduler as decisions
from clusterproof.models.kubernetes.decisions.node_lifecycle import UNREACHABLE_TAINT
from clusterproof.models.kubernetes.decisions.scheduling.node_affinity import can_score
from clusterproof.models.kubernetes.decisions.scheduling.node_unschedulable import UNSCHEDULABLE_TAINT
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import NodeInfo, PlacedPod, UsableNodes
from clusterproof.models.kubernetes.state import Cluster, Pod, PodPhase
from clusterproof.models.kubernetes.state.names import NodeId, OwnerId, PodId
from clusterproof.models.kubernetes.state.pods import ENDED
from clusterproof.models.kubernetes.state.scope import ClusterScope
from clusterproof.models.kubernetes.state.template_hashes import distinct_hash_label

scheduler = Component("scheduler", runs_when=scheduler_runs, fair=weak)

UNREACHABLE_NO_SCHEDULE = Taint(key=UNREACHABLE_TAINT.key, effect="NoSchedule")
MEMORY_PRESSURE = Taint(key="node.kubernetes.io/memory-pressure", effect="NoSchedule")


def taints_of(c: Cluster, n: NodeId) -> tuple[Taint, ...]:
    """Every current taint of a node, including that of a cordon."""
    node = c.nodes[n]
    taints = c.scope.nodes[n].taints
    if node.unschedulable:
        taints = (*taints, UNSCHEDULABLE_TAINT)
    if node.unreachable_no_schedule:
        taints = (*taints, UNREACHABLE_NO_SCHEDULE)
    if c.scope.memory_may_run_out and c.memory[n].pressure.armed:
        taints = (*taints, MEMORY_PRESSURE)
    if node_objects.is_out_of_service(c, n):
        taints = (*taints, node_objects.OUT_OF_SERVICE_TAINT)
    return (*taints, UNREACHABLE_TAINT) if node.unreachable_no_execute else taints


def placed(c: Cluster, p: PodId, pod: Pod) -> PlacedPod:
    """A pod as the scheduler sees it."""
    owner = pod.owner
    usable = () if pod.node is not None else volumes.usable_nodes(c, p, pod)
    return from_template(c.scope, p, owner, node=pod.node or "", terminating=pod.deleting, usable=usable)


def from_template(
    scope: ClusterScope,
    p: PodId,
    owner: OwnerId | None,
    *,
    node: str = "",
    terminating: bool = False,
    usable: tuple[UsableNodes, ...] = (),
) -> PlacedPod:
    """A pod as the scheduler sees it, from the scope alone."""
    template, namespace = scope.template(p, owner), scope.namespace(p, owner)
    return PlacedPod(
        volumes=usable,
        namespace=namespace,
        namespace_labels=scope.namespace_labels.get(namespace, {}),
        labels={**template.labels, **distinct_hash_label(scope, owner)},
        spec=template.spec,
        node=node,
        terminating=terminating,
    )


def pods_on_nodes(c: Cluster, p: PodId) -> dict[NodeId, list[tuple[PodId, PlacedPod]]]:
    """By node, the pods that may influence a filter for this pod, with nominated ones of at least equal priority.

    Source: pkg/scheduler/framework/runtime/framework.go, addGENominatedPods
    """
    found: dict[NodeId, list[tuple[PodId, PlacedPod]]] = {}
    for q, fixed in background_pods(c.scope):
        found.setdefault(NodeId(fixed.node), []).append((q, fixed))
    for q in c.scope.neighbours.get(p, ()):
        other = c.pods.get(q)
        if q == p or other is None:
            continue
        node = other.node
        if node is None and c.scope.preempting_pods and not other.deleting:
            node = other.nominated if priority_of(c, q, other) >= priority_of(c, p, c.pods[p]) else None
        if node is not None and other.phase not in ENDED:
            found.setdefault(node, []).append((q, placed(c, q, other)))
    return found


def background_pods(scope: ClusterScope) -> list[tuple[PodId, PlacedPod]]:
    """The pods that are not in the state, each with a name that no other pod can have."""
    return [(PodId(f"background {number}"), pod) for number, pod in enumerate(scope.background)]


def priority_of(c: Cluster, p: PodId, pod: Pod) -> int:
    """The priority of a pod."""
    return c.scope.template(p, pod.owner).spec.priority


def snapshot(c: Cluster, p: PodId) -> list[NodeInfo]:
    """The nodes, with the pods that may influence a filter for this pod."""
    return node_infos(c, pods_on_nodes(c, p))


def node_infos(c: Cluster, pods: Mapping[NodeId, Sequence[tuple[PodId, PlacedPod]]]) -> list[NodeInfo]:
    """The nodes, with these pods on them."""
    return [
        NodeInfo(
            spec=c.scope.nodes[n],
            unschedulable=c.nodes[n].unschedulable,
            taints=taints_of(c, n),
            pods=tuple(pod for _, pod in pods.get(n, ())),
        )
        for n in node_objects.existing_nodes(c)
    ]


@scheduler.action(
    writes=("pods.node", "pods.nominated", "pods.unschedulable", "pods.resource_version", "claims", *apiserver.COMMIT)
)
@ignores_names
def bind(c: Cluster, p: PodId) -> None:
    """POST the binding of an unbound pod to a feasible node. A pod is bound at most once."""
    pod = require(c.pods.get(p))
    require(pod.node is None and not pod.deleting and pod.phase is PodPhase.PENDING)
    if not can_score(c.scope.template(p, pod.owner).spec):
        require(_has_no_choice(c, p, pod))
    pod.node = _chosen_node(c, p, pod)
    volumes.bind(c, p, pod, pod.node)
    if c.scope.preempting_pods:
        pod.nominated = None
    pod.unschedulable = False
    apiserver.update(c, pod)


def _has_no_choice(c: Cluster, p: PodId, pod: Pod) -> bool:
    """Whether the scheduler needs no scores. Source: schedule_one.go, schedulePod"""
    feasible = feasible_nodes(c, p, pod)
    return (bool(c.scope.preempting_pods) and pod.nominated in feasible) or len(feasible) == 1


def feasible_nodes(c: Cluster, p: PodId, pod: Pod) -> Sequence[str]:
    """The nodes that pass all filters for a pod."""
    if c.scope.scheduler_index is not None:
        return c.scope.scheduler_index.feasible_nodes(p)
    return decisions.find_nodes_that_fit(placed(c, p, pod), snapshot(c, p))


def would_fit(c: Cluster, p: PodId, n: NodeId) -> bool:
    """Whether a node would pass all filters for a pod that had left its own node. Its volumes stay where they are."""
    pod = c.pods[p]
    unbound = from_template(c.scope, p, pod.owner, usable=volumes.usable_nodes(c, p, pod))
    return n in decisions.find_nodes_that_fit(unbound, snapshot(c, p))


def _chosen_node(c: Cluster, p: PodId, pod: Pod) -> NodeId:
    if c.scope.scheduler_index is not None:
        return choose(c.scope.scheduler_index.nodes_to_bind_to(p), label="node")
    return _highest_score(c, p, pod) if c.scope.scheduler == "highest-score" else _any_feasible_node(c, p, pod)


def _any_feasible_node(c: Cluster, p: PodId, pod: Pod) -> NodeId:
    node = choose(node_objects.existing_nodes(c), label="node")
    nodes = {NodeId(info.spec.name): info for info in snapshot(c, p)}
    require(decisions.feasible(placed(c, p, pod), nodes[node], list(nodes.values())) is None)
    if c.scope.preempting_pods:
        require(node == pod.nominated or not _fits_nominated(c, p, pod, list(nodes.values())))
    return node


def _highest_score(c: Cluster, p: PodId, pod: Pod) -> NodeId:
    """A feasible node with the highest score. A node that was freed for the pod is taken without scores.

    Source: schedule_one.go, schedulePod
    """
    nodes, incoming = snapshot(c, p), placed(c, p, pod)
    if c.scope.preempting_pods and pod.nominated is not None and _fits_nominated(c, p, pod, nodes):
        return choose([pod.nominated], label="node")
    feasible = decisions.find_nodes_that_fit(incoming, nodes)
    return choose(best_nodes(c, incoming, pod.owner, feasible, nodes), label="node")


def _fits_nominated(c: Cluster, p: PodId, pod: Pod, nodes: Sequence[NodeInfo]) -> bool:
    """Whether the node that was freed for a pod has room for it. Then the pod takes it.

    Source: schedule_one.go, evaluateNominatedNode
    """
    nominated = next((node for node in nodes if node.spec.name == pod.nominated), None)
    return nominated is not None and decisions.feasible(placed(c, p, pod), nominated, nodes) is None


@scheduler.action(writes=("pods.unschedulable", "pods.resource_version", *apiserver.COMMIT))
@ignores_names
def report_unschedulable(c: Cluster, p: PodId) -> None:
    """No node fits: the pod's condition PodScheduled reports this. Any change causes another attempt."""
    pod = require(c.pods.get(p))
    require(pod.node is None and not pod.deleting and not pod.unschedulable)
    require(not feasible_nodes(c, p, pod))
    pod.unschedulable = True
    apiserver.update(c, pod)
