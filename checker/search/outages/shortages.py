"""The shortage at the end of a counterexample in which pods wait for resources."""

from collections.abc import Collection, Iterable, Mapping, Sequence

from clusterproof.checker.results.shortage import PODS, Amounts, Demand, FilledNode, Shortage
from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.walks.schedule import is_disturbance
from clusterproof.groups import grouped, reachable
from clusterproof.models.kubernetes.api.status import HEALTH_TAINTS
from clusterproof.models.kubernetes.components import scheduler
from clusterproof.models.kubernetes.decisions.scheduling.node_resources_fit import (
    CONTROL_PLANE_REQUESTS,
    STANDARD_RESOURCES,
)
from clusterproof.models.kubernetes.explain.catalogue.more_nodes import size_with
from clusterproof.models.kubernetes.explain.diagnosis import codes
from clusterproof.models.kubernetes.explain.diagnosis.room import LackOfRoom, pods_without_room
from clusterproof.models.kubernetes.explain.diagnosis.workloads import workload_of
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import NodeId, PodId, pod_name
from clusterproof.models.kubernetes.state.pods import ENDED
from clusterproof.properties.excuses import needed_workloads
from clusterproof.runtime.compiled import Compiled

_CODES = frozenset({codes.UNSCHEDULABLE, codes.MISSING_REPLICAS, codes.NEVER_ANSWERS})
"""The codes that a pod without room can give a finding. The last two are for a run without any event."""


def shortage_in(compiled: Compiled, found: Counterexample, causes: Collection[str]) -> Shortage | None:
    """The shortage that makes the claim false; None if there is none, or if it strikes only unrelated workloads."""
    c = compiled.schema.state(found.path.rows[-1 if found.loop_from is None else found.loop_from])
    if not isinstance(c, Cluster) or not (lacks := pods_without_room(c)):
        return None
    blamed = _blamed(c, lacks, found.instance.object_name, causes)
    if not blamed:
        return None
    first = lacks[blamed[0]]
    waiting = [p for p in dict.fromkeys([*blamed, *lacks]) if _is_alike(lacks[p], first)]
    resources = tuple(dict.fromkeys(name for p in waiting for name in lacks[p].resources))
    placed = grouped((pod.node, p) for p, pod in c.pods.items() if pod.phase not in ENDED)
    targets = (each for step, _ in found.path.steps if is_disturbance(step) for each in step.arguments)
    lost = (n for n in c.scope.nodes if c.scope.zones_may_be_lost and c.machines[n].lost)
    return Shortage(
        struck=tuple(dict.fromkeys(str(each) for each in (*targets, *lost) if each in c.scope.nodes)),
        pool=first.pool,
        pool_nodes=first.pool_nodes,
        resources=resources,
        waiting=tuple(_demand(c, p, resources) for p in waiting),
        nodes=tuple(_filled(c, n, placed.get(n, ()), resources, first) for n in c.scope.nodes),
        like=first.more.like if first.more else "",
        at_least=first.more.number if first.more else 0,
    )


def _blamed(c: Cluster, pods: Collection[PodId], subject: str, causes: Collection[str]) -> list[PodId]:
    """The waiting pods of a workload, or else of those that it needs. Any of them may hold up a drain or a Service."""
    needed = needed_workloads(c.scope)
    if subject not in needed:
        return [] if _CODES.isdisjoint(causes) else [*pods]
    own = [p for p in pods if _workload(c, p) == subject]
    return own or [p for p in pods if _workload(c, p) in reachable(needed, subject)]


def _is_alike(one: LackOfRoom, other: LackOfRoom) -> bool:
    return one.pool_nodes == other.pool_nodes and (one.more is None) == (other.more is None)


def _workload(c: Cluster, p: PodId) -> str:
    owner = workload_of(c.scope, p, c.pods[p].owner)
    return owner.name if owner else f"Pod/{pod_name(p)}"


def _only(amounts: Mapping[str, int], resources: Iterable[str]) -> Amounts:
    return {name: amounts[name] for name in resources if name in amounts}


def _demand(c: Cluster, p: PodId, resources: Sequence[str]) -> Demand:
    requests = {**scheduler.placed(c, p, c.pods[p]).requests, PODS: 1}
    return Demand(pod=pod_name(p), workload=_workload(c, p), requests=_only(requests, resources))


def _filled(c: Cluster, n: NodeId, pods: Sequence[PodId], resources: Sequence[str], lack: LackOfRoom) -> FilledNode:
    """A node at its real size, with the pods for which the model has made it smaller."""
    node = c.scope.nodes[n]
    others = [(each.workload, {**each.requests, PODS: 1}) for each in node.other_pods]
    others += (("other pods", {**each.requests, PODS: 1}) for each in c.scope.background if each.node == n)
    if node.has_assumed_static_pods:
        others.append(("the control plane", {**CONTROL_PLANE_REQUESTS}))
    devices = {name: 0 for name in resources if name not in (*STANDARD_RESOURCES, PODS)}  # these are never unlimited
    return FilledNode(
        name=n,
        size=_only(devices | size_with(node.for_reports, node.other_pods), resources),
        pods=(
            *(Demand(pod="", workload=name, requests=_only(requests, resources)) for name, requests in others),
            *(_demand(c, p, resources) for p in pods),
        ),
        closed=_why_closed(c, n, lack),
    )


def _why_closed(c: Cluster, n: NodeId, lack: LackOfRoom) -> str:
    if n not in c.nodes or not c.machines[n].up:
        return "lost"
    if n not in lack.refusals:
        return ""
    if c.nodes[n].unschedulable:
        return "cordoned"
    if any(each.key in HEALTH_TAINTS for each in c.scope.nodes[n].taints):
        return "unhealthy"
    field = next(iter(lack.refusals[n].fields), "other pods")
    if field.startswith("node"):
        return "not selected"
    return "tainted" if field == "tolerations" else f"fails {field.rpartition('.')[2]}"
