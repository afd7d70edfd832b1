"""Divides manifests into applications: workloads with a common Service or budget, or with pods that interact."""

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any

import attrs
from attrs import Factory

from clusterproof.checker.k8s.cluster.facts.argo_rollouts import ROLLOUTS
from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import service_name
from clusterproof.checker.k8s.cluster.facts.leaders import failover_seconds
from clusterproof.checker.k8s.cluster.facts.open_counts import open_counts
from clusterproof.checker.k8s.cluster.facts.ports import with_undeclared_ports, without_idle_side_ports
from clusterproof.checker.k8s.cluster.facts.quorums import Quorum, group_of, quorum_of, shared_quorum
from clusterproof.checker.k8s.cluster.facts.related_objects import RelatedObjects
from clusterproof.checker.k8s.cluster.facts.scalers import scalers
from clusterproof.checker.k8s.cluster.facts.storage import claims_of
from clusterproof.checker.k8s.cluster.programs import is_load_generator, without_probes_of_sidecars
from clusterproof.checker.k8s.cluster.selecting import (
    selected,
    services_by_workload,
    services_of_members,
    services_of_peers,
)
from clusterproof.checker.k8s.cluster.workload_index import WorkloadIndex
from clusterproof.checker.repository.fixes.documents import Documents
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.manifests import by_field
from clusterproof.models.kubernetes.api.operators import Maker
from clusterproof.models.kubernetes.api.refs import Ref, qualified
from clusterproof.models.kubernetes.api.traffic import Backend
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.explain.catalogue.target import Scaler
from clusterproof.models.kubernetes.manifests.operator_kinds.table import Table, table_of
from clusterproof.models.kubernetes.setup.constants.admitted_pods import with_admitted_pods
from clusterproof.models.kubernetes.setup.constants.documents import name_of
from clusterproof.models.kubernetes.setup.selected_pods import Selecting, selects
from clusterproof.models.kubernetes.setup.workloads import (
    Workload,
    full_name,
    identity_of,
    replicas_of,
    with_each_workload,
    workloads_of,
)


@frozen(kw_only=True)
class Address:
    """An address. It is drilled with the application of its first Service."""

    name: str
    backends: tuple[Backend, ...]
    workloads: tuple[str, ...]
    """The full names of the workloads behind its Services, including those of other applications."""

    @property
    def services(self) -> tuple[str, ...]:
        """The full names of the Services that share its requests."""
        return tuple(dict.fromkeys(f"Service/{each.service}" for each in self.backends))

    @property
    def controllers(self) -> tuple[str, ...]:
        """The full names of the Services of the proxies on the way."""
        return tuple(dict.fromkeys(f"Service/{each.controller}" for each in self.backends if each.controller))


def addresses_by_service(backends: Iterable[Backend], behind: Mapping[str, Sequence[str]]) -> dict[str, list[Address]]:
    """The addresses by their first Service. behind: the workloads of each Service that counts, by its full name."""
    shared = grouped((each.address, each) for each in backends if f"Service/{each.service}" in behind)
    found: dict[str, list[Address]] = {}
    for name, own in shared.items():
        workloads = dict.fromkeys(workload for each in own for workload in behind[f"Service/{each.service}"])
        address = Address(name=name, backends=tuple(own), workloads=tuple(workloads))
        found.setdefault(address.services[0], []).append(address)
    return found


@frozen(kw_only=True, eq=False)
class Application:
    """Workloads that get their fixes together, with their Services and budgets."""

    manifests: api.Manifests
    """These objects, without the fields that make no difference to a drill."""
    as_written: api.Manifests
    """The same objects, unchanged."""
    open_counts: frozenset[str] = frozenset()
    """The workloads whose replicas something else may set, so that no fix can."""
    scalers: Mapping[str, Scaler] = Factory(dict)
    """By the name of the workload that they scale."""
    only_once: frozenset[str] = frozenset()
    """The workloads that must not get a second pod."""
    nodes: Sequence[api.NodeSpec] = ()
    """The nodes of the cluster; empty if nobody has described them."""
    may_run_twice: frozenset[str] = frozenset()
    """The workloads that may get a second pod, as the user says."""
    addresses: tuple[Address, ...] = ()
    makers: Mapping[str, Maker] = Factory(dict)
    """The custom object behind each workload that an operator makes, by the workload's full name."""
    shared_namespaces: frozenset[str] = frozenset()
    """The namespaces of the cluster that have several applications."""
    budget_names: frozenset[str] = frozenset()
    """The names of all PodDisruptionBudgets of the cluster, with their namespaces."""
    memory_uses: Mapping[str, Mapping[str, int]] = Factory(dict)
    """The most bytes that a dump shows for each container, by workload."""
    written_objects: Mapping[str, WrittenObject] = Factory(dict)
    """Its workloads as they stand in their files, by their full names."""
    documents: Documents = Factory(Documents)
    """The objects of the cluster, with the patches of the fixes that were applied to this application."""

    @property
    def backends(self) -> tuple[Backend, ...]:
        """The routes from its addresses to their Services."""
        return tuple(backend for each in self.addresses for backend in each.backends)

    @property
    def workloads(self) -> tuple[Workload, ...]:
        """Its workloads."""
        return tuple(workloads_of(self.manifests))

    @property
    def is_webhook(self) -> bool:
        """Whether one of its Services answers an admission webhook."""
        return bool(self.manifests.webhook_configurations)

    def quorum(self, workload: Workload) -> int:
        """The number of its own pods that a workload needs for any of them to answer."""
        found = self.quorum_for(workload)
        return found.needed if found and len(found.voters) == 1 else 1

    def quorum_for(self, workload: Workload) -> Quorum | None:
        """The quorum without which no pod of a workload answers; None if each pod answers by itself."""
        if shared := shared_quorum(workload, self.workloads):
            return shared
        needed = quorum_of(self.written(workload), self.as_written.pod_disruption_budgets)
        return Quorum((workload,), needed) if needed > 1 else None

    def failover(self, service: api.Service) -> int | None:
        """The seconds for which a Service has no pod after its leader is lost; None if it leads to all pods."""
        return failover_seconds(service, (each for each in self.workloads if selects(service, each)))

    def workload(self, name: str) -> Workload:
        """The workload with a full name."""
        return next(each for each in self.workloads if full_name(each) == name)

    def written(self, workload: Workload) -> Workload:
        """A workload as it is in the manifests."""
        return next(each for each in workloads_of(self.as_written) if full_name(each) == full_name(workload))


def applications(
    manifests: api.Manifests,
    only_once: Collection[str] = (),
    nodes: Sequence[api.NodeSpec] = (),
    twice: Collection[str] = (),
    kinds: Table | None = None,
    memory_uses: Mapping[str, Mapping[str, int]] | None = None,
    *,
    with_load_generators: bool = False,
) -> list[Application]:
    """Group the workloads of manifests into applications, in their order.

    Workloads that run to completion, have no pods, or only generate load belong to no application.

    only_once: the full names of the workloads that must not get a second pod.
    nodes, memory_uses: see `Application`.
    twice: the full names of the workloads that may get a second pod.
    kinds: the operator kinds with which the manifests were read; default: the built-in ones.
    with_load_generators: whether they count, too.
    """
    scaled = scalers(manifests)
    written = with_admitted_pods(with_min_replicas(manifests, scaled))
    served = services_by_workload(written)
    running = [each for each in workloads_of(written) if _wants_pods(each, manifests) and runs_permanently(each)]
    index = WorkloadIndex(
        each for each in running if with_load_generators or served[full_name(each)] or not is_load_generator(each)
    )
    left_out = {*services_of_members(written), *services_of_peers(written)}
    services = [each for each in written.services if service_name(each) not in left_out]
    selecting: list[Selecting] = [*services, *written.pod_disruption_budgets]
    chosen = [(by, found) for by in selecting if (found := selected(by, index))]
    component_of = _groups(index, [found for _, found in chosen])
    members: list[tuple[Workload, Workload | Selecting]] = [(each, each) for each in index.workloads]
    members += ((found[0], by) for by, found in chosen)
    groups = grouped((component_of[full_name(workload)], each) for workload, each in members)
    users = Counter(name for own in groups.values() for name in {each.metadata.namespace for each in own})
    common = Application(
        manifests=written,
        as_written=written,
        scalers=scaled,
        open_counts=frozenset(open_counts(manifests)),
        only_once=frozenset(only_once),
        nodes=nodes,
        may_run_twice=frozenset(twice),
        makers={f"{kind}/{qualified(namespace, name)}": by for (kind, namespace, name), by in manifests.made.items()},
        shared_namespaces=frozenset(name for name, count in users.items() if count > 1),
        budget_names=frozenset(map(name_of, written.pod_disruption_budgets)),
        memory_uses=memory_uses or {},
        written_objects={str(Ref.to(each)): each for each in manifests.written},
        documents=Documents.of(manifests, kinds or table_of(), ROLLOUTS),
    )
    related = RelatedObjects(written, nodes)
    return [_application(common, related, group) for group in groups.values()]


def _application(common: Application, related: RelatedObjects, objects: Sequence[Workload | Selecting]) -> Application:
    """Narrow the application of the whole cluster to some workloads with their Services and budgets."""
    own = api.Manifests(**by_field(objects))
    workloads, (as_written, simulated) = [*workloads_of(own)], related.around(own)
    services = tuple(without_idle_side_ports(each, workloads, common.manifests.status.pods) for each in own.services)

    def prepared(workload: Workload) -> Workload:
        listening = with_undeclared_ports(services, workload, workloads)
        return related.simplifier.simplified(without_probes_of_sidecars(listening))

    manifests = with_each_workload(attrs.evolve(simulated, services=services), prepared)
    names = [*map(full_name, workloads)]
    scaled = {name: common.scalers[name] for name in names if name in common.scalers}
    written = {name: common.written_objects[name] for name in names if name in common.written_objects}
    return attrs.evolve(common, manifests=manifests, as_written=as_written, scalers=scaled, written_objects=written)


def with_addresses(found: Sequence[Application], backends: Iterable[Backend]) -> list[Application]:
    """The applications, each with the addresses whose first Service it has."""
    behind = {
        service_name(service): [full_name(each) for each in application.workloads if selects(service, each)]
        for application in found
        for service in application.manifests.services
    }
    own = addresses_by_service(backends, behind)
    addresses = (tuple(a for s in each.manifests.services for a in own.get(service_name(s), ())) for each in found)
    return [attrs.evolve(each, addresses=its) for each, its in zip(found, addresses, strict=True)]


def parts_of(application: Application, ignored: Collection[str]) -> list[Application]:
    """Split an application as if some of its Services and addresses joined no workloads. ignored: their full names."""
    manifests, index = application.manifests, WorkloadIndex(application.workloads)
    if manifests.resource_quotas or manifests.webhook_configurations:
        return [application]
    services = [each for each in manifests.services if service_name(each) not in ignored]
    selecting: list[Selecting] = [*services, *manifests.pod_disruption_budgets]
    chosen = [selected(by, index) for by in selecting]
    joining = [each for each in application.addresses if each.name not in ignored]
    chosen += [[w for w in index.workloads if full_name(w) in each.workloads] for each in joining]
    component_of = _groups(index, filter(None, chosen))

    def part(group: str) -> Application:
        own = with_each_workload(manifests, lambda each: each if component_of[full_name(each)] == group else None)
        selecting: dict[str, Any] = {
            field: tuple(by for by in getattr(own, field) if any(selects(by, each) for each in workloads_of(own)))
            for field in ("services", "pod_disruption_budgets")
        }
        addresses = tuple(a for a in joining if group in map(component_of.get, a.workloads))
        return attrs.evolve(application, manifests=attrs.evolve(own, **selecting), addresses=addresses)

    return [part(group) for group in dict.fromkeys(component_of.values())]


def _groups(index: WorkloadIndex, selected_together: Iterable[Sequence[Workload]]) -> dict[str, str]:
    """Map each workload to the representative of its connected component, by full names."""
    names = list(map(full_name, index.workloads))
    sharing = grouped((key, full_name(w)) for w in index.workloads for key in (*claims_of(w), group_of(w)) if key)
    near = ([names[number] for number in (own, *others)] for own, others in enumerate(index.neighbours()))
    together = {name: [name] for name in names}
    for first, *others in (*(map(full_name, each) for each in selected_together), *near, *sharing.values()):
        for other in others:
            smaller, larger = sorted((together[first], together[other]), key=len)
            if smaller is not larger:
                larger += smaller
                together |= dict.fromkeys(smaller, larger)
    return {name: group[0] for name, group in together.items()}


def with_min_replicas(manifests: api.Manifests, scaled: Mapping[str, Scaler]) -> api.Manifests:
    """Set each scaled workload to its present size, or else to its minimum; to at least one pod behind a Service.

    A HorizontalPodAutoscaler without a minimum also gets one, so that its workload is not left out.
    """
    services = services_by_workload(manifests)

    def sized(workload: Any) -> Any:
        scaler = scaled.get(full_name(workload))
        if scaler is None or (
            scaler.kind == "HorizontalPodAutoscaler" and scaler.min_replicas and replicas_of(workload) == 0
        ):
            return workload  # an autoscaler leaves a workload alone that was scaled to zero by hand
        is_off = scaler.kind == "ScaledObject" and not scaler.max_replicas
        has_demand = scaler.kind == "HorizontalPodAutoscaler" or bool(services[full_name(workload)])
        needed = int(has_demand and not is_off)
        kept = min(workload.replicas, scaler.max_replicas) if scaler.keeps_pods else 0
        return attrs.evolve(workload, replicas=max(scaler.min_replicas, scaler.size, needed, kept))

    return with_each_workload(attrs.evolve(manifests, autoscalers=()), sized)


def _wants_pods(workload: Workload, manifests: api.Manifests) -> bool:
    """Only its status says that a DaemonSet is meant for nodes which the cluster does not have."""
    replicas = replicas_of(workload)
    return (manifests.status.sizes.get(identity_of(workload)) if replicas is None else replicas) != 0


def runs_permanently(workload: Workload) -> bool:
    """Whether it is no pod that runs to completion."""
    return not isinstance(workload, api.Pod) or workload.spec.restart_policy == "Always"
