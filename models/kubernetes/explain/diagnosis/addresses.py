"""Diagnoses an address that does not answer, and requests that go to a stopped pod."""

from collections.abc import Iterator

from clusterproof.models.kubernetes.api.traffic import EXCLUDE_NODE, INJECT_GATE
from clusterproof.models.kubernetes.components.endpoints import is_answered, really_ready
from clusterproof.models.kubernetes.components.load_balancers import is_excluded
from clusterproof.models.kubernetes.explain.catalogue.pauses import add_pause
from clusterproof.models.kubernetes.explain.catalogue.target import Targets
from clusterproof.models.kubernetes.explain.diagnosis import codes
from clusterproof.models.kubernetes.explain.diagnosis.services import service_unanswered
from clusterproof.models.kubernetes.explain.diagnosis.workloads import advice, change, workload_of
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import AddressId, ServiceId, TargetGroupId
from clusterproof.models.kubernetes.state.traffic import TargetState
from clusterproof.system import Diagnosis


def address_unanswered(c: Cluster, targets: Targets, a: AddressId) -> Iterator[Diagnosis]:
    """A Service or a proxy on the way is down, or the sender has no pod to send to."""
    address = c.scope.traffic.addresses[a]
    down = [s for s in (*address.controllers, *address.services) if not is_answered(c, s)]
    for s in down:
        yield Diagnosis(happened=(f"Service/{s} does not answer.",))
        yield from service_unanswered(c, targets, s, ())
    yield from address_unreachable(c, a)
    for g in (each.group for each in address.backends if each.group is not None and not down):
        group, states = c.scope.traffic.groups[g], {each.state for each in c.target_groups[g].targets.values()}
        if TargetState.UNHEALTHY in states and group.gate == "no" and group.sender.readiness_gate == "by label":
            yield Diagnosis(
                happened=(f"The old pods are gone, but {group.sender.name} still waits for a health check.",),
                change=(f"Add a readiness gate, usually with the label {INJECT_GATE}: enabled on the Namespace.",),
                codes=(codes.NO_READINESS_GATE,),
            )
        elif TargetState.HEALTHY not in states and group.sender.targets == "pods":
            happened = f"No pod is ready, and {group.sender.name} does not rely on terminating pods."
            if any(p in c.pods and really_ready(c, p, c.pods[p]) for p in c.scope.pods_of_service[group.service]):
                happened = f"No pod of Service/{group.service} is a healthy target of {group.sender.name}."
            yield Diagnosis(happened=(happened,), codes=(codes.UNKNOWN_CAUSE,))


def pod_stops_early(c: Cluster, g: TargetGroupId) -> Iterator[Diagnosis]:
    """A deleted pod stops listening before a sender has dropped it."""
    group = c.scope.traffic.groups[g]
    happened = f"A pod of Service/{group.service} has stopped, but {group.sender.name} still sends requests to it."
    yield Diagnosis(
        happened=(happened,),
        change=tuple(dict.fromkeys(_pauses(c, group.service))),
        codes=(codes.NO_PRESTOP,),
    )


def _pauses(c: Cluster, s: ServiceId) -> Iterator[str]:
    """The pause that outlasts the slowest proxy or load balancer of a Service, for each of its workloads."""
    delay = max(each.sender.delay for each in c.scope.traffic.groups.values() if each.service == s)
    for workload in (workload_of(c.scope, p, c.pods[p].owner) for p in c.scope.pods_of_service[s] if p in c.pods):
        if workload is not None and workload.manifest is not None:
            fix = add_pause(workload.manifest, [c.scope.services[s]], delay, c.scope.kubernetes_version)
            yield from [workload.change(advice(fix))] if fix.what_to_do else ()


def address_unreachable(c: Cluster, a: AddressId) -> Iterator[Diagnosis]:
    """The load balancer of an address has no node to send to."""
    for backend in c.scope.traffic.addresses[a].backends:
        if backend.load_balancer is not None and all(is_excluded(c, n) for n in c.scope.nodes):
            happened = f"Load balancers use none of the nodes, because every node has the label {EXCLUDE_NODE}."
            yield Diagnosis(happened=(happened,), codes=(codes.UNKNOWN_CAUSE,))
        elif backend.group is not None and c.scope.traffic.groups[backend.group].sender.targets == "nodes":
            yield from _on_excluded_nodes(c, backend.service)


def services_out_of_reach(c: Cluster) -> Iterator[Diagnosis]:
    """The Services with the policy Local that their load balancers cannot reach."""
    local = {group.service for group in c.scope.traffic.groups.values() if group.sender.targets == "nodes"}
    for s in c.services:
        yield from _on_excluded_nodes(c, s) if s in local else ()


def _on_excluded_nodes(c: Cluster, s: ServiceId) -> Iterator[Diagnosis]:
    """A diagnosis if all ready pods of a Service are on nodes that load balancers exclude."""
    pods = (c.pods[p] for p in c.scope.pods_of_service[s] if p in c.pods)
    nodes = sorted({pod.node for pod in pods if pod.ready and pod.node is not None})
    if nodes and all(is_excluded(c, n) for n in nodes) and is_answered(c, s):
        happened = (
            f"With externalTrafficPolicy Local, only nodes with a pod of Service/{s} get requests. Load balancers "
            f"skip those nodes ({', '.join(nodes[:3])}), because they have the label {EXCLUDE_NODE}."
        )
        to_do = "Move the pods to other nodes, or set externalTrafficPolicy: Cluster, which hides the client's IP."
        yield Diagnosis(
            happened=(happened,),
            change=(change(c.scope.services[s].source, f"Service/{s}", to_do),),
            codes=(codes.UNKNOWN_CAUSE,),
        )
