"""Guesses which workloads are ready only beside their peers, in a way that Kubernetes may never let them reach.

`check` and `explore` simulate the loss of all pods as if the need were declared. If that hangs, the cells get the
caveat `guessed-wait`. A guess never refutes, and `nothing` rejects it.
"""

import re
from collections.abc import Iterator

from clusterproof.checker.k8s.cluster.facts.dependencies.configuration import Configurations
from clusterproof.checker.k8s.cluster.facts.dependencies.declarations import QUORUM
from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import Dependency, service_name
from clusterproof.checker.k8s.cluster.facts.dependencies.discovery import Dependencies, may_spare_first_pod
from clusterproof.checker.k8s.cluster.facts.dependencies.modelled import (
    effect_of,
    finds_unready_peers,
    readiness_needs_quorum,
)
from clusterproof.checker.k8s.cluster.facts.dependencies.scripts import files_in_use
from clusterproof.checker.k8s.cluster.facts.quorums import quorum_of
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.needs import Need
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.components.prober import probes_of
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, replicas_of, template_of, workloads_of


@frozen(kw_only=True)
class GuessedWait:
    """A workload that may need its peers. Nobody has declared or rejected that."""

    workload: Workload
    service: api.Service | None
    """The Service through which it finds them, if that lists only ready pods. With None, OrderedReady holds them up.

    A workload with both signs gets the second guess only after the first, because either may be true alone.
    """
    call: Dependency | None = None
    """The probe or the init container that calls this Service; None if only the settings name it."""

    @property
    def target(self) -> str:
        """What a declaration names before its colon."""
        return self.service.metadata.name if self.service else QUORUM

    @property
    def need(self) -> Need:
        """The need that it would have with that declaration."""
        if self.call and (effect := effect_of(self.call)):
            return Need(target=self.call.service, effect=effect, container=self.call.container)
        if self.service:
            return Need(target=service_name(self.service), effect="readiness")
        majority = (replicas_of(self.workload) or 0) // 2 + 1
        return Need(target=full_name(self.workload), effect="readiness", pods=majority)


def guessed_waits(manifests: api.Manifests, dependencies: Dependencies) -> Iterator[GuessedWait]:
    """A workload has peers if its settings name its own headless or governing Service, or if its program votes."""
    configurations, written = Configurations(manifests.written), {Ref.to(each): each for each in manifests.written}
    services = {service_name(each): each for each in manifests.services}
    for workload in workloads_of(manifests):
        name, text = full_name(workload), written.get(Ref.to(workload))
        if not probes_of(template_of(workload).spec, "readiness"):
            continue
        own = (services[each] for each in dependencies.services_of.get(name, ()) if each in services)
        named = [each for each in own if text and _is_for_peers(each, workload) and _names(text, each, configurations)]
        service = next(iter(named), None)
        if any(e.publish_not_ready_addresses or (name, service_name(e)) in dependencies.declared for e in named):
            service = None
        has_peers = bool(named) or quorum_of(workload, manifests.pod_disruption_budgets) > 1
        if service or (has_peers and _may_need_later_pods(workload, dependencies)):
            yield GuessedWait(workload=workload, service=service)


def waits_for_own_services(manifests: api.Manifests, dependencies: Dependencies) -> Iterator[GuessedWait]:
    """A pod may call a Service that selects it. If that lists unready pods, a probe and a lookup find the pod."""
    workloads = {full_name(each): each for each in workloads_of(manifests)}
    services = {service_name(each): each for each in manifests.services}
    for call in (each for each in dependencies.calls if may_spare_first_pod(each, dependencies.services_of)):
        workload, service = workloads.get(call.workload), services.get(call.service)
        if workload is None or service is None or (call.workload, call.service) in dependencies.declared:
            continue
        finds_its_address = all(each.is_lookup for each in call.destinations) and service.publish_not_ready_addresses
        ports = {None, *(each.port for each in service.ports)}
        has_port = service.cluster_ip == "None" or all(each.port in ports for each in call.destinations)
        if not (finds_its_address or (has_port and finds_unready_peers(call, manifests, dependencies))):
            yield GuessedWait(workload=workload, service=service, call=call)


def _is_for_peers(service: api.Service, workload: Workload) -> bool:
    is_governing = isinstance(workload, api.StatefulSet) and workload.service_name == service.metadata.name
    return is_governing or service.cluster_ip == "None"


def _names(workload: WrittenObject, service: api.Service, configurations: Configurations) -> bool:
    """A Service with the name of its workload counts only as part of a host name, because that word is everywhere."""
    name = re.escape(service.metadata.name)
    pattern = rf"(?<![\w-]){name}(?![\w-])"
    if service.metadata.name == workload.metadata.name:  # as in db-0.db, $(POD).db, db:5432 or db.shop.svc
        pattern = rf"[\d)}}]\.{name}(?![\w-])|(?<![\w-]){name}(?::\d+(?![\w.])|\.[^\s.]{{1,80}}\.svc)"
    if workload.value("spec.serviceName") == service.metadata.name:  # it is part of each pod's full host name
        pattern += r"|\bhostname (?:-[fd]|--fqdn)\b"
    containers = [*configurations.of(workload)]
    settings = (one for each in containers for one in (*each.variables, each.command))
    return any(re.search(pattern, each.text) for each in (*settings, *files_in_use(containers)))


def _may_need_later_pods(workload: Workload, dependencies: Dependencies) -> bool:
    if not isinstance(workload, api.StatefulSet) or workload.replicas < 2:
        return False
    asks = any(probe.handler != "tcpSocket" for probe in probes_of(workload.template.spec, "readiness"))
    is_known = readiness_needs_quorum(workload, dependencies) or full_name(workload) in dependencies.needs_quorum
    return asks and not is_known and workload.pod_management_policy == "OrderedReady"
