"""The ways in which requests fail while no API server can answer."""

from enum import Enum

from clusterproof.models.kubernetes.components import apiserver
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.static_pods import APISERVER, static_pod

ETCD_UNAVAILABLE = (
    'rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: '
    'dial tcp 127.0.0.1:2379: connect: connection refused"'
)
"""The API server's message while it cannot reach etcd on its own machine."""


class Outage(Enum):
    """The way in which a request fails.

    CLOSED: the load balancer in front of several control-plane nodes accepts the connection and closes it. Source:
    sigs.k8s.io/kind/pkg/cluster/internal/loadbalancer/config.go
    """

    REFUSED = "nothing listens on the port of the API server"
    CLOSED = "a load balancer finds no healthy API server"
    NO_STORE = "the API server runs, but cannot reach etcd"


def outage(c: Cluster) -> Outage | None:
    """Why requests fail in a state; None if they do not."""
    if apiserver.is_serving(c):
        return None
    if c.scope.is_highly_available:
        return Outage.CLOSED
    runs = c.static_pods[static_pod(APISERVER, c.scope.control_planes[0])].running
    return Outage.NO_STORE if runs else Outage.REFUSED
