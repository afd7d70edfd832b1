"""The import path that programs use to describe the nodes for their own controllers."""

from clusterproof.models.kubernetes.manifests.topology import default_topology, load_topology

__all__ = ["default_topology", "load_topology"]
