"""Tests on a state that tell why connections miss a pod which would answer them."""

from collections.abc import Collection

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.components import apiserver
from clusterproof.models.kubernetes.components.endpoints import (
    answers,
    entry_ports,
    is_answered,
    listens,
    ready_endpoints,
    really_ready,
)
from clusterproof.models.kubernetes.components.endpointslice_controller import wanted_condition
from clusterproof.models.kubernetes.components.kube_proxy import wanted_rules
from clusterproof.models.kubernetes.state import Cluster, EndpointCondition
from clusterproof.models.kubernetes.state.names import NodeId, PodId, ServiceId
from clusterproof.models.kubernetes.state.traffic import TargetState


@frozen
class Routes:
    """One list of the pods to which connections of a Service go."""

    service: ServiceId
    node: NodeId | None = None
    """The node whose rules are the list; None for the ready endpoints, from which kube-proxy writes all rules."""

    def pods(self, c: Cluster) -> list[PodId]:
        """The pods in the list."""
        return [*(ready_endpoints(c, self.service) if self.node is None else c.proxies[self.node].rules[self.service])]

    def missing(self, c: Cluster) -> list[PodId]:
        """The pods that answer and are ready for the API server, but are not in the list."""
        s, listed = self.service, self.pods(c)
        ready = (p for p in c.scope.pods_of_service[s] if wanted_condition(c, s, p) is EndpointCondition.READY)
        return [p for p in ready if p not in listed and answers(c, p, s)]


def frozen_routes(c: Cluster, s: ServiceId, entries: Collection[NodeId] = ()) -> Routes | None:
    """The routes that fail because the control plane stopped before they were written; None for any other state.

    Without the API server, neither pods nor endpoints nor rules are written. So if they disagree during the outage,
    they did when it began. entries: the nodes behind the host's port, if that fails.
    """
    if apiserver.is_serving(c) or (not entries and is_answered(c, s)):
        return None
    endpoints = Routes(s)
    if not _one_answers(c, s, endpoints.pods(c)):
        return endpoints if endpoints.missing(c) else None
    for n in entries or c.scope.nodes_with_rules(s):
        machine, rules = c.machines[n], Routes(s, n)
        # Rules also lag if kube-proxy is stopped or cut off, and a reboot empties them.
        would_be_written = machine.up and machine.link and machine.proxy and rules.pods(c)
        if would_be_written and not _one_answers(c, s, rules.pods(c)) and _one_answers(c, s, wanted_rules(c, n, s)):
            return rules
    return None


def _one_answers(c: Cluster, s: ServiceId, pods: Collection[PodId]) -> bool:
    return any(answers(c, p, s) for p in pods)


def entries_without_local_pod(c: Cluster, s: ServiceId) -> list[NodeId]:
    """The nodes behind a port of the host that only externalTrafficPolicy Local keeps from a pod that answers."""
    if c.scope.services[s].external_traffic_policy != "Local":
        return []
    pods = {p: c.pods[p] for p in c.scope.pods_of_service[s] if p in c.pods}
    found: dict[NodeId, None] = {}
    for n, port in entry_ports(c, s):
        answering = {p: pod for p, pod in pods.items() if port is not None and answers(c, p, s, port)}
        is_elsewhere = any(pod.ready and really_ready(c, p, pod) for p, pod in answering.items())
        if c.machines[n].up and is_elsewhere and all(pod.node != n for pod in answering.values()):
            found[n] = None
    return [*found]


def awaits_route(c: Cluster, s: ServiceId, p: PodId, entries: Collection[NodeId] = ()) -> bool:
    """Whether a pending step leads connections to a pod: its kubelet's, the EndpointSlice controller's or a proxy's.

    entries: the nodes whose rules matter; empty for all.
    """
    if p not in c.scope.pods_of_service[s] or p not in c.pods or not listens(c, p):
        return False
    endpoint = c.services[s].endpoints.get(p)
    if really_ready(c, p, c.pods[p]) and not c.pods[p].ready:
        return True
    if (endpoint.condition if endpoint else None) is not wanted_condition(c, s, p):
        return True
    nodes = (n for n in c.scope.nodes_with_rules(s) if c.machines[n].up and (not entries or n in entries))
    return any(p not in c.proxies[n].rules[s] and p in wanted_rules(c, n, s) for n in nodes)


def awaits_health_check(c: Cluster, s: ServiceId, p: PodId) -> bool:
    """Whether a load balancer of a Service knows a pod, and sends it no requests yet."""
    targets = (c.target_groups[g].targets.get(p) for g, each in c.scope.traffic.groups.items() if each.service == s)
    return any(each is not None and each.state is TargetState.UNHEALTHY for each in targets)
