"""All pods of a cluster on its real nodes, and the room that they leave before any event."""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from functools import cached_property

import attrs

from clusterproof.checker.k8s.cluster.packing.pods import Pods, Size
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.components.effects import Effects
from clusterproof.models.kubernetes.decisions.preemption import NEVER
from clusterproof.models.kubernetes.decisions.scheduling.filling import Amounts
from clusterproof.models.kubernetes.decisions.scheduling.node_resources_fit import UNLIMITED_UNLESS_STATED, capacity_of
from clusterproof.models.kubernetes.decisions.scheduling.requests import sum_requests
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import NodeInfo
from clusterproof.models.kubernetes.state.scope import ClusterScope

Free = dict[str, Counter[str]]
"""The room on each node. A missing resource is unlimited, and an amount may be negative."""


@frozen(kw_only=True, eq=False)
class Load:
    """The workloads and the nodes of a whole cluster. The pods that belong to a node are taken from its size."""

    scope: ClusterScope
    pods: Mapping[str, Pods]
    """By workload."""
    _sizes: dict[tuple[str, ...], Counter[Size]] = attrs.field(init=False, factory=dict)
    _smallest: dict[frozenset[str], Amounts] = attrs.field(init=False, factory=dict)

    @cached_property
    def daemon_sets(self) -> list[Pods]:
        """The DaemonSets of the manifests."""
        return [each for each in self.pods.values() if each.is_daemon_set]

    @cached_property
    def movable(self) -> list[Pods]:
        """The other workloads that may take any room."""
        return [each for each in self.pods.values() if not each.is_daemon_set and (each.nodes or each.placed)]

    @cached_property
    def allowed(self) -> frozenset[str]:
        """The nodes that the rules of any of these allow."""
        return frozenset[str]().union(*(each.allowed for each in self.movable))

    @cached_property
    def bare_nodes(self) -> Mapping[str, NodeInfo]:
        """Each node as the scheduler sees it without any pod."""
        return {n: NodeInfo(spec=node) for n, node in self.scope.nodes.items()}

    @cached_property
    def at_rest(self) -> Counter[Pods]:
        """The number of pods of each of these."""
        return Counter({each: each.count for each in self.movable})

    def sizes_on(self, nodes: Sequence[str], pods: Counter[Pods]) -> Counter[Size]:
        """How many of some pods may be on some nodes, by size. Each group asks this about all pods `at_rest`."""
        known = self._sizes if pods is self.at_rest else {}
        if (key := tuple(nodes)) not in known:
            found = Counter[Size]()
            for each, number in pods.items():
                if each.may_be_on(nodes):
                    found[each.size] += number
            known[key] = found
        return known[key].copy()

    @cached_property
    def unknown_owners(self) -> list[str]:
        """The lasting workloads that a drain evicts, and that no manifest describes."""
        stand_ins = [name for name, each in self.pods.items() if each.is_stand_in and not each.ends]
        staying = (pod for node in self.scope.nodes.values() for pod in node.other_pods if not pod.is_static)
        return [*stand_ins, *(each.workload for each in staying if Ref.named(each.workload).kind == "Pod")]

    @cached_property
    def has_dump(self) -> bool:
        """Whether the input says where some of these are."""
        return any(each.placed for each in self.movable)

    @cached_property
    def empty(self) -> Free:
        """The room beside the DaemonSets."""
        devices = {name for each in self.pods.values() for name in each.requests} - {*UNLIMITED_UNLESS_STATED}
        nodes = self.scope.nodes.items()
        free: Free = {n: Counter({**dict.fromkeys(devices, 0), **capacity_of(node)}) for n, node in nodes}
        for each in self.daemon_sets:
            for n in each.nodes | each.homes:
                take(free[n], each.requests)
        return free

    def smallest(self, nodes: frozenset[str]) -> Amounts:
        """For each resource, the least such room among those of some nodes that have any."""
        if nodes not in self._smallest:
            amounts = grouped(each for n in nodes for each in (+self.empty[n]).items())
            self._smallest[nodes] = {name: min(own) for name, own in amounts.items()}
        return self._smallest[nodes]

    def struck_by(self, event: Effects) -> frozenset[str]:
        """The nodes that an event may take away. A drain leaves the control plane running, so it needs no quorum."""
        return frozenset(filter(self.scope.is_worker if event.drains else self.scope.can_lose, self.scope.nodes))

    def without(self, pods: Iterable[tuple[str, Amounts]]) -> Free:
        """The room beside the DaemonSets and some further pods, each with its node."""
        free = {n: Counter(each) for n, each in self.empty.items()}
        for n, requests in pods:
            take(free[n], requests)
        return free

    @cached_property
    def free_now(self) -> Free:
        """The room beside the pods of the dump."""
        return self.without(pod for each in self.movable for pod in each.placed)

    @cached_property
    def without_place(self) -> Counter[Pods]:
        """The pods that may be anywhere despite a dump. A Job may start a pod in the place of one that has ended."""
        return +Counter({each: each.count if each.ends else each.unplaced for each in self.movable})

    @cached_property
    def overcommitted(self) -> frozenset[str]:
        """The nodes that could not hold the successors of all their pods, beside a pod of each DaemonSet."""
        free = self.without((n, each.requests) for each in self.movable for n, _ in each.placed)
        return frozenset(n for n, each in free.items() if min(each.values(), default=0) < 0)

    def cannot_start(self, pods: Pods) -> bool:
        """Whether a pod lacks room in every order of arrival: all its nodes are too small, or full of what stays."""
        is_crowded_out = pods.is_daemon_set and not self.overcommitted.isdisjoint(pods.nodes - pods.homes)
        return is_crowded_out or (pods.is_too_large and (pods.is_daemon_set or len(pods.placed) < pods.count))

    @cached_property
    def is_all_dumped(self) -> bool:
        """Whether the dump shows every lasting pod, on a healthy node or without one."""
        return self.has_dump and all(each.ends or each.unplaced == each.pending for each in self.movable)

    @cached_property
    def on_node(self) -> dict[str, list[tuple[Pods, Amounts]]]:
        """The movable pods that the dump shows on each node, with their requests."""
        found: dict[str, list[tuple[Pods, Amounts]]] = {n: [] for n in self.scope.nodes}
        for each in self.movable:
            for n, requests in each.placed:
                found[n].append((each, requests))
        return found

    def avoids_lower_priority(self, pods: Pods) -> bool:
        """Whether a rule connects a workload to one that it may preempt, whatever the room."""
        related = (self.pods[name] for name in pods.related if name in self.pods)
        return any(each.pod.spec.priority < pods.pod.spec.priority for each in related)

    @cached_property
    def preempting(self) -> frozenset[Pods]:
        """The workloads that may evict others if they fit nowhere."""
        lowest: dict[str, int] = {}
        for each in self.pods.values():
            for n in each.nodes | each.homes:
                lowest[n] = min(lowest.get(n, each.pod.spec.priority), each.pod.spec.priority)
        may_evict = (each for each in self.pods.values() if each.pod.spec.preemption_policy != NEVER)
        return frozenset(e for e in may_evict if any(lowest[n] < e.pod.spec.priority for n in e.nodes))

    @cached_property
    def is_ample(self) -> bool:
        """Whether each node holds all pods that may go there, even twice."""
        free = self.without(())
        for nodes, alike in grouped((each.nodes | each.homes, each) for each in self.pods.values()).items():
            total = sum_requests(
                {name: amount * (1 if each.is_daemon_set else 2 * each.count) for name, amount in each.requests.items()}
                for each in alike
            )
            for n in nodes:
                take(free[n], total)
        return not any(each.is_too_large for each in self.pods.values()) and all(
            min(each.values(), default=0) >= 0 for each in free.values()
        )

    def with_counts(self, counts: Mapping[str, int]) -> Load:
        """The same with at least so many pods of some workloads."""
        named = (self.pods[name] for name in counts if name in self.pods)
        more = {each.name: attrs.evolve(each, count=max(each.count, counts[each.name])) for each in named}
        return attrs.evolve(self, pods={**self.pods, **more}) if more else self

    def with_surge_of(self, pods: Pods) -> Load:
        """The same while each pod of a workload exists twice."""
        if not pods.is_daemon_set:
            return self.with_counts({pods.name: 2 * pods.count})
        doubled = {name: 2 * amount for name, amount in pods.requests.items()}
        return attrs.evolve(self, pods={**self.pods, pods.name: attrs.evolve(pods, requests=doubled)})

    def grown(self, percent: int) -> Load:
        """The same pods with larger requests."""

        def larger(requests: Amounts) -> Amounts:
            scaled = {name: -(-amount * (100 + percent) // 100) for name, amount in requests.items()}
            return {**requests, **{name: scaled[name] for name in ("cpu", "memory") if name in scaled}}

        pods = {
            name: attrs.evolve(e, requests=larger(e.requests), placed=tuple((n, larger(own)) for n, own in e.placed))
            for name, e in self.pods.items()
        }
        return attrs.evolve(self, pods=pods)


def take(free: Counter[str], requests: Amounts, times: int = 1) -> None:
    """Subtract the requests of a pod from the room of a node. With `times=-1`, the pod leaves."""
    free.subtract({name: amount * times for name, amount in requests.items() if name in free})
