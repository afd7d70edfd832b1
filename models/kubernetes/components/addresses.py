"""Whether an address answers: its load balancer has a target, its proxy answers, and its Service answers."""

from collections.abc import Callable

from clusterproof.models.kubernetes.components.endpoints import (
    Availability,
    answers,
    availability,
    port_targets,
    sends_to_stopped_pod,
)
from clusterproof.models.kubernetes.components.load_balancers import is_excluded
from clusterproof.models.kubernetes.decisions.service_ports import Target
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import AddressId, LoadBalancerId, ServiceId, TargetGroupId
from clusterproof.models.kubernetes.state.traffic import TargetState
from clusterproof.models.kubernetes.state.traffic_scope import BackendScope

OfService = Callable[[Cluster, ServiceId], Availability]


def address_availability(c: Cluster, a: AddressId, of_service: OfService = availability) -> Availability:
    """The availability of an address, whose Services share its requests. `of_service` gives that of a Service."""
    found = {_backend_availability(c, backend, of_service) for backend in c.scope.traffic.addresses[a].backends}
    return found.pop() if len(found) == 1 else Availability.SOME_FAIL


def has_answered(c: Cluster, a: AddressId) -> bool:
    """Whether every hop on the route to one of its Services has worked at some time."""
    return any(_has_answered(c, backend) for backend in c.scope.traffic.addresses[a].backends)


def _has_answered(c: Cluster, backend: BackendScope) -> bool:
    return (
        c.services[backend.service].has_answered
        and (backend.group is None or c.target_groups[backend.group].has_had_target)
        and (backend.controller is None or _has_answered(c, backend.controller))
    )


def _backend_availability(c: Cluster, backend: BackendScope, of_service: OfService) -> Availability:
    """The availability of the worst hop. A sender that chooses the pod itself does not depend on kube-proxy's rules."""
    parts = [of_service(c, backend.service)]
    if backend.group is not None and parts[0] is not Availability.NONE_ANSWERED:
        ports = range(max(len(c.scope.services[backend.service].ports), 1))
        parts = [_group_availability(c, backend.group, port) for port in ports]
    if backend.load_balancer is not None:
        parts.append(_nodes_availability(c, backend.load_balancer))
    if backend.controller is not None:
        parts.append(_backend_availability(c, backend.controller, of_service))
    return max(parts, key=list(Availability).index)


def _group_availability(c: Cluster, g: TargetGroupId, port: int) -> Availability:
    """The availability of one port of the Service. A pod that lacks the name of the port gets no requests."""
    group = c.scope.traffic.groups[g]
    found = [
        (each.state, answers(c, p, group.service, port))
        for p, each in c.target_groups[g].targets.items()
        if port_targets(c, p, group.service)[port] is not Target.ABSENT
    ]
    falls_back = group.sender.targets == "nodes" and (TargetState.TERMINATING, True) in found
    if (TargetState.HEALTHY, True) in found or falls_back:
        fails = (TargetState.HEALTHY, False) in found or sends_to_stopped_pod(c, g)
        return Availability.SOME_FAIL if fails else Availability.ANSWERED
    # A readiness gate would have kept the old pod. Without the Namespace, this outage is only a guess.
    may_be_gated = group.gate == "unknown" and (TargetState.UNHEALTHY, True) in found
    return Availability.SOME_FAIL if may_be_gated else Availability.NONE_ANSWERED


def _nodes_availability(c: Cluster, b: LoadBalancerId) -> Availability:
    if not any(not is_excluded(c, n) and c.machines[n].up for n in c.scope.nodes):
        return Availability.NONE_ANSWERED
    return Availability.SOME_FAIL if c.load_balancers[b].sends_to_lost_node else Availability.ANSWERED
