"""Makes assumed nodes large enough for all pods."""

from collections import Counter
from collections.abc import Collection

import attrs

from clusterproof.checker.k8s.cluster.nodes.assumed_labels import pod_counts
from clusterproof.checker.k8s.cluster.packing.shortage import shortage
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.decisions.scheduling.node_resources_fit import (
    UNLIMITED_UNLESS_STATED,
    capacity_of,
    pod_requests,
)
from clusterproof.models.kubernetes.setup.constants.autoscalers import build_autoscalers
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, with_each_workload

RESOURCES = ("cpu", "memory")
MANY_DEVICES = 10**15
MAX_POD_REQUESTS = {"cpu": 64_000, "memory": 2**40}
"""Few machines can run a pod of more than 64 cores or 1 TiB. It is probably a mistake, such as 100 for 100m."""


def with_autoscaled_replicas(manifests: api.Manifests) -> api.Manifests:
    """The manifests with at least as many replicas as their autoscalers keep."""
    least = {"/".join(each.target): each.manifest.min_replicas for each in build_autoscalers([manifests]).values()}

    def scaled(workload: Workload) -> Workload:
        if isinstance(workload, api.DaemonSet | api.Pod) or not workload.replicas:  # 0 turns the autoscaler off
            return workload
        return attrs.evolve(workload, replicas=max(workload.replicas, least.get(full_name(workload), 0)))

    return with_each_workload(manifests, scaled)


def with_unlimited_capacity(
    topology: api.Topology, manifests: api.Manifests, keep: Collection[str] = ()
) -> api.Topology:
    """The cluster with nodes that have enough of everything, except for the resources to keep."""
    wanted = (name for spec, _ in pod_counts(manifests) for name in pod_requests(spec))
    devices = dict.fromkeys((name for name in wanted if name not in UNLIMITED_UNLESS_STATED), MANY_DEVICES)
    nodes = (
        attrs.evolve(node, allocatable=devices | {k: v for k, v in node.allocatable.items() if k in keep})
        for node in topology.nodes
    )
    return attrs.evolve(topology, nodes=tuple(nodes))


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
