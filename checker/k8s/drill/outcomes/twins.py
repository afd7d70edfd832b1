"""Finds the applications that have exactly the outcomes of another one, and copies these instead of simulating them.

On nodes without a size, a worst placement puts equal applications on the same nodes, where they take the same steps at
the same time. If nothing else refers to one, its absence changes nothing: a drain still waits for its twin.
"""

from collections.abc import Iterator, Mapping

import attrs

from clusterproof.checker.k8s.cluster.facts.applications import Application
from clusterproof.checker.k8s.cluster.workload_index import WorkloadIndex
from clusterproof.checker.k8s.drill.model.outcome import Grade, Outcome
from clusterproof.checker.k8s.drill.model.story import Clause, Line, Reason
from clusterproof.checker.k8s.drill.outcomes.merging import PlacementResult
from clusterproof.checker.k8s.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.k8s.drill.simulate.subjects import subjects_of
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.setup.workloads import full_name, template_of
from clusterproof.system import Diagnosis


def twins_in(cluster: DrilledCluster) -> dict[Application, Application]:
    """For each such application, the first one of its shape."""
    first, found = dict[object, Application](), {}
    for each in independent_applications(cluster):
        found[each] = first.setdefault(cluster.shape(each, has_sizes=False), each)
    return {each: like for each, like in found.items() if like is not each}


def independent_applications(cluster: DrilledCluster) -> Iterator[Application]:
    """The applications that share nothing with others but the nodes."""
    has_others = cluster.rest != Manifests(limit_ranges=cluster.rest.limit_ranges)  # quotas, or pods without a row
    if len(cluster.applications) < 2 or cluster.is_coupled or has_others or cluster.transition:
        return
    related = {*_related(cluster)}
    for each in cluster.applications:
        names = [*map(full_name, each.workloads), *(subject.name for subject in subjects_of(each))]
        competes = each.manifests.persistent_volumes or any(map(cluster.present.is_failing, names))
        if related.isdisjoint(names) and not competes:
            yield each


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


def with_twins(found: PlacementResult, twins: Mapping[Application, Application]) -> PlacementResult | None:
    """Add the facts of twins to those of the others; None if a copy would lack an explanation."""
    facts = grouped((key[0], (key, outcome)) for key, outcome in found.outcomes.items())
    for twin, like in twins.items():
        renaming = Renaming(like, twin)
        for key, outcome in (each for name in renaming.names for each in facts.get(name, ())):
            if key[0] in found.defects or (outcome.stuck and outcome.stuck.why.quoted != Diagnosis()):
                return None  # the sentences of the model have names and places in them
            copy = renaming.names[key[0]], *key[1:]
            found.outcomes[copy] = renaming.outcome(outcome)
            for outages in (found.unavoidable, found.at_once):
                outages.update(
                    (copy, grade) for grade in (Grade.DOWN, Grade.NEVER, Grade.UNFINISHED) if (key, grade) in outages
                )
    return found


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

    def _record[Record: (Clause, Reason)](self, record: Record) -> Record:
        return attrs.evolve(record, about=tuple(self._refs.get(each, each) for each in record.about))


def _refs_of(application: Application) -> list[Ref]:
    objects = (*application.workloads, *application.manifests.pod_disruption_budgets)
    return [*map(Ref.to, objects), *(each.ref for each in subjects_of(application))]
