"""The share of the nodes' resources that a workload may use when groups of workloads are checked separately.

Source: the project's own; see models/kubernetes/setup/initial/shares.py for what follows from it.
"""

from typing import Any

from clusterproof import Claims, Property, always, claim
from clusterproof.models.kubernetes.components.scheduler import feasible_nodes
from clusterproof.models.kubernetes.setup.initial.shares import Shares
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import EntryServiceId, NodeId, ServiceId


def is_about_services(prop: Property[Any]) -> bool:
    """Whether a property is about single Services."""
    return not {ServiceId, EntryServiceId}.isdisjoint(prop.parameters.values())


def keeps_to_its_share(shares: Shares) -> Property[Any]:
    """The property that no workload has more pods on a node than its share. shares: by workload."""

    @always
    def keeps_to_its_share(c: Cluster, n: NodeId) -> Claims:
        """No workload has more pods on a node than its share."""
        for name, share in shares.items():
            here = sum(pod.node == n for p, pod in c.pods.items() if p in share.pods)
            yield claim(here <= share.max_pods, f"{name} keeps to its share", n)

    return keeps_to_its_share


def never_waits_for_resources(shares: Shares) -> Property[Any]:
    """The property that makes a group independent in a crowded cluster. shares: by workload."""

    @always
    def never_waits_for_resources(c: Cluster) -> Claims:
        """No workload has more pods than its share, and a pod that fits anywhere fits more nodes than can be full."""
        for name, share in shares.items():
            pods = [(p, pod) for p, pod in c.pods.items() if p in share.pods]
            yield claim(len(pods) <= share.max_pods, f"{name} keeps to its share")
            for p, pod in pods if share.full_nodes else ():
                if pod.node is None and not pod.deleting:
                    choices = len(feasible_nodes(c, p, pod))
                    yield claim(choices == 0 or choices > share.full_nodes, f"{name} has a node to spare", p)

    return never_waits_for_resources
