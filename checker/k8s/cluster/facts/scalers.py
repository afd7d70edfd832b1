"""Reads the scalers of workloads: HorizontalPodAutoscalers, and ScaledObjects of KEDA.

Source: https://keda.sh/docs/latest/reference/scaledobject-spec/
"""

from collections.abc import Collection, Iterator
from typing import Any

import attrs

from clusterproof.checker.k8s.cluster.facts.open_counts import is_scale_in_paused
from clusterproof.checker.request.request import is_number
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.autoscalers import HorizontalPodAutoscaler
from clusterproof.models.kubernetes.api.refs import qualified
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.decisions.admission.pod_creation import with_defaults
from clusterproof.models.kubernetes.decisions.admission.surroundings import Surroundings
from clusterproof.models.kubernetes.decisions.autoscaler import calculate_pod_requests
from clusterproof.models.kubernetes.explain.catalogue.target import Scaler
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.limits import MAX_REPLICAS, too_many_replicas
from clusterproof.models.kubernetes.setup.constants.autoscalers import target_of
from clusterproof.models.kubernetes.setup.workloads import (
    Workload,
    full_name,
    replicas_of,
    template_of,
    with_each_workload,
    workloads_of,
)

MAX_PODS = 100
"""The maxReplicaCount of a ScaledObject that names none."""
_PAUSED_AT = "autoscaling.keda.sh/paused-replicas"
_NOT_SCALABLE = ("DaemonSet", "Pod")
"""These kinds have no scale subresource. The API server accepts a scaler that names one, and it has no effect."""


def idle_autoscalers(manifests: api.Manifests) -> Iterator[tuple[HorizontalPodAutoscaler, Workload]]:
    """Autoscalers that need the CPU requests of pods that get none, and have no other metric."""
    around = Surroundings([manifests])
    workloads = {full_name(each): each for each in workloads_of(manifests)}
    for autoscaler in manifests.autoscalers:
        workload = workloads.get("/".join(target_of(autoscaler)))
        needs_requests = any(metric.average_utilization is not None for metric in autoscaler.metrics)
        if workload is None or not needs_requests or autoscaler.other_metrics:
            continue
        admitted = with_defaults(template_of(workload).spec, workload.metadata.namespace, around)
        if calculate_pod_requests(admitted) is None:
            yield autoscaler, workload


def vertical_autoscalers(manifests: api.Manifests) -> list[WrittenObject]:
    """Those that change requests. YAML reads the mode Off as false if it has no quotes."""
    found = (each for each in manifests.written if each.kind == "VerticalPodAutoscaler")
    return [each for each in found if each.value("spec.updatePolicy.updateMode") not in ("Off", False)]


def scalers(manifests: api.Manifests) -> dict[str, Scaler]:
    """The scaler of each scaled workload, by the full name of the workload."""
    found, written = {}, written_replicas(manifests)
    idle = {id(autoscaler) for autoscaler, _ in idle_autoscalers(manifests)}
    for each in manifests.autoscalers:
        shrinks = id(each) not in idle and (each.behavior is None or each.behavior.down.select_policy != "Disabled")
        target = f"{each.target_kind}/{qualified(each.metadata.namespace, each.target_name)}"
        found[target] = attrs.evolve(_scaler_of(each), max_replicas=each.max_replicas if shrinks else each.min_replicas)
    found |= {name: _scaler_of_keda(each) for name, each in scaled_objects(manifests).items()}
    sizes = {f"{kind}/{qualified(space, name)}": size for (kind, space, name), size in manifests.status.sizes.items()}
    return {
        name: attrs.evolve(each, size=sizes.get(name, 0), reset_to=written.get(name))
        for name, each in found.items()
        if name.partition("/")[0] not in _NOT_SCALABLE
    }


def scaled_objects(manifests: api.Manifests) -> dict[str, WrittenObject]:
    """The ScaledObjects of KEDA, by the full name of their workload."""
    found = {}
    for each in manifests.written:
        if each.kind == "ScaledObject" and isinstance(name := each.value("spec.scaleTargetRef.name"), str):
            kind = each.value("spec.scaleTargetRef.kind") or "Deployment"
            found[f"{kind}/{qualified(each.metadata.namespace, name)}"] = each
    return found


def scaled_to_zero(manifests: api.Manifests) -> set[str]:
    """The workloads that their scaler may leave without any pod."""
    objects = scaled_objects(manifests).items()
    by_keda = {
        name for name, e in objects if not _scaler_of_keda(e).min_replicas or e.value("spec.idleReplicaCount") == 0
    }
    return by_keda | autoscaled_to_zero(manifests)


def autoscaled_to_zero(manifests: api.Manifests) -> set[str]:
    """The targets of HorizontalPodAutoscalers with `minReplicas: 0`."""
    return {"/".join(target_of(each)) for each in manifests.autoscalers if not each.min_replicas}


def with_first_pods(manifests: api.Manifests) -> api.Manifests:
    """Give a pod to each workload that its autoscaler may have scaled to zero, because the next demand does that.

    Only the condition ScaledToZero tells it from one that was stopped by hand, and manifests do not have that.
    """
    idle = autoscaled_to_zero(manifests)

    def sized(workload: Any) -> Any:
        is_idle = full_name(workload) in idle and replicas_of(workload) == 0
        return attrs.evolve(workload, replicas=1) if is_idle else workload

    return with_each_workload(manifests, sized) if idle else manifests


def _scaler_of_keda(written: WrittenObject) -> Scaler:
    least, most = written.value("spec.minReplicaCount"), written.value("spec.maxReplicaCount")
    paused = written.metadata.annotations.get(_PAUSED_AT, "")
    if is_number(paused):
        least = most = int(paused)
    return Scaler(
        api_version=written.api_version,
        kind=written.kind,
        name=written.metadata.name,
        field="minReplicaCount",
        min_replicas=least if isinstance(least, int) else 0,
        max_replicas=most if isinstance(most, int) else MAX_PODS,
        may_grow=most not in (0, 1) and not paused,
        keeps_pods=is_scale_in_paused(written),
    )


def with_minimum_of_keda(manifests: api.Manifests, group: Collection[str] = ()) -> api.Manifests:
    """Add the pods that ScaledObjects guarantee. The model has a controller only for HorizontalPodAutoscalers.

    group: the only objects that are checked, if not all. Raises ManifestError if one of them gets too many pods.
    """
    found = {name: each for name, each in scalers(manifests).items() if each.kind == "ScaledObject"}

    def sized(workload: Any) -> Any:
        scaler = found.get(full_name(workload))
        if scaler is None or scaler.min_replicas <= workload.replicas:
            return workload
        if scaler.min_replicas > MAX_REPLICAS and (not group or full_name(workload) in group):
            raise _too_large(scaler, workload.metadata.namespace, manifests)
        return attrs.evolve(workload, replicas=scaler.min_replicas)

    return with_each_workload(manifests, sized)


def _too_large(scaler: Scaler, namespace: str, manifests: api.Manifests) -> ManifestError:
    key = (scaler.kind, namespace, scaler.name)
    *_, written = (
        each for each in manifests.written if (each.kind, each.metadata.namespace, each.metadata.name) == key
    )
    is_paused = is_number(written.metadata.annotations.get(_PAUSED_AT, ""))
    field = f"metadata.annotations.{_PAUSED_AT}" if is_paused else f"spec.{scaler.field}"
    return too_many_replicas(written.place(field), field, scaler.min_replicas)


def written_replicas(manifests: api.Manifests) -> dict[str, int]:
    """The replicas that manifests give. Those of a dump are left out, because the autoscaler has set them."""
    stored = {each.source for each in manifests.written if each.is_stored}
    scalable: tuple[api.Deployment | api.StatefulSet, ...] = (*manifests.deployments, *manifests.stateful_sets)
    return {full_name(each): each.replicas for each in scalable if each.replicas_given and each.source not in stored}


def _scaler_of(autoscaler: HorizontalPodAutoscaler) -> Scaler:
    """The limits of a HorizontalPodAutoscaler."""
    return Scaler(
        api_version="autoscaling/v2",
        kind="HorizontalPodAutoscaler",
        name=autoscaler.metadata.name,
        field="minReplicas",
        min_replicas=autoscaler.min_replicas,
        max_replicas=autoscaler.max_replicas,
        may_grow=autoscaler.max_replicas > 1,
    )
