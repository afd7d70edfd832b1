"""The targets of proxies and load balancers. They may be out of date."""

from enum import Enum

from clusterproof import HeldSerial, Table, Timer, field, state
from clusterproof.models.kubernetes.state.names import NodeId, PodId
from clusterproof.values import Latch


class TargetState(Enum):
    """Whether a sender sends requests to a pod."""

    UNHEALTHY = "waits for a health check"
    HEALTHY = "gets requests"
    NOT_READY = "is not ready, and still gets requests"
    TERMINATING = "is terminating, and still gets requests"


@state
class PodTarget:
    """A pod as a target of a sender."""

    state: TargetState = field(default=TargetState.HEALTHY, display=" state")
    timer: Timer = field(default=Timer(), display=" changes after")
    uid: HeldSerial = field(default=None, display=" uid")
    """The uid of the pod, because a later pod may have the same name in the model."""
    node: NodeId | None = field(default=None, display=" through")
    """The node that gets its requests, if nodes are the targets."""
    listens: int = field(default=0, display=" listens after its deletion")
    """How long the pod listens after its deletion, in seconds, and at most the sender's delay.

    It is stored here, because it still matters when the pod is gone.
    """


@state
class TargetGroup:
    """The pods of a Service as targets of one sender."""

    targets: Table[PodId, PodTarget] = field(default=Table(()), display=".targets")
    stale: Timer = field(default=Timer(), display=" sends to a stopped pod")
    """The time for which the sender still sends requests to a pod that has stopped."""
    has_had_target: Latch = field(default=False, display=" has answered")


@state
class LostNode:
    """A target node of a load balancer that is down."""

    unnoticed: Timer = field(default=Timer(), display=" dropped after")
    """The time until the health check drops the node."""


@state
class LoadBalancer:
    """A kind of load balancer that sends requests to all nodes."""

    lost_nodes: Table[NodeId, LostNode] = field(default=Table(()), display=".lost")
    sends_to_lost_node: bool = field(default=False, display=" sends to a lost node")
    """Derived from `lost_nodes`, so that an address need not read each of them."""
