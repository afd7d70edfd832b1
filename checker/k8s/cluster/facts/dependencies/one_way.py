"""Finds the waits of workloads for each other that lie on no cycle, so that one side can be proved before the other."""

from collections.abc import Collection, Iterator, Sequence
from enum import Enum

from clusterproof.checker.k8s.cluster.facts.dependencies.blocks import may_be_blocked
from clusterproof.checker.k8s.cluster.facts.dependencies.checks import merged_manifests, quorums_in
from clusterproof.checker.k8s.cluster.facts.dependencies.cycles import Cycles
from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import Dependency, service_name
from clusterproof.checker.k8s.cluster.facts.dependencies.destinations import Destination
from clusterproof.checker.k8s.cluster.facts.dependencies.discovery import Dependencies
from clusterproof.checker.k8s.cluster.facts.dependencies.infrastructure import uses_cluster_dns
from clusterproof.checker.k8s.cluster.facts.dependencies.modelled import effect_of
from clusterproof.checker.k8s.cluster.facts.scalers import scaled_to_zero
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.one_way_needs import Wait
from clusterproof.models.kubernetes.setup.workloads import (
    Workload,
    full_name,
    template_of,
    with_each_workload,
    with_pod_spec,
    workloads_of,
)
from clusterproof.models.kubernetes.state.names import ServiceId


class Obstacle(Enum):
    """Why a workload may lack what it needs although the Service answers. Each completes the word "although"."""

    ONE_POD = "it calls a single pod of that Service"
    CLOSED_PORT = "it calls a port that the Service does not have"
    OTHER_PORT = "it calls a port that the Service does not name for TCP"
    UNKNOWN_PORT = "the port that it calls is not in the manifests"
    KUBELET = "the kubelet sends that probe, and cannot look up the names of Services"
    OTHER_DNS = "its pods do not use the DNS of the cluster"
    POLICY = "a NetworkPolicy may block the call"
    LOCAL = "that Service answers only on the nodes of its pods"
    ZERO = "an autoscaler may scale the pods of that Service to zero"


def waits_in(
    applied: Sequence[api.Manifests], dependencies: Dependencies, cycles: Cycles
) -> Iterator[tuple[Wait, Dependency, Obstacle | None]]:
    """The certain needs of probes and of start-up for the Services of other workloads."""
    manifests, own = merged_manifests(applied), dependencies.services_of
    served = grouped((service, name) for name, services in own.items() for service in services)
    edges = (e for e in cycles.others(dependencies).edges if e.service in served and e.service not in own[e.workload])
    for each in edges:
        if effect := effect_of(each):
            obstacle = next(_obstacles(each, manifests, served[each.service]), None)
            wait = Wait(
                workload=each.workload,
                service=ServiceId(Ref.named(each.service).qualified_name),
                effect=effect,
                pods=quorums_in(manifests, dependencies).get(each.service, 1),
                is_exact=obstacle is None,
            )
            yield wait, each, obstacle


def _obstacles(need: Dependency, manifests: api.Manifests, serving: Collection[str]) -> Iterator[Obstacle]:
    *_, service = (each for each in manifests.services if service_name(each) == need.service)
    specs = [template_of(each).spec for each in workloads_of(manifests) if full_name(each) in serving]
    ports, calls = _open_ports(service, specs), need.destinations
    (client,) = (each for each in manifests.written if str(Ref.to(each)) == need.workload)
    found = {
        Obstacle.KUBELET: any(each.is_of_kubelet for each in calls),
        Obstacle.ONE_POD: any(each.names_a_pod for each in calls),
        Obstacle.CLOSED_PORT: closed_calls(need, service),
        Obstacle.OTHER_PORT: service.ports and any(each.port not in (None, *ports) for each in calls),
        Obstacle.UNKNOWN_PORT: any(each.has_unknown_port for each in calls),
        Obstacle.OTHER_DNS: calls and not uses_cluster_dns(client),
        Obstacle.LOCAL: service.internal_traffic_policy == "Local",
        Obstacle.ZERO: not scaled_to_zero(manifests).isdisjoint(serving),
    }
    yield from (obstacle for obstacle, applies in found.items() if applies)
    # A call whose port is not known needs them all.
    called = [ports.get(each.port or 0) for each in calls]
    wanted = filter(None, called) if called and all(called) else (each.port for each in service.ports)
    if may_be_blocked(manifests, need, [*wanted] or [None]):
        yield Obstacle.POLICY


def closed_calls(need: Dependency, service: api.Service) -> list[Destination]:
    """The calls of a port that nothing forwards. The pods of a headless Service may listen on any port."""
    if service.cluster_ip == "None" or not service.ports:
        return []
    ports = (None, *(each.port for each in service.ports))
    return [
        each for each in need.destinations if each.port not in ports and not (each.names_a_pod or each.is_of_kubelet)
    ]


def _open_ports(service: api.Service, specs: Sequence[api.PodSpec]) -> dict[int, int]:
    """The ports that clients can call over TCP, each with its number in the Service.

    The name of a headless Service gives the addresses of its pods, so nothing translates the port.
    """
    ports = [each for each in service.ports if each.protocol == "TCP"]
    if service.cluster_ip != "None":
        return {each.port: each.port for each in ports}
    declared = [port for spec in specs for each in (*spec.containers, *spec.init_containers) for port in each.ports]
    found = {each.target_port: each.port for each in ports if isinstance(each.target_port, int)}
    return found | {own.container_port: each.port for each in ports for own in declared if own.name == each.target_port}


def without_waits(manifests: api.Manifests, waits: Collection[Wait]) -> api.Manifests:
    """The manifests without these needs in their pod templates."""
    removed = {(each.workload, f"Service/{each.service}", each.effect) for each in waits}

    def changed(workload: Workload) -> Workload:
        name, needs = full_name(workload), template_of(workload).spec.needs
        return with_pod_spec(workload, needs=tuple(e for e in needs if (name, e.target, e.effect) not in removed))

    return with_each_workload(manifests, changed)
