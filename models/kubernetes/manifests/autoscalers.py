"""HorizontalPodAutoscalers, of autoscaling/v2 and autoscaling/v1.

Source: https://kubernetes.io/docs/reference/kubernetes-api/workload-resources/horizontal-pod-autoscaler-v2/,
pkg/apis/autoscaling/v2/defaults.go and pkg/apis/autoscaling/validation/validation.go
"""

from collections.abc import Collection

from clusterproof.models.kubernetes.api import defaults
from clusterproof.models.kubernetes.api.autoscalers import (
    CpuMetric,
    HorizontalPodAutoscaler,
    ScalingBehavior,
    ScalingPolicy,
    ScalingRules,
)
from clusterproof.models.kubernetes.api.quantity import cpu_millicores
from clusterproof.models.kubernetes.decisions.autoscaler_behavior import (
    DEFAULT_SCALE_DOWN,
    DEFAULT_SCALE_UP,
    with_defaults,
)
from clusterproof.models.kubernetes.manifests.errors import quoted
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.models.kubernetes.manifests.metadata import read_metadata

MAX_POLICY_SECONDS = 1800
MAX_WINDOW_SECONDS = 3600
METRIC_FIELDS = {
    "ContainerResource": "containerResource",
    "External": "external",
    "Object": "object",
    "Pods": "pods",
    "Resource": "resource",
}
"""The field that holds each type of metric."""


def read_autoscaler(top: Fields) -> HorizontalPodAutoscaler:
    """A HorizontalPodAutoscaler with its defaults. autoscaling/v1 supports only the CPU and no behavior.

    Source: validateHorizontalPodAutoscalerSpec
    """
    metadata = read_metadata(top)
    spec = top.required_fields("spec", "write the spec with scaleTargetRef and maxReplicas")
    is_v1 = top.text("apiVersion", "") == "autoscaling/v1"
    metrics, others = _read_target_of_v1(spec) if is_v1 else _read_metrics(spec)
    behavior = None if is_v1 else _read_behavior(spec)
    target = spec.required_fields("scaleTargetRef", "write kind and name of what is scaled")
    min_replicas = spec.integer("minReplicas", defaults.AUTOSCALER["minReplicas"], minimum=0)
    if not min_replicas:
        _refuse_invalid_zero(spec, others)
    max_replicas = spec.required_integer("maxReplicas", minimum=1)
    if max_replicas < min_replicas:
        spec.fail(
            "maxReplicas", f"is {max_replicas}, below minReplicas ({min_replicas}); write at least {min_replicas}"
        )
    autoscaler = HorizontalPodAutoscaler(
        metadata=metadata,
        target_kind=target.required_text("kind", "write for example kind: Deployment"),
        target_name=target.required_text("name", "write the name of what is scaled"),
        target_api_version=target.text("apiVersion", ""),
        min_replicas=min_replicas,
        max_replicas=max_replicas,
        metrics=metrics,
        other_metrics=others,
        behavior=behavior,
        source=top.source,
    )
    target.close()
    spec.close()
    top.close()
    return autoscaler


def _refuse_invalid_zero(spec: Fields, other_metrics: Collection[str]) -> None:
    """Only a metric that does not come from the pods can bring them back. Source: validateMetrics"""
    # A dump as autoscaling/v1 has its metrics in an annotation.
    if spec.document.kubernetes_version and not {"External", "Object"}.intersection(other_metrics):
        spec.fail("minReplicas", "is 0 without a metric of type External or Object; write at least 1, or add one")
    spec.require_version("minReplicas", "is 0", "HPAScaleToZero", "at least 1")


# ---------------------------------------------------------------- metrics


def _read_target_of_v1(spec: Fields) -> tuple[tuple[CpuMetric, ...], tuple[str, ...]]:
    percentage = spec.integer("targetCPUUtilizationPercentage", defaults.CPU_UTILIZATION, minimum=1)
    return (CpuMetric(average_utilization=percentage),), ()


def _read_metrics(spec: Fields) -> tuple[tuple[CpuMetric, ...], tuple[str, ...]]:
    """The CPU metrics, and the names of the others. The default is 80 percent of the requested CPU."""
    found: list[CpuMetric] = []
    others: list[str] = []
    for metric in spec.items("metrics"):
        kind = metric.required_choice("type", METRIC_FIELDS)
        source = metric.required_fields(METRIC_FIELDS[kind], f"write what a metric of type {kind} measures")
        name = source.required_text("name", "write cpu for example") if kind == "Resource" else kind
        if kind == "Resource" and name == "cpu":
            found.append(_read_cpu(source))
            source.close()
        else:
            others.append(name if kind == "Resource" else kind)
        metric.close()
    if not found and not others:
        found.append(CpuMetric(average_utilization=defaults.CPU_UTILIZATION))
    return tuple(found), tuple(others)


def _read_cpu(source: Fields) -> CpuMetric:
    """Source: validateResourceMetricSource, validateMetricTarget"""
    target = source.required_fields("target", "write {type: Utilization, averageUtilization: 80} for example")
    target.required_choice("type", ("Utilization", "AverageValue", "Value"), "Utilization or AverageValue")
    utilization = target.integer("averageUtilization", None, minimum=1)
    text = target.scalar_text("averageValue")
    if (utilization is None) == (text is None):
        target.fail("averageUtilization", "write one of averageUtilization and averageValue, and no other")
    target.ignore("value")  # the controller looks at the other two, whatever the type says
    target.close()
    if text is None:
        return CpuMetric(average_utilization=utilization)
    try:
        value = cpu_millicores(text)
    except ValueError as error:
        target.fail("averageValue", f"{quoted(text)} {error}")
    if value <= 0:
        target.fail("averageValue", f"is {quoted(text)}; write a positive amount such as 500m")
    return CpuMetric(average_value=value)


# ---------------------------------------------------------------- behavior


def _read_behavior(spec: Fields) -> ScalingBehavior | None:
    """Source: SetDefaults_HorizontalPodAutoscalerBehavior, validateBehavior"""
    behavior = spec.fields("behavior")
    if behavior is None:
        return None
    up = _read_rules(behavior, "scaleUp", DEFAULT_SCALE_UP)
    down = _read_rules(behavior, "scaleDown", DEFAULT_SCALE_DOWN)
    behavior.close()
    return ScalingBehavior(up=up, down=down)


def _read_rules(behavior: Fields, name: str, default: ScalingRules) -> ScalingRules:
    rules = behavior.fields(name)
    if rules is None:
        return default
    if rules.has("policies") and not rules.items("policies"):
        rules.fail("policies", "is empty; write a policy, or remove it")
    read = with_defaults(
        default,
        tuple(map(_read_policy, rules.items("policies"))),
        rules.choice("selectPolicy", ("Max", "Min", "Disabled"), None),
        rules.integer("stabilizationWindowSeconds", None, minimum=0, maximum=MAX_WINDOW_SECONDS),
    )
    rules.close()
    return read


def _read_policy(policy: Fields) -> ScalingPolicy:
    kind = policy.required_choice("type", ("Pods", "Percent"), "Pods or Percent")
    value = policy.required_integer("value", minimum=1)
    period = policy.required_integer("periodSeconds", minimum=1, maximum=MAX_POLICY_SECONDS)
    policy.close()
    return ScalingPolicy(kind, value, period)
