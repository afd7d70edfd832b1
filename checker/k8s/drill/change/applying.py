"""Plans the event `change`: what each tool really applies, and in which order."""

from collections.abc import Collection, Iterable, Iterator, Sequence
from math import inf

import attrs

from clusterproof.checker.k8s.cluster.appliers import Delivery
from clusterproof.checker.k8s.cluster.facts.hooks import recreated_by
from clusterproof.checker.k8s.drill.model.outcome import ServiceResult, permanent_outage
from clusterproof.checker.k8s.drill.model.story import Reason, Why
from clusterproof.checker.k8s.drill.run import DrillPlan
from clusterproof.checker.k8s.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.k8s.events.catalogue import CHANGE
from clusterproof.checker.k8s.events.script import UPDATED_KINDS, Transition, Wave
from clusterproof.checker.k8s.mistakes.changes.comparison import Change
from clusterproof.checker.k8s.mistakes.changes.rollouts import has_new_template
from clusterproof.checker.k8s.mistakes.versions import with_objects
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.selectors import selects_a_leader
from clusterproof.models.kubernetes.decisions.service_ports import Target, targets
from clusterproof.models.kubernetes.manifests.backends import address_of
from clusterproof.models.kubernetes.manifests.resources import ref_to
from clusterproof.models.kubernetes.manifests.routes import routes
from clusterproof.models.kubernetes.setup.selected_pods import selects
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, template_of, workloads_of


def held_back(change: Change, refused: Collection[Ref]) -> set[Ref]:
    """The objects that stay as they are, because their own update or another one of their unit is refused.

    kubectl goes on. Helm goes on, but deletes nothing. Argo CD finishes the wave. Flux tries a dry run first.
    """
    found = {*refused}
    for failed in (change.new.objects[ref] for ref in refused):
        for ref in (*change.added, *change.updated, *change.deleted):
            other, is_deleted = _delivery(change, ref), ref in change.deleted
            if _unit(other) == _unit(failed) and (
                failed.tool == "flux"
                or (failed.tool in ("helm", "flux-helm") and is_deleted)
                or (failed.tool == "argocd" and _wave(change, ref) > failed.wave)
            ):
                found.add(ref)
    return found


def manifests_to_play(change: Change, held: Collection[Ref]) -> api.Manifests:
    """The objects after the change, and the deleted workloads that others replace behind a Service."""
    manifests = with_objects(change.after, change.before, held)
    staying, gone = [*workloads_of(manifests)], {*change.deleted} - {*held}
    replaced = {
        Ref.to(old)
        for old in workloads_of(change.before)
        if Ref.to(old) in gone and Ref.to(old).kind in UPDATED_KINDS
        for service in manifests.services
        if selects(service, old) and any(selects(service, each) for each in staying)
    }
    manifests = with_objects(manifests, change.before, {*replaced, *_switched_later(change, staying)})
    old = {Ref.to(each): each for each in change.before.services}
    services = tuple(_without_new_ports(each, old.get(Ref.to(each), each)) for each in manifests.services)
    return manifests if services == manifests.services else attrs.evolve(manifests, services=services)


def _without_new_ports(new: api.Service, old: api.Service) -> api.Service:
    """A Service with the ports that clients use already. That a new port needs the new pods is no outage."""
    numbers, names = {(each.port, each.protocol) for each in old.ports}, {each.name for each in old.ports}
    used = tuple(each for each in new.ports if (each.port, each.protocol) in numbers or each.name in names)
    return attrs.evolve(new, ports=used or new.ports)


def _switched_later(change: Change, workloads: Sequence[Workload]) -> Iterator[Ref]:
    """The Services that change in a later wave than their workloads, and that serve the new pods until then."""
    for old in (each for each in change.before.services if Ref.to(each) in change.updated):
        behind = [each for each in workloads if Ref.to(each) in change.new.objects and selects(old, each)]
        is_later = behind and all(_wave(change, Ref.to(each)) < _wave(change, Ref.to(old)) for each in behind)
        if is_later and not any(Target.ABSENT in targets(old, template_of(each).spec, ()) for each in behind):
            yield Ref.to(old)


def with_transition(plan: DrillPlan, old: DrillPlan, change: Change, held: Collection[Ref]) -> DrilledCluster:
    """The cluster of the plan for `manifests_to_play`, made to begin with the old version."""
    workloads = {Ref.to(each): each for each in plan.cluster.site.workloads if Ref.to(each).kind in UPDATED_KINDS}
    running = {full_name(each): each for each in workloads_of(old.cluster.manifests)}
    touched = [ref for ref in workloads if ref in (*change.added, *change.replaced) or change.changes(ref, "spec")]
    applied = [ref for ref in touched if ref not in held and not change.new.objects[ref].written.made_by]
    recreated = [ref for ref in applied if ref in change.replaced or recreated_by(workloads[ref])]
    deleted = [ref for ref in workloads if ref in change.deleted and ref not in held]
    transition = Transition(
        running={str(ref): running[str(ref)] for ref in applied if str(ref) in running},
        restarted=frozenset(str(ref) for ref in applied if has_new_template(change, ref)),
        config_maps=old.cluster.manifests.config_maps,
        waves=tuple(_waves(change, applied, [*deleted, *(ref for ref in recreated if str(ref) in running)])),
    )
    return attrs.evolve(plan.cluster, transition=transition)


def _waves(change: Change, applied: Sequence[Ref], deleted: Sequence[Ref]) -> Iterator[Wave]:
    """The first waves of all units happen together, then their second ones, and so on."""
    places = {ref: (_unit(_delivery(change, ref)), _wave(change, ref)) for ref in (*applied, *deleted)}
    distinct = {*places.values()}
    turn = {ref: sum(u == unit and w < wave for u, w in distinct) for ref, (unit, wave) in places.items()}
    for number in sorted({*turn.values()}):
        units = {places[ref][0] for ref in places if turn[ref] == number}
        yield Wave(
            deleted=tuple(str(ref) for ref in deleted if turn[ref] == number),
            applied=tuple(str(ref) for ref in applied if turn[ref] == number),
            waits_for=tuple(str(ref) for ref in applied if turn[ref] < number and places[ref][0] in units),
        )


def _delivery(change: Change, ref: Ref) -> Delivery:
    return change.new.objects.get(ref) or change.old.objects[ref]


def _unit(delivery: Delivery) -> Ref:
    """The object of Flux or Argo CD that applies an object. All others are assumed to be applied together."""
    return ref_to(delivery.deployer)


def _wave(change: Change, ref: Ref) -> float:
    delivery = _delivery(change, ref)
    return inf if ref in change.deleted and delivery.is_pruned_last else delivery.wave


def dead_services(change: Change, played: api.Manifests, answered: Iterable[ServiceResult]) -> list[ServiceResult]:
    """The Services that answered before a change, and select no pod after it, although their application stays.

    It stays if one of its workloads does, if its namespace gets a new one, or if a route still leads to the Service.
    """
    services, workloads = {str(Ref.to(each)): each for each in played.services}, [*workloads_of(played)]
    staying, found = {*map(full_name, workloads)}, []
    routed = {Ref("Service", each.service, each.namespace) for each in routes(played.written) if each.gets_requests}
    for row in (row for row in answered if row.name in services and not change.uncompared):
        service = services[row.name]
        new = [ref for ref in change.added if ref.namespace == service.metadata.namespace]
        is_wanted = not staying.isdisjoint(row.workloads) or any(ref.kind in UPDATED_KINDS for ref in new)
        is_wanted |= Ref.to(service) in routed and any(Ref.named(each) in change.deleted for each in row.workloads)
        is_selecting = service.selector and service.type != "ExternalName" and not selects_a_leader(service.selector)
        may_be_made = any(map(change.new.may_make_objects, new)) or any(
            key[1] == service.metadata.namespace for key in played.made
        )
        if is_selecting and is_wanted and not may_be_made and not any(selects(service, each) for each in workloads):
            found.append(_dead(row))
    return found


def dead_addresses(
    played: api.Manifests, missing: Collection[str], answered: Iterable[ServiceResult]
) -> Iterator[ServiceResult]:
    """The addresses that answered before a change, and whose routes all lead to some missing or dead Services."""
    used = (each for each in routes(played.written) if each.gets_requests)
    backends = grouped((address_of(each), str(Ref("Service", each.service, each.namespace))) for each in used)
    for row in (row for row in answered if row.is_address and row.name in backends):
        if all(each in missing for each in backends[row.name]):
            yield attrs.evolve(_dead(row), services=tuple(dict.fromkeys(backends[row.name])))


def _dead(row: ServiceResult) -> ServiceResult:
    outcomes = {CHANGE.name: permanent_outage(Reason(Why.REPAIR_RELEASE))}
    return ServiceResult(name=row.name, workloads=row.workloads, pods=0, outcomes=outcomes, services=row.services)
