"""Makes assumed nodes large enough for all pods."""

from __future__ import annotations

from collections import Counter

import attrs

from clusterproof.checker.inputs.clusters.assumed_labels import pod_counts
from clusterproof.checker.inputs.clusters.capacity import shortage
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.decisions.scheduling.node_resources_fit import capacity_of, pod_requests

RESOURCES = ("cpu", "memory")
MAX_POD_REQUESTS = {"cpu": 64_000, "memory": 2**40}
"""Few machines can run a pod of more than 64 cores or 1 TiB. It is probably a mistake, such as 100 for 100m."""


def with_capacity(topology: api.Topology, manifests: api.Manifests) -> api.Topology:
    """Keep the nodes if all pods fit. Otherwise enlarge each node until it holds all pods, even during a rollout."""
    pods = [(Counter(pod_requests(spec)), count) for spec, count in pod_counts(manifests)]
    found = shortage(manifests, topology.nodes)
    if (found is None or found.lost) and all(_fits(requests, node) for requests, _ in pods for node in topology.nodes):
        return topology
    wanted: Counter[str] = Counter()
    for requests, count in pods:
        if all(requests[name] <= limit for name, limit in MAX_POD_REQUESTS.items()):
            wanted.update({name: 2 * count * amount for name, amount in requests.items()})
    nodes = topology.nodes
    while not all(_fits(wanted, node) for node in nodes):
        nodes = tuple(attrs.evolve(node, allocatable=_larger(node, wanted)) for node in nodes)
    return attrs.evolve(topology, nodes=nodes)


def _larger(node: api.NodeSpec, wanted: Counter[str]) -> dict[str, int]:
    """Twice the CPU and memory of a node, plus the wanted devices such as GPUs."""
    twice = {name: 2 * node.allocatable[name] for name in RESOURCES}
    return {**node.allocatable, **{name: amount for name, amount in wanted.items() if "/" in name}, **twice}


def _fits(requests: Counter[str], node: api.NodeSpec) -> bool:
    capacity = capacity_of(node)
    return all(amount <= capacity.get(name, 0) for name, amount in requests.items() if name in RESOURCES or "/" in name)
