"""An index in front of the scheduler's filters and scores. It gives the same nodes without reading all pods.

The plugins for resources see all pods of a node, and their answers are kept until these change. The other plugins see
only the related pods: those that a selector of the incoming pod may match, and those whose terms may match it.
"""

from collections import Counter, defaultdict
from collections.abc import Hashable, Iterator, Mapping, Sequence
from functools import partial
from typing import NamedTuple

import attrs

from clusterproof.checker.search.simulator import Simulator
from clusterproof.checker.search.simulator.memory import Cell
from clusterproof.models.kubernetes.api import LabelSelector, PodAffinityTerm, PodSpec
from clusterproof.models.kubernetes.components import node_objects, preemption, scheduler, scoring, volumes
from clusterproof.models.kubernetes.decisions import scheduler as filters
from clusterproof.models.kubernetes.decisions.preemption import Candidate, select_victims_on_node
from clusterproof.models.kubernetes.decisions.scheduling.inter_pod_affinity import inter_pod_affinity
from clusterproof.models.kubernetes.decisions.scheduling.node_ports import host_ports, node_ports
from clusterproof.models.kubernetes.decisions.scheduling.node_resources_fit import node_resources_fit
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import (
    hard_constraints,
    spread_filter,
)
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import NodeInfo, PlacedPod
from clusterproof.models.kubernetes.decisions.scheduling.taint_toleration import PREFERRING_EFFECTS
from clusterproof.models.kubernetes.decisions.scheduling.volume_binding import volume_binding
from clusterproof.models.kubernetes.decisions.scoring import score_plugins, select_host
from clusterproof.models.kubernetes.state import Cluster, PodPhase
from clusterproof.models.kubernetes.state.names import NodeId, OwnerId, PodId
from clusterproof.models.kubernetes.state.scope import ClusterScope

Label = tuple[str, str]
ANY_LABEL: Label = ("", "")
"""A label that every pod has. Selectors that name no label are indexed under it."""

_RESOURCE_SCORES = ("NodeResourcesFit", "NodeResourcesBalancedAllocation")


class _Placement(NamedTuple):
    """The node on which a pod takes capacity."""

    node: NodeId
    owner: OwnerId | None
    bound: bool
    """False if the node is only nominated."""
    terminating: bool


class SchedulerIndex:
    """The pods on each node, indexed by label and kept up to date during a simulation."""

    def __init__(self, scope: ClusterScope) -> None:
        self._scope = scope
        self._scores = score_plugins(scope.kubernetes_version)
        self._has_soft_taints = any(t.effect in PREFERRING_EFFECTS for n in scope.nodes.values() for t in n.taints)
        self._empty: dict[NodeId, NodeInfo | None] = dict.fromkeys(scope.nodes)
        """Each node without its pods; None if it was deleted."""
        self._pods_on: dict[NodeId, dict[PodId, PlacedPod]] = {n: {} for n in scope.nodes}
        self._requested: dict[NodeId, tuple[dict[str, int], dict[str, int]]] = {n: ({}, {}) for n in scope.nodes}
        self._nodes_of: dict[PodId, NodeId] = {}
        self._nominated: dict[PodId, tuple[NodeId, PlacedPod]] = {}
        self._with_label: defaultdict[Label, dict[PodId, PlacedPod]] = defaultdict(dict)
        self._with_term_for: defaultdict[Label, dict[PodId, PlacedPod]] = defaultdict(dict)
        self._priorities: Counter[int] = Counter()
        self._positions = {p: number for number, p in enumerate(scope.neighbours)}
        self._incoming: dict[tuple[OwnerId | None, Hashable], PlacedPod] = {}
        self._rules: dict[int, tuple[str, PlacedPod, PodSpec]] = {}
        """By the id of a spec: the key of its node rules, a pod with only these, and the spec, to keep the id taken."""
        self._eligible: dict[Hashable, list[NodeId]] = {}
        self._full: dict[NodeId, NodeInfo] = {}
        self._resource_scores: dict[NodeId, dict[Hashable, int | None]] = {n: {} for n in scope.nodes}
        self._capacity_freed, self._any_change = Cell(None), Cell(None)
        self._arrivals: defaultdict[Label, Cell] = defaultdict(lambda: Cell(None))
        for p, pod in scheduler.background_pods(scope):
            self._add(p, pod)

    def follow(self, simulator: Simulator[Cluster]) -> None:
        """Stay up to date with a simulation."""
        self._simulator = simulator
        for n in self._scope.nodes:
            simulator.follow(partial(_node_without_pods, n), partial(self._node_changed, n))
        for p in self._positions:
            simulator.follow(partial(_placement_of, p), partial(self._pod_changed, p))

    def pods(self) -> Mapping[PodId, PlacedPod]:
        """The pods of the state that are bound to nodes, in their order."""
        return {p: self._pods_on[self._nodes_of[p]][p] for p in self._positions if p in self._nodes_of}

    # ---------------------------------------------------------------- updates
    def _node_changed(self, n: NodeId, node: NodeInfo | None) -> None:
        self._empty[n] = node
        self._eligible.clear()
        self._full.pop(n, None)
        self._simulator.notify((self._capacity_freed, self._any_change))

    def _pod_changed(self, p: PodId, place: _Placement | None) -> None:
        """Waiting pods try again only after a change that may help them, as with upstream's queueing hints."""
        was_there = self._nominated.pop(p, None) is not None or p in self._nodes_of
        signals = [self._capacity_freed, self._any_change] if was_there else [self._any_change]
        if p in self._nodes_of:
            self._remove(p)
        if place is not None:
            pod = self._unplaced_pod(p, place.owner)
            signals += [self._arrivals[label] for label in _labels(pod) if label in self._arrivals]
            if place.bound:
                self._add(p, attrs.evolve(pod, node=place.node, terminating=place.terminating))
            else:
                self._nominated[p] = place.node, pod
        self._simulator.notify(signals)

    def _add(self, p: PodId, pod: PlacedPod) -> None:
        n = self._nodes_of[p] = NodeId(pod.node)
        for pods in self._indexes_of(pod):
            pods[p] = pod
        self._count(n, pod, 1)

    def _remove(self, p: PodId) -> None:
        n = self._nodes_of.pop(p)
        pod = self._pods_on[n][p]
        for pods in self._indexes_of(pod):
            pods.pop(p, None)
        self._count(n, pod, -1)

    def _indexes_of(self, pod: PlacedPod) -> Iterator[dict[PodId, PlacedPod]]:
        yield self._pods_on[NodeId(pod.node)]
        yield from (self._with_label[label] for label in _labels(pod))
        yield from (self._with_term_for[_required_labels(t.label_selector)[0][0]] for t in _terms(pod.spec))

    def _count(self, n: NodeId, pod: PlacedPod, sign: int) -> None:
        self._priorities[pod.spec.priority] += sign
        for total, requests in zip(self._requested[n], (pod.requests, pod.nonzero_requests), strict=True):
            for name, amount in requests.items():
                total[name] = total.get(name, 0) + sign * amount
        self._full.pop(n, None)
        self._resource_scores[n].clear()

    # ---------------------------------------------------------------- inputs of the plugins
    def _unplaced_pod(self, p: PodId, owner: OwnerId | None) -> PlacedPod:
        """A pod without a node. The pods of a ReplicaSet share it."""
        key = owner, (None if owner in self._scope.replica_sets and p not in self._scope.existing_pods else p)
        if key not in self._incoming:
            self._incoming[key] = scheduler.from_template(self._scope, p, owner)
        return self._incoming[key]

    def _pending_pod(self, p: PodId) -> PlacedPod:
        c = self._simulator.state
        pod, usable = self._unplaced_pod(p, c.pods[p].owner), volumes.usable_nodes(c, p, c.pods[p])
        return attrs.evolve(pod, volumes=usable) if usable else pod

    def _node(self, n: NodeId, pods: Sequence[PlacedPod]) -> NodeInfo:
        node = self._empty[n]
        assert node is not None
        return NodeInfo(spec=node.spec, unschedulable=node.unschedulable, taints=node.taints, pods=tuple(pods))

    def _full_node(self, n: NodeId, reserved: Mapping[PodId, PlacedPod] | None = None) -> NodeInfo:
        if reserved:
            return self._node(n, [*self._pods_on[n].values(), *reserved.values()])
        if n not in self._full:
            self._full[n] = self._node(n, list(self._pods_on[n].values())).with_sums(*self._requested[n])
        return self._full[n]

    def _reserved(self, p: PodId, pod: PlacedPod) -> dict[NodeId, dict[PodId, PlacedPod]]:
        """The other nominated pods with at least the same priority, by node."""
        found: dict[NodeId, dict[PodId, PlacedPod]] = {}
        for q, (n, other) in self._nominated.items():
            if q != p and other.spec.priority >= pod.spec.priority:
                found.setdefault(n, {})[q] = other
        return found

    def _rarest_labels(self, selector: LabelSelector | None) -> Sequence[Label]:
        """The least common set of labels of which every matching pod has one."""
        return min(_required_labels(selector), key=lambda labels: sum(len(self._with_label[each]) for each in labels))

    def _related(
        self,
        pod: PlacedPod,
        selectors: Sequence[LabelSelector | None],
        reserved: Mapping[NodeId, Mapping[PodId, PlacedPod]],
    ) -> dict[NodeId, NodeInfo]:
        """Every existing node, with the pods that match a selector or may have a term for the pod."""
        found: dict[PodId, PlacedPod] = {}
        for label in (label for selector in selectors for label in self._rarest_labels(selector)):
            found |= self._with_label[label]
        for label in _labels(pod):
            found |= self._with_term_for.get(label, {})
        near = defaultdict(list, {n: list(pods.values()) for n, pods in reserved.items()})
        for other in found.values():
            near[NodeId(other.node)].append(other)
        return {n: self._node(n, near[n]) if n in near else node for n, node in self._empty.items() if node is not None}

    # ---------------------------------------------------------------- filters
    def feasible_nodes(self, p: PodId) -> Sequence[NodeId]:
        """The nodes that pass all filters."""
        pod = self._pending_pod(p)
        spec, reserved = pod.spec, self._reserved(p, pod)
        size = _requests_key(pod)
        found = [n for n in self._eligible_nodes(pod) if self._resource_score(n, pod, size) is not None]
        if reserved or pod.volumes or any(host_ports(spec)):
            nodes = ((n, self._full_node(n, reserved.get(n))) for n in found)
            local = (node_ports, node_resources_fit, volume_binding)
            found = [n for n, node in nodes if not any(refuses(pod, node, ()) for refuses in local)]
        selectors = _hard_selectors(spec)
        if found and (selectors or reserved or any(self._with_term_for.get(label) for label in _labels(pod))):
            related = self._related(pod, selectors, reserved)
            skewed, occupied = spread_filter(pod, list(related.values())), [n for n in related.values() if n.pods]
            found = [n for n in found if not (skewed(related[n]) or inter_pod_affinity(pod, related[n], occupied))]
        self._try_again_after(pod, any_change=bool(found))
        return found

    def _try_again_after(self, pod: PlacedPod, *, any_change: bool) -> None:
        self._simulator.read(self._any_change if any_change else self._capacity_freed)
        for selector in _hard_selectors(pod.spec):
            for label in self._rarest_labels(selector):
                self._simulator.read(self._arrivals[label])

    def _eligible_nodes(self, pod: PlacedPod) -> list[NodeId]:
        """The nodes that pass the filters which look at no other pod."""
        if id(pod.spec) not in self._rules:
            rules = filters.node_rules(pod.spec)
            self._rules[id(pod.spec)] = repr(rules), PlacedPod(spec=rules), pod.spec
        key, bare, _ = self._rules[id(pod.spec)]
        found = self._eligible.get(key)
        if found is None:
            nodes = [(n, node) for n, node in self._empty.items() if node is not None]
            found = self._eligible[key] = [
                n for n, node in nodes if not any(each(bare, node, ()) for each in filters.NODE_FILTERS)
            ]
        return found

    def _resource_score(self, n: NodeId, pod: PlacedPod, size: Hashable) -> int | None:
        """The score that the resource plugins give a node; None if the pod does not fit."""
        known = self._resource_scores[n]
        if size not in known:
            nodes = [self._full_node(n)]
            scores = (self._scores[name] for name in _RESOURCE_SCORES)
            fits = node_resources_fit(pod, nodes[0], nodes) is None
            known[size] = sum(weight * score(pod, nodes, nodes)[0] for weight, score in scores) if fits else None
        return known[size]

    # ---------------------------------------------------------------- scores
    def nodes_to_bind_to(self, p: PodId) -> Sequence[NodeId]:
        """The feasible nodes that the scheduler may choose."""
        feasible, c = self.feasible_nodes(p), self._simulator.state
        if (nominated := c.pods[p].nominated) is not None and nominated in feasible:
            return [nominated]
        if len(feasible) < 2 or self._scope.scheduler != "highest-score":
            return feasible
        pod = self._pending_pod(p)
        size, spread_with = _requests_key(pod), scoring.default_selector_of(c, pod, c.pods[p].owner)
        total: dict[str, int] = {n: self._resource_scores[n][size] or 0 for n in feasible}
        pod = attrs.evolve(pod, default_selector=spread_with)
        selectors = [spread_with, *(each.label_selector for each in pod.spec.topology_spread_constraints)]
        selectors += [term.label_selector for term in _terms(pod.spec)]
        related = self._related(pod, [each for each in selectors if each is not None], {})
        nodes, occupied = [related[n] for n in feasible], [node for node in related.values() if node.pods]
        for name, (weight, score) in self._scores.items():
            if self._score_can_differ(name, pod, occupied):
                for n, given_score in zip(feasible, score(pod, nodes, occupied), strict=True):
                    total[n] += weight * given_score
        return [NodeId(n) for n in select_host(total)]

    def _score_can_differ(self, plugin: str, pod: PlacedPod, occupied: Sequence[NodeInfo]) -> bool:
        if plugin == "TaintToleration":
            return self._has_soft_taints
        if plugin == "NodeAffinity":
            return bool(pod.spec.preferred_node_affinity)
        if plugin == "InterPodAffinity":
            return any(_terms(each.spec) for each in (pod, *(other for node in occupied for other in node.pods)))
        return plugin not in _RESOURCE_SCORES

    # ---------------------------------------------------------------- preemption
    def candidates(self, p: PodId, *, in_progress: bool) -> list[Candidate]:
        """The nodes on which preemption helps. While one is `in_progress`, only the nominated node counts."""
        if self.feasible_nodes(p):
            return []
        pod, nominated = self._pending_pod(p), self._simulator.state.pods[p].nominated
        reserved = self._reserved(p, pod)
        related = self._related(pod, _hard_selectors(pod.spec), reserved)
        if nominated in related:
            self._try_again_after(pod, any_change=True)
            node = self._full_node(nominated, reserved.get(nominated))
            if not preemption.is_eligible(pod, node, _nodes_for_filters(pod, node, related), in_progress=in_progress):
                return []
        elif not preemption.is_eligible(pod, None, (), in_progress=in_progress):
            return []
        if not any(count and priority < pod.spec.priority for priority, count in self._priorities.items()):
            return []
        nodes = [n for n in self._eligible_nodes(pod) if n == nominated or not in_progress]
        skewed, occupied = spread_filter(pod, list(related.values())), [n for n in related.values() if n.pods]
        nodes = [  # evicting unrelated pods frees resources, but cannot satisfy affinity or spreading
            n
            for n in nodes
            if any(other.spec.priority < pod.spec.priority for other in related[n].pods)
            or not (skewed(related[n]) or inter_pod_affinity(pod, related[n], occupied))
        ]
        found = (self._victims(pod, n, {**self._pods_on[n], **reserved.get(n, {})}, related) for n in nodes)
        return [each for each in found if each is not None]

    def _victims(
        self, pod: PlacedPod, n: NodeId, there: Mapping[PodId, PlacedPod], related: Mapping[NodeId, NodeInfo]
    ) -> Candidate | None:
        if all(other.spec.priority >= pod.spec.priority for other in there.values()):
            return None
        c = self._simulator.state
        names = sorted(there, key=lambda q: self._positions.get(q, -1))
        node = self._node(n, [there[q] for q in names])
        around = _nodes_for_filters(pod, node, related)
        if filters.status_code(filters.feasible(pod, node, around)) != "Unschedulable":
            return None
        covering = dict.fromkeys(b for q in names for b in self._scope.budgets_of_pod.get(q, ()))
        budgets = [preemption.budget_of(c, b) for b in covering if c.budgets[b].exists]
        return select_victims_on_node(pod, node, around, names, budgets)


def _nodes_for_filters(pod: PlacedPod, node: NodeInfo, related: Mapping[NodeId, NodeInfo]) -> list[NodeInfo]:
    """A node with all its pods, and the others that its filters may look at."""
    counts_domains = bool(hard_constraints(pod.spec))
    return [node, *(other for n, other in related.items() if n != node.spec.name and (other.pods or counts_domains))]


def _node_without_pods(n: NodeId, c: Cluster) -> NodeInfo | None:
    if not node_objects.exists(c, n):
        return None
    return NodeInfo(spec=c.scope.nodes[n], unschedulable=c.nodes[n].unschedulable, taints=scheduler.taints_of(c, n))


def _placement_of(p: PodId, c: Cluster) -> _Placement | None:
    pod = c.pods.get(p)
    if pod is None or pod.phase in (PodPhase.SUCCEEDED, PodPhase.FAILED):
        return None
    node = pod.node or (None if pod.deleting else pod.nominated)
    return None if node is None else _Placement(node, pod.owner, pod.node is not None, pod.deleting)


def _requests_key(pod: PlacedPod) -> str:
    return f"{[*pod.requests.items()]} {[*pod.nonzero_requests.items()]}"


def _labels(pod: PlacedPod) -> list[Label]:
    return [ANY_LABEL, *pod.labels.items()]


def _required_labels(selector: LabelSelector | None) -> list[list[Label]]:
    """Lists of labels such that a matching pod has one label from each list. The first list has one label."""
    if selector is None:
        return [[ANY_LABEL]]
    sets = [[(each.key, v) for v in each.values] for each in selector.match_expressions if each.operator == "In"]
    single = [[label] for label in selector.match_labels.items()] + [each for each in sets if len(each) == 1]
    return [*single, [ANY_LABEL], *sets]


def _terms(spec: PodSpec) -> list[PodAffinityTerm]:
    preferred = (*spec.preferred_pod_affinity, *spec.preferred_pod_anti_affinity)
    return [*spec.required_pod_affinity, *spec.required_pod_anti_affinity, *(t.pod_affinity_term for t in preferred)]


def _hard_selectors(spec: PodSpec) -> list[LabelSelector | None]:
    terms = (*spec.required_pod_affinity, *spec.required_pod_anti_affinity)
    return [*(term.label_selector for term in terms), *(each.label_selector for each in hard_constraints(spec))]
