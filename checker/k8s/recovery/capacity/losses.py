"""Answers for the loss of each node and each zone: by the bound, or else by a few orders."""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import partial
from itertools import islice

from clusterproof.checker.k8s.cluster.dumped_pods import unhealthy_nodes
from clusterproof.checker.k8s.cluster.facts.quorums import ready_without_a_zone
from clusterproof.checker.k8s.cluster.packing.load import Load
from clusterproof.checker.k8s.cluster.packing.packing import best_deployment, closing, emptiest, size_of
from clusterproof.checker.k8s.cluster.packing.pods import Pods
from clusterproof.checker.k8s.cluster.whole import WholeCluster
from clusterproof.checker.k8s.events.catalogue import CHECKED_EVENTS
from clusterproof.checker.k8s.recovery.capacity.added_nodes import added_by, lost_autoscalers
from clusterproof.checker.k8s.recovery.capacity.moving import MovingPod, Order, Removal
from clusterproof.checker.k8s.recovery.capacity.sums import is_short_in_every_order, room_left
from clusterproof.checker.k8s.recovery.questions import Question
from clusterproof.checker.k8s.recovery.room.bound import has_room_beside
from clusterproof.checker.k8s.recovery.room.growth import Growth
from clusterproof.checker.results.capacity import Capacity, Fit, Loss
from clusterproof.checker.results.cell import ZONE_LOST
from clusterproof.data_classes import frozen
from clusterproof.deadlines import stop_if_overdue
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.components.effects import Effects
from clusterproof.models.kubernetes.components.lost_zones import nodes_in_zone_of, worker_of_each_zone
from clusterproof.models.kubernetes.decisions.node_lifecycle import zone_name
from clusterproof.models.kubernetes.explain.catalogue.more_nodes import pool_name
from clusterproof.models.kubernetes.state.names import NodeId
from clusterproof.properties.excuses import is_meant_for

MAX_BINDINGS = 1_500_000
"""The allowance of the orders that aim at single pods, for all nodes together, in pods times nodes."""
ZONE_LOSS = Question(ZONE_LOST, CHECKED_EVENTS[ZONE_LOST].starts[0])


@frozen(kw_only=True, eq=False)
class CountedLoss:
    """The answer for one node or zone, with the orders that a simulation can confirm."""

    loss: Loss
    removal: Removal
    bad_orders: Sequence[Order]
    held_back: frozenset[tuple[str, str]]
    """The workloads whose rules keep a pod from every other node, each with the autoscaler that would help, if any."""
    lost_autoscalers: frozenset[str]
    """Those that have no pod left in an order in which some pod needs a node."""
    unreplaced: frozenset[str]
    """The workloads with a pod that is never evicted, although the model has no excuse for them."""

    @property
    def stranded(self) -> set[str]:
        """The workloads that some order leaves without room."""
        return {pod.pods.name for order in self.bad_orders for pod in order.without_room}

    @property
    def inexact(self) -> set[str]:
        """Those of them that no simulation may move."""
        return {pod.pods.name for order in self.bad_orders for pod in order.without_room if not pod.pods.is_exact}

    @property
    def surely_stranded(self) -> set[str]:
        """Those for which that order is one that the scheduler may take, and the workloads with equal pods."""
        plain = (each for each in self.bad_orders if not each.has_preemption)
        exact = (order for order in plain if all(each.pods.is_exact for each in order.moved))
        kinds = {pod.kind for order in exact for pod in order.without_room}
        equal = (each.pods for each in self.removal.moving if each.kind in kinds and not each.is_excused)
        return {each.name for each in equal if each not in self.removal.start.load.preempting}


@frozen(kw_only=True, eq=False)
class CountedEvent:
    """All losses for one question."""

    question: Question
    losses: Sequence[CountedLoss]
    is_asked: bool

    @property
    def shortages(self) -> list[list[CountedLoss]]:
        """For each pool, the losses that leave a pod without room."""
        short = (each for each in self.losses if each.bad_orders and self.is_asked)
        return [*grouped((each.loss.pool, each) for each in short).values()]

    @property
    def capacity(self) -> Capacity:
        """What reports show."""
        effects = self.question.effects
        return Capacity(
            event=self.question.event,
            unit="zone" if effects.loses_a_zone else "node",
            is_drain=effects.drains,
            losses=tuple(each.loss for each in self.losses),
            is_asked=self.is_asked,
        )


def counted_events(
    load: Load, growth: Growth | None, whole: WholeCluster, questions: Sequence[Question]
) -> Iterator[CountedEvent]:
    """The answers for the questions that take nodes away. Without a dump, only a zone is counted in this way."""
    wanted = [each for each in questions if each.effects.loses_a_worker and load.has_dump]
    wanted += [each for each in questions if each.effects.loses_a_zone] or [ZONE_LOSS for _ in wanted]
    wanted += [each for each in questions if each.effects.drains and load.has_dump]
    if not wanted:
        return
    start, sizes = best_deployment(load), {each: size_of(load, each) for each in load.movable}
    removal = partial(Removal, start=start, ready_without_a_zone=ready_without_a_zone(whole.inputs.applied[0]))
    for question in wanted:
        if units := _units(load, question.effects):
            counter = _Counter(whole=whole, growth=growth, sizes=sizes, allowance=MAX_BINDINGS // len(units))
            removals = {name: removal(lost=own, event=question.effects) for name, own in units.items()}
            losses = [counter.counted(name, each) for name, each in removals.items()]
            yield CountedEvent(question=question, losses=losses, is_asked=question in questions)


def _units(load: Load, event: Effects) -> Mapping[str, tuple[str, ...]]:
    """The nodes that an event takes at once, by the name of the node or the zone."""
    scope = load.scope
    workers = [n for n in scope.nodes if scope.is_worker(n)]
    if event.loses_a_zone:
        zones = {
            zone_name(scope.nodes[n].labels): tuple(nodes_in_zone_of(scope, n)) for n in worker_of_each_zone(scope)
        }
        return zones if len(zones) > 1 else {}
    struck = load.struck_by(event)
    return {n: (n,) for n in workers if n in struck or len(workers) == 1}


@frozen(kw_only=True, eq=False)
class _Counter:
    """Counts the losses of one event."""

    whole: WholeCluster
    growth: Growth | None
    sizes: Mapping[Pods, float]
    allowance: int

    def counted(self, name: str, removal: Removal) -> CountedLoss:
        """The answer for some nodes."""
        stop_if_overdue()
        unsure, scope = _may_lack_room(removal), removal.start.load.scope
        orders = [*self._orders(removal, unsure)]
        bad = [each for each in orders if each.without_room]
        worst = max(orders, key=lambda each: len(each.without_room))
        fit = Fit.TRIED_ORDERS if unsure or removal.start.added else Fit.EVERY_ORDER
        held_back, unreplaced = frozenset(self._held(removal, orders)), _unreplaced(removal, worst)
        stuck = {each for each, adder in held_back if not (adder or removal.may_wait_for_another(each))}
        if bad or stuck or self._takes_the_last_worker(removal):
            fit = Fit.NO
        waiting = [pods for pods, _ in removal.leaving if not removal.is_replaced(pods)]
        waiting += (each.pods for each in removal.moving if each.is_excused or each in worst.held)
        held = {pod.pods for order in orders for pod in order.held if pod.nodes}
        loss = Loss(
            name=name,
            nodes=removal.lost,
            pool="" if removal.event.loses_a_zone else pool_name(scope.nodes[NodeId(name)]),
            fit=fit,
            left=room_left(removal),
            without_room=self._names(each.pods for each in worst.without_room),
            waiting=self._names(each for each in waiting if each.name not in stuck | unreplaced),
            held=self._names(removal.start.load.pods[each] for each in sorted(stuck)),
            is_proved_by_sum=bool(bad) and is_short_in_every_order(removal, held),
            added_by=added_by(self.growth, removal, bad),
        )
        return CountedLoss(
            loss=loss,
            removal=removal,
            bad_orders=bad if loss.is_short else (),
            held_back=held_back,
            unreplaced=unreplaced,
            lost_autoscalers=frozenset(self._lost_autoscalers(removal, orders)),
        )

    def _held(self, removal: Removal, orders: Sequence[Order]) -> Iterator[tuple[str, str]]:
        """Each workload that its rules hold back without an excuse, with who would add a node for it, if anybody."""
        for order, pod in ((each, one) for each in orders for one in each.held):
            pods, nodes = pod.pods, removal.start.load.scope.nodes
            if removal.may_wait_after(order, pods, pod.home):
                continue
            if removal.event.drains and (pods.allowed or is_meant_for(pods.pod.spec, nodes[NodeId(pod.home)])):
                continue  # the node returns
            adders = set[str]()
            if self.growth is not None and pods.rivals:
                offers = self.growth.offers(pods, removal.event, pod.nodes)
                adders = {each.pool.by for each in offers} - lost_autoscalers(self.growth, removal, order)
            yield pods.name, min(adders, default="")

    def _lost_autoscalers(self, removal: Removal, orders: Sequence[Order]) -> Iterator[str]:
        for order in orders:
            are_excused = (removal.may_wait_after(order, each.pods, each.home) for each in order.held)
            if self.growth is not None and (order.without_room or not all(are_excused)):
                yield from lost_autoscalers(self.growth, removal, order)

    def _takes_the_last_worker(self, removal: Removal) -> bool:
        scope, away = removal.start.load.scope, {*removal.lost, *unhealthy_nodes(self.whole.inputs.topology)}
        return all(n in away for n in scope.nodes if scope.is_worker(n))

    def _orders(self, removal: Removal, unsure: Sequence[MovingPod]) -> Iterator[Order]:
        """The largest pods first and last, on the emptiest nodes. Then each kind last, with the others in its gaps."""
        largest_first = sorted(removal.moving, key=lambda each: -self.sizes[each.pods])
        yield removal.placed(largest_first, emptiest)
        if not unsure:
            return
        yield removal.placed(largest_first[::-1], emptiest)
        kinds = grouped((each.kind, each) for each in sorted(unsure, key=lambda each: -self.sizes[each.pods]))
        affordable = self.allowance // (len(largest_first) * len(removal.start.free))
        for victim, *_ in islice(kinds.values(), affordable):
            order = sorted(largest_first, key=lambda each: each.pods is victim.pods)
            yield removal.placed(order, partial(closing, victim.pods, ""))

    def _names(self, workloads: Iterable[Pods]) -> tuple[str, ...]:
        stand_ins = self.whole.dumped.stand_ins
        return tuple(str(stand_ins[each.name].owner) if each.is_stand_in else each.name for each in workloads)


def _unreplaced(removal: Removal, order: Order) -> frozenset[str]:
    staying = ((pods, n) for pods, n in removal.leaving if not (removal.is_replaced(pods) or pods.has_no_successor))
    return frozenset(pods.name for pods, n in staying if not removal.may_wait_after(order, pods, n))


def _may_lack_room(removal: Removal) -> list[MovingPod]:
    """The pods for which the bound fails. Without any, no pod preempts another either."""
    load = removal.start.load
    arriving, found = Counter(each.pods for each in removal.moving), list[MovingPod]()
    asked = (each for each in removal.moving if not each.is_excused or each.pods in load.preempting)
    for first, *others in grouped((each.kind, each) for each in asked).values():
        has_room = has_room_beside(load, first.pods, removal.event, arriving, first.nodes)
        if not has_room or _may_preempt_by_rule(load, first.pods):
            found += (first, *others)
    return found


def _may_preempt_by_rule(load: Load, pods: Pods) -> bool:
    """A pod also preempts one that a rule keeps it from, whatever the room. The bound does not follow that victim."""
    return pods in load.preempting and load.avoids_lower_priority(pods)
