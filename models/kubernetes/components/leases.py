"""The leader of each component with leader election.

With one control-plane node there is no election: its processes lead whenever they run. Source:
staging/src/k8s.io/client-go/tools/leaderelection
"""

from clusterproof.models.kubernetes.state import Cluster, Lease
from clusterproof.models.kubernetes.state.names import LeaseId, StaticPodId
from clusterproof.models.kubernetes.state.scope import ClusterScope
from clusterproof.models.kubernetes.state.static_pods import ELECTED, static_pod


def first_leases(scope: ClusterScope) -> dict[LeaseId, Lease]:
    """The Leases of a new cluster: the processes of the first node lead."""
    if not scope.is_highly_available:
        return {}
    return {component: Lease(holder=static_pod(component, scope.control_planes[0])) for component in ELECTED}


def leader(c: Cluster, component: LeaseId) -> StaticPodId | None:
    """The process that leads, or that will once it runs; None if the Lease names one that no longer exists."""
    if component in c.leases:
        return c.leases[component].holder
    return static_pod(component, c.scope.control_planes[0])


def running_leader(c: Cluster, component: LeaseId) -> StaticPodId | None:
    """The process that leads, if it exists and runs."""
    process = leader(c, component)
    return process if process is not None and c.static_pods[process].running else None
