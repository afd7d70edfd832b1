"""Counts whether new nodes end a shortage. No autoscaler is modelled: a cell only names it as a condition."""

from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from functools import cached_property
from typing import NamedTuple

from clusterproof.checker.k8s.cluster.packing.load import Load, take
from clusterproof.checker.k8s.cluster.packing.packing import best_deployment
from clusterproof.checker.k8s.cluster.packing.pods import Pods
from clusterproof.checker.k8s.recovery.room.bound import Situation, Start, doubtful_situations
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import NodeSpec
from clusterproof.models.kubernetes.api.storage import PersistentVolume
from clusterproof.models.kubernetes.components.effects import Effects
from clusterproof.models.kubernetes.decisions.scheduling.filling import Amounts, fits, may_fill
from clusterproof.models.kubernetes.decisions.scheduling.volume_binding import can_use_volume
from clusterproof.models.kubernetes.explain.catalogue.more_nodes import new_node_like
from clusterproof.models.kubernetes.setup.growing_pool import KARPENTER, GrowingPool
from clusterproof.models.kubernetes.state.names import NodeId
from clusterproof.models.kubernetes.state.storage_scope import VolumeScope
from clusterproof.properties.excuses import is_meant_for

OTHER_MACHINE = (
    "No node like the present ones would end the shortage, but Karpenter may add a machine of another type. "
    "Machine types are not modelled; add such a Node to the input."
)


class Offer(NamedTuple):
    """A node that a pool may get."""

    pool: GrowingPool
    like: NodeSpec
    new: NodeSpec
    free: Amounts
    """Its room beside the DaemonSets."""


@frozen(kw_only=True, eq=False)
class Growth:
    """The new nodes that a cluster may get."""

    load: Load
    pools: Sequence[GrowingPool]
    volumes: Mapping[str, PersistentVolume]
    """By name."""

    def offers(self, pods: Pods, event: Effects, nodes: Collection[str]) -> Iterator[Offer]:
        """The copies of some nodes that would take a pod. Those of autoscalers come first."""
        if pods.pending or pods.is_daemon_set:  # a pod that is Pending already has not been given a node
            return
        names = {*nodes}
        for offer in (each for each in self._offers if each.like.name in names):
            is_too_late = pods.name in offer.pool.run_by and self._may_lose_all(pods, event)
            if (event.drains or not offer.pool.only_for_drains) and not is_too_late and self._takes(offer, pods):
                yield offer

    def _may_lose_all(self, pods: Pods, event: Effects) -> bool:
        """Whether an event may leave a workload no pod until it gets a new node. Preemption needs none."""
        is_on_one_node = pods.count == 1 or len(pods.homes) == 1
        return event.takes_a_worker and is_on_one_node and pods not in self.load.preempting

    def has_room_for_other_machines(self, workloads: Sequence[str]) -> bool:
        """Whether the limits of Karpenter's pools leave room for one pod of each entry, on machines of any type."""
        pools = [each for each in self.pools if each.by == KARPENTER]
        left = [Counter({each.resource: each.left for each in pool.maximums}) for pool in pools]
        for pods in map(self.load.pods.get, workloads):
            if pods is None or pods.pending or pods.is_daemon_set:
                return False
            suitable = (room for pool, room in zip(pools, left, strict=True) if self._may_suit(pool, pods))
            room = next((each for each in suitable if _has_room_for_a_machine(each, pods)), None)
            if room is None:
                return False
            take(room, pods.requests)
        return bool(workloads)

    def _may_suit(self, pool: GrowingPool, pods: Pods) -> bool:
        """Whether a pod may run on some machine of a pool. Without its NodePool, only the size may differ."""
        spec = pods.pod.spec
        if not pool.takes(spec) or pods.name in pool.run_by:
            return False
        copies = (self._offer(pool, self.load.scope.nodes[NodeId(n)]) for n in pool.nodes)
        if any(self._takes(each._replace(free=pods.requests), pods) for each in copies):
            return True
        is_tied = spec.node_name or spec.required_pod_affinity or any(len(e.nodes) == 1 for e in pods.volumes)
        return pool.template is not None and not is_tied

    def adders(self, pods: Pods, event: Effects, start: Start) -> set[str] | None:
        """Who may have to add nodes, so that each new pod of a workload has room. None if that may not be enough."""
        found = set[str]()
        for now in doubtful_situations(self.load, pods, event, start):
            enough = (e for e in self.offers(pods, event, now.parts[0]) if self._is_enough(e, pods, event, now))
            offer = next(enough, None)
            offers = [offer] if offer else self._replacements(pods, event, now)
            if not offers:
                return None
            found.update(each.pool.by for each in offers)
        return found if pods.parts else None

    def _is_enough(self, offer: Offer, pods: Pods, event: Effects, now: Situation) -> bool:
        """Whether the pods that need a node cannot fill all the copies that the maximum allows."""
        if offer.pool.only_for_drains:
            return False
        if event.rolls_out and self._do_all_run and not pods.is_resized:
            return True  # each further pod can take the place of an old one
        loose = now.loose + Counter({pods: pods.count} if event.rolls_out else {})
        most = offer.pool.more_like(offer.like)
        if most >= loose.total():
            return True
        loose[pods] -= 1
        near = {each: number for each, number in loose.items() if offer.like.name in each.allowed}
        left = int(most) - sum(number for each, number in near.items() if each.name in pods.rivals)
        # A pod that cannot use these copies may use up the same maximum with a node of another kind.
        limited = {n for each in offer.pool.maximums for n in each.costs}
        left -= sum(number for each, number in loose.items() if each not in near and each.may_be_on(limited))
        others = [(each.requests, number) for each, number in near.items()]
        return left > 0 and not may_fill([offer.free] * left, left, pods.requests, others)

    def _replacements(self, pods: Pods, event: Effects, now: Situation) -> list[Offer]:
        """A copy of the struck worker holds all that ran there. Empty unless each such worker would get one."""
        if not (event.takes_a_worker and self._do_all_run):
            return []
        struck = {now.struck} if now.struck in self.load.scope.nodes else pods.nodes | pods.homes
        if pods.related and not event.drains and not struck.issubset(now.parts[0]):
            return []  # its old pod never terminates, and may keep the new one out of that zone
        own = {each.like.name: each for each in reversed([*self.offers(pods, event, struck)])}
        return [*own.values()] if own.keys() == struck else []

    @cached_property
    def _do_all_run(self) -> bool:
        """Whether the present nodes hold all pods, so that only the event uses up a maximum."""
        waiting = (each for each in best_deployment(self.load).left if each.nodes and not each.ends)
        return not (self.load.overcommitted or any(waiting))

    @cached_property
    def _offers(self) -> list[Offer]:
        nodes = self.load.scope.nodes
        members = ((pool, nodes[NodeId(n)]) for pool in self.pools for n in pool.nodes if n in nodes)
        return [self._offer(pool, like) for pool, like in members if pool.more_like(like)]

    def _offer(self, pool: GrowingPool, like: NodeSpec) -> Offer:
        new = new_node_like(like, self.load.scope.nodes)
        free = Counter(new.allocatable)
        for each in self._daemon_sets_on(like):
            take(free, each.requests)
        return Offer(pool, like, new, free)

    def _daemon_sets_on(self, node: NodeSpec) -> Iterator[Pods]:
        return (each for each in self.load.daemon_sets if node.name in each.allowed or node.name in each.homes)

    def _takes(self, offer: Offer, pods: Pods) -> bool:
        """Whether a new node is as good for a pod as an empty original. Nothing may tie the pod to that machine."""
        spec, like, new = pods.pod.spec, offer.like, offer.new
        if not offer.pool.takes(spec):
            return False
        if any(like.labels.get(e.topology_key) != new.labels.get(e.topology_key) for e in spec.required_pod_affinity):
            return False
        if any(each.name in pods.rivals for each in self._daemon_sets_on(like)):
            return False
        can_mount = all(self._can_mount(new, each) for each in pods.volumes if like.name in each.nodes)
        return can_mount and fits(pods.requests, offer.free) and is_meant_for(spec, new)

    def _can_mount(self, new: NodeSpec, volume: VolumeScope) -> bool:
        if not volume.given:
            return volume.reach != "node"
        # Its constants do not say whether it names its nodes, or their zone.
        name = next(v for v, each in self.load.scope.volumes.items() if each is volume)
        return volume.reach != "node" and can_use_volume(new, self.volumes[name.removeprefix("PersistentVolume/")])


def _has_room_for_a_machine(left: Mapping[str, int], pods: Pods) -> bool:
    """Every machine has some of each resource, except of an extended one, whose name has a slash."""
    return all(amount >= pods.requests.get(name, 0 if "/" in name else 1) for name, amount in left.items())
