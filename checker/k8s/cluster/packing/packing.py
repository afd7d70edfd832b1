"""Invents placements, pod by pod, as the scheduler may choose them. Such a placement can refute, but proves nothing."""

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from functools import partial
from math import inf
from typing import Any

import attrs

from clusterproof.checker.k8s.cluster.packing.load import Free, Load, take
from clusterproof.checker.k8s.cluster.packing.pods import Pods
from clusterproof.checker.k8s.cluster.placement import Placement
from clusterproof.data_classes import define
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.components.scheduler import UNREACHABLE_NO_SCHEDULE
from clusterproof.models.kubernetes.decisions.scheduling.filling import Amounts, fits
from clusterproof.models.kubernetes.decisions.scheduling.inter_pod_affinity import inter_pod_affinity
from clusterproof.models.kubernetes.decisions.scheduling.node_ports import node_ports
from clusterproof.models.kubernetes.decisions.scheduling.node_resources_fit import SCORED_RESOURCES
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import hard_constraints, spread_filter
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import NodeInfo
from clusterproof.models.kubernetes.state.names import NodeId

_POD_FILTERS = (node_ports, inter_pod_affinity)
"""The scheduler's filters that read other pods, except for resources and spread. Other empty nodes do not matter."""

Preference = Callable[["Packing", Pods, str], Any]
"""A sort key for a pod on a node. The pod takes the node with the smallest."""


@define(eq=False)
class Packing:
    """A placement in progress. It lacks the pods that end, because the lasting ones are deployed first."""

    load: Load
    free: Free
    on_node: dict[str, list[tuple[Pods, Amounts]]]
    added: list[tuple[Pods, str]] = attrs.Factory(list)
    """The pods that the dump lacks, each with its node."""
    left: list[Pods] = attrs.Factory(list)
    """One entry for each pod without a node."""
    terminating: dict[str, list[Pods]] = attrs.Factory(dict)
    """The evicted pods of each node that is away. No kubelet confirms their end, so anti-affinity still sees them."""
    lists_daemons: bool = False
    """Whether `on_node` also has the pods of DaemonSets, so that these can be preempted."""
    shares: dict[str, float] = attrs.Factory(dict)
    """The free share of the CPU plus that of the memory, for each node. Only `_take` may change it, or `free`."""

    def __attrs_post_init__(self) -> None:
        self.shares = self.shares or {n: self._share_of(n) for n in self.free}

    def _share_of(self, n: str) -> float:
        empty, free = self.load.empty[n], self.free[n]
        return sum(free[name] / empty[name] for name in SCORED_RESOURCES if empty[name] > 0)

    def _take(self, n: str, requests: Amounts, times: int) -> None:
        self.free[n] = Counter(self.free[n])  # copies of the packing share the old one
        take(self.free[n], requests, times)
        self.shares[n] = self._share_of(n)

    @classmethod
    def of_dump(cls, load: Load) -> Packing:
        """The pods that the dump shows, if there is one. The others are left."""
        on_node = {n: [each for each in there if not each[0].ends] for n, there in load.on_node.items()}
        free = load.without((n, requests) for n, there in on_node.items() for _, requests in there)
        left = [each for each in load.movable if not each.ends for _ in range(each.unplaced - each.stranded)]
        return cls(load, free, on_node, left=left)

    def copy(self) -> Packing:
        """The same, for further changes."""
        assert not self.terminating
        on_node = {n: [*each] for n, each in self.on_node.items()}
        return Packing(self.load, {**self.free}, on_node, [*self.added], [*self.left], shares={**self.shares})

    def place(self, order: Sequence[Pods], prefer: Preference, away: str = "") -> None:
        """Bind some pods that are left, in order. One that waits for a neighbour is tried again."""
        while order:
            waiting = []
            for pods in order:
                if node := self.node_for(pods, prefer, away):
                    self._bind(pods, node)
                else:
                    waiting.append(pods)
            order = waiting if len(waiting) < len(order) else ()

    def node_for(self, pods: Pods, prefer: Preference, away: str = "") -> str:
        """The best node that can take one more pod; empty if there is none."""
        nodes = sorted(self.with_room_for(pods, away), key=partial(prefer, self, pods))
        return next(self.allowed(pods, nodes), "")

    def _bind(self, pods: Pods, node: str) -> None:
        self.left.remove(pods)
        self.added.append((pods, node))
        self.put(pods, node)

    def put(self, pods: Pods, node: str) -> None:
        """Let a new pod take room on a node."""
        self.on_node[node].append((pods, pods.requests))
        self._take(node, pods.requests, times=1)

    def remove(self, pods: Pods, node: str) -> None:
        """Stop a pod. Its successor is left."""
        found = next(each for each in self.on_node[node] if each[0] is pods)
        self.on_node[node].remove(found)
        self._take(node, found[1], times=-1)
        self.left.append(pods)

    def with_room_for(self, pods: Pods, away: str = "") -> list[str]:
        """The nodes on which one more pod fits, whatever the other pods' rules say. away: a node that is not there."""
        return [n for n, free in self.free.items() if n in pods.nodes and n != away and fits(pods.requests, free)]

    def allows(self, pods: Pods, nodes: Iterable[str]) -> bool:
        """Whether the rules about other pods allow one more pod on any of some nodes."""
        return any(self.allowed(pods, nodes))

    def allowed(self, pods: Pods, nodes: Iterable[str]) -> Iterator[str]:
        """Those of some nodes on which the rules about other pods allow one more pod."""
        if not (pods.related or pods.pod.spec.required_pod_affinity or hard_constraints(pods.pod.spec)):
            return iter(nodes)
        used = {n: self.info(n, pods.related) for n in self._nodes_with(pods.related)}
        infos, with_pods = {**self.load.bare_nodes, **used}, [*used.values()]
        is_skewed = spread_filter(pods.pod, [*infos.values()])
        even = (n for n in nodes if not is_skewed(infos[n]))
        return (n for n in even if not any(each(pods.pod, infos[n], with_pods) for each in _POD_FILTERS))

    def _nodes_with(self, workloads: Collection[str]) -> set[str]:
        """The nodes whose `info` may differ from that of a bare node."""
        names = set(workloads)
        homes = {n for n, there in self.on_node.items() for each, _ in there if each.name in names}
        return homes.union(self.terminating, *(each.nodes for each in self.load.daemon_sets if each.name in names))

    def info(self, n: str, workloads: Collection[str]) -> NodeInfo:
        """A node as the scheduler sees it, with only the pods of some workloads."""
        node, there = self.load.scope.nodes[NodeId(n)], [*self.on_node[n]]
        if not self.lists_daemons:
            there += ((each, each.requests) for each in self.load.daemon_sets if n in each.nodes)
        seen = [each.on(n, requests) for each, requests in there if each.name in workloads]
        if n not in self.terminating:
            return NodeInfo(spec=node, pods=tuple(seen))
        seen += (attrs.evolve(e.pod, node=n, terminating=True) for e in self.terminating[n] if e.name in workloads)
        # A spread that honours taints no longer waits for this node.
        return NodeInfo(spec=node, taints=(*node.taints, UNREACHABLE_NO_SCHEDULE), pods=tuple(seen))

    def nodes_of(self, pods: Pods) -> list[str]:
        """The node of each pod of a workload."""
        return [n for n, there in self.on_node.items() for each, _ in there if each is pods]

    def placement(self) -> Placement:
        """As a setting."""
        daemons = ((each, n) for each in self.load.daemon_sets for n in sorted(each.nodes - each.homes))
        further = grouped((each.name, n) for each, n in (*daemons, *self.added))
        return Placement(has_dump=any(each.placed for each in self.load.pods.values()), further=further)


def by_scores(packing: Packing, pods: Pods, n: str) -> tuple[int, float]:
    """Like the default scores: apart from its siblings, and on the emptiest node."""
    return sum(each is pods for each, _ in packing.on_node[n]), emptiest(packing, pods, n)


def emptiest(packing: Packing, _pods: Pods, n: str) -> float:
    """The node with the largest share of free CPU and memory."""
    return -packing.shares[n]


def closing(victim: Pods, spared: str, packing: Packing, _pods: Pods, n: str) -> tuple[bool, float]:
    """The node with the most room for the victim. spared: a node that need not be filled."""
    free = packing.free[n]
    places = min((free[name] / amount for name, amount in victim.requests.items() if name in free), default=inf)
    return n == spared or n not in victim.nodes or places < 1, -places


def size_of(load: Load, pods: Pods) -> float:
    """The largest share of any node that one pod takes."""
    smallest = load.smallest(pods.nodes)
    return max((amount / smallest[name] for name, amount in pods.requests.items() if name in smallest), default=0.0)


def as_written(load: Load) -> Packing:
    """The placement after the missing pods have come in the order of the manifests."""
    packing = Packing.of_dump(load)
    packing.place([*packing.left], by_scores)
    return packing


def best_deployment(load: Load) -> Packing:
    """A placement in which all pods run, if a few usual ways to pack find one. Otherwise the best of these."""
    best, sizes = as_written(load), {each: size_of(load, each) for each in load.movable}
    for prefer in (by_scores, _fullest) if best.left else ():
        packing = Packing.of_dump(load)
        packing.place(sorted(packing.left, key=lambda each: (len(each.nodes), -sizes[each])), prefer)
        best = min(best, packing, key=lambda each: len(each.left))
    return best


def _fullest(packing: Packing, pods: Pods, n: str) -> float:
    return -emptiest(packing, pods, n)
