"""Decides whether applications can influence each other without a hard rule between them."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.inputs.clusters.workload_index import WorkloadIndex
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, template_of


def are_independent(applications: Sequence[Application]) -> bool:
    """Whether no pod prefers to be near or far from those of another application, and no address leads to two."""
    index = WorkloadIndex(each for application in applications for each in application.workloads)
    for application in applications:
        own = set(map(full_name, application.workloads))
        felt = {full_name(other) for each in application.workloads for other in _preferred_by(each, index)}
        if not own.issuperset({*felt, *(name for each in application.addresses for name in each.workloads)}):
            return False
    return True


def _preferred_by(workload: Workload, index: WorkloadIndex) -> Iterator[Workload]:
    """The workloads whose pods may affect the scheduler's scores for the pods of a workload."""
    spec = template_of(workload).spec
    for each in (*spec.preferred_pod_affinity, *spec.preferred_pod_anti_affinity):
        yield from index.matched_by(workload, each.pod_affinity_term)
    for constraint in spec.topology_spread_constraints:
        yield from index.candidates(workload.metadata.namespace, constraint.label_selector)
