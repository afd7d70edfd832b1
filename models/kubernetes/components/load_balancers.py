"""Proxies and load balancers: they learn late that a pod has come or gone, and some check its health.

A delay is an upper limit. So a pod that has left the ready endpoints may still get requests, but is not guaranteed to.
The exception is a node under the policy Local: kube-proxy falls back to its terminating pods (KEP-1669).

Left out: retries, open connections, sending to all targets when none is healthy (failing open), and the time until a
node becomes healthy.

Sources: kubernetes/ingress-nginx (internal/ingress/controller/endpointslices.go), kubernetes/cloud-provider
(controllers/service/controller.go), kubernetes-sigs/aws-load-balancer-controller (pkg/backend/endpoint_resolver.go)
"""

from clusterproof import Component, Timer, require, weak
from clusterproof.models.kubernetes.api.traffic import EXCLUDE_NODE
from clusterproof.models.kubernetes.components import apiserver
from clusterproof.models.kubernetes.components.control_plane import controllers_run
from clusterproof.models.kubernetes.components.endpoints import answers_what_it_gets, port_targets
from clusterproof.models.kubernetes.components.endpointslice_controller import wanted_condition
from clusterproof.models.kubernetes.decisions.service_ports import Target
from clusterproof.models.kubernetes.decisions.stop_race import listening_seconds
from clusterproof.models.kubernetes.state import Cluster, DrainState, Pod
from clusterproof.models.kubernetes.state.names import LoadBalancerId, NodeId, PodId, TargetGroupId
from clusterproof.models.kubernetes.state.traffic import LostNode, PodTarget, TargetState

controller = Component("target-controller", runs_when=controllers_run, fair=weak)
load_balancer = Component("load-balancer", fair=weak)


def is_excluded(c: Cluster, n: NodeId) -> bool:
    """Whether load balancers leave a node out. Neither a cordon nor NotReady does that (KEP-3458)."""
    if c.scope.excludable_nodes and c.excluded.get(n):
        return True
    return c.scope.nodes[n].labels.get(EXCLUDE_NODE, "false").lower() not in ("false", "f", "0")


def passes_gates(c: Cluster, p: PodId, pod: Pod) -> bool:
    """Whether the readiness gates of a pod let it be ready. They do not make a ready pod unready."""
    for g in c.scope.traffic.gates.get(p, ()):
        target = c.target_groups[g].targets.get(p)
        if not pod.ready and (target is None or target.uid != pod.uid or target.state is not TargetState.HEALTHY):
            return False
    return True


# ---------------------------------------------------------------- pods as targets


@controller.action(writes=("target_groups[g]",))
def sync_targets(c: Cluster, g: TargetGroupId) -> None:
    """A sender is told which pods of a Service are ready. It goes on sending to the others for its delay."""
    s, targets = c.scope.traffic.groups[g].service, c.target_groups[g].targets
    require(c.services[s].exists)
    pods = c.scope.pods_of_service[s]
    wanted = [p for p in pods if _is_wanted(c, g, p)]
    # The node of a pod that leaves may just have got another one.
    nodes = {c.pods[p].node for p in wanted} if _goes_through_nodes(c, g) else set[NodeId | None]()
    for p in pods:
        if p in targets:
            _follow(c, g, p, is_wanted=p in wanted, has_neighbour=targets[p].node in nodes)
        if p in wanted and (p not in targets or targets[p].state is TargetState.NOT_READY):
            _register(c, g, p)


def _goes_through_nodes(c: Cluster, g: TargetGroupId) -> bool:
    return c.scope.traffic.groups[g].sender.targets == "nodes"


def _is_wanted(c: Cluster, g: TargetGroupId, p: PodId) -> bool:
    """Whether a pod should be a target. With a readiness gate, it is enough that its containers are ready."""
    group, pod = c.scope.traffic.groups[g], c.pods.get(p)
    is_published = c.scope.services[group.service].publish_not_ready_addresses
    if pod is None or not (pod.ready or is_published or (group.gate == "yes" and _containers_are_ready(c, p, pod))):
        return False
    if (pod.deleting and not is_published) or pod.node is None or wanted_condition(c, group.service, p) is None:
        return False
    if all(each is Target.ABSENT for each in port_targets(c, p, group.service)):
        return False
    return not (_goes_through_nodes(c, g) and is_excluded(c, pod.node))


def _containers_are_ready(c: Cluster, p: PodId, pod: Pod) -> bool:
    container = c.containers.get(p)
    is_ready = container is not None and container.ready and not container.heard
    return is_ready and pod.node is not None and apiserver.is_reachable_from(c, pod.node)


def _register(c: Cluster, g: TargetGroupId, p: PodId) -> None:
    group, pod = c.scope.traffic.groups[g], c.pods[p]
    spec = c.scope.template(p, pod.owner).spec
    listens = listening_seconds(c.scope.services[group.service], spec, c.scope.traffic.keeps_listening)
    c.target_groups[g].targets[p] = PodTarget(
        state=TargetState.UNHEALTHY if group.sender.registration else TargetState.HEALTHY,
        uid=pod.uid,
        node=pod.node if _goes_through_nodes(c, g) else None,
        listens=min(listens, group.sender.delay),
    )
    if not group.sender.registration:
        c.target_groups[g].has_had_target = True


def _follow(c: Cluster, g: TargetGroupId, p: PodId, *, is_wanted: bool, has_neighbour: bool) -> None:
    """Update a target. `has_neighbour` tells whether the node that gets its requests has a ready pod."""
    targets = c.target_groups[g].targets
    target, pod = targets[p], c.pods.get(p)
    is_gone = pod is None or pod.uid != target.uid
    if (is_wanted and not is_gone) or target.state is TargetState.NOT_READY:
        return
    delay = c.scope.traffic.kube_proxy_delay if has_neighbour else c.scope.traffic.groups[g].sender.delay
    if target.state is TargetState.UNHEALTHY:
        del targets[p]
    elif pod is None or is_gone or (pod.deleting and not target.listens):
        _stop_listening(c, g, p, delay)
    elif target.state is TargetState.TERMINATING:
        return
    elif not delay or (pod.node is not None and not c.machines[pod.node].up):
        del targets[p]  # the time until a node counts as lost is less exact than any delay
    elif not pod.deleting:
        target.state, target.timer = TargetState.NOT_READY, Timer(delay)
    elif not has_neighbour and (target.listens < delay or _goes_through_nodes(c, g)):
        target.state, target.timer = TargetState.TERMINATING, Timer(target.listens)
    else:
        _stop_listening(c, g, p, delay)


def _stop_listening(c: Cluster, g: TargetGroupId, p: PodId, delay: int) -> None:
    """A deleted pod no longer listens: requests fail for the rest of the delay."""
    group = c.target_groups[g]
    rest = delay - group.targets[p].listens
    del group.targets[p]
    if rest > (group.stale.seconds or 0):
        group.stale = Timer(rest)


@load_balancer.action(writes=("target_groups[g]",))
def check_targets(c: Cluster, g: TargetGroupId) -> None:
    """A sender drops the targets whose delay is over, and follows its health checks. This needs no control plane."""
    group, sender = c.target_groups[g], c.scope.traffic.groups[g].sender
    if group.stale.due():
        group.stale = Timer()
    for p in [*group.targets]:
        target = group.targets[p]
        if target.state in (TargetState.HEALTHY, TargetState.UNHEALTHY):
            if sender.health_check or sender.registration:
                _check_health(c, g, p)
        elif target.timer.due() and target.state is TargetState.NOT_READY:
            del group.targets[p]
        elif target.timer.due():
            _stop_listening(c, g, p, sender.delay)


def _check_health(c: Cluster, g: TargetGroupId, p: PodId) -> None:
    """Change the state of a target once its health checks have disagreed with it for long enough."""
    group, target = c.scope.traffic.groups[g], c.target_groups[g].targets[p]
    is_healthy = target.state is TargetState.HEALTHY
    if target.node is None:
        passes, until_dropped = answers_what_it_gets(c, p, group.service), group.sender.health_check
    else:
        passes, until_dropped = c.machines[target.node].up, group.sender.delay
    seconds = until_dropped if is_healthy else group.sender.registration
    if passes == is_healthy or (is_healthy and not seconds):
        target.timer = Timer()
    elif seconds and not target.timer.armed:
        target.timer = Timer(seconds)
    elif not seconds or target.timer.due():
        target.state, target.timer = TargetState.HEALTHY if passes else TargetState.UNHEALTHY, Timer()
        if passes:
            c.target_groups[g].has_had_target = True


# ---------------------------------------------------------------- all nodes as targets


@load_balancer.action(writes=("load_balancers[b]",))
def check_nodes(c: Cluster, b: LoadBalancerId) -> None:
    """A load balancer sends to a node that is down until its health check notices.

    A drained node is assumed to be removed from load balancers before it goes down, as the providers do.
    """
    known, seconds = c.load_balancers[b], c.scope.traffic.load_balancers[b].health_check
    for n in c.scope.nodes:
        if c.machines[n].up:
            if n in known.lost_nodes:
                del known.lost_nodes[n]
        elif n not in known.lost_nodes:
            is_target = not is_excluded(c, n) and c.drains[n] is not DrainState.DONE
            known.lost_nodes[n] = LostNode(unnoticed=Timer(seconds) if is_target and seconds else Timer())
        elif known.lost_nodes[n].unnoticed.due():
            known.lost_nodes[n].unnoticed = Timer()
    known.sends_to_lost_node = any(each.unnoticed.armed for each in known.lost_nodes.values())
