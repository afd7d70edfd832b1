"""Finds the workloads that a Service or a PodDisruptionBudget selects, and the Services that select none."""

from collections import defaultdict
from collections.abc import Iterable

from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import service_name
from clusterproof.checker.k8s.cluster.workload_index import WorkloadIndex
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.selectors import matches, matches_labels
from clusterproof.models.kubernetes.api.status import PodStatus
from clusterproof.models.kubernetes.manifests.pod_specs import pod_origins
from clusterproof.models.kubernetes.setup.selected_pods import Selecting, pods_selected, selects
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, workloads_of


def selected(by: Selecting, index: WorkloadIndex) -> list[Workload]:
    """The workloads of which a Service or a budget selects pods."""
    if isinstance(by, api.Service):
        selector = api.LabelSelector(match_labels=by.selector) if by.selector else None
    else:
        selector = by.selector
    return [each for each in index.candidates(by.metadata.namespace, selector) if selects(by, each)]


def services_by_workload(manifests: api.Manifests) -> defaultdict[str, list[api.Service]]:
    """The Services that select each workload, by its full name."""
    index = WorkloadIndex(workloads_of(manifests))
    found: defaultdict[str, list[api.Service]] = defaultdict(list)
    for service in manifests.services:
        for workload in selected(service, index):
            found[full_name(workload)].append(service)
    return found


def services_without_workload(manifests: api.Manifests) -> list[str]:
    """The full names of Services whose selectors no workload matches: by mistake, or its pods are made elsewhere."""
    index = WorkloadIndex(workloads_of(manifests))
    return [
        service_name(service)
        for service in manifests.services
        if service.selector and service.type != "ExternalName" and not selected(service, index)
    ]


def budgets_without_workload(manifests: api.Manifests) -> list[api.PodDisruptionBudget]:
    """The budgets whose selectors no workload matches: by mistake, or its pods are made elsewhere."""
    index = WorkloadIndex(workloads_of(manifests))
    return [each for each in manifests.pod_disruption_budgets if not selected(each, index)]


def covered_by_budgets(manifests: api.Manifests) -> dict[Ref, list[str]]:
    """For each budget, the full names of the workloads, the Jobs and the running pods that it selects."""
    index = WorkloadIndex(workloads_of(manifests))
    pods = [(each.owner, each.template.labels) for each in pod_origins(manifests)]
    pods += ((Ref("Pod", each.name, each.namespace), each.labels) for each in manifests.status.pods)
    near, found = grouped((ref.namespace, (ref, labels)) for ref, labels in pods), {}
    for budget in manifests.pod_disruption_budgets:
        own = (str(ref) for ref, labels in near.get(budget.metadata.namespace, ()) if matches(budget.selector, labels))
        found[Ref.to(budget)] = [*dict.fromkeys((*map(full_name, selected(budget, index)), *own))]
    return found


def services_of_members(manifests: api.Manifests) -> list[str]:
    """The full names of Services that lead to one pod of a StatefulSet each, where every pod has such a Service.

    Clients use another one when one does not answer, as those of Kafka do.
    """
    found: list[str] = []
    services = services_by_workload(manifests)
    for workload in manifests.stateful_sets:
        chosen = {service_name(each): pods_selected(each, workload) for each in services[full_name(workload)]}
        alone = {name: pods.index(True) for name, pods in chosen.items() if pods.count(True) == 1 < len(pods)}
        if len(set(alone.values())) == workload.replicas:
            found += alone
    return found


def services_of_peers(manifests: api.Manifests) -> list[str]:
    """The full names of headless Services that publish unready pods for peer discovery, while clients use another."""
    needed: dict[str, bool] = {}
    for services in services_by_workload(manifests).values():
        headless = [each for each in services if each.cluster_ip == "None" and each.publish_not_ready_addresses]
        for name in map(service_name, headless):
            needed[name] = needed.get(name, False) or len(headless) == len(services)
    return [name for name, is_needed in needed.items() if not is_needed]


def ready_pods(service: api.Service, pods: Iterable[PodStatus]) -> list[PodStatus]:
    """The ready endpoints of a Service."""
    near = (each for each in pods if each.namespace == service.metadata.namespace and each.is_active and each.is_ready)
    return [each for each in near if service.selector and matches_labels(service.selector, each.labels)]
