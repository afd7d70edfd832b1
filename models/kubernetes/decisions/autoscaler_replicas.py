"""The number of replicas for one metric, with the HorizontalPodAutoscaler's arithmetic.

Usages are integers in thousandths, as the API server returns them; ratios are doubles, as in Go.
Source: pkg/controller/podautoscaler/replica_calculator.go, pkg/controller/podautoscaler/metrics/utilization.go
"""

import math
from collections.abc import Iterable, Mapping

from clusterproof.data_classes import frozen

TOLERANCE = 0.1
"""A ratio this near to 1 changes nothing. Source: --horizontal-pod-autoscaler-tolerance."""

CPU_INITIALIZATION_SECONDS = 300
INITIAL_READINESS_SECONDS = 30
"""Source: --horizontal-pod-autoscaler-cpu-initialization-period and -initial-readiness-delay."""


@frozen(kw_only=True)
class ScaledPod:
    """A pod of the scale target. Times are in seconds, and None if unset."""

    name: str
    phase: str = "Running"
    deleting: bool = False
    ready: bool | None = True
    """The status of its condition Ready; None if it has none."""
    ready_changed_at: float | None = None
    started_at: float | None = None


@frozen(kw_only=True)
class PodMetric:
    """The measured value of a pod."""

    value: int
    at: float | None = None
    """The time of the measurement; None if it is unknown."""
    window_seconds: float = 0.0
    """The duration that the measurement covers."""


@frozen(kw_only=True)
class GroupedPods:
    """The pods of the scale target: the number of ready ones, and the names of the others."""

    ready: int = 0
    unready: frozenset[str] = frozenset()
    missing: frozenset[str] = frozenset()
    ignored: frozenset[str] = frozenset()


@frozen
class Proposal:
    """The number of replicas that one metric proposes."""

    replicas: int
    usage: int
    """The average usage of a pod."""
    utilization: int | None = None
    """The usage in percent of the requests; None if the target is an average value."""


class NoMetricsError(ValueError):
    """There are no metrics for the relevant pods, so the number of replicas is unknown."""


# Which pods count


def group_pods(
    pods: Iterable[ScaledPod],
    metrics: Mapping[str, PodMetric],
    *,
    cpu: bool,
    now: float,
    cpu_initialization_seconds: float = CPU_INITIALIZATION_SECONDS,
    initial_readiness_seconds: float = INITIAL_READINESS_SECONDS,
) -> GroupedPods:
    """Group pods as ignored (deleted or failed), unready (still starting), missing (no metric) or ready.

    cpu: whether the metric is CPU time, which is higher while a pod starts.

    Source: groupPods
    """
    unready: set[str] = set()
    missing: set[str] = set()
    ignored: set[str] = set()
    ready = 0
    for pod in pods:
        if pod.deleting or pod.phase == "Failed":
            ignored.add(pod.name)
        elif pod.phase == "Pending":
            unready.add(pod.name)
        elif pod.name not in metrics:
            missing.add(pod.name)
        elif cpu and _is_starting(pod, metrics[pod.name], now, cpu_initialization_seconds, initial_readiness_seconds):
            unready.add(pod.name)
        else:
            ready += 1
    return GroupedPods(ready=ready, unready=frozenset(unready), missing=frozenset(missing), ignored=frozenset(ignored))


def _is_starting(
    pod: ScaledPod, metric: PodMetric, now: float, initialization_seconds: float, readiness_seconds: float
) -> bool:
    """Whether the CPU usage of a pod is not representative yet: it is starting, or has never been ready."""
    if pod.ready is None or pod.started_at is None:
        return True
    changed = -math.inf if pod.ready_changed_at is None else pod.ready_changed_at
    if pod.started_at + initialization_seconds > now:
        measured = -math.inf if metric.at is None else metric.at
        return not pod.ready or measured < changed + metric.window_seconds
    return not pod.ready and pod.started_at + readiness_seconds > changed


# Metrics of pods


@frozen(kw_only=True)
class PodMetricTarget:
    """The target of a pod metric: a usage per pod, or a percentage of the pods' requests."""

    usage: int = 0
    utilization: int = 0
    requests: Mapping[str, int] | None = None


@frozen
class _Ratio:
    ratio: float
    usage: int
    utilization: int | None = None


def get_resource_replicas(
    current: int,
    metrics: Mapping[str, PodMetric],
    pods: GroupedPods,
    target: PodMetricTarget,
    tolerance: float = TOLERANCE,
) -> Proposal:
    """The replicas that bring the average to the target.

    If pods are missing or unready, the result errs towards no change. Under too much load they count as idle; under too
    little, the missing ones count as busy. If that reverses the direction, nothing changes.

    Raises NoMetricsError if no pod that counts has a metric.

    Source: GetResourceReplicas, calcPlainMetricReplicas
    """
    values = {name: m.value for name, m in metrics.items() if name not in pods.ignored | pods.unready}
    if not values:
        raise NoMetricsError("there are no metrics of pods that are ready")
    found = _ratio(values, target)
    keep = Proposal(current, found.usage, found.utilization)
    more_with_unready = bool(pods.unready) and found.ratio > 1.0
    if not more_with_unready and not pods.missing:
        if abs(1.0 - found.ratio) <= tolerance:
            return keep
        return Proposal(math.ceil(found.ratio * pods.ready), found.usage, found.utilization)
    values |= _assumed(pods, target, found.ratio, more_with_unready=more_with_unready)
    again = _ratio(values, target).ratio
    if abs(1.0 - again) <= tolerance or (found.ratio < 1.0 < again) or (found.ratio > 1.0 > again):
        return keep
    replicas = math.ceil(again * len(values))
    if (again < 1.0 and replicas > current) or (again > 1.0 and replicas < current):
        return keep
    return Proposal(replicas, found.usage, found.utilization)


def _assumed(pods: GroupedPods, target: PodMetricTarget, ratio: float, *, more_with_unready: bool) -> dict[str, int]:
    """The assumed usage of missing and unready pods."""
    assumed: dict[str, int] = {}
    for name in pods.missing if ratio < 1.0 else ():
        requests = target.requests
        assumed[name] = target.usage if requests is None else requests[name] * max(100, target.utilization) // 100
    for name in pods.missing if ratio > 1.0 else ():
        assumed[name] = 0
    return assumed | (dict.fromkeys(pods.unready, 0) if more_with_unready else {})


def _ratio(values: Mapping[str, int], target: PodMetricTarget) -> _Ratio:
    """Source: GetResourceUtilizationRatio, GetMetricUsageRatio"""
    if target.requests is None:
        usage = sum(values.values()) // len(values)
        return _Ratio(usage / target.usage, usage)
    known = [name for name in values if name in target.requests]
    requested = sum(target.requests[name] for name in known)
    if not requested:
        raise NoMetricsError("there are no metrics of pods that request anything")
    used = sum(values[name] for name in known)
    utilization = used * 100 // requested
    return _Ratio(utilization / target.utilization, used // len(known), utilization)
