"""Copies the outcomes of one application to another one of the same shape, with references to the other's objects."""

from typing import TypeVar

import attrs

from clusterproof.checker.drill.model.outcome import Outcome
from clusterproof.checker.drill.model.story import Clause, Line, Reason
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.simulate.subjects import subjects_of
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.system import Diagnosis

Record = TypeVar("Record", Clause, Reason)


class Renaming:
    """Maps the objects of one application to those of another. What the model says about the first is dropped."""

    def __init__(self, one: Application, other: Application) -> None:
        self._refs = dict(zip(_refs_of(one), _refs_of(other), strict=True))
        self.names = {str(ours): str(theirs) for ours, theirs in self._refs.items()}
        """The other full name of each workload and subject."""

    def outcome(self, outcome: Outcome) -> Outcome:
        """The same outcome of the other Service."""
        if not (outcome.seconds or outcome.stuck):
            return outcome
        return attrs.evolve(
            outcome,
            stuck=outcome.stuck and attrs.evolve(outcome.stuck, why=self.reason(outcome.stuck.why)),
            remedy=outcome.remedy and self.reason(outcome.remedy),
            story=tuple(Line(line.seconds, tuple(map(self._record, line.clauses))) for line in outcome.story),
            fails_with=tuple(self.names.get(name, name) for name in outcome.fails_with),
        )

    def reason(self, reason: Reason) -> Reason:
        """The same reason for the other Service."""
        return attrs.evolve(self._record(reason), quoted=Diagnosis())

    def _record(self, record: Record) -> Record:
        return attrs.evolve(record, about=tuple(self._refs.get(each, each) for each in record.about))


def _refs_of(application: Application) -> list[Ref]:
    objects = (*application.workloads, *application.manifests.pod_disruption_budgets)
    return [*map(Ref.to, objects), *(each.ref for each in subjects_of(application))]


def quotes_the_model(outcome: Outcome) -> bool:
    """Whether a copy of an outcome would lack sentences of the model, which have names and places in them."""
    return outcome.stuck is not None and outcome.stuck.why.quoted != Diagnosis()
