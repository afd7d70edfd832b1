"""Rules on Services that never answer."""

from collections.abc import Iterator

from clusterproof.checker.inputs.clusters.facts.dependencies.dependency import service_name
from clusterproof.checker.inputs.clusters.selecting import ready_pods, services_by_workload, services_without_workload
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.selectors import REVISION_LABELS, matches_labels, selects_a_leader
from clusterproof.models.kubernetes.setup.constants.documents import name_of
from clusterproof.models.kubernetes.setup.workloads import (
    Workload,
    full_name,
    kind_of,
    template_of,
    workloads_of,
)


def wrong_selectors(manifests: api.Manifests) -> Iterator[tuple[api.Service, Workload]]:
    """The Services that select no workload by mistake, each with the workload of the same name.

    It counts as a mistake if that workload has no Service, or has another value for a label of the selector. Other
    Services without a workload may lead to pods that something else makes, and an operator may set more
    labels than are known. The hash of a template is unknown, too.
    """
    idle, services = set(services_without_workload(manifests)), services_by_workload(manifests)
    workloads = {
        name_of(workload): workload
        for workload in workloads_of(manifests)
        if (kind_of(workload), workload.metadata.namespace, workload.metadata.name) not in manifests.made
    }
    for service in manifests.services:
        workload = workloads.get(name_of(service))
        if workload is None or service_name(service) not in idle or selects_a_leader(service.selector or ()):
            continue
        labels, wanted = template_of(workload).labels, service.selector or {}
        if matches_labels(wanted, labels):  # a StatefulSet without replicas has no pod to select
            continue
        if REVISION_LABELS.get(kind_of(workload)) in wanted or ready_pods(service, manifests.status.pods):
            continue
        if not services[full_name(workload)] or any(labels.get(key, value) != value for key, value in wanted.items()):
            yield service, workload
