"""Builds the addresses and target groups of a scope."""

from collections.abc import Mapping

import attrs
from attrs import Factory

from clusterproof.data_classes import define
from clusterproof.models.kubernetes.api.traffic import KUBE_PROXY, Backend, Gate, Sender, Traffic
from clusterproof.models.kubernetes.state.names import AddressId, LoadBalancerId, PodId, ServiceId, TargetGroupId
from clusterproof.models.kubernetes.state.scope import ClusterScope
from clusterproof.models.kubernetes.state.traffic_scope import (
    AddressScope,
    BackendScope,
    TargetGroupScope,
    TrafficScope,
)


def with_traffic(scope: ClusterScope, traffic: Traffic | None) -> ClusterScope:
    """The scope with its senders and addresses. Services without pods in this scope are left out."""
    if traffic is None:
        return scope
    backends = [each for each in traffic.backends if scope.pods_of_service.get(ServiceId(each.service))]
    builder = _TrafficBuilder(scope, traffic, {b.service: b for b in backends if b.address.startswith("LoadBalancer/")})
    kube_proxy = traffic.senders[KUBE_PROXY.name]
    kube_proxy_groups = {
        s: builder.group(kube_proxy, s, "no")
        for s, service in scope.services.items()
        if scope.pods_of_service[s] and service.cluster_ip != "None" and kube_proxy.delay
    }
    addresses: dict[AddressId, dict[BackendScope, None]] = {}
    for backend in backends:
        addresses.setdefault(AddressId(backend.address), {})[builder.path(backend)] = None
    gates: dict[PodId, tuple[TargetGroupId, ...]] = {}
    for g, group in builder.groups.items():
        for p in scope.pods_of_service[group.service] if group.gate == "yes" else ():
            gates[p] = (*gates.get(p, ()), g)
    built = TrafficScope(
        addresses={a: AddressScope(backends=tuple(found)) for a, found in addresses.items()},
        groups=builder.groups,
        load_balancers=builder.load_balancers,
        kube_proxy_groups=kube_proxy_groups,
        gates=gates,
        kube_proxy_delay=kube_proxy.delay,
        keeps_listening=traffic.keeps_listening,
    )
    return attrs.evolve(scope, traffic=built)


@define
class _TrafficBuilder:
    """Collects the target groups and load balancers between addresses and Services."""

    scope: ClusterScope
    traffic: Traffic
    balanced: Mapping[str, Backend]
    """The Services of the type LoadBalancer."""
    groups: dict[TargetGroupId, TargetGroupScope] = Factory(dict)
    load_balancers: dict[LoadBalancerId, Sender] = Factory(dict)

    def group(self, sender: Sender, s: ServiceId, gate: Gate) -> TargetGroupId:
        """The target group of a sender for a Service. All addresses of the Service share it."""
        g = TargetGroupId(f"{sender.name}/{s}")
        self.groups[g] = TargetGroupScope(sender=sender, service=s, gate=gate)
        return g

    def path(self, backend: Backend) -> BackendScope:
        """The path of requests from an address to a Service."""
        s, sender = ServiceId(backend.service), self.traffic.sender_of(backend)
        service = self.scope.services[s]
        path = BackendScope(service=s, controller=self._path_to_controller(backend))
        if sender.name == KUBE_PROXY.name:
            return path
        if sender.targets == "nodes" and service.external_traffic_policy != "Local":
            b = LoadBalancerId(f"{sender.name}/{sender.health_check}s" if backend.times else sender.name)
            self.load_balancers[b] = sender
            return attrs.evolve(path, load_balancer=b)
        return attrs.evolve(path, group=self.group(sender, s, backend.gate))

    def _path_to_controller(self, backend: Backend) -> BackendScope | None:
        s = ServiceId(backend.controller)
        if not self.scope.pods_of_service.get(s):
            return None
        return self.path(self.balanced[s]) if s in self.balanced else BackendScope(service=s)
