"""Compares the requests of the pods that must move with the room on the nodes that they may take."""

from collections import Counter
from collections.abc import Collection, Sequence

from clusterproof.checker.k8s.cluster.packing.load import Free, take
from clusterproof.checker.k8s.cluster.packing.pods import Pods
from clusterproof.checker.k8s.cluster.present.successors import shared
from clusterproof.checker.k8s.recovery.capacity.moving import MovingPod, Removal
from clusterproof.models.kubernetes.decisions.scheduling.filling import fits
from clusterproof.models.kubernetes.decisions.scheduling.node_resources_fit import SCORED_RESOURCES


def room_left(removal: Removal) -> dict[str, int]:
    """The CPU and the memory that remain on the tightest set of nodes to which some of these pods are confined."""
    load, free = removal.start.load, removal.start.free
    needing = [each for each in removal.moving if each.nodes and not each.is_excused]
    others = load.allowed.difference(removal.lost)
    spares = [_spare(nodes, needing, free) for nodes in _sets_of_nodes(needing) or [others]]
    known = {name: [each[name] for each in spares if name in each] for name in SCORED_RESOURCES}
    return {name: min(amounts) for name, amounts in known.items() if amounts}


def is_short_in_every_order(removal: Removal, held: Collection[Pods]) -> bool:
    """Whether a sum proves that some pod lacks room. It counts only the pods whose places and sizes are certain.

    held: the workloads whose rules may keep a pod from all nodes, so that it needs no room.
    """
    load = removal.start.load
    if removal.start.added:
        return False
    certain = [each for each in load.movable if each.is_certain and not each.ends]
    free = load.without(pod for each in certain for pod in each.placed)
    exact = [each for each in removal.moving if each.pods.is_exact and not each.is_excused]
    if any(map(removal.is_cordoned_out, exact)):
        return True
    needing = [each for each in exact if each.nodes and each.pods not in held]
    preempts = any(each.pods in load.preempting for each in removal.moving)
    if not preempts and any(not any(fits(each.pods.requests, free[n]) for n in each.nodes) for each in needing):
        return True
    for nodes in _sets_of_nodes(needing):
        # A victim of preemption frees its room for good if it can leave these nodes, or if nothing replaces it.
        there = (each for each in certain if preempts and not each.homes.isdisjoint(nodes))
        escaping = (each for each in there if each.kind == "Pod" or not each.allowed <= nodes.union(removal.lost))
        spare = _spare(nodes, needing, free)
        for requests in (own for each in escaping for n, own in each.placed if n in nodes):
            take(spare, requests, times=-1)
        if min(spare.values(), default=0) < 0:
            return True
    return False


def _sets_of_nodes(pods: Sequence[MovingPod]) -> list[frozenset[str]]:
    """The nodes of each kind of pod, and all of these together."""
    sets = [*map(frozenset, dict.fromkeys(each.nodes for each in pods))]
    return [*sets, frozenset[str]().union(*sets)] if len(sets) > 1 else sets


def _spare(nodes: frozenset[str], pods: Sequence[MovingPod], free: Free) -> Counter[str]:
    """What is left of each limited resource once the pods that have only these nodes are there."""
    limited = shared(free[n] for n in nodes)
    spare = Counter({name: sum(max(free[n][name], 0) for n in nodes) for name in limited})
    for each in pods:
        if nodes.issuperset(each.nodes):
            take(spare, each.pods.requests)
    return spare
