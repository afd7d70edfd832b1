"""The assumptions of a check about HorizontalPodAutoscalers and the CPU demand."""

from __future__ import annotations

from collections.abc import Sequence

from clusterproof.assumption_kinds import SpecificAssumption
from clusterproof.models.kubernetes.api import Manifests, PodSpec
from clusterproof.models.kubernetes.decisions.autoscaler import calculate_pod_requests
from clusterproof.models.kubernetes.setup.constants.autoscalers import target_of
from clusterproof.models.kubernetes.setup.constants.documents import name_of
from clusterproof.models.kubernetes.state.autoscaler_scope import AutoscalerScope
from clusterproof.models.kubernetes.state.names import AutoscalerId, DeploymentId, ReplicaSetId, StatefulSetId
from clusterproof.models.kubernetes.state.scope import ClusterScope


def autoscaler_assumptions(scope: ClusterScope, applied: Sequence[Manifests]) -> list[str]:
    """One line for each assumption about an autoscaler in these manifests."""
    lines: list[str] = []
    if scope.autoscalers:
        lines.append("the ready pods of a workload share its CPU load equally, and metrics have no delay")
    for a, autoscaler in scope.autoscalers.items():
        lines += map(SpecificAssumption, _assumptions_of(scope, a, autoscaler))
    manifests = {AutoscalerId(name_of(each)): each for m in applied for each in m.autoscalers}
    for a, manifest in manifests.items():
        if a not in scope.autoscalers:
            target = "/".join(target_of(manifest))
            who = f"HorizontalPodAutoscaler/{a} ({manifest.source})"
            lines.append(SpecificAssumption(f"{who}: scales nothing, because {target} does not exist"))
    return lines


def _assumptions_of(scope: ClusterScope, a: AutoscalerId, autoscaler: AutoscalerScope) -> list[str]:
    manifest, target = autoscaler.manifest, "/".join(autoscaler.target)
    who = f"HorizontalPodAutoscaler/{a} ({manifest.source})"
    if autoscaler.ambiguous:
        return [f"{who}: scales nothing, because another autoscaler also scales {target}"]
    lines = [f"{who}: its metric {name} is ignored" for name in manifest.other_metrics]
    asks = any(metric.average_utilization is not None for metric in manifest.metrics)
    if asks and calculate_pod_requests(_spec(scope, autoscaler)) is None:
        lines.append(f"{who}: cannot scale by CPU utilization, because a container of {target} requests no CPU")
    levels = ", ".join(f"{level}m" for level in autoscaler.demands)
    later = f", and may become {levels}" if levels else " all the time"
    if manifest.metrics and (autoscaler.demand or levels):
        lines.append(f"{who}: the CPU demand of {target} is {autoscaler.demand}m{later}")
    if autoscaler.long_periods:
        lines.append(f"{who}: the period of a scaling policy ends after its last change")
    return lines


def _spec(scope: ClusterScope, autoscaler: AutoscalerScope) -> PodSpec:
    kind, name = autoscaler.target
    if kind == "Deployment":
        return scope.deployments[DeploymentId(name)][0].template.spec
    if kind == "StatefulSet":
        return scope.stateful_sets[StatefulSetId(name)].manifests[0].template.spec
    return scope.replica_sets[ReplicaSetId(name)].template.spec
