"""Places the pods of some lost nodes on the other nodes, in one order."""

from collections.abc import Mapping, Sequence
from functools import cached_property, partial

import attrs

from clusterproof.checker.k8s.cluster.packing.packing import Packing, Preference
from clusterproof.checker.k8s.cluster.packing.pods import Pods
from clusterproof.checker.k8s.recovery.room.bound import is_near
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.status import READY_TAINTS
from clusterproof.models.kubernetes.components.effects import Effects
from clusterproof.models.kubernetes.decisions.preemption import pick_one_node_for_preemption, select_victims_on_node
from clusterproof.models.kubernetes.decisions.scheduling.filling import fits
from clusterproof.models.kubernetes.decisions.taint_eviction import Action, Decision, process_pod_on_node
from clusterproof.models.kubernetes.state.names import NodeId
from clusterproof.models.kubernetes.state.scope import ClusterScope
from clusterproof.properties.excuses import excuses, is_kept_apart, is_meant_for, own_excuse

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
    ready_without_a_zone: Mapping[str, int]
    """As in `ClusterScope`."""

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
        packing.lists_daemons = True
        for n in self.lost:
            packing.terminating[n] = [e for e, _ in packing.on_node[n] if not self.event.drains and _is_evicted(e)]
            packing.on_node[n] = [e for e in packing.on_node[n] if not (self.event.drains or _is_evicted(e[0]))]
        for each in packing.load.daemon_sets:
            for n in each.nodes:
                packing.on_node[n].append((each, each.requests))
        return packing

    @cached_property
    def _scope(self) -> ClusterScope:
        """The constants by which excuses cover all lost nodes."""
        scope = self.start.load.scope
        if not self.event.loses_a_zone:
            return scope
        return attrs.evolve(scope, zones_may_be_lost=True, ready_without_a_zone=self.ready_without_a_zone)

    def _new_pod(self, pods: Pods, home: str) -> MovingPod:
        if pods.is_daemon_set:
            return MovingPod(pods=pods, nodes=(home,), home=home, is_excused=False)
        load = self.start.load
        others = (n for part in pods.parts for n in part if n not in self.lost)
        nodes = tuple(n for n in others if not pods.volumes or is_near(load, pods, n, home))
        is_tied = bool(pods.volumes) and home in self.lost and self.may_wait(pods, home)
        delay = 0 if self.event.drains else _eviction_of(pods).seconds or 0
        return MovingPod(pods=pods, nodes=nodes, home=home, is_excused=pods.has_no_successor or is_tied, delay=delay)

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

    def may_wait(self, pods: Pods, home: str) -> bool:
        """Whether the model excuses a workload while a lost node stays away."""
        return not self.event.drains and own_excuse(self._scope, pods.pool, NodeId(home)) is not None

    def may_wait_after(self, order: Order, pods: Pods, home: str) -> bool:
        """The same, with the excuse that depends on the places of the other replicas."""
        if self.may_wait(pods, home):
            return True
        if not self.event.loses_a_zone:
            return False
        homes = [n for n in order.after.nodes_of(pods) if n not in self.lost]
        homes += (n for each, n in self.leaving if each is pods)
        return is_kept_apart(self._scope, pods.pool, pods.count, homes, self.lost)

    def may_wait_for_another(self, name: str) -> bool:
        """Whether the required affinity of a workload may hold it beside one that has an excuse."""
        follows = self.start.load.pods[name].pod.spec.required_pod_affinity
        return bool(follows) and name in excuses(self._scope, NodeId(self.lost[0]))

    def is_cordoned_out(self, pod: MovingPod) -> bool:
        """Whether all other nodes for the pod of a lost node are closed. These have no room, and excuse nothing."""
        if pod.nodes or self.event.drains or self.may_wait(pod.pods, pod.home):
            return False
        closed = (node for n, node in self._scope.nodes.items() if node.unschedulable and n not in self.lost)
        return any(is_meant_for(pod.pods.pod.spec, each) for each in closed)

    def _lacks_room(self, packing: Packing, pod: MovingPod) -> bool:
        return any(packing.allowed(pod.pods, pod.nodes)) or self.is_cordoned_out(pod)

    def _bind(self, packing: Packing, pod: MovingPod, prefer: Preference) -> list[MovingPod] | None:
        """Return the new pods for its victims, or None if it gets no node."""
        pods = pod.pods
        preferred = sorted(pod.nodes, key=partial(prefer, packing, pods))
        roomy = (n for n in preferred if fits(pods.requests, packing.free[n]))  # usually the first is enough
        for n in packing.allowed(pods, roomy):
            packing.put(pods, n)
            return []
        return self._preempt(packing, pod) if pods in packing.load.preempting else None

    def _preempt(self, packing: Packing, pod: MovingPod) -> list[MovingPod] | None:
        """The same, on the node that the scheduler's preemption chooses."""
        infos = {n: packing.info(n, packing.load.pods) for n in packing.on_node}
        new, everywhere = attrs.evolve(pod.pods.pod, volumes=()), [*infos.values()]
        names = {n: [each.name for each, _ in packing.on_node[n]] for n in pod.nodes}
        found = (select_victims_on_node(new, infos[n], everywhere, names[n]) for n in pod.nodes)
        candidates = {each.node: each for each in found if each}
        if not candidates:
            return None
        workloads = packing.load.pods
        priorities = {name: workloads[name].pod.spec.priority for each in candidates.values() for name in each.victims}
        best = [candidates[n] for n in pick_one_node_for_preemption([*candidates.values()], priorities)]
        # Start times break a tie. The pod of a DaemonSet has no other node, so its loss is the worst choice.
        chosen = max(best, key=lambda each: any(workloads[name].is_daemon_set for name in each.victims))
        victims = [workloads[name] for name in chosen.victims]
        for victim in victims:
            packing.remove(victim, chosen.node)
        packing.put(pod.pods, chosen.node)
        return [self._new_pod(each, chosen.node) for each in victims if each.kind != "Pod"]


def _as_evicted(order: Sequence[MovingPod]) -> list[MovingPod]:
    """The nearest order that can happen: a short toleration ends first, and a zone is evicted node by node."""
    turn = {each.home: number for number, each in enumerate(order)}
    return sorted(order, key=lambda each: (each.delay, turn[each.home]))


def _eviction_of(pods: Pods) -> Decision:
    return process_pod_on_node(pods.pod.spec.tolerations, [_UNREACHABLE], scheduled=False)


def _is_evicted(pods: Pods) -> bool:
    return _eviction_of(pods).action is not Action.CANCEL
