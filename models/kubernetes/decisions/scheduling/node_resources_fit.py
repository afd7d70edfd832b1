"""NodeResourcesFit: the requests of all pods on a node stay within what it can allocate; emptier nodes score higher.

Source: pkg/scheduler/framework/plugins/noderesources/{fit,least_allocated,resource_allocation}.go
"""

from collections.abc import Collection, Iterable, Mapping, Sequence

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import NodeSpec, PodSpec
from clusterproof.models.kubernetes.decisions.scheduling.refusal import Refusal
from clusterproof.models.kubernetes.decisions.scheduling.requests import pod_requests as pod_requests  # noqa: PLC0414
from clusterproof.models.kubernetes.decisions.scheduling.requests import sum_requests
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import MAX_NODE_SCORE, NodeInfo, PlacedPod

TOO_MANY_PODS = "Too many pods"

STANDARD_RESOURCES = ("cpu", "memory", "ephemeral-storage")
UNLIMITED_UNLESS_STATED = (*STANDARD_RESOURCES, "pods")

SCORED_RESOURCES = ("cpu", "memory")
"""The resources that scores look at, each with weight 1. Source: apis/config/v1/defaults.go, defaultResourceSpec"""


CONTROL_PLANE_REQUESTS: Mapping[str, int] = {"cpu": 650, "memory": 100 * 2**20, "pods": 4}
"""The total requests of etcd, kube-apiserver, kube-controller-manager and kube-scheduler on each of their nodes.

Source: cmd/kubeadm/app/phases/controlplane/manifests.go and cmd/kubeadm/app/phases/etcd/local.go
"""


@frozen
class InsufficientResource:
    """A resource of which the node has too little left."""

    resource: str
    requested: int
    used: int
    capacity: int

    @property
    def reason(self) -> str:
        """Upstream's text."""
        return TOO_MANY_PODS if self.resource == "pods" else f"Insufficient {self.resource}"


def capacity_of(node: NodeSpec) -> Mapping[str, int]:
    """The allocatable resources of a node, less the requests of the control plane's static pods."""
    taken = CONTROL_PLANE_REQUESTS if node.has_assumed_static_pods else {}
    return {name: max(0, amount - taken.get(name, 0)) for name, amount in node.allocatable.items()}


def node_resources_fit(pod: PlacedPod, node: NodeInfo, _all_nodes: Sequence[NodeInfo]) -> Refusal | None:
    """Refuse a node that lacks capacity, naming every resource that is short."""
    short = _insufficient(pod.requests, capacity_of(node.spec), node.requested, len(node.pods))
    return lack_of(short) if short else None


def lack_of(short: Sequence[InsufficientResource]) -> Refusal:
    """The refusal because of some resources."""
    fields = tuple(f"containers[].resources.requests.{each.resource}" for each in short if each.resource != "pods")
    return Refusal(*(each.reason for each in short), fields=fields)


def fits_request(
    pod: PodSpec,
    allocatable: Mapping[str, int],
    others: Iterable[PodSpec],
    ignored_resources: Collection[str] = (),
) -> tuple[InsufficientResource, ...]:
    """The insufficient resources, pods first; empty if the pod fits.

    A node that does not state pods, cpu, memory or ephemeral-storage has enough of it: a kubelet always reports them,
    so this is a node whose size is unknown. A node does not have any other resource that it does not state.

    Source: fit.go, fitsRequest
    """
    specs = [*others]
    distinct = {id(each): each for each in specs}  # replicas share their spec
    requests = {key: pod_requests(each) for key, each in distinct.items()}
    theirs = [requests[id(each)] for each in specs]
    short = _insufficient(pod_requests(pod), allocatable, sum_requests(theirs), len(theirs))
    return tuple(each for each in short if each.resource not in ignored_resources)


def _insufficient(
    requests: Mapping[str, int], allocatable: Mapping[str, int], used: Mapping[str, int], count: int
) -> tuple[InsufficientResource, ...]:
    short: list[InsufficientResource] = []
    if "pods" in allocatable and count + 1 > allocatable["pods"]:
        short.append(InsufficientResource("pods", 1, count, allocatable["pods"]))
    extended = sorted(set(requests) - set(STANDARD_RESOURCES))
    for resource in (*STANDARD_RESOURCES, *extended):
        requested = requests.get(resource, 0)
        if requested == 0:
            continue
        if resource in STANDARD_RESOURCES and resource not in allocatable:
            continue
        capacity = allocatable.get(resource, 0)
        if requested > capacity - used.get(resource, 0):
            short.append(InsufficientResource(resource, requested, used.get(resource, 0), capacity))
    return tuple(short)


def node_resources_fit_score(pod: PlacedPod, nodes: Sequence[NodeInfo], _all_nodes: Sequence[NodeInfo]) -> list[int]:
    """Prefer the nodes with the largest free fractions of cpu and memory, including the pod.

    Source: least_allocated.go, leastResourceScorer
    """
    return [_least_allocated(pod, node) for node in nodes]


def _least_allocated(pod: PlacedPod, node: NodeInfo) -> int:
    requested = requested_with(pod.nonzero_requests, node.nonzero_requested)
    parts = [
        0 if requested[name] > capacity else (capacity - requested[name]) * MAX_NODE_SCORE // capacity
        for name, capacity in scored_allocatable(node).items()
    ]
    return sum(parts) // len(parts) if parts else 0


def requested_with(requests: Mapping[str, int], requested: Mapping[str, int]) -> Mapping[str, int]:
    """The requests of a node's pods and one more pod, for the scored resources.

    Source: resource_allocation.go, calculateResourceAllocatableRequest
    """
    return {name: requests.get(name, 0) + requested.get(name, 0) for name in SCORED_RESOURCES}


def scored_allocatable(node: NodeInfo) -> Mapping[str, int]:
    """The allocatable amounts of the scored resources. A resource that the node does not state is left out."""
    found = {name: node.spec.allocatable.get(name, 0) for name in SCORED_RESOURCES}
    return {name: amount for name, amount in found.items() if amount}
