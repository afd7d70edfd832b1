"""The rows that are known without a simulation: they have too many pods, or select none because of a wrong label."""

from collections.abc import Iterable, Sequence

import attrs

from clusterproof.checker.k8s.cluster.facts.applications import Address, Application, addresses_by_service
from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import service_name
from clusterproof.checker.k8s.drill.model.outcome import Outcome, ServiceResult, permanent_outage
from clusterproof.checker.k8s.drill.model.story import ACT, Reason, Why
from clusterproof.checker.k8s.drill.outcomes.excuses import with_excuses
from clusterproof.checker.k8s.drill.simulate.subjects import subjects_of
from clusterproof.checker.k8s.mistakes.rules.services import wrong_selectors
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.traffic import Backend
from clusterproof.models.kubernetes.setup.workloads import (
    full_name,
    replicas_of,
    selector_of,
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


def never_answering(manifests: api.Manifests, events: Iterable[str], version: str) -> list[ServiceResult]:
    """The rows of Services with a wrong selector, which are down in every event."""
    outcomes, found = dict.fromkeys(events, permanent_outage(ACT)), []
    for service, workload in wrong_selectors(manifests, version):
        name, behind = service_name(service), (full_name(workload),)
        labels = service.selector, selector_of(workload).match_labels
        why = Reason(Why.WRONG_SELECTOR, (Ref.to(service), Ref.to(workload)), data=labels, source=service.source)
        found.append(
            ServiceResult(name=name, workloads=behind, pods=replicas_of(workload), outcomes=outcomes, broken=why)
        )
    return found
