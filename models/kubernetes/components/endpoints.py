"""When a pod counts, and whether a Service answers: which endpoints the nodes really reach, and what listens there.

Every command counts pods with these functions, which look at the containers and not at the pod's status. `is_ready` is
the kubelet's view, `listens` is a client's, and `serves` needs both.
"""

from collections.abc import Iterable, Sequence
from enum import Enum

from clusterproof.models.kubernetes.components import api_reach
from clusterproof.models.kubernetes.decisions.service_ports import Target, targets
from clusterproof.models.kubernetes.state import Cluster, ContainerState, Pod
from clusterproof.models.kubernetes.state.names import NodeId, PodId, ServiceId, TargetGroupId
from clusterproof.models.kubernetes.state.traffic import TargetState


class Availability(Enum):
    """The share of new connections that a Service answers."""

    ANSWERED = "all connections are answered"
    SOME_FAIL = "some connections fail"
    NONE_ANSWERED = "no connection is answered"


def live_endpoints(c: Cluster, n: NodeId, s: ServiceId, port: int | None = None) -> list[PodId]:
    """The endpoints that answer, among those to which a node sends connections of a Service.

    port: the position of one of the Service's ports. By default, all ports must answer.
    """
    if n not in (known := c.scope.nodes_with_rules(s)) and c.machines[n].up:
        n = next(iter(known))
    return [p for p in c.proxies[n].rules[s] if answers(c, p, s, port)]


def answers(c: Cluster, p: PodId, s: ServiceId, port: int | None = None) -> bool:
    """Whether a pod answers connections of a Service: its application listens on the right port."""
    if not listens(c, p):
        return False
    found = port_targets(c, p, s)
    return all(each is Target.ANSWERS for each in (found if port is None else found[port : port + 1]))


def answers_what_it_gets(c: Cluster, p: PodId, s: ServiceId) -> bool:
    """Whether a pod answers at all ports of a Service that lead to it. A port whose name it lacks does not."""
    return listens(c, p) and Target.REFUSES not in port_targets(c, p, s)


def listens(c: Cluster, p: PodId) -> bool:
    """Whether the application of a pod listens: its containers run, and have started up.

    A readiness probe succeeds only if something listens. Without one, a pod is ready earlier. An application that fails
    its probe, or lacks the API server for its requests, answers no connections either.
    """
    container = c.containers.get(p)
    if container is None or container.state is not ContainerState.RUNNING or container.startup.armed:
        return False
    if "requests" in c.scope.api_clients.get(p, ()) and not api_reach.is_reachable_by(c, p):
        return False
    return "readiness" not in container.silent and (container.ready or p in c.scope.published_pods)


def is_ready(c: Cluster, p: PodId) -> bool:
    """Whether the containers of a pod run, and its kubelet takes them for ready."""
    container = c.containers.get(p)
    return container is not None and container.state is ContainerState.RUNNING and container.ready


def really_ready(c: Cluster, p: PodId, pod: Pod) -> bool:
    """Whether a pod counts as a replica: it is ready, and not terminating."""
    return not pod.deleting and is_ready(c, p)


def serves(c: Cluster, p: PodId) -> bool:
    """Whether a pod does its work: it is ready, and listens. A terminating pod may still do so."""
    return listens(c, p) and c.containers[p].ready


def has_quorum(c: Cluster, members: Iterable[PodId], needed: int) -> bool:
    """Whether enough members serve."""
    return sum(serves(c, p) for p in members) >= needed


def port_targets(c: Cluster, p: PodId, s: ServiceId) -> tuple[Target, ...]:
    """The result of a connection to each port of a Service, at a pod whose application listens."""
    known = c.scope.found_at[s][p]
    if known is not None:
        return known
    service, pod, container = c.scope.services[s], c.pods.get(p), c.containers.get(p)
    if pod is None or container is None:
        return (Target.REFUSES,) * max(len(service.ports), 1)
    contents = c.scope.contents(p, pod.owner, container.configuration)
    return targets(service, c.scope.template(p, pod.owner).spec, contents)


ANSWERING = ("services.has_been_reachable", "services.has_answered")
"""The slots that `record_answers` may write."""


def record_answers(c: Cluster, s: ServiceId) -> None:
    """Remember that a Service answers, and whether it does from outside. From now on, no answer is an outage."""
    service = c.services[s]
    if not service.has_answered and is_answered(c, s):
        service.has_answered = True
    if not service.has_been_reachable and any(
        port is not None and live_endpoints(c, n, s, port) for n, port in entry_ports(c, s)
    ):
        service.has_been_reachable = True


def entry_ports(c: Cluster, s: ServiceId) -> list[tuple[NodeId, int | None]]:
    """The nodes to which a host port for this Service leads, and the position of the Service's port.

    None: the host port has another protocol than the node port.
    """
    ports = c.scope.services[s].ports
    found: list[tuple[NodeId, int | None]] = []
    for m in c.scope.port_mappings:
        protocols = {port.protocol: n for n, port in enumerate(ports) if port.node_port == m.container_port}
        if protocols:
            found.append((NodeId(m.node), protocols.get(m.protocol)))
    return found


def entry_nodes(c: Cluster, s: ServiceId) -> list[NodeId]:
    """The nodes to which a host port for this Service leads."""
    return [n for n, _ in entry_ports(c, s)]


def is_answered(c: Cluster, s: ServiceId) -> bool:
    """Whether connections to a Service are answered, from any running node with rules for it, on all ports.

    A node that has just booted has no rules yet, and does not count. With local endpoints only, clients choose nodes
    that have some, so one answering node is enough.
    """
    return all(_is_answered(c, s, port) for port in range(max(len(c.scope.services[s].ports), 1)))


def _is_answered(c: Cluster, s: ServiceId, port: int) -> bool:
    """Whether one port answers. It reads as few slots as possible, so that a check evaluates it for fewer states."""
    service = c.scope.services[s]
    if service.cluster_ip == "None":
        return any(answers(c, p, s, port) for p in ready_endpoints(c, s))
    nodes = [n for n in c.scope.nodes_with_rules(s) if c.machines[n].up]
    if "Local" in (service.internal_traffic_policy, service.external_traffic_policy):
        return any(_answers_from(c, n, s, port) for n in nodes)
    pods = c.scope.pods_of_service[s]
    if not c.containers.count(_answers_at, c, s, port, among=pods):
        return False
    if nodes and c.containers.count(_answers_everywhere, c, s, port, among=pods):  # this settles it in most states
        return True
    if any(_has_rules(c, n, s) and not _answers_from(c, n, s, port) for n in nodes):
        return False
    leading = [n for n in nodes if _has_rules(c, n, s)]
    return bool(leading) and (len(leading) == len(nodes) or _has_endpoints(c, s))


def _answers_everywhere(p: PodId, c: Cluster, s: ServiceId, port: int) -> bool:
    """Whether a pod answers, and every running node routes to it."""
    return answers(c, p, s, port) and all(
        p in c.proxies[n].rules[s] for n in c.scope.nodes_with_rules(s) if c.machines[n].up
    )


def _answers_from(c: Cluster, n: NodeId, s: ServiceId, port: int) -> bool:
    """Whether a node routes to a pod that answers."""
    return c.proxies[n].rules[s].count(_answers_at, c, s, port) > 0


def _answers_at(p: PodId, c: Cluster, s: ServiceId, port: int) -> bool:
    return answers(c, p, s, port)


def _has_rules(c: Cluster, n: NodeId, s: ServiceId) -> bool:
    return len(c.proxies[n].rules[s]) > 0


def _has_endpoints(c: Cluster, s: ServiceId) -> bool:
    """Whether a Service has endpoints that may get connections."""
    conditions = (endpoint.condition.conditions for endpoint in c.services[s].endpoints.values())
    return any(found.ready or found.serving for found in conditions)


def availability(c: Cluster, s: ServiceId) -> Availability:
    """The availability of a Service: see `is_answered`. The worst of its ports counts."""
    if not is_answered(c, s):
        return Availability.NONE_ANSWERED
    g = c.scope.traffic.kube_proxy_groups.get(s)
    if g is not None and sends_to_stopped_pod(c, g):
        return Availability.SOME_FAIL
    reached = {p for route in _routes(c, s) for p in route}
    fails = _fails_on_a_node(c, s) or any(
        found is not Target.ABSENT and not answers(c, p, s, port)
        for p in c.scope.pods_of_service[s]
        if p in reached
        for port, found in enumerate(port_targets(c, p, s))
    )
    return Availability.SOME_FAIL if fails else Availability.ANSWERED


def sends_to_stopped_pod(c: Cluster, g: TargetGroupId) -> bool:
    """Whether a sender has not learnt yet that a pod has stopped or crashed."""
    group, s = c.target_groups[g], c.scope.traffic.groups[g].service
    late = (p for p, target in group.targets.items() if target.state is TargetState.NOT_READY)
    return group.stale.armed or not all(answers_what_it_gets(c, p, s) for p in late)


def _fails_on_a_node(c: Cluster, s: ServiceId) -> bool:
    """Whether clients on some node get no answer, because internalTrafficPolicy Local routes them to a failing pod.

    Clients on nodes without such a pod never got any, so they do not count.
    """
    service = c.scope.services[s]
    if service.internal_traffic_policy != "Local" or service.cluster_ip == "None":
        return False
    there = [(p, c.pods[p]) for p in c.scope.pods_of_service[s] if p in c.pods]
    nodes = {pod.node for _, pod in there if pod.node is not None and not pod.deleting and c.machines[pod.node].up}
    return not nodes <= {pod.node for p, pod in there if answers(c, p, s)}


def _routes(c: Cluster, s: ServiceId) -> list[Sequence[PodId]]:
    """The possible endpoints for connections from each node; for a headless Service, those in DNS.

    With externalTrafficPolicy Local the rules are those for clients outside; pods are still sent to all endpoints.
    """
    service = c.scope.services[s]
    if service.cluster_ip == "None":
        return [ready_endpoints(c, s)]
    routes: list[Sequence[PodId]] = [
        tuple(c.proxies[n].rules[s]) for n in c.scope.nodes_with_rules(s) if c.machines[n].up
    ]
    only_outside = service.external_traffic_policy == "Local" and service.internal_traffic_policy != "Local"
    return [*routes, ready_endpoints(c, s)] if only_outside else routes


def ready_endpoints(c: Cluster, s: ServiceId) -> tuple[PodId, ...]:
    """The pods that the EndpointSlice of a Service lists as ready."""
    return tuple(p for p, endpoint in c.services[s].endpoints.items() if endpoint.condition.conditions.ready)
