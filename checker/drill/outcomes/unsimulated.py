"""The rows that are known without a simulation: they have too many pods, or select none because of a wrong label."""

from collections.abc import Iterable, Iterator, Sequence

import attrs

from clusterproof.checker.drill.model.outcome import Outcome, ServiceResult, permanent_outage
from clusterproof.checker.drill.model.story import ACT, Reason, Why
from clusterproof.checker.drill.outcomes.excuses import with_excuses
from clusterproof.checker.drill.simulate.subjects import subjects_of
from clusterproof.checker.inputs.clusters.facts.applications import Address, Application, addresses_by_service
from clusterproof.checker.inputs.clusters.facts.dependencies.dependency import service_name
from clusterproof.checker.inputs.clusters.selecting import ready_pods, services_by_workload, services_without_workload
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.selectors import REVISION_LABELS, matches_labels, selects_a_leader
from clusterproof.models.kubernetes.api.traffic import Backend
from clusterproof.models.kubernetes.setup.constants.documents import name_of
from clusterproof.models.kubernetes.setup.workloads import (
    Workload,
    full_name,
    kind_of,
    replicas_of,
    selector_of,
    template_of,
    workloads_of,
)


def too_large(application: Application, events: Iterable[str]) -> list[ServiceResult]:
    """The rows of an application that has too many pods."""
    outcomes = dict.fromkeys(events, Outcome(unknown=Reason(Why.TOO_LARGE)))
    return [each.row(outcomes) for each in subjects_of(application)]


def with_dead_ends(
    dead: Sequence[ServiceResult], backends: Iterable[Backend], working: Iterable[Address]
) -> list[ServiceResult]:
    """The rows of Services that select no pod, and of the addresses that lead only to these."""
    taken = {each.name for each in working}
    found = addresses_by_service((e for e in backends if e.address not in taken), {r.name: r.workloads for r in dead})
    addresses = (attrs.evolve(r, name=a.name, services=a.services) for r in dead for a in found.get(r.name, ()))
    return [*map(with_excuses, (*dead, *addresses))]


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


def never_answering(manifests: api.Manifests, events: Iterable[str]) -> list[ServiceResult]:
    """The rows of Services with a wrong selector, which are down in every event."""
    outcomes, found = dict.fromkeys(events, permanent_outage(ACT)), []
    for service, workload in wrong_selectors(manifests):
        name, behind = service_name(service), (full_name(workload),)
        labels = service.selector, selector_of(workload).match_labels
        why = Reason(Why.WRONG_SELECTOR, (Ref.to(service), Ref.to(workload)), data=labels, source=service.source)
        found.append(
            ServiceResult(name=name, workloads=behind, pods=replicas_of(workload), outcomes=outcomes, broken=why)
        )
    return found
