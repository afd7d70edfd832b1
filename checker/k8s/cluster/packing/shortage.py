"""Checks by greedy bin packing whether all pods still fit when one worker is lost."""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence

import attrs

from clusterproof.checker.k8s.cluster.nodes.workers import workers_of
from clusterproof.checker.k8s.cluster.packing.load import Load
from clusterproof.checker.k8s.cluster.packing.packing import Packing
from clusterproof.checker.k8s.cluster.packing.pods import Pods
from clusterproof.checker.k8s.cluster.workload_index import WorkloadIndex, placed_pod
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.topology import HOSTNAME
from clusterproof.models.kubernetes.decisions.scheduler import node_rules, passes_node_filters
from clusterproof.models.kubernetes.decisions.scheduling.node_affinity import node_affinity
from clusterproof.models.kubernetes.decisions.scheduling.node_ports import node_ports
from clusterproof.models.kubernetes.decisions.scheduling.node_resources_fit import fits_request, lack_of
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import hard_constraints
from clusterproof.models.kubernetes.setup.constants.admitted_pods import with_admitted_pods
from clusterproof.models.kubernetes.setup.initial.pod_pools import PodPool
from clusterproof.models.kubernetes.setup.workloads import full_name, replicas_of, workloads_of
from clusterproof.models.kubernetes.state.names import NodeId
from clusterproof.models.kubernetes.state.scope import ClusterScope


@frozen(kw_only=True)
class Shortage:
    """The pods that fit on no node."""

    lost: str
    """The lost worker; empty if the pods do not fit even with all workers."""
    pods: Mapping[str, int]
    """The number of such pods, by workload."""
    why: str
    """The reason in the scheduler's words."""
    others: bool = False
    """Whether other workloads have the same priority, so that their pods may be left out instead."""
    is_certain: bool = True
    """False if another order of the scheduler may give each pod a node."""


def shortage(manifests: api.Manifests, nodes: Sequence[api.NodeSpec]) -> Shortage | None:
    """The pods that do not fit after the worst loss of one worker; None if all fit.

    Large pods are placed first, each on the node with the most free memory. If pods are left over, the result names
    those with the lowest priority, because the others would preempt them.
    """
    load = _load_of(manifests, nodes)
    pods = sorted(load.pods.values(), key=_size, reverse=True)
    worst = _unplaced(load, pods)
    if worst is None:
        after_losses = filter(None, (_unplaced(load, pods, lost) for lost in _worst_to_lose(load)))
        worst = max(after_losses, key=lambda each: sum(each.pods.values()), default=None)
    return worst and _by_priority(worst, load, pods)


def lack_on(packing: Packing, pods: Pods, nodes: Iterable[str]) -> str:
    """What the first full node lacks for a pod, in the scheduler's words; empty if none of the nodes is full."""
    short = next(filter(None, (fits_request(pods.pod.spec, packing.free[n], ()) for n in nodes)), None)
    return lack_of(short) if short else ""


def _load_of(manifests: api.Manifests, nodes: Sequence[api.NodeSpec]) -> Load:
    """The replicas as they are written. They get no ids, because nothing has limited their number yet."""
    index = WorkloadIndex(each for each in workloads_of(with_admitted_pods(manifests)) if replicas_of(each))
    usable: dict[str, frozenset[str]] = {}
    found = {}
    for workload, neighbours in zip(index.workloads, index.neighbours(), strict=True):
        name, pod, count = full_name(workload), placed_pod(workload), replicas_of(workload) or 0
        rules = node_rules(pod.spec)
        if repr(rules) not in usable:
            usable[repr(rules)] = frozenset(node.name for node in nodes if passes_node_filters(rules, node))
        pool = PodPool(name=name, pods=(), on_one_node=count, at_rest=count, templates=(pod,), config_maps=frozenset())
        related = tuple(full_name(index.workloads[number]) for number in neighbours)
        found[name] = Pods(
            name=name, pool=pool, requests=+pool.requests(), count=count, nodes=usable[repr(rules)], related=related
        )
    scope = ClusterScope(nodes={NodeId(node.name): node for node in nodes}, control_planes=(), zone_of={})
    return Load(scope=scope, pods=found)


def _size(pods: Pods) -> tuple[int, int]:
    return pods.requests.get("memory", 0), pods.requests.get("cpu", 0)


def _by_priority(found: Shortage, load: Load, pods: Sequence[Pods]) -> Shortage:
    """Place the pods again in order of priority, to find those that stay Pending."""
    priorities = {each.name: each.pod.spec.priority for each in pods}
    if len(set(priorities.values())) > 1:
        important = sorted(pods, key=lambda each: -each.pod.spec.priority)
        found = _unplaced(load, important, found.lost) or found
    waiting = {priorities[name] for name in found.pods}
    return attrs.evolve(found, others=any(priorities[name] in waiting for name in priorities.keys() - found.pods))


def _worst_to_lose(load: Load) -> Iterator[str]:
    """The largest workers among those that no rule tells apart. The first one stands for all of the same size."""
    nodes, pods = [*load.scope.nodes.values()], load.pods.values()
    workers = set(workers_of(nodes))
    if len(workers) < 2:
        return
    keys = {key for each in pods for key in _topology_keys(each.pod.spec)} - {HOSTNAME}
    kinds = {repr(node_rules(each.pod.spec)): each for each in pods}.values()

    def class_of(node: api.NodeSpec) -> object:
        allowed = ((node.name in e.nodes, node_affinity(e.pod, load.bare_nodes[node.name], ()) is None) for e in kinds)
        return node.taints, *map(node.labels.get, keys), *allowed

    for alike in grouped((class_of(node), node) for node in nodes).values():
        sizes = {frozenset(node.allocatable.items()): node for node in reversed(alike) if node.name in workers}
        for node in sizes.values():
            if not any(other is not node and _is_within(node, other) for other in sizes.values()):
                yield node.name


def _is_within(node: api.NodeSpec, other: api.NodeSpec) -> bool:
    same = node.allocatable.keys() == other.allocatable.keys()
    return same and all(amount <= other.allocatable[name] for name, amount in node.allocatable.items())


def _topology_keys(spec: api.PodSpec) -> list[str]:
    terms = (*spec.required_pod_affinity, *spec.required_pod_anti_affinity)
    return [each.topology_key for each in hard_constraints(spec)] + [each.topology_key for each in terms]


def _unplaced(load: Load, pods: Sequence[Pods], lost: str = "") -> Shortage | None:
    """The pods that lack resources, when all are placed one after the other."""
    nodes = {n: node for n, node in load.scope.nodes.items() if n != lost}
    load = attrs.evolve(load, scope=attrs.evolve(load.scope, nodes=nodes))
    packing = Packing(load, load.without(()), {n: [] for n in nodes})
    left, reasons = Counter[str](), Counter[str]()
    for each in pods:
        missing = each.count
        while missing and (node := packing.node_for(each, _most_memory)):
            packing.put(each, node)
            missing -= 1
        usable = (n for n in nodes if n in each.nodes and not node_ports(each.pod, packing.info(n, each.related), ()))
        if missing and (why := lack_on(packing, each, usable)):
            left[each.name] = missing
            reasons[why] += missing
    return Shortage(lost=lost, pods=left, why=reasons.most_common(1)[0][0]) if left else None


def _most_memory(packing: Packing, _pods: Pods, n: str) -> int:
    """The node with the most free memory or, if that is unlimited, with the least in use."""
    if "memory" in packing.free[n]:
        return -packing.free[n]["memory"]
    return sum(requests.get("memory", 0) for _, requests in packing.on_node[n])
