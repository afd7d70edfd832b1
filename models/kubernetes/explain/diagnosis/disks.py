"""The changes for a pod whose volume is on a node, or in a zone, that takes no pods for now."""

from collections.abc import Iterator

from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api.topology import ZONE
from clusterproof.models.kubernetes.components import volumes
from clusterproof.models.kubernetes.decisions.scheduler import may_run_on
from clusterproof.models.kubernetes.explain.catalogue.spread import keep_apart
from clusterproof.models.kubernetes.explain.catalogue.target import Target, Targets
from clusterproof.models.kubernetes.explain.diagnosis.room import has_local_volume
from clusterproof.models.kubernetes.explain.diagnosis.workloads import advice, alternative, workload_of
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import NodeId, PodId
from clusterproof.suggested_changes import SuggestedChange
from clusterproof.wording import some_of

_NOT_YET_TOGETHER = "the pods already run on different nodes, or their volumes do not exist yet"
"""A volume does not move, so the rollout of the fix would leave one of two such pods waiting."""


def before_other_storage(c: Cluster, targets: Targets, p: PodId, others: tuple[str, ...]) -> tuple[str, ...]:
    """The changes that keep the kind of storage, and then the others. A database rarely can use shared storage."""
    workload = workload_of(c.scope, p, c.pods[p].owner)
    if workload is None or not (changes := [*_with_the_same_storage(c, targets(workload.name), p)]):
        return others
    best, *rest = *changes, *map(SuggestedChange.of, others)
    alternatives = (alternative(each, adds_nodes=each.adds_nodes) for each in rest)
    return tuple(map(workload.change, (best, *alternatives)))


def is_attached_elsewhere(c: Cluster, p: PodId) -> bool:
    """Whether another pod holds a disk of a pod without a node, and only one node at a time can attach that disk."""
    nodes = ((each, c.claims[each].attached) for each in c.scope.claims_of(p, c.pods[p].owner))
    return any(n is not None and volumes.is_used_on(c, claim, n) for claim, n in nodes)


def _with_the_same_storage(c: Cluster, target: Target | None, p: PodId) -> Iterator[SuggestedChange]:
    pod = c.pods[p]
    spec, usable = c.scope.template(p, pod.owner).spec, volumes.usable_nodes(c, p, pod)
    allowed = [n for n, node in c.scope.nodes.items() if may_run_on(spec, node)]
    reached = [n for n in allowed if all(n in each.nodes for each in usable)]
    if len(reached) != 1 or reached == allowed or not c.nodes[reached[0]].unschedulable:
        return
    (home,) = reached
    siblings = [q for q, each in c.pods.items() if each.owner == pod.owner]
    is_crowded = any(c.pods[q].node == home for q in siblings)
    if target and is_crowded and _can_keep_apart(c, target, siblings, allowed) and (fix := keep_apart(target)):
        yield advice(fix.saying(fix.what_to_do, _NOT_YET_TOGETHER, fix.price))
    zones = grouped((c.scope.nodes[n].labels.get(ZONE), n) for n in allowed)
    lone = {nodes[0]: zone for zone, nodes in zones.items() if zone and len(nodes) == 1}
    if home in lone and not _is_tied_to_its_node(c, p):  # the drain of each such node has the same flaw and advice
        text = f"Add a node in each zone that has only one node for these pods: {some_of(sorted(lone.values()))}."
        yield SuggestedChange(text, adds_nodes=True)


def _can_keep_apart(c: Cluster, target: Target, pods: list[PodId], allowed: list[NodeId]) -> bool:
    """Whether there is an open node with volumes for each pod, and no autoscaler may add one."""
    nodes = set[NodeId]()
    for p in pods:
        own = {n for n in allowed if not c.scope.nodes[n].unschedulable}
        for name in c.scope.claims_of(p, c.pods[p].owner):
            claim = c.scope.claims[name]
            possible = [c.scope.volumes[each] for each in claim.volumes]
            if not claim.waits and any(each.reach != "cluster" for each in possible):
                return False  # the volume gets its place first, whatever the rules of the pod say
            own &= {n for each in possible for n in each.nodes}
        nodes |= own
    return len(nodes) >= len(pods) and target.scaler is None


def _is_tied_to_its_node(c: Cluster, p: PodId) -> bool:
    """A written volume for one node is local, unless it is a disk that nodes attach."""
    bound = (c.scope.volumes[v] for each in c.scope.claims_of(p, c.pods[p].owner) if (v := c.claims[each].volume))
    is_static = any(each.given and not each.attached and len(each.nodes) == 1 for each in bound)
    return is_static or has_local_volume(c, p, c.pods[p])
