"""How fast a HorizontalPodAutoscaler follows its metrics: limits, scaling policies, stabilization.

Events and recommendations are in the controller's memory: a restart forgets them. Times are seconds ago.
Source: pkg/controller/podautoscaler/horizontal.go; pkg/apis/autoscaling/v2/defaults.go
"""

import math
from collections.abc import Iterable, Sequence

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.autoscalers import ScalingPolicy, ScalingRules

DOWNSCALE_STABILIZATION_SECONDS = 300
"""Source: --horizontal-pod-autoscaler-downscale-stabilization."""


DEFAULT_SCALE_UP = ScalingRules(
    policies=(ScalingPolicy("Pods", 4, 15), ScalingPolicy("Percent", 100, 15)), stabilization_window_seconds=0
)
DEFAULT_SCALE_DOWN = ScalingRules(policies=(ScalingPolicy("Percent", 100, 15),))
"""Source: GenerateHPAScaleUpRules, GenerateHPAScaleDownRules."""


def with_defaults(
    default: ScalingRules,
    policies: Sequence[ScalingPolicy] = (),
    select_policy: str | None = None,
    stabilization_window_seconds: int | None = None,
) -> ScalingRules:
    """The rules for one direction, with defaults for the fields that are unset. Source: copyHPAScalingRules."""
    window = stabilization_window_seconds
    return ScalingRules(
        policies=tuple(policies) or default.policies,
        select_policy=select_policy or default.select_policy,
        stabilization_window_seconds=default.stabilization_window_seconds if window is None else window,
    )


@frozen
class ScaleEvent:
    """A past change of the size, up or down, by a number of pods."""

    change: int
    seconds_ago: float


@frozen
class Recommendation:
    """A past recommendation of the metrics."""

    replicas: int
    seconds_ago: float = 0.0


@frozen
class LimitedReplicas:
    """The number of replicas after the limits."""

    replicas: int
    reason: str = "DesiredWithinRange"
    """The limit that applied, as the reason of the condition ScalingLimited."""


# Limits


def convert_desired_replicas_with_rules(current: int, desired: int, minimum: int, maximum: int) -> LimitedReplicas:
    """Limit the size without a behavior: to minimum and maximum, and to twice the current size or 4.

    Source: convertDesiredReplicasWithRules
    """
    most, reason = maximum, "TooManyReplicas"
    if maximum > (limit := max(2 * current, 4)):
        most, reason = limit, "ScaleUpLimit"
    if desired < minimum:
        return LimitedReplicas(minimum, "TooFewReplicas")
    return LimitedReplicas(most, reason) if desired > most else LimitedReplicas(desired)


def convert_desired_replicas_with_behavior_rate(
    current: int,
    desired: int,
    minimum: int,
    maximum: int,
    *,
    up: ScalingRules = DEFAULT_SCALE_UP,
    down: ScalingRules = DEFAULT_SCALE_DOWN,
    ups: Sequence[ScaleEvent] = (),
    downs: Sequence[ScaleEvent] = (),
) -> LimitedReplicas:
    """Limit the size with a behavior: to the change that the policies allow within their periods.

    Source: convertDesiredReplicasWithBehaviorRate
    """
    if desired > current:
        limit = max(current, calculate_scale_up_limit_with_scaling_rules(current, ups, downs, up))
        most, reason = (limit, "ScaleUpLimit") if maximum > limit else (maximum, "TooManyReplicas")
        return LimitedReplicas(most, reason) if desired > most else LimitedReplicas(desired)
    if desired < current:
        limit = min(current, calculate_scale_down_limit_with_behaviors(current, ups, downs, down))
        least, reason = (limit, "ScaleDownLimit") if minimum < limit else (minimum, "TooFewReplicas")
        return LimitedReplicas(least, reason) if desired < least else LimitedReplicas(desired)
    return LimitedReplicas(desired)


def calculate_scale_up_limit_with_scaling_rules(
    current: int, ups: Sequence[ScaleEvent], downs: Sequence[ScaleEvent], rules: ScalingRules
) -> int:
    """The largest size that the policies allow; percentages round up."""
    starts = [_replicas_at_period_start(current, ups, downs, policy) for policy in rules.policies]
    allowed = [
        start + policy.value if policy.type == "Pods" else math.ceil(start * (1 + policy.value / 100))
        for start, policy in zip(starts, rules.policies, strict=True)
    ]
    if rules.select_policy == "Disabled":
        return current
    return min(allowed) if rules.select_policy == "Min" else max(allowed)


def calculate_scale_down_limit_with_behaviors(
    current: int, ups: Sequence[ScaleEvent], downs: Sequence[ScaleEvent], rules: ScalingRules
) -> int:
    """The smallest size that the policies allow; percentages round towards zero."""
    starts = [_replicas_at_period_start(current, ups, downs, policy) for policy in rules.policies]
    allowed = [
        start - policy.value if policy.type == "Pods" else int(start * (1 - policy.value / 100))
        for start, policy in zip(starts, rules.policies, strict=True)
    ]
    if rules.select_policy == "Disabled":
        return current
    return max(allowed) if rules.select_policy == "Min" else min(allowed)


def _replicas_at_period_start(
    current: int, ups: Iterable[ScaleEvent], downs: Iterable[ScaleEvent], policy: ScalingPolicy
) -> int:
    return current - _change_in(policy, ups) + _change_in(policy, downs)


def _change_in(policy: ScalingPolicy, events: Iterable[ScaleEvent]) -> int:
    """Source: getReplicasChangePerPeriod"""
    return sum(event.change for event in events if event.seconds_ago < policy.period_seconds)


# Stabilization


def stabilize_recommendation(
    desired: int, recommendations: Sequence[Recommendation]
) -> tuple[int, tuple[Recommendation, ...]]:
    """(replicas, recommendations kept): without behavior the largest of the last five minutes counts.

    Source: stabilizeRecommendation
    """
    recent = [each for each in recommendations if each.seconds_ago <= DOWNSCALE_STABILIZATION_SECONDS]
    old = [n for n, each in enumerate(recommendations) if each.seconds_ago > DOWNSCALE_STABILIZATION_SECONDS]
    return max([desired, *(each.replicas for each in recent)]), _recorded(desired, recommendations, old)


def stabilize_recommendation_with_behaviors(
    current: int, desired: int, recommendations: Sequence[Recommendation], up_seconds: int, down_seconds: int
) -> tuple[int, tuple[Recommendation, ...]]:
    """(replicas, recommendations kept): up to the smallest recent recommendation, down to the largest one.

    Each direction has its window, in seconds. Source: stabilizeRecommendationWithBehaviors
    """
    lowest = min([desired, *(each.replicas for each in recommendations if each.seconds_ago < up_seconds)])
    highest = max([desired, *(each.replicas for each in recommendations if each.seconds_ago < down_seconds)])
    old = [n for n, each in enumerate(recommendations) if each.seconds_ago > max(up_seconds, down_seconds)]
    return min(max(current, lowest), highest), _recorded(desired, recommendations, old)


def _recorded(
    desired: int, recommendations: Sequence[Recommendation], old: Sequence[int]
) -> tuple[Recommendation, ...]:
    """The recommendations with the new one, which replaces the last expired one or is appended."""
    kept = list(recommendations)
    if old:
        kept[old[-1]] = Recommendation(desired)
    else:
        kept.append(Recommendation(desired))
    return tuple(kept)
