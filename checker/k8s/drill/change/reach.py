"""Finds the applications whose cells a change can alter, so that the others need no simulation."""

from collections.abc import Collection, Iterator

import attrs

from clusterproof.checker.k8s.cluster.facts.applications import Application
from clusterproof.checker.k8s.cluster.facts.named_objects import named_by, pods_in
from clusterproof.checker.k8s.drill.run import DrillPlan
from clusterproof.checker.k8s.drill.simulate.subjects import subjects_of
from clusterproof.checker.k8s.mistakes.changes.comparison import Change
from clusterproof.groups import grouped, reachable
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.written import canonical
from clusterproof.models.kubernetes.manifests.routes import routes
from clusterproof.models.kubernetes.setup.workloads import full_name


def reached(change: Change, old: DrillPlan, new: DrillPlan, *, is_whole: bool = False) -> set[str]:
    """The names of the workloads, Services and addresses that have to be drilled in both versions.

    These are the applications whose plans differ or that have a changed object, all that certainly need these, and
    all that any of them needs. Where pods compete for capacity, a change to any application reaches every other.
    """
    before, after = (dict(_plans(each)) for each in (old, new))
    found = {name for name in before.keys() | after.keys() if before.get(name) != after.get(name)}
    found |= {*map(str, _touched(change))} & {*before, *after}
    if is_whole or (found and (old.cluster.competes_for_capacity or new.cluster.competes_for_capacity)):
        return {*before, *after}
    groups = [_names(each) for plan in (old, new) for each in plan.facts.applications]
    together = [(each, other) for group in groups for each in group for other in group[:1]]
    together += [(other, each) for each, other in together]
    needs = [edge for plan in (old, new) for edge in _needs(plan)]
    clients = grouped([*together, *((needed, client) for client, needed in needs)])
    callers = reachable(clients, *found)
    return reachable(grouped([*together, *needs]), *callers)


def within(plan: DrillPlan, names: Collection[str]) -> DrillPlan:
    """The plan for the applications that have one of these names."""
    applications = [each for each in plan.facts.applications if any(name in names for name in _names(each))]
    cluster = attrs.evolve(
        plan.cluster.with_applications(each for each in applications if each in plan.cluster.applications),
        unsimulated=[row for row in plan.cluster.unsimulated if any(n in names for n in (row.name, *row.services))],
    )
    return plan.with_facts(applications=applications, cluster=cluster)


def _names(application: Application) -> list[str]:
    return [*map(full_name, application.workloads), *(each.name for each in subjects_of(application))]


def _plans(plan: DrillPlan) -> Iterator[tuple[str, str]]:
    """For each name, everything about its application that a simulation or a fix reads, without files and lines."""
    cluster = plan.cluster
    for each in plan.facts.applications:
        names = _names(each)
        own = [
            (each.manifests, each.addresses),
            [(each.scalers.get(name), cluster.needs.get(name)) for name in names],
            [edge for edge in cluster.dependencies if edge.workload in names and edge.is_certain],
            [cut for cut in cluster.all_cuts if cut.client in names],
            [(each.quorum(workload), [*cluster.invented.of(workload)]) for workload in each.workloads],
        ]
        yield from dict.fromkeys(names, canonical(_plain(own))).items()
    for row in cluster.unsimulated:
        yield from [(row.name, "never answers")] if row.broken else []


def _plain(value: object) -> object:
    if attrs.has(type(value)):
        return None if isinstance(value, Source) else [_plain(each) for each in attrs.astuple(value, recurse=False)]  # type: ignore[arg-type]  # it has attributes
    if isinstance(value, dict):
        return {str(key): _plain(each) for key, each in value.items()}
    if isinstance(value, set | frozenset):
        return sorted(map(str, value))
    return [_plain(each) for each in value] if isinstance(value, list | tuple) else value


def _touched(change: Change) -> Iterator[Ref]:
    """The changed objects, the workloads that name one, and the Services of changed routes."""
    changed = {*change.added, *change.updated, *change.deleted, *change.replaced}
    yield from changed
    yield from (ref for ref, _, spec in pods_in(change.after) if not changed.isdisjoint(named_by(spec, ref.namespace)))
    for route in (*routes(change.before.written), *routes(change.after.written)):
        if Ref.to(route.by) in changed:
            yield Ref("Service", route.service, route.namespace)


def _needs(plan: DrillPlan) -> Iterator[tuple[str, str]]:
    """The pairs in which the first certainly needs the second. Webhooks are among the dependencies."""
    yield from ((each.workload, each.service) for each in plan.cluster.dependencies if each.is_certain)
    for address in (each for application in plan.facts.applications for each in application.addresses):
        yield from ((address.name, name) for name in (*address.services, *address.controllers))
