"""The topology spread constraint that suggested changes add."""

from __future__ import annotations

from typing import Any

from clusterproof.models.kubernetes.api import LabelSelector, TopologySpreadConstraint
from clusterproof.models.kubernetes.api.topology import HOSTNAME
from clusterproof.models.kubernetes.kubectl.api_objects.pod_specs import spread_constraint
from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_line


def even_spread(key: str, selector: LabelSelector) -> TopologySpreadConstraint:
    """A constraint that spreads pods evenly, and ignores tainted nodes, such as cordoned and lost ones.

    key: the topologyKey.

    Source: https://kubernetes.io/docs/concepts/scheduling-eviction/topology-spread-constraints/
    """
    return TopologySpreadConstraint(
        max_skew=1,
        topology_key=key,
        when_unsatisfiable="DoNotSchedule",
        label_selector=selector,
        node_taints_policy="Honor",
    )


def written(constraint: TopologySpreadConstraint) -> dict[str, Any]:
    """A constraint as in a manifest, without defaults."""
    defaults = {"nodeAffinityPolicy": "Honor", "nodeTaintsPolicy": "Ignore"}
    return {name: value for name, value in spread_constraint(constraint).items() if value != defaults.get(name)}


def spread_over_workers(selector: LabelSelector) -> str:
    """The field of a pod's spec that spreads pods over the workers, in one line of YAML."""
    fields = {"topologySpreadConstraints": [written(even_spread(HOSTNAME, selector))]}
    return yaml_line(fields)[1:-1]
