"""The sizes at which events strike a workload with a HorizontalPodAutoscaler.

While the demand is steady, an autoscaler keeps one size. So the workload gets that size, and no autoscaler.
Source: pkg/controller/podautoscaler/horizontal.go (reconcileAutoscaler)
"""

from __future__ import annotations

from typing import Any, NamedTuple

import attrs

from clusterproof.checker.inputs.clusters.facts.scalers import idle_autoscalers
from clusterproof.checker.inputs.targets.request import AUTOSCALED, RECOVERY, Request
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.setup.constants.autoscalers import build_autoscalers
from clusterproof.models.kubernetes.setup.workloads import full_name, replicas_of, with_each_workload, workloads_of

BY_DEMAND = "by-demand"
"""The value of the setting with which the autoscalers stay in the model."""


class Sizes(NamedTuple):
    """The numbers of pods of a workload. The fields are the values of the setting `autoscaled`."""

    min: int
    written: int
    max: int


def fixed_size(request: Request) -> str:
    """The field of `Sizes` that a request asks for; empty if the autoscalers stay. Raises UsageError."""
    size: str = request.choice(AUTOSCALED, BY_DEMAND, *Sizes._fields)
    return size if size != BY_DEMAND and request.is_on(RECOVERY) else ""


def autoscaled_sizes(manifests: api.Manifests) -> dict[str, Sizes]:
    """The sizes of each workload whose autoscaler acts. No replicas, or a second autoscaler, turn it off."""
    replicas = {full_name(each): replicas_of(each) for each in workloads_of(manifests)}
    without_metrics = {full_name(workload) for _, workload in idle_autoscalers(manifests)}
    found = {}
    for each in build_autoscalers([manifests]).values():
        name, least, most = "/".join(each.target), each.manifest.min_replicas, each.manifest.max_replicas
        if each.ambiguous or not (written := replicas[name]):
            continue
        written, behavior = min(max(written, least), most), each.manifest.behavior
        if name in without_metrics or (behavior and behavior.down.select_policy == "Disabled"):
            least = written
        if name in without_metrics or (behavior and behavior.up.select_policy == "Disabled"):
            most = written
        found[name] = Sizes(least, written, most)
    return found


def at_fixed_size(manifests: api.Manifests, size: str) -> api.Manifests:
    """The manifests without autoscalers. size: a field of `Sizes`."""
    replicas = {name: getattr(sizes, size) for name, sizes in autoscaled_sizes(manifests).items()}

    def sized(workload: Any) -> Any:
        name = full_name(workload)
        return attrs.evolve(workload, replicas=replicas[name]) if name in replicas else workload

    return attrs.evolve(with_each_workload(manifests, sized), autoscalers=())
