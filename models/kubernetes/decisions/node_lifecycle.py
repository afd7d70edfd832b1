"""The node lifecycle controller: when a node counts as lost, and how fast the nodes of a zone are tainted.

Every --node-monitor-period (5 s) it looks at each node's Ready condition and lease. Staleness is measured by its own
clock since it last saw a change, so a restarted controller gives every node the whole grace period again.
Source: pkg/controller/nodelifecycle/node_lifecycle_controller.go, https://kubernetes.io/docs/concepts/architecture/nodes/
"""

import enum
from collections.abc import Sequence

from clusterproof.models.kubernetes.api import Labels, Taint
from clusterproof.models.kubernetes.api.topology import ZONE
from clusterproof.models.kubernetes.api.versions import has

NODE_EVICTION_RATE = 0.1
SECONDARY_NODE_EVICTION_RATE = 0.01
UNHEALTHY_ZONE_THRESHOLD = 0.55
LARGE_CLUSTER_SIZE_THRESHOLD = 50
"""Defaults. Source: pkg/controller/nodelifecycle/config/v1alpha1/defaults.go, cmd/kube-controller-manager/names"""

EXCLUDE_DISRUPTION_LABEL = "node.kubernetes.io/exclude-disruption"

UNREACHABLE_TAINT = Taint(key="node.kubernetes.io/unreachable", effect="NoExecute")


class ZoneState(enum.Enum):
    """How much of a zone is lost. Source: node_lifecycle_controller.go, ZoneState"""

    NORMAL = "Normal"
    PARTIAL_DISRUPTION = "PartialDisruption"
    FULL_DISRUPTION = "FullDisruption"


def node_monitor_grace_seconds(kubernetes_version: str) -> int:
    """How long a node may be silent: 40 seconds up to 1.31, 50 from 1.32.

    Source: --node-monitor-grace-period
    """
    return 50 if has(kubernetes_version, "LongNodeMonitorGracePeriod") else 40


def compute_zone_state(ready: Sequence[str]) -> ZoneState:
    """The state of a zone from the Ready status ("True", "False", "Unknown") of each of its nodes.

    Source: ComputeZoneState
    """
    ready_count = sum(status == "True" for status in ready)
    not_ready = len(ready) - ready_count
    if ready_count == 0 and not_ready > 0:
        return ZoneState.FULL_DISRUPTION
    if not_ready > 2 and not_ready / len(ready) >= UNHEALTHY_ZONE_THRESHOLD:
        return ZoneState.PARTIAL_DISRUPTION
    return ZoneState.NORMAL


def eviction_rate(state: ZoneState, zone_size: int) -> float:
    """How many nodes of a zone may be tainted per second, unless all zones are lost.

    Source: setLimiterInZone, ReducedQPSFunc, HealthyQPSFunc
    """
    if state is not ZoneState.PARTIAL_DISRUPTION:
        return NODE_EVICTION_RATE
    return SECONDARY_NODE_EVICTION_RATE if zone_size > LARGE_CLUSTER_SIZE_THRESHOLD else 0.0


def is_node_excluded_from_disruption_checks(labels: Labels) -> bool:
    """Whether a node does not count for its zone's state. Source: isNodeExcludedFromDisruptionChecks"""
    return EXCLUDE_DISRUPTION_LABEL in labels


def zone_name(labels: Labels) -> str:
    """The zone of a node; empty if it has none."""
    return labels.get(ZONE) or labels.get("failure-domain.beta.kubernetes.io/zone", "")


def zone_key(labels: Labels) -> str:
    """Region and zone of a node; nodes without either share one zone.

    Source: staging/src/k8s.io/component-helpers/node/topology/helpers.go, GetZoneKey
    """
    region = labels.get("topology.kubernetes.io/region") or labels.get("failure-domain.beta.kubernetes.io/region", "")
    zone = zone_name(labels)
    return f"{region}:\0:{zone}" if region or zone else ""
