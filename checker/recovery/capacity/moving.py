"""Places the pods of some lost nodes on the other nodes, in one order."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from functools import cached_property, partial

import attrs

from clusterproof.checker.recovery.capacity.neighbours import Neighbours, Residents
from clusterproof.checker.recovery.room.bound import is_near
from clusterproof.checker.recovery.room.load import take
from clusterproof.checker.recovery.room.packing import Packing, Preference
from clusterproof.checker.recovery.room.pods import Pods
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.status import READY_TAINTS
from clusterproof.models.kubernetes.components.effects import Effects
from clusterproof.models.kubernetes.decisions.scheduling.filling import fits
from clusterproof.models.kubernetes.decisions.taint_eviction import Action, Decision, process_pod_on_node
from clusterproof.models.kubernetes.state.names import NodeId
from clusterproof.models.kubernetes.state.scope import ClusterScope
from clusterproof.properties.excuses import is_meant_for, own_excuse

_UNREACHABLE = api.Taint(key=READY_TAINTS["Unknown"], effect="NoExecute")


@frozen(kw_only=True, eq=False)
class MovingPod:
    """A new pod that needs a node."""

    pods: Pods
    nodes: tuple[str, ...]
    """The remaining nodes that its volumes and its rules about nodes allow, whatever their size."""
    home: str
    is_excused: bool
    """Whether it may wait for its node. It still takes any room that it finds."""
    delay: int = 0
    """The seconds for which the old pod tolerates its lost node."""

    @property
    def kind(self) -> object:
        """A value that is equal for the pods which the scheduler cannot tell apart."""
        spec = self.pods.pod.spec
        own = self.pods.name if self.pods.related else ""
        return own, self.nodes, frozenset(self.pods.requests.items()), spec.priority, spec.preemption_policy, self.delay


@frozen(kw_only=True, eq=False)
class Order:
    """The end of one order of arrival."""

    after: Packing
    moved: Sequence[MovingPod]
    """All new pods, with those for the victims of preemption."""
    without_room: Sequence[MovingPod]
    held: Sequence[MovingPod]
    """The pods whose rules allow no node, whatever the room."""
    has_preemption: bool


@frozen(kw_only=True, eq=False)
class Removal:
    """A cluster from which an event takes some nodes."""

    start: Packing
    lost: tuple[str, ...]
    event: Effects

    @cached_property
    def leaving(self) -> list[tuple[Pods, str]]:
        """The pods on these nodes that have a controller, each with its node."""
        return [(pods, n) for n in self.lost for pods, _ in self.start.on_node[n] if pods.kind != "Pod"]

    @cached_property
    def moving(self) -> list[MovingPod]:
        """The new pods that controllers create while the nodes are away."""
        return [self._new_pod(pods, n) for pods, n in self.leaving if self.is_replaced(pods)]

    def is_replaced(self, pods: Pods) -> bool:
        """Without a drain, a pod stays if it tolerates an unreachable node, and a StatefulSet waits for the kubelet."""
        return self.event.drains or (pods.kind != "StatefulSet" and _is_evicted(pods))

    def _staying(self) -> Packing:
        """The pods that the event does not evict, with those of the DaemonSets."""
        packing = self.start.copy()
        for n in self.lost:
            packing.on_node[n] = [e for e in packing.on_node[n] if not (self.event.drains or _is_evicted(e[0]))]
        for each in packing.load.daemon_sets:
            for n in each.nodes:
                packing.on_node[n].append((each, each.requests))
        return packing

    @cached_property
    def _neighbours(self) -> Neighbours:
        there, drains = self.start.on_node, self.event.drains
        terminating = {n: [each for each, _ in there[n] if not drains and _is_evicted(each)] for n in self.lost}
        return Neighbours(nodes=[*self.start.load.scope.nodes.values()], terminating=terminating)

    @cached_property
    def _scope(self) -> ClusterScope:
        """The constants by which excuses cover all lost nodes."""
        scope = self.start.load.scope
        return attrs.evolve(scope, zones_may_be_lost=True) if self.event.loses_a_zone else scope

    def _new_pod(self, pods: Pods, home: str) -> MovingPod:
        if pods.is_daemon_set:
            return MovingPod(pods=pods, nodes=(home,), home=home, is_excused=False)
        load = self.start.load
        others = (n for part in pods.parts for n in part if n not in self.lost)
        nodes = tuple(n for n in others if not pods.volumes or is_near(load, pods, n, home))
        # Of an unknown owner, neither the volumes are known, nor whether it replaces a pod that never restarts.
        is_unknown = pods.is_stand_in and pods.is_certain and not pods.is_exact
        is_tied = bool(pods.volumes) and home in self.lost and not self.event.drains
        is_tied = is_tied and own_excuse(self._scope, pods.pool, NodeId(home)) is not None
        delay = 0 if self.event.drains else _eviction_of(pods).seconds or 0
        return MovingPod(pods=pods, nodes=nodes, home=home, is_excused=is_unknown or is_tied, delay=delay)

    def placed(self, order: Sequence[MovingPod], prefer: Preference) -> Order:
        """Bind some of the new pods in order. A pod without a node is tried again after each success."""
        order = _as_evicted(order)
        packing, moved = self._staying(), [*order]
        waiting, has_bound = [*order], True
        while waiting and has_bound:
            queue, waiting, has_bound = waiting, [], False
            for pod in queue:
                victims = self._bind(packing, pod, prefer)
                has_bound |= victims is not None
                waiting += [pod] if victims is None else victims
                moved += victims or ()
        left = grouped((self._lacks_room(packing, each), each) for each in waiting if not each.is_excused)
        return Order(
            after=packing,
            moved=moved,
            without_room=left.get(True, []),
            held=left.get(False, []),
            has_preemption=len(moved) > len(order),
        )

    def is_cordoned_out(self, pod: MovingPod) -> bool:
        """Whether all other nodes for the pod of a lost node are closed. These have no room, and excuse nothing."""
        if pod.nodes or self.event.drains or own_excuse(self._scope, pod.pods.pool, NodeId(pod.home)):
            return False
        closed = (node for n, node in self._scope.nodes.items() if node.unschedulable and n not in self.lost)
        return any(is_meant_for(pod.pods.pod.spec, each) for each in closed)

    def _lacks_room(self, packing: Packing, pod: MovingPod) -> bool:
        return any(self._neighbours.allowed(packing.on_node, pod.pods, pod.nodes)) or self.is_cordoned_out(pod)

    def _bind(self, packing: Packing, pod: MovingPod, prefer: Preference) -> list[MovingPod] | None:
        """Return the new pods for its victims, or None if it gets no node."""
        pods = pod.pods
        roomy = sorted(
            (n for n in pod.nodes if fits(pods.requests, packing.free[n])), key=partial(prefer, packing, pods)
        )
        for n in self._neighbours.allowed(packing.on_node, pods, roomy):
            packing.put(pods, n)
            return []
        if pods not in packing.load.preempting:
            return None
        for spares_daemons in (True, False):  # a DaemonSet's pod has no other node, so the shortage would remain
            found = ((n, self._victims(packing, pods, n, spares_daemons=spares_daemons)) for n in pod.nodes)
            if candidates := {n: own for n, own in found if own}:
                break
        else:
            return None
        # Source: pkg/scheduler/framework/preemption/preemption.go (pickOneNodeForPreemption)
        n = min(candidates, key=lambda each: (candidates[each][0].pod.spec.priority, len(candidates[each])))
        for victim in candidates[n]:
            packing.remove(victim, n)
        packing.put(pods, n)
        return [self._new_pod(each, n) for each in candidates[n] if each.kind != "Pod"]

    def _victims(self, packing: Packing, pods: Pods, n: str, *, spares_daemons: bool) -> list[Pods]:
        """The pods that a new one preempts on a node, the most important first; none if that would not help.

        Source: pkg/scheduler/framework/plugins/defaultpreemption/default_preemption.go (SelectVictimsOnNode)
        """

        def may_go(other: Pods) -> bool:
            return other.pod.spec.priority < pods.pod.spec.priority and not (spares_daemons and other.is_daemon_set)

        def is_allowed_beside(others: Residents) -> bool:
            return any(self._neighbours.allowed({**packing.on_node, n: others}, pods, [n]))

        lower = [each for each in packing.on_node[n] if may_go(each[0])]
        kept = [each for each in packing.on_node[n] if not may_go(each[0])]
        free, victims = Counter(packing.free[n]), []
        for _, requests in lower:
            take(free, requests, times=-1)
        if not (lower and fits(pods.requests, free) and is_allowed_beside(kept)):
            return []
        for other, requests in sorted(lower, key=lambda each: -each[0].pod.spec.priority):
            take(free, requests)
            kept.append((other, requests))
            if not fits(pods.requests, free) or (other.name in pods.related and not is_allowed_beside(kept)):
                take(free, requests, times=-1)
                victims.append(kept.pop()[0])
        return victims


def _as_evicted(order: Sequence[MovingPod]) -> list[MovingPod]:
    """The nearest order that can happen: a short toleration ends first, and a zone is evicted node by node."""
    turn = {each.home: number for number, each in enumerate(order)}
    return sorted(order, key=lambda each: (each.delay, turn[each.home]))


def _eviction_of(pods: Pods) -> Decision:
    return process_pod_on_node(pods.pod.spec.tolerations, [_UNREACHABLE], scheduled=False)


def _is_evicted(pods: Pods) -> bool:
    return _eviction_of(pods).action is not Action.CANCEL
