"""HorizontalPodAutoscalers as plain frozen values: the content of a manifest after defaulting.

Source: https://kubernetes.io/docs/reference/kubernetes-api/workload-resources/horizontal-pod-autoscaler-v2/
"""

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import defaults
from clusterproof.models.kubernetes.api.metadata import ObjectMeta, Source


@frozen
class ScalingPolicy:
    """The largest change of the number of replicas within a period."""

    type: str
    """Pods or Percent: the unit of `value`."""
    value: int
    period_seconds: int


@frozen(kw_only=True)
class ScalingRules:
    """The rules for scaling in one direction."""

    policies: tuple[ScalingPolicy, ...]
    select_policy: str = "Max"
    """Max (the largest change), Min or Disabled."""
    stabilization_window_seconds: int | None = None
    """None for the default of the controller, five minutes."""


@frozen(kw_only=True)
class CpuMetric:
    """A target for the CPU usage: a percentage of the pods' requests, or millicores per pod. One of them is set."""

    average_utilization: int | None = None
    average_value: int | None = None


@frozen(kw_only=True)
class ScalingBehavior:
    """How fast the size may follow the metrics, in each direction."""

    up: ScalingRules
    down: ScalingRules


@frozen(kw_only=True)
class HorizontalPodAutoscaler:
    """A HorizontalPodAutoscaler. Its target is a workload in its own namespace."""

    metadata: ObjectMeta
    target_kind: str
    target_name: str
    target_api_version: str = "apps/v1"
    min_replicas: int = defaults.AUTOSCALER["minReplicas"]
    max_replicas: int
    metrics: tuple[CpuMetric, ...] = ()
    """The CPU metrics."""
    other_metrics: tuple[str, ...] = ()
    """The names of the other metrics, which are not modelled."""
    behavior: ScalingBehavior | None = None
    """None for the default rules."""
    source: Source
