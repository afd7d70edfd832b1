"""Who can reach the API server. This stands below `apiserver.py`, whose webhooks are pods that may need it."""

from clusterproof.models.kubernetes.components import etcd
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import NodeId, PodId
from clusterproof.models.kubernetes.state.static_pods import APISERVER, static_pod


def answers_on(c: Cluster, n: NodeId) -> bool:
    """Whether the API server of a control-plane node answers: it runs, and its etcd member has a quorum."""
    return c.static_pods[static_pod(APISERVER, n)].running and etcd.answers_on(c, n)


def is_serving(c: Cluster) -> bool:
    """Whether requests are answered: the load balancer finds an API server that answers."""
    return any(answers_on(c, n) for n in c.scope.control_planes)


def is_reachable_from(c: Cluster, n: NodeId) -> bool:
    """Whether processes on a node can talk to the apiserver."""
    return is_serving(c) and c.machines[n].up and c.machines[n].link


def is_reachable_by(c: Cluster, p: PodId) -> bool:
    """Whether the containers of a pod can talk to the apiserver. They must exist."""
    n = c.containers[p].node
    return n is not None and is_reachable_from(c, n)
