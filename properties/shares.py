"""The share of a node's resources that a workload may use when groups of workloads are checked separately.

Source: the project's own; see models/kubernetes/setup/initial/groups.py for what follows from it.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from clusterproof import Claims, Property, always, claim
from clusterproof.models.kubernetes.setup.initial.groups import ObjectName, Share
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import EntryServiceId, NodeId, ServiceId


def is_about_services(prop: Property[Any]) -> bool:
    """Whether a property is about single Services."""
    return not {ServiceId, EntryServiceId}.isdisjoint(prop.parameters.values())


def keeps_to_its_share(shares: Mapping[ObjectName, Share]) -> Property[Any]:
    """The property that no workload has more pods on a node than its share. shares: by workload."""

    @always
    def keeps_to_its_share(c: Cluster, n: NodeId) -> Claims:
        """No workload has more pods on a node than its share."""
        for name, share in shares.items():
            here = sum(pod.node == n for p, pod in c.pods.items() if p in share.pods)
            yield claim(here <= share.max_pods, f"{name} keeps to its share", n)

    return keeps_to_its_share
