"""Copies the results of one application to another one of the same shape, with references to the other's objects."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TypeVar

import attrs

from clusterproof.checker.drill.model.outcome import Outcome, ServiceResult
from clusterproof.checker.drill.model.proposals import Effect
from clusterproof.checker.drill.model.story import Clause, Reason
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.simulate.subjects import subjects_of
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.setup.workloads import full_name
from clusterproof.system import Diagnosis

Record = TypeVar("Record", Clause, Reason)


class Renaming:
    """Maps the objects of one application to those of another. What the model says about the first is dropped."""

    def __init__(self, one: Application, other: Application) -> None:
        self._refs = dict(zip(_refs_of(one), _refs_of(other), strict=True))
        self.names = {str(ours): str(theirs) for ours, theirs in self._refs.items()}
        """The other full name of each workload and subject."""

    def effect(self, effect: Effect) -> Effect:
        """The same effect on the other Service."""
        before, after = map(self.outcome, (effect.before, effect.after))
        return attrs.evolve(effect, service=self.names[effect.service], before=before, after=after)

    def rows(self, rows: Sequence[ServiceResult]) -> tuple[ServiceResult, ...]:
        """The rows of the other application."""
        return tuple(
            attrs.evolve(
                row,
                name=self.names[row.name],
                workloads=self._renamed(row.workloads),
                services=self._renamed(row.services),
                outcomes={event: self.outcome(outcome) for event, outcome in row.outcomes.items()},
                broken=row.broken and self._reason(row.broken),
                lacks=row.lacks and self._reason(row.lacks),
            )
            for row in rows
        )

    def outcome(self, outcome: Outcome) -> Outcome:
        """The same outcome of the other Service."""
        return attrs.evolve(
            outcome,
            stuck=outcome.stuck and attrs.evolve(outcome.stuck, why=self._reason(outcome.stuck.why)),
            remedy=outcome.remedy and self._reason(outcome.remedy),
            story=tuple(attrs.evolve(line, clauses=tuple(map(self._record, line.clauses))) for line in outcome.story),
            fails_with=self._renamed(outcome.fails_with),
        )

    def _renamed(self, names: Sequence[str]) -> tuple[str, ...]:
        return tuple(self.names.get(name, name) for name in names)

    def _reason(self, reason: Reason) -> Reason:
        return attrs.evolve(self._record(reason), quoted=Diagnosis())

    def _record(self, record: Record) -> Record:
        return attrs.evolve(record, about=tuple(self._refs.get(each, each) for each in record.about))


def _refs_of(application: Application) -> list[Ref]:
    workloads = (Ref.named(full_name(each)) for each in application.workloads)
    budgets = map(Ref.to, application.manifests.pod_disruption_budgets)
    return [*workloads, *budgets, *(each.ref for each in subjects_of(application))]


def is_copied_whole(row: ServiceResult) -> bool:
    """Whether a row quotes nothing of the model, whose sentences have names and places in them."""
    reasons = (why for each in row.outcomes.values() for why in (each.remedy, each.stuck and each.stuck.why))
    return not any(why and why.quoted != Diagnosis() for why in (row.broken, row.lacks, *reasons))
