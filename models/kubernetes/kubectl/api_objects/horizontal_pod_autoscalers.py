"""HorizontalPodAutoscalers in the form of autoscaling/v2."""

from collections.abc import Iterator
from typing import Any

from clusterproof.models.kubernetes.api.autoscalers import CpuMetric, ScalingBehavior, ScalingRules
from clusterproof.models.kubernetes.api.autoscalers import HorizontalPodAutoscaler as Manifest
from clusterproof.models.kubernetes.kubectl.api_objects.fields import given
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.api_objects.metadata import stored_metadata, typed
from clusterproof.models.kubernetes.kubectl.api_objects.quantities import quantity
from clusterproof.models.kubernetes.state.autoscaler_state import HorizontalPodAutoscaler
from clusterproof.models.kubernetes.state.objects import existing


def horizontal_pod_autoscalers(instant: Instant) -> Iterator[dict[str, Any]]:
    """Every HorizontalPodAutoscaler."""
    c = instant.cluster
    for a in existing(c, "HorizontalPodAutoscaler"):
        autoscaler, manifest = c.autoscalers[a], c.scope.autoscalers[a].manifest
        yield typed(
            "HorizontalPodAutoscaler",
            metadata=stored_metadata(instant, "HorizontalPodAutoscaler", a),
            spec=_spec(manifest),
            status=given(
                currentMetrics=_current(manifest, autoscaler),
                currentReplicas=autoscaler.current_replicas,
                desiredReplicas=autoscaler.desired_replicas,
            ),
        )


def _spec(manifest: Manifest) -> dict[str, Any]:
    target = {"apiVersion": manifest.target_api_version, "kind": manifest.target_kind, "name": manifest.target_name}
    return given(
        scaleTargetRef=given(**target),
        minReplicas=manifest.min_replicas,
        maxReplicas=manifest.max_replicas,
        metrics=[_resource(target=_target(metric)) for metric in manifest.metrics],
        behavior=None if manifest.behavior is None else _behavior(manifest.behavior),
    )


def _resource(**fields: Any) -> dict[str, Any]:
    return {"type": "Resource", "resource": {"name": "cpu", **fields}}


def _target(metric: CpuMetric) -> dict[str, Any]:
    if metric.average_utilization is not None:
        return {"type": "Utilization", "averageUtilization": metric.average_utilization}
    return {"type": "AverageValue", "averageValue": quantity("cpu", metric.average_value or 0)}


def _current(manifest: Manifest, autoscaler: HorizontalPodAutoscaler) -> list[dict[str, Any]]:
    """The first metric, once it was measured. The others are left out."""
    if autoscaler.current is None:
        return []
    if manifest.metrics[0].average_utilization is not None:
        return [_resource(current={"averageUtilization": autoscaler.current})]
    return [_resource(current={"averageValue": quantity("cpu", autoscaler.current)})]


def _behavior(behavior: ScalingBehavior) -> dict[str, Any]:
    return {"scaleUp": _rules(behavior.up), "scaleDown": _rules(behavior.down)}


def _rules(rules: ScalingRules) -> dict[str, Any]:
    policies = [{"type": p.type, "value": p.value, "periodSeconds": p.period_seconds} for p in rules.policies]
    return given(
        stabilizationWindowSeconds=rules.stabilization_window_seconds,
        selectPolicy=rules.select_policy,
        policies=policies,
    )
