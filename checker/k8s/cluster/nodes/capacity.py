"""Checks by greedy bin packing whether all pods still fit when one worker is lost."""

from __future__ import annotations

from bisect import insort
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from itertools import islice

import attrs

from clusterproof.checker.k8s.cluster.nodes.workers import workers_of
from clusterproof.checker.k8s.cluster.workload_index import WorkloadIndex, placed_pod
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.topology import HOSTNAME
from clusterproof.models.kubernetes.decisions.scheduler import node_rules, passes_node_filters
from clusterproof.models.kubernetes.decisions.scheduling.inter_pod_affinity import inter_pod_affinity
from clusterproof.models.kubernetes.decisions.scheduling.node_affinity import node_affinity
from clusterproof.models.kubernetes.decisions.scheduling.node_ports import node_ports
from clusterproof.models.kubernetes.decisions.scheduling.node_resources_fit import (
    STANDARD_RESOURCES,
    capacity_of,
    fits_request,
    lack_of,
    pod_requests,
)
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import (
    hard_constraints,
    pod_topology_spread,
)
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import NodeInfo, PlacedPod
from clusterproof.models.kubernetes.setup.constants.admitted_pods import with_admitted_pods
from clusterproof.models.kubernetes.setup.workloads import full_name, replicas_of, workloads_of

_POD_FILTERS = (node_ports, pod_topology_spread, inter_pod_affinity)
"""The scheduler's filters that read other pods. Resources are checked separately."""
_UNLIMITED = (*STANDARD_RESOURCES, "pods")
"""A node that does not state these resources has enough of them, as in `fits_request`."""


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
    admitted = with_admitted_pods(manifests)
    cluster = _Cluster(WorkloadIndex(each for each in workloads_of(admitted) if replicas_of(each)), nodes)
    pods = sorted(cluster.pods, key=_size, reverse=True)
    with_all_nodes = _unplaced(pods, cluster)
    if with_all_nodes is not None:
        return _by_priority(with_all_nodes, pods, cluster)
    found = (left for lost in cluster.worst_to_lose() if (left := _unplaced(pods, cluster, lost)) is not None)
    worst = max(found, key=lambda each: sum(each.pods.values()), default=None)
    return worst and _by_priority(worst, pods, cluster)


def _by_priority(found: Shortage, pods: Sequence[_PodGroup], cluster: _Cluster) -> Shortage:
    """Place the pods again in order of priority, to find those that stay Pending."""
    priorities = {each.name: each.pod.spec.priority for each in pods}
    if len(set(priorities.values())) > 1:
        important = sorted(pods, key=lambda each: -each.pod.spec.priority)
        found = _unplaced(important, cluster, found.lost) or found
    waiting = {priorities[name] for name in found.pods}
    return attrs.evolve(found, others=any(priorities[name] in waiting for name in priorities.keys() - found.pods))


@frozen(kw_only=True)
class _PodGroup:
    """The identical pods of one workload."""

    name: str
    pod: PlacedPod
    count: int
    requests: Mapping[str, int]
    usable: frozenset[str]
    """The nodes that the selectors and tolerations allow."""
    neighbours: Sequence[str]
    """The workloads that affinity, spread constraints or host ports relate to this one."""


def _size(pods: _PodGroup) -> tuple[int, int]:
    return pods.requests.get("memory", 0), pods.requests.get("cpu", 0)


class _Cluster:
    """The pod groups and the nodes. Nodes that no pod's rules tell apart form one class."""

    def __init__(self, index: WorkloadIndex, nodes: Sequence[api.NodeSpec]) -> None:
        self.nodes = nodes
        self.pods: list[_PodGroup] = []
        self._usable: dict[str, frozenset[str]] = {}
        self._selected: list[frozenset[str]] = []
        for workload, neighbours in zip(index.workloads, index.neighbours(), strict=True):
            pod = placed_pod(workload)
            self.pods.append(
                _PodGroup(
                    name=full_name(workload),
                    pod=pod,
                    count=replicas_of(workload) or 0,
                    requests={name: amount for name, amount in pod_requests(pod.spec).items() if amount} | {"pods": 1},
                    usable=self._usable_for(pod),
                    neighbours=[full_name(index.workloads[number]) for number in sorted(neighbours)],
                )
            )
        keys = {key for each in self.pods for key in _topology_keys(each.pod.spec)} - {HOSTNAME}
        sets = {*self._usable.values(), *self._selected}
        self.node_classes: dict[object, list[api.NodeSpec]] = {}
        for node in nodes:
            kind = node.taints, *map(node.labels.get, keys), *(node.name in each for each in sets)
            self.node_classes.setdefault(kind, []).append(node)

    def _usable_for(self, pod: PlacedPod) -> frozenset[str]:
        pod = PlacedPod(spec=node_rules(pod.spec))
        key = repr(pod.spec)
        if key not in self._usable:
            infos = [NodeInfo(spec=node) for node in self.nodes]
            self._usable[key] = frozenset(node.name for node in self.nodes if passes_node_filters(pod.spec, node))
            self._selected.append(frozenset(i.spec.name for i in infos if node_affinity(pod, i, ()) is None))
        return self._usable[key]

    def worst_to_lose(self) -> Iterator[str]:
        """The largest workers of each class. The first one stands for all of the same size."""
        workers = set(workers_of(self.nodes))
        for alike in self.node_classes.values() if len(workers) > 1 else ():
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


def _unplaced(pods: Sequence[_PodGroup], cluster: _Cluster, lost: str = "") -> Shortage | None:
    """The pods that find no node, when all are placed one after the other."""
    packing = _Packing(cluster, lost)
    left: Counter[str] = Counter()
    reasons: Counter[str] = Counter()
    for each in pods:
        missing = each.count - packing.place(each)
        if missing and (why := packing.shortage_for(each)):
            left[each.name] = missing
            reasons[why] += missing
    return Shortage(lost=lost, pods=left, why=reasons.most_common(1)[0][0]) if left else None


class _Packing:
    """A placement in progress. The scheduler's filters get only the pods and nodes that can affect them."""

    def __init__(self, cluster: _Cluster, lost: str) -> None:
        self._nodes = {node.name: node for node in cluster.nodes if node.name != lost}
        self._classes = [[node.name for node in alike if node.name != lost] for alike in cluster.node_classes.values()]
        self._class_of = {name: number for number, alike in enumerate(self._classes) for name in alike}
        self._free = {name: dict(capacity_of(node)) for name, node in self._nodes.items()}
        self._order = sorted((-free.get("memory", 0), n, name) for n, (name, free) in enumerate(self._free.items()))
        self._placed: dict[str, list[PlacedPod]] = {}

    def place(self, pods: _PodGroup) -> int:
        """Place as many pods as fit, each on the node with the most free memory. Return their number."""
        for placed in range(pods.count):
            allows = self._pod_filter_for(pods)
            fitting = (n for n, (*_, name) in enumerate(self._order) if self._fits(pods, name) and allows(name))
            position = next(fitting, None)
            if position is None:
                return placed
            full, number, name = self._order.pop(position)
            insort(self._order, (full + pods.requests.get("memory", 0), number, name))
            for resource in pods.requests.keys() & self._free[name].keys():
                self._free[name][resource] -= pods.requests[resource]
            self._placed.setdefault(pods.name, []).append(attrs.evolve(pods.pod, node=name))
        return pods.count

    def shortage_for(self, pods: _PodGroup) -> str:
        """The resources that the first usable, full node lacks; empty if the pod is refused for other reasons."""
        near = self._neighbours_by_node(pods)
        for name, free in self._free.items():
            is_open = name in pods.usable and not node_ports(pods.pod, self._info(name, near), ())
            if is_open and (short := fits_request(pods.pod.spec, free, ())):
                return lack_of(short)
        return ""

    def _fits(self, pods: _PodGroup, name: str) -> bool:
        free = self._free[name]
        return name in pods.usable and all(
            amount <= free.get(resource, amount if resource in _UNLIMITED else 0)
            for resource, amount in pods.requests.items()
        )

    def _neighbours_by_node(self, pods: _PodGroup) -> dict[str, list[PlacedPod]]:
        found: dict[str, list[PlacedPod]] = {}
        for pod in (pod for name in pods.neighbours for pod in self._placed.get(name, ())):
            found.setdefault(pod.node, []).append(pod)
        return found

    def _info(self, name: str, near: Mapping[str, Sequence[PlacedPod]]) -> NodeInfo:
        return NodeInfo(spec=self._nodes[name], pods=tuple(near.get(name, ())))

    def _pod_filter_for(self, pods: _PodGroup) -> Callable[[str], bool]:
        """A test whether the placed pods allow the next pod on a node. Empty nodes of one class share an answer."""
        if not (pods.neighbours or _topology_keys(pods.pod.spec)):
            return lambda _: True
        near = self._neighbours_by_node(pods)
        domains = max((each.min_domains or 1 for each in hard_constraints(pods.pod.spec)), default=1)
        empty = (name for alike in self._classes for name in islice((n for n in alike if n not in near), domains))
        infos = [self._info(name, near) for name in (*near, *empty)]
        answers: dict[object, bool] = {}

        def allows(name: str) -> bool:
            key = name if name in near else self._class_of[name]
            if key not in answers:
                answers[key] = not any(each(pods.pod, self._info(name, near), infos) for each in _POD_FILTERS)
            return answers[key]

        return allows
