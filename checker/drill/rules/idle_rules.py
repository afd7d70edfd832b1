"""Rules that have no effect: those that should keep pods apart and select none, and autoscalers that cannot scale."""

from __future__ import annotations

from collections.abc import Iterator

from clusterproof.checker.inputs.clusters.workload_index import WorkloadIndex, placed_pod
from clusterproof.checker.inputs.clusters.workloads import Workload, full_name, replicas_of, template_of, workloads_of
from clusterproof.models.kubernetes import api as objects
from clusterproof.models.kubernetes.api.autoscalers import HorizontalPodAutoscaler
from clusterproof.models.kubernetes.decisions.autoscaler import calculate_pod_requests
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import constraint_selector
from clusterproof.models.kubernetes.decisions.selectors import matches
from clusterproof.models.kubernetes.setup.constants.autoscalers import target_of


def idle_rules(manifests: objects.Manifests) -> Iterator[tuple[Workload, str]]:
    """The workloads with several pods whose anti-affinity or spread selects no pod, each with the field's name."""
    index = WorkloadIndex(workloads_of(manifests))
    for workload in index.workloads:
        if (replicas_of(workload) or 0) < 2:
            continue
        pod = placed_pod(workload)
        spec = pod.spec
        preferred = (each.pod_affinity_term for each in spec.preferred_pod_anti_affinity)
        terms = (*spec.required_pod_anti_affinity, *preferred)
        if any(not index.matched_by(workload, term) for term in terms):
            yield workload, "podAntiAffinity"
        selectors = (constraint_selector(each, pod.labels) for each in spec.topology_spread_constraints)
        if any(not matches(selector, pod.labels) for selector in selectors):
            yield workload, "topologySpreadConstraints"


def idle_autoscalers(manifests: objects.Manifests) -> Iterator[tuple[HorizontalPodAutoscaler, Workload]]:
    """Autoscalers that need the CPU requests of a workload that has none, and have no other metric."""
    workloads = {full_name(each): each for each in workloads_of(manifests)}
    for autoscaler in manifests.autoscalers:
        workload = workloads.get("/".join(target_of(autoscaler)))
        needs_requests = any(metric.average_utilization is not None for metric in autoscaler.metrics)
        if workload is None or not needs_requests or autoscaler.other_metrics:
            continue
        if calculate_pod_requests(template_of(workload).spec) is None:
            yield autoscaler, workload
