"""Decides whether the size of the nodes can change an outcome."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.topology import ZONE
from clusterproof.models.kubernetes.decisions.scheduler import (
    needed_labels,
    node_rules,
    passes_node_filters,
)
from clusterproof.models.kubernetes.decisions.scheduling.node_resources_fit import (
    UNLIMITED_UNLESS_STATED,
    capacity_of,
    pod_requests,
)
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import hard_constraints
from clusterproof.models.kubernetes.setup.workloads import replicas_of, template_of, workloads_of

ROLLING = 2
"""During a rollout every pod may exist twice."""

Nodes = Sequence[api.NodeSpec]


def has_ample_capacity(manifests: api.Manifests, nodes: Nodes) -> bool:
    """Whether every pod fits, also during a rollout of all workloads and without any one zone or worker."""
    on_each_node = Counter[str]()
    demands: dict[frozenset[str], Counter[str]] = {}
    largest: dict[frozenset[str], Counter[str]] = {}
    constrained: dict[frozenset[str], Counter[str]] = {}
    usable_by_rules: dict[str, frozenset[str]] = {}
    for spec, count in _pods(manifests):
        requests = Counter({**pod_requests(spec), "pods": 1})
        if count is None:
            on_each_node += requests
            continue
        rules = node_rules(spec)
        if repr(rules) not in usable_by_rules:
            usable_by_rules[repr(rules)] = frozenset(
                node.name for node in nodes if node.name == rules.node_name or passes_node_filters(rules, node)
            )
        usable = usable_by_rules[repr(rules)]
        if _depends_on_other_pods(spec):
            needed = set() if spec.node_name else needed_labels(spec)
            usable = frozenset(node.name for node in nodes if node.name in usable and needed <= node.labels.keys())
            constrained[usable] = constrained.get(usable, Counter()) | requests
        demands.setdefault(usable, Counter()).update({name: count * amount for name, amount in requests.items()})
        largest[usable] = largest.get(usable, Counter()) | requests
    if not all(_holds([node], Counter(), Counter(), on_each_node) for node in nodes):
        return False
    if not all(
        _fits(node, constrained[usable] + on_each_node)
        for usable in constrained
        for node in nodes
        if node.name in usable
    ):
        return False
    for usable in filter(None, demands):
        demand = sum((each for others, each in demands.items() if others & usable), Counter[str]())
        pool = [node for node in nodes if node.name in usable]
        if not all(_holds(left, demand, largest[usable], on_each_node) for left in _after_losses(pool)):
            return False
    return True


def _depends_on_other_pods(spec: api.PodSpec) -> bool:
    """Whether other pods can restrict a pod to a few nodes, so that capacity elsewhere does not help it."""
    has_host_port = any(port.host_port for container in spec.containers for port in container.ports)
    return bool(
        spec.required_pod_affinity or spec.required_pod_anti_affinity or hard_constraints(spec) or has_host_port
    )


def _fits(node: api.NodeSpec, requests: Mapping[str, int]) -> bool:
    capacity = capacity_of(node)
    stated = (name for name in requests if name in capacity or name not in UNLIMITED_UNLESS_STATED)
    return all(requests[name] <= capacity.get(name, 0) for name in stated)


def _pods(manifests: api.Manifests) -> Iterator[tuple[api.PodSpec, int | None]]:
    """Each pod spec with its number of pods, which is None for one on each node."""
    yield from ((template_of(each).spec, replicas_of(each)) for each in workloads_of(manifests))
    yield from ((each.template.spec, each.parallelism) for each in manifests.jobs)


def _after_losses(pool: Nodes) -> Iterator[Nodes]:
    """The nodes that remain after the loss of each zone or, with one zone, of one node of each size."""
    zones = {node.labels.get(ZONE) for node in pool}
    if len(zones) > 1:
        yield from ([node for node in pool if node.labels.get(ZONE) != zone] for zone in zones)
    elif len(pool) > 1:
        sizes = {frozenset(node.allocatable.items()): node for node in pool}
        yield from ([node for node in pool if node is not lost] for lost in sizes.values())
    else:
        yield pool


def _holds(nodes: Nodes, demand: Mapping[str, int], largest: Counter[str], on_each_node: Counter[str]) -> bool:
    """Whether nodes can hold twice a demand, even if each wastes a gap that is just too small for the largest pod."""
    capacities = list(map(capacity_of, nodes))
    for name in {*demand, *on_each_node}:
        if name in UNLIMITED_UNLESS_STATED and any(name not in capacity for capacity in capacities):
            continue
        free = [capacity.get(name, 0) - ROLLING * on_each_node[name] for capacity in capacities]
        if min(free) < 0 or sum(max(each - largest[name], 0) for each in free) < ROLLING * demand.get(name, 0):
            return False
    return True
