"""One sync of the HorizontalPodAutoscaler controller: from the current size and the metrics to the new size.

Source: pkg/controller/podautoscaler/horizontal.go (reconcileAutoscaler, normalizeDesiredReplicas,
normalizeDesiredReplicasWithBehaviors)
"""

from collections.abc import Sequence

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.autoscalers import ScalingRules
from clusterproof.models.kubernetes.decisions.autoscaler_behavior import (
    DOWNSCALE_STABILIZATION_SECONDS,
    Recommendation,
    ScaleEvent,
    convert_desired_replicas_with_behavior_rate,
    convert_desired_replicas_with_rules,
    stabilize_recommendation,
    stabilize_recommendation_with_behaviors,
)
from clusterproof.models.kubernetes.decisions.scheduling.requests import pod_requests

SYNC_PERIOD_SECONDS = 15
"""Source: --horizontal-pod-autoscaler-sync-period."""


@frozen(kw_only=True)
class Memory:
    """The controller's memory about an autoscaler: its recommendations, and its scale-up and scale-down events."""

    recommendations: Sequence[Recommendation] = ()
    ups: Sequence[ScaleEvent] = ()
    downs: Sequence[ScaleEvent] = ()


def is_out_of_bounds(current: int, minimum: int, maximum: int) -> bool:
    """Whether the size is corrected at once, regardless of the metrics. A size of 0 disables the autoscaler."""
    return current != 0 and not minimum <= current <= maximum


def reconcile_autoscaler(
    current: int,
    proposed: int | None,
    minimum: int,
    maximum: int,
    *,
    up: ScalingRules | None = None,
    down: ScalingRules | None = None,
    memory: Memory,
) -> int:
    """The desired number of replicas.

    proposed: the largest proposal of any metric; None if nothing was measured.
    up, down: the rules in spec.behavior; None if it has none.
    """
    if current == 0:
        return 0
    if is_out_of_bounds(current, minimum, maximum):
        return min(max(current, minimum), maximum)
    if proposed is None:
        return current
    if up is None or down is None:
        stabilized, _ = stabilize_recommendation(proposed, memory.recommendations)
        return convert_desired_replicas_with_rules(current, stabilized, minimum, maximum).replicas
    stabilized, _ = stabilize_recommendation_with_behaviors(
        current, proposed, memory.recommendations, window_seconds(up), window_seconds(down)
    )
    return convert_desired_replicas_with_behavior_rate(
        current, stabilized, minimum, maximum, up=up, down=down, ups=memory.ups, downs=memory.downs
    ).replicas


def calculate_pod_requests(spec: api.PodSpec) -> int | None:
    """The CPU requests of a pod in millicores; None if a container requests none.

    Sidecars count. With pod-level resources, the containers need no requests.

    Source: replica_calculator.go (calculatePodRequests, calculatePodLevelRequests)
    """
    if spec.requests or spec.limits:
        return pod_requests(spec).get("cpu") or None
    sidecars = (container for container in spec.init_containers if container.restart_policy == "Always")
    requests = [container.requests.get("cpu") for container in (*spec.containers, *sidecars)]
    known = [request for request in requests if request]
    return sum(known) if len(known) == len(requests) else None


def window_seconds(rules: ScalingRules) -> int:
    """How long recommendations count in one direction. Source: maybeInitScaleDownStabilizationWindow"""
    window = rules.stabilization_window_seconds
    return DOWNSCALE_STABILIZATION_SECONDS if window is None else window
