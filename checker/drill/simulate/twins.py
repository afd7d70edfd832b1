"""Finds the applications that need no simulation of their own, because another one has exactly their outcomes.

On nodes without a size, a worst placement puts equal applications on the same nodes, where they take the same steps at
the same time. If nothing else refers to one, its absence changes nothing: a drain still waits for its twin.
"""

from collections.abc import Iterator

from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.drill.simulate.subjects import subjects_of
from clusterproof.checker.inputs.clusters.workload_index import WorkloadIndex
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.setup.workloads import full_name, template_of


def twins_in(cluster: DrilledCluster) -> dict[Application, Application]:
    """For each such application, the first one of its shape."""
    has_others = cluster.rest != Manifests(limit_ranges=cluster.rest.limit_ranges)  # quotas, or pods without a row
    if len(cluster.applications) < 2 or cluster.is_coupled or has_others or cluster.transition:
        return {}
    related, first, found = {*_related(cluster)}, dict[object, Application](), {}
    for each in cluster.applications:
        names = [*map(full_name, each.workloads), *(subject.name for subject in subjects_of(each))]
        competes = each.manifests.persistent_volumes or any(map(cluster.present.is_failing, names))
        if related.isdisjoint(names) and not competes:
            found[each] = first.setdefault(cluster.shape(each, has_sizes=False), each)
    return {each: like for each, like in found.items() if like is not each}


def _related(cluster: DrilledCluster) -> Iterator[str]:
    """The workloads and subjects that need something, that others need, or that attract or repel other pods."""
    yield from (name for caller, calls in cluster.calls.of.items() for name in (caller, *calls))
    yield from (name for client, needs in cluster.needs.items() for need in needs for name in (client, need.target))
    yield from (cut.client for cut in cluster.all_cuts)
    index = WorkloadIndex(each for application in cluster.applications for each in application.workloads)
    for application in cluster.applications:
        own = {*map(full_name, application.workloads)}
        felt = {name for each in application.addresses for name in each.workloads}
        for workload in application.workloads:
            spec, namespace = template_of(workload).spec, workload.metadata.namespace
            for term in (*spec.preferred_pod_affinity, *spec.preferred_pod_anti_affinity):
                felt.update(map(full_name, index.matched_by(workload, term.pod_affinity_term)))
            for constraint in spec.topology_spread_constraints:
                felt.update(map(full_name, index.candidates(namespace, constraint.label_selector)))
        yield from () if felt <= own else felt | own
