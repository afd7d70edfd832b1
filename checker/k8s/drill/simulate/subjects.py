"""The subjects that a drill watches: each address, each Service, and each workload that has no Service."""

from collections.abc import Callable, Mapping, Sequence

from clusterproof.checker.k8s.cluster.facts.applications import Address, Application
from clusterproof.checker.k8s.cluster.facts.quorums import Quorum
from clusterproof.checker.k8s.drill.model.outcome import Outcome, ServiceResult
from clusterproof.checker.k8s.drill.simulate.timeline import Candidates, Leader
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import ADDRESS, Ref
from clusterproof.models.kubernetes.components.addresses import address_availability
from clusterproof.models.kubernetes.components.endpoints import (
    Availability,
    availability,
    has_quorum,
    is_ready,
    listens,
    serves,
)
from clusterproof.models.kubernetes.components.locks import is_standby
from clusterproof.models.kubernetes.setup.constants.documents import name_of
from clusterproof.models.kubernetes.setup.selected_pods import pods_selected, selects
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, pods_of, replicas_of, waits_for_deletion
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import AddressId, PodId, ServiceId


@frozen(kw_only=True)
class Subject(ServiceResult):
    """An address, a Service, or a workload without one: its empty row, with the functions that watch it."""

    availability: Callable[[Cluster], Availability]
    """Tells from a state how many requests are answered or, without a Service, whether enough pods run."""
    running: Callable[[Cluster], int]
    """Counts the pods that run in a state."""
    has_own_releases: bool = False
    """Whether a release replaces no pod here: Argo Rollouts, an operator or a person decides when."""
    leader: Leader | None = None
    """None if requests go to all of its pods."""

    @property
    def ref(self) -> Ref:
        """The reference to it."""
        return Ref(ADDRESS, self.name) if self.services else Ref.named(self.name)

    def row(self, outcomes: Mapping[str, Outcome]) -> ServiceResult:
        """Its row with some outcomes."""
        return ServiceResult(
            name=self.name,
            workloads=self.workloads,
            pods=self.pods,
            is_at_minimum=self.is_at_minimum,
            needed=self.needed,
            services=self.services,
            outcomes=outcomes,
        )


def all_subjects(applications: Sequence[Application]) -> list[Subject]:
    """The subjects of several applications. Each gets a row."""
    return [subject for each in applications for subject in subjects_of(each)]


def subjects_of(application: Application) -> list[Subject]:
    """The subjects of an application. Services with an address come first, so that stories are about them."""
    found = []
    served: set[str] = set()
    public = {each.service for each in application.backends}
    for service in sorted(application.manifests.services, key=lambda each: name_of(each) not in public):
        behind = [each for each in application.workloads if selects(service, each)]
        served |= {full_name(each) for each in behind}
        found.append(_service(service, behind, application))
    services = {each.name: each for each in found}
    found += [_without_service(each, application) for each in application.workloads if full_name(each) not in served]
    return found + [_address(each, services) for each in application.addresses]


def _address(address: Address, services: Mapping[str, Subject]) -> Subject:
    """The subject of an address. It never lacks pods, because missing pods are reported for its Services."""
    a, own = AddressId(address.name), [services[name] for name in address.services if name in services]
    pods = None if any(each.pods is None for each in own) else sum(each.pods or 0 for each in own)

    def of_service(c: Cluster, s: ServiceId) -> Availability:
        subject = services.get(f"Service/{s}")
        return availability(c, s) if subject is None else subject.availability(c)

    return Subject(
        name=address.name,
        workloads=address.workloads,
        pods=pods,
        is_at_minimum=any(each.is_at_minimum for each in own),
        availability=lambda c: address_availability(c, a, of_service),
        running=lambda _: pods or 0,
        needed=own[0].needed,
        has_own_releases=all(each.has_own_releases for each in own),
        services=address.services,
        controllers=tuple(each for each in address.controllers if each not in address.services),
        leader=own[0].leader if len(own) == 1 else None,
    )


def _pods(workloads: list[Workload], chosen: list[list[bool]]) -> int | None:
    """The number of pods that a Service leads to. chosen: the result of `pods_selected` for each workload."""
    counts = [replicas_of(w) if all(pods) else sum(pods) for w, pods in zip(workloads, chosen, strict=True)]
    return None if None in counts else sum(count or 0 for count in counts)


def _counts(c: Cluster, p: PodId) -> bool:
    return is_ready(c, p) or is_standby(c, p)


def _service(service: api.Service, behind: list[Workload], application: Application) -> Subject:
    s = ServiceId(name_of(service))
    chosen = [pods_selected(service, each) for each in behind]
    wholly = (each for each, pods in zip(behind, chosen, strict=True) if all(pods))
    quorums = [found for each in wholly if (found := application.quorum_for(each))]
    needed, failover = max((each.needed for each in quorums), default=1), application.failover(service)

    def running(c: Cluster) -> int:
        return sum(_counts(c, p) for p in c.scope.pods_of_service[s])

    def current(c: Cluster) -> Availability:
        lost = not all(_has_quorum(c, each) for each in quorums)
        return Availability.NONE_ANSWERED if lost else availability(c, s)

    def candidates(c: Cluster) -> Candidates:
        wanted = [p for p in c.scope.pods_of_service[s] if (pod := c.pods.get(p)) is not None and not pod.deleting]
        return Candidates(frozenset(p for p in wanted if listens(c, p)), frozenset(wanted))

    return Subject(
        name=f"Service/{s}",
        workloads=tuple(map(full_name, behind)),
        pods=_pods(behind, chosen),
        is_at_minimum=any(_may_grow(each, application) for each in behind),
        availability=current,
        running=running,
        needed=needed,
        has_own_releases=any(isinstance(each, api.Rollout) for each in behind)
        or all(_keeps_its_pods(each, application) for each in behind),
        leader=None if failover is None else Leader(candidates, failover),
    )


def _without_service(workload: Workload, application: Application) -> Subject:
    name, quorum = full_name(workload), application.quorum_for(workload)

    def running(c: Cluster) -> int:
        return sum(_counts(c, p) for p in pods_of(c.scope, workload))

    def current(c: Cluster) -> Availability:
        answers = any(serves(c, p) for p in pods_of(c.scope, workload)) and (quorum is None or _has_quorum(c, quorum))
        return Availability.ANSWERED if answers else Availability.NONE_ANSWERED

    return Subject(
        name=name,
        workloads=(name,),
        pods=replicas_of(workload),
        is_at_minimum=_may_grow(workload, application),
        availability=current,
        running=running,
        needed=application.quorum(workload),
        has_own_releases=isinstance(workload, api.Rollout) or _keeps_its_pods(workload, application),
    )


def _may_grow(workload: Workload, application: Application) -> bool:
    scaler = application.scalers.get(full_name(workload))
    return scaler is not None and not scaler.size and 0 < scaler.min_replicas < scaler.max_replicas


def _keeps_its_pods(workload: Workload, application: Application) -> bool:
    return waits_for_deletion(workload) or full_name(workload) in application.makers


def _has_quorum(c: Cluster, quorum: Quorum) -> bool:
    return has_quorum(c, (p for each in quorum.voters for p in pods_of(c.scope, each)), quorum.needed)
