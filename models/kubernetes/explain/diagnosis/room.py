"""Finds the pods that wait for resources, the pool of nodes that is too small for them, and what it needs."""

from collections.abc import Iterator, Mapping, Sequence
from math import ceil

import attrs

from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api import NodeSpec
from clusterproof.models.kubernetes.components import scheduler
from clusterproof.models.kubernetes.decisions.scheduler import FILTERS, feasible, passes_node_filters
from clusterproof.models.kubernetes.decisions.scheduling.node_resources_fit import (
    capacity_of,
    fits_request,
    node_resources_fit,
)
from clusterproof.models.kubernetes.decisions.scheduling.refusal import Refusal
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import NodeInfo, PlacedPod
from clusterproof.models.kubernetes.explain.catalogue.fix import MoreNodes
from clusterproof.models.kubernetes.explain.catalogue.more_nodes import new_node_like, pool_name, size_with
from clusterproof.models.kubernetes.state import Cluster, Pod
from clusterproof.models.kubernetes.state.names import DaemonSetId, NodeId, PodId


@frozen(kw_only=True)
class LackOfRoom:
    """A pod that some node would take, if the node had enough left."""

    resources: tuple[str, ...]
    """Those of which such a node has too little."""
    refusals: Mapping[str, Refusal]
    """Why each of the other nodes refuses the pod, whatever the pod requests."""
    pool: str
    """The name of the pool that is too small; empty if no label names it."""
    pool_nodes: tuple[str, ...]
    more: MoreNodes | None
    """The nodes that all such pods need at least; None if no further node would take this one."""
    cordoned: tuple[str, ...]
    """The nodes that might take it, but have been cordoned from the beginning."""


def pods_without_room(c: Cluster) -> dict[PodId, LackOfRoom]:
    """The pods that fit no node for lack of CPU, memory, places for pods, or devices."""
    waiting = ((p, pod) for p, pod in c.pods.items() if pod.node is None and not pod.deleting)
    found = {p: lack for p, pod in waiting if (lack := _lack_of(c, p, pod))}
    for more, pods in grouped((lack.more, p) for p, lack in found.items() if lack.more).items():
        needed = attrs.evolve(more, number=_nodes_for(c, pods, NodeId(more.like)))
        found |= {p: attrs.evolve(found[p], more=needed) for p in pods}
    return found


def _lack_of(c: Cluster, p: PodId, pod: Pod) -> LackOfRoom | None:
    incoming, nodes = scheduler.placed(c, p, pod), scheduler.snapshot(c, p)
    refusals = {node.spec.name: why for node in nodes if (why := _refusal_at_any_size(incoming, node, nodes))}
    full = [node for node in nodes if node.spec.name not in refusals]
    short = [fits_request(incoming.spec, capacity_of(node.spec), (e.spec for e in node.pods)) for node in full]
    if not (short and all(short)):
        return None
    useful = [] if has_local_volume(c, p, pod) else [*_worth_a_copy(c, incoming, nodes)]
    useful = [node for node in useful if node.role == "worker"] or useful
    resources = tuple(dict.fromkeys(each.resource for own in short for each in own))
    useful.sort(key=lambda node: _preference(node, resources))
    # The pool that has lost a node needs one, even if the pod could also go to another pool.
    member = next((node for node in useful if _is_struck(c, node)), next(iter(useful), full[0].spec))
    pool, pool_nodes = pool_name(member), _pool_of(member, incoming, [node.spec for node in nodes])
    like = next((node.name for node in useful if node.name in pool_nodes), None)
    return LackOfRoom(
        resources=resources,
        refusals=refusals,
        pool=pool,
        pool_nodes=pool_nodes,
        more=None if like is None else MoreNodes(like=like, pool=pool),
        cordoned=tuple(node.name for node in useful if node.unschedulable),
    )


def _refusal_at_any_size(pod: PlacedPod, node: NodeInfo, nodes: Sequence[NodeInfo]) -> Refusal | None:
    refusals = (each(pod, node, nodes) for each in FILTERS if each is not node_resources_fit)
    return next((each for each in refusals if each is not None), None)


def _preference(node: NodeSpec, resources: Sequence[str]) -> tuple[bool, int, list[int]]:
    """Open nodes without taints come first, and then the largest. So most counterexamples name the same one."""
    size = size_with(node.for_reports, node.other_pods)
    return node.unschedulable, len(node.taints), [-size.get(each, 0) for each in resources]


def _is_struck(c: Cluster, node: NodeSpec) -> bool:
    n = NodeId(node.name)
    return not c.machines[n].up or c.nodes[n].unschedulable != node.unschedulable


def has_local_volume(c: Cluster, p: PodId, pod: Pod) -> bool:
    """Whether a pod has a volume that no new node can mount."""
    volumes = (c.claims[claim].volume for claim in c.scope.claims_of(p, pod.owner))
    return any(each is not None and c.scope.volumes[each].reach == "node" for each in volumes)


def _worth_a_copy(c: Cluster, pod: PlacedPod, nodes: Sequence[NodeInfo]) -> Iterator[NodeSpec]:
    """The workers, and the servers that are lost like workers, whose copy would take a pod."""
    for node in (each.spec for each in nodes if each.spec.can_be_lost):
        if c.scope.zones_may_be_lost and c.machines[NodeId(node.name)].lost:  # its copy would be lost with it
            continue
        copy = _new_node(c, NodeId(node.name))
        volumes = (
            attrs.evolve(each, nodes=each.nodes | {copy.spec.name}) if node.name in each.nodes else each
            for each in pod.volumes
        )
        if feasible(attrs.evolve(pod, volumes=tuple(volumes)), copy, [*nodes, copy]) is None:
            yield node


def _new_node(c: Cluster, like: NodeId) -> NodeInfo:
    """A copy of a node, with the pods that DaemonSets would put on it."""
    copy, daemons = new_node_like(c.scope.nodes[like], c.scope.nodes), dict[DaemonSetId, PlacedPod]()
    for name, daemon_set in c.scope.daemon_sets.items():
        for p in daemon_set.pods.get(like, ()):
            if p in c.pods:
                daemons[name] = attrs.evolve(scheduler.placed(c, p, c.pods[p]), node=copy.name)
    return NodeInfo(spec=copy, pods=tuple(daemons.values()))


def _nodes_for(c: Cluster, pods: Sequence[PodId], like: NodeId) -> int:
    """The copies of a node that the sum of some pods' requests fills. The pods may need more, but not fewer."""
    node = _new_node(c, like)
    wanted = NodeInfo(spec=node.spec, pods=tuple(scheduler.placed(c, p, c.pods[p]) for p in pods)).requested
    used, sizes = {**node.requested, "pods": len(node.pods)}, node.spec.allocatable
    amounts = {name: amount for name, amount in {**wanted, "pods": len(pods)}.items() if amount and name in sizes}
    return max((ceil(amount / (sizes[name] - used.get(name, 0))) for name, amount in amounts.items()), default=1)


def _pool_of(member: NodeSpec, pod: PlacedPod, nodes: Sequence[NodeSpec]) -> tuple[str, ...]:
    """The nodes of the same pool. Without a name, these are the nodes with the same taints that the pod selects."""
    name, healthy = pool_name(member), new_node_like(member, ()).taints

    def is_alike(node: NodeSpec) -> bool:
        copy = new_node_like(node, ())
        copy = attrs.evolve(copy, name=node.name, labels={**node.labels, **copy.labels})
        return copy.taints == healthy and passes_node_filters(pod.spec, copy)

    return tuple(e.name for e in nodes if pool_name(e) == name and (name or e is member or is_alike(e)))
