"""The counting bound: whether the pods of all other groups can never take a new pod's last node.

Other groups only take choices from the scheduler. If one choice is always left, no pod waits because of them, and each
run of the cluster is a run of the group alone.
"""

from collections import Counter
from collections.abc import Collection, Iterator, Sequence
from enum import Enum, auto
from typing import NamedTuple

from clusterproof.checker.k8s.cluster.packing.load import Free, Load, take
from clusterproof.checker.k8s.cluster.packing.pods import Pods, reach_of
from clusterproof.checker.k8s.recovery.questions import DRAIN
from clusterproof.models.kubernetes.check_scope import EFFECTS
from clusterproof.models.kubernetes.components.effects import Absence, Effects, Reach
from clusterproof.models.kubernetes.decisions.scheduling.filling import may_fill

NO_EVENT = Effects(Reach.NOTHING, keeps_pods=True)
"""In the place of a fault or a command, for a pod that comes by itself: at the first deployment, or from a Job."""
_ANY_WORKER = "any worker"
"""No node has such a name."""


class Start(Enum):
    """The placements in which an event may begin."""

    EVERY_PLACEMENT = auto()
    THE_DUMP = auto()
    """The pods of the dump are where it shows them, and all others anywhere."""


class Situation(NamedTuple):
    """The moment at which a new pod needs a node."""

    free: Free
    """The room beside the pods whose nodes are known."""
    loose: Counter[Pods]
    """The pods that may be anywhere, with the new one."""
    struck: str = ""
    parts: Sequence[Sequence[str]] = ()


def is_replaced(pods: Pods, event: Effects) -> bool:
    """Whether an event that is not about one workload may give it new pods."""
    assert event.is_known, "capacity is counted only for known effects"
    if pods.kind == "Pod" or not (event.takes_a_worker or event.loses_a_zone or event.reach is Reach.ALL_PODS):
        return False
    if pods.is_daemon_set:
        return event.reach is Reach.ALL_PODS
    # A StatefulSet waits until the kubelet confirms the end of its pod.
    return pods.kind != "StatefulSet" or not (event.loses_a_worker or event.loses_a_zone)


def has_room(load: Load, pods: Pods, event: Effects, start: Start, further: int | None = None) -> bool:
    """Whether a new pod has room on some node whenever its other filters allow any. True is a proof.

    further: how many pods the workload may have beside those at rest. By default, as many as the event causes.
    """
    return not any(doubtful_situations(load, pods, event, start, further))


def doubtful_situations(
    load: Load, pods: Pods, event: Effects, start: Start, further: int | None = None
) -> Iterator[Situation]:
    """The moments at which the bound fails, each with only the part that may be full."""
    if further is None:
        # From a dump, the old pods count where they are, so all new ones come on top.
        is_doubled = event.rolls_out and (pods.update.overlaps or start is Start.THE_DUMP)
        further = pods.count if is_doubled else 0
    if start is Start.EVERY_PLACEMENT or event.reach is Reach.ALL_PODS:
        situations = [_anywhere(load, pods, event)]
    else:
        situations = [*_from_the_dump(load, pods, event)]
    return (now._replace(parts=[part]) for now in situations for part in _full_parts(load, pods, event, now, further))


def has_room_beside(load: Load, pods: Pods, event: Effects, arriving: Counter[Pods], nodes: Collection[str]) -> bool:
    """The bound on some nodes of the dump, while some new pods arrive. These include the pod itself."""
    loose = arriving + load.without_place
    left = set(nodes)
    now = Situation(load.free_now, loose, parts=[[n for n in each if n in left] for each in pods.parts])
    return not any(_full_parts(load, pods, event, now, 0))


def has_first_places(load: Load, daemon_set: Pods) -> bool:
    """Whether a DaemonSet has room on each node that lacks its pod, even if all other new pods have come before it."""
    for n in daemon_set.nodes - daemon_set.homes:
        free = Counter(load.free_now[n])
        take(free, daemon_set.requests, times=-1)
        others = [(each.requests, each.unplaced) for each in load.movable if n in each.nodes and not each.ends]
        if may_fill([free], 1, daemon_set.requests, others):
            return False
    return True


def may_need_its_node(load: Load, pods: Pods) -> bool:
    """Whether its rules may allow a new pod only the node that a drain has closed, whatever the room."""
    closed = sum(load.pods[name].at_rest for name in pods.rivals if name in load.pods) - (pods.name in pods.rivals)
    return is_replaced(pods, EFFECTS[DRAIN]) and any(len(part) - closed <= 1 for part in pods.parts)


def _anywhere(load: Load, pods: Pods, event: Effects) -> Situation:
    return Situation(load.empty, load.at_rest, _ANY_WORKER if event.takes_a_worker else "", pods.parts)


def _from_the_dump(load: Load, pods: Pods, event: Effects) -> Iterator[Situation]:
    """Only the pods of the struck worker move."""
    loose = load.without_place
    if not event.takes_a_worker:
        yield Situation(load.free_now, loose, parts=pods.parts)
        return
    is_anywhere = loose[pods] > 0
    for n in sorted(load.struck_by(event) & (pods.homes | pods.nodes if is_anywhere else pods.homes)):
        leaving = [(each, requests) for each, requests in load.on_node[n] if is_replaced(each, event)]
        free = {**load.free_now, n: Counter(load.free_now[n])}
        if event.drains:  # its pods are gone before the uncordon. After a reboot, they may still be terminating.
            for _, requests in leaving:
                take(free[n], requests, times=-1)
        parts = pods.parts if is_anywhere else [[m for m in each if is_near(load, pods, m, n)] for each in pods.parts]
        yield Situation(free, loose + Counter(each for each, _ in leaving), n, parts)


def is_near(load: Load, pods: Pods, n: str, home: str) -> bool:
    """Whether a node may be able to use the volumes of a pod that ran on another."""
    used = [each for each in pods.volumes if home in each.nodes]
    usable = (e for e in used if n in e.nodes and reach_of(load.scope, e, n) == reach_of(load.scope, e, home))
    return not used or any(usable)


def _full_parts(load: Load, pods: Pods, event: Effects, now: Situation, further: int) -> Iterator[Sequence[str]]:
    """If the other filters allow any node of a part, they allow all but the struck one and one for each rival pod."""
    rivals = [load.pods[name] for name in pods.rivals if name in load.pods]
    closed = sum(each.at_rest for each in rivals)
    more = 0
    if not pods.is_daemon_set:  # its other pods are on other nodes
        more = max(further - 1, -now.loose[pods])  # it must not take away pods of others with the same size
        closed += further - 1 if pods in rivals else 0
    for part in filter(None, now.parts):
        nodes = [n for n in part if n != now.struck]
        left, copies = len(nodes) - closed - (now.struck == _ANY_WORKER), 1
        if left < 1:  # the only node that is allowed may be the struck one, once it is back
            nodes, left = [*part], 1
            if event.absence is Absence.FOR_A_WHILE and now.struck == _ANY_WORKER:
                copies = 2  # its old pods are still terminating
        sizes = load.sizes_on(nodes, now.loose)
        if pods.may_be_on(nodes):
            sizes[pods.size] += more
        others = [(dict(size), copies * number) for size, number in sizes.items()]
        if may_fill([now.free[n] for n in nodes], left, pods.requests, others):
            yield part
