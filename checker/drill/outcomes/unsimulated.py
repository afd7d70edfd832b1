"""The rows that are known without a simulation."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

import attrs

from clusterproof.checker.drill.model.outcome import Outcome, ServiceResult
from clusterproof.checker.drill.model.story import Reason, Why
from clusterproof.checker.drill.outcomes.excuses import with_excuses
from clusterproof.checker.drill.plan.addresses import Address, addresses_by_service
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.simulate.subjects import subjects_of
from clusterproof.models.kubernetes.api.traffic import Backend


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
