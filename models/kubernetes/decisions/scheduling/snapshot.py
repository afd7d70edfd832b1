"""The input of a scheduling cycle: the nodes and the pods on them, as plain values.

Source: pkg/scheduler/framework/types.go (NodeInfo), pkg/scheduler/backend/cache/snapshot.go
"""

from collections.abc import Callable, Mapping, Sequence
from functools import cached_property

from attrs import Factory, field

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Labels, LabelSelector, NodeSpec, PodSpec, Taint
from clusterproof.models.kubernetes.decisions.scheduling.refusal import Refusal
from clusterproof.models.kubernetes.decisions.scheduling.requests import NONZERO_REQUESTS, pod_requests, sum_requests

MAX_NODE_SCORE = 100
"""Source: staging/src/k8s.io/kube-scheduler/framework/interface.go, MaxNodeScore"""


@frozen
class UsableNodes:
    """The nodes on which a volume can be used."""

    nodes: frozenset[str]
    reason: Refusal
    """The filter's reason for the other nodes."""


@frozen(kw_only=True)
class PlacedPod:
    """A pod as the scheduler sees it."""

    namespace: str = "default"
    labels: Labels = Factory(dict)
    spec: PodSpec = Factory(PodSpec)
    node: str = ""
    """Empty for the incoming pod."""
    terminating: bool = False
    """Whether it has a deletionTimestamp."""
    namespace_labels: Labels = Factory(dict)
    """The labels of its namespace, for namespaceSelector. They always include its name."""
    default_selector: LabelSelector | None = None
    """For the incoming pod, the selector of the default spread constraints; None if they do not apply."""
    volumes: tuple[UsableNodes, ...] = ()
    """For the incoming pod, the nodes on which each of its volumes can be used."""

    @cached_property
    def requests(self) -> Mapping[str, int]:
        """Its effective requests."""
        return pod_requests(self.spec)

    @cached_property
    def nonzero_requests(self) -> Mapping[str, int]:
        """Its requests for scores, with defaults for the containers that set none."""
        return pod_requests(self.spec, NONZERO_REQUESTS)


@frozen(kw_only=True)
class NodeInfo:
    """A node and the pods on it."""

    spec: NodeSpec
    unschedulable: bool = False
    taints: tuple[Taint, ...] = field(default=Factory(lambda info: info.spec.taints, takes_self=True))
    """All its current taints, including those of its spec, which are the default."""
    pods: tuple[PlacedPod, ...] = ()
    """The pods that are assigned or assumed to it, and neither Succeeded nor Failed. Terminating pods count."""

    @cached_property
    def requested(self) -> Mapping[str, int]:
        """The sum of its pods' requests. Source: NodeInfo.Requested"""
        return sum_requests(pod.requests for pod in self.pods)

    @cached_property
    def nonzero_requested(self) -> Mapping[str, int]:
        """The sum of its pods' requests for scores. Source: NodeInfo.NonZeroRequested"""
        return sum_requests(pod.nonzero_requests for pod in self.pods)

    @cached_property
    def pods_with_required_anti_affinity(self) -> tuple[PlacedPod, ...]:
        """The few pods that the filter of every other node asks. Source: NodeInfo.PodsWithRequiredAntiAffinity"""
        return tuple(pod for pod in self.pods if pod.spec.required_pod_anti_affinity)

    def with_sums(self, requested: Mapping[str, int], nonzero_requested: Mapping[str, int]) -> NodeInfo:
        """Set the cached sums of requests to values that the caller has already, and return the node."""
        object.__setattr__(self, "requested", dict(requested))
        object.__setattr__(self, "nonzero_requested", dict(nonzero_requested))
        return self


Filter = Callable[[PlacedPod, NodeInfo, Sequence[NodeInfo]], Refusal | None]
"""(incoming pod, node, all nodes) -> None where the pod fits, else why not."""

Score = Callable[[PlacedPod, Sequence[NodeInfo], Sequence[NodeInfo]], list[int]]
"""(incoming pod, feasible nodes, all nodes) -> the normalized score of each feasible node, 0 to MAX_NODE_SCORE."""
