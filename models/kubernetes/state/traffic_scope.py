"""The constant part of addresses, proxies and load balancers. It is empty unless delays are modelled."""

from collections.abc import Mapping

from attrs import Factory

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.traffic import Gate, Sender
from clusterproof.models.kubernetes.state.names import AddressId, LoadBalancerId, PodId, ServiceId, TargetGroupId


@frozen(kw_only=True)
class TargetGroupScope:
    """A sender and a Service whose pods it follows. With nodes as targets, the Service has the policy Local."""

    sender: Sender
    service: ServiceId
    gate: Gate = "no"


@frozen(kw_only=True)
class BackendScope:
    """The route from an address to one of its Services."""

    service: ServiceId
    group: TargetGroupId | None = None
    """None if kube-proxy chooses the pod."""
    load_balancer: LoadBalancerId | None = None
    """The load balancer that sends to all nodes, if there is one."""
    controller: BackendScope | None = None
    """The route to the pods of the proxy."""


@frozen(kw_only=True)
class AddressScope:
    """An address that users call."""

    backends: tuple[BackendScope, ...]

    @property
    def services(self) -> tuple[ServiceId, ...]:
        """The Services that share its requests."""
        return tuple(dict.fromkeys(each.service for each in self.backends))

    @property
    def controllers(self) -> tuple[ServiceId, ...]:
        """The Services of the proxies on its routes."""
        return tuple(dict.fromkeys(each.controller.service for each in self.backends if each.controller))


@frozen(kw_only=True)
class TrafficScope:
    """All addresses and senders."""

    addresses: Mapping[AddressId, AddressScope] = Factory(dict)
    groups: Mapping[TargetGroupId, TargetGroupScope] = Factory(dict)
    load_balancers: Mapping[LoadBalancerId, Sender] = Factory(dict)
    kube_proxy_groups: Mapping[ServiceId, TargetGroupId] = Factory(dict)
    """Headless Services have none."""
    gates: Mapping[PodId, tuple[TargetGroupId, ...]] = Factory(dict)
    """The groups in which a pod must be healthy to become ready."""
    kube_proxy_delay: int = 0
    keeps_listening: int = 0
    """For how many seconds applications accept new connections after SIGTERM."""
