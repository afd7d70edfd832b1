"""Clusters with a control plane that a provider runs, such as EKS, GKE and AKS: all nodes are workers."""

from collections.abc import Sequence

from clusterproof.models.kubernetes.api import NodeSpec, Topology
from clusterproof.models.kubernetes.api.topology import HOSTNAME
from clusterproof.models.kubernetes.manifests.topology import DEFAULT_ALLOCATABLE, PLATFORM_LABELS


def managed_topology(workers: int = 2, names: Sequence[str] = ()) -> Topology:
    """A managed cluster with equal workers: those with some names, or else this many, worker-1, worker-2..."""
    names = names or [f"worker-{number}" for number in range(1, workers + 1)]
    nodes = (
        NodeSpec(name=name, labels={HOSTNAME: name, **PLATFORM_LABELS}, allocatable=dict(DEFAULT_ALLOCATABLE))
        for name in names
    )
    return Topology(name="managed cluster", nodes=tuple(nodes), is_managed=True)
