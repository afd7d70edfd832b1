"""Gives a group further nodes if its own pods leave each other none, and a pool can grow.

A simulation only chooses these nodes. The group is then simulated and searched on them like any other.
"""

from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import suppress

import attrs

from clusterproof.checker.interrupts import immediate_interrupts
from clusterproof.checker.k8s.cluster.packing.pods import Pods
from clusterproof.checker.k8s.recovery.alone import action_of, moves_for, one_placement, simulation_of
from clusterproof.checker.k8s.recovery.plan import EventPlan, WorkloadGroup
from clusterproof.checker.k8s.recovery.questions import Question
from clusterproof.checker.k8s.recovery.room.bound import NO_EVENT
from clusterproof.checker.k8s.recovery.room.counting import growth_of
from clusterproof.checker.k8s.recovery.room.growth import Growth, Offer
from clusterproof.checker.k8s.recovery.room.records import needs_new_nodes
from clusterproof.checker.k8s.simulator.scenarios import Move, Scenario, ScenarioPlayer
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.request import AUTOSCALED
from clusterproof.checker.search.simulator import LimitError
from clusterproof.data_classes import define
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.components import scheduler
from clusterproof.models.kubernetes.components.effects import Effects
from clusterproof.models.kubernetes.manifests import ManifestError
from clusterproof.models.kubernetes.setup.initial.pod_pools import pod_pools
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import NodeId

COPIES = (1, 2, 4, 8)
"""The numbers of new nodes that are tried for each set of nodes that a pod tells apart."""


def with_new_nodes(plan: EventPlan, may_go_on: Callable[[], bool]) -> EventPlan:
    """The plan in which each group is divided by the new nodes that its questions need."""
    if plan.room is None or plan.room.growth is None:
        return plan
    groups = list[WorkloadGroup]()
    with suppress(KeyboardInterrupt), immediate_interrupts():
        for group in plan.groups:
            timed = plan.altered({"timing": "timed", **({AUTOSCALED: plan.room.size} if group.sizes else {})})
            groups += _Trials(timed, group, plan.room.growth, may_go_on).divided()
        return attrs.evolve(plan, groups=tuple(groups))
    return plan


def waits_for_new_nodes(plan: EventPlan, group: WorkloadGroup, c: Cluster) -> bool:
    """Whether some pods have no node at the end of a run, and autoscalers may still add one for each workload."""
    growth = plan.room.growth if plan.room else None
    return growth is not None and _may_get_nodes(growth, group, c)


def lacks_only_new_nodes(plan: EventPlan, group: WorkloadGroup, c: Cluster) -> bool:
    """The same with a test's own actions. These may leave a pod unbound although it fits, and then no node is added."""
    waiting = [p for p, pod in c.pods.items() if pod.node is None and not pod.deleting]
    if not (waiting and plan.whole.request.nodes) or any(
        scheduler.would_fit(c, p, n) for p in waiting for n in c.nodes
    ):
        return False
    growth = growth_of(plan.whole, plan.load())  # such a plan has no `room`
    return growth is not None and _may_get_nodes(growth, group, c)


def _may_get_nodes(growth: Growth, group: WorkloadGroup, c: Cluster) -> bool:
    def gets_a_node(pods: Pods) -> bool:
        return any(e.pool.more_like(e.like, group.new_nodes) for e in growth.offers(pods, NO_EVENT, pods.allowed))

    waiting = _without_a_node(growth, c)
    return bool(waiting) and all(map(gets_a_node, waiting))


def _without_a_node(growth: Growth, c: Cluster) -> set[Pods]:
    waiting = {p for p, pod in c.pods.items() if pod.node is None and not pod.deleting}
    names = {each.name for each in pod_pools(c.scope) if not waiting.isdisjoint(each.pods)}
    return {each for each in growth.load.pods.values() if each.name in names and not each.is_daemon_set}


class _NoAnswerError(Exception):
    """A simulation has not ended."""


@define(eq=False)
class _Trials:
    """The simulations that choose the new nodes of one group. They build no traces."""

    plan: EventPlan
    group: WorkloadGroup
    growth: Growth
    may_go_on: Callable[[], bool]
    _players: dict[tuple[str, ...], ScenarioPlayer] = attrs.field(init=False, factory=dict)

    def divided(self) -> Iterator[WorkloadGroup]:
        """The group itself, or a part of it for each choice of nodes."""
        group, chosen = self.group, dict[Question, Sequence[Offer]]()
        if self._may_crowd_itself():
            for own in grouped((each.column, each) for each in group.questions if each.effects.is_known).values():
                with suppress(_NoAnswerError, LimitError, UsageError, ManifestError):  # it is late, or too large
                    chosen |= dict.fromkeys(own, self._needed(own))
        if not any(chosen.values()):
            yield group
            return
        for nodes, own in grouped((_originals(chosen.get(each, ())), each) for each in group.questions).items():
            records = (e for q in own for e in needs_new_nodes(group, q, {one.pool.by for one in chosen.get(q, ())}))
            yield attrs.evolve(group, questions=tuple(own), new_nodes=nodes).with_records(records)

    def _may_crowd_itself(self) -> bool:
        """Whether a rule, a size or the event itself may close the last node. Most groups need no simulation."""
        group, load = self.group, self.growth.load
        if group.exceeds_the_model or group.is_idle or not self.may_go_on():
            return False
        own = [each for each in load.movable if each.name in (*group.workloads, *group.judged_elsewhere)]
        nodes = self.plan.whole.inputs_for(self.plan.request_for(group, group.questions)).topology.nodes
        has_sizes = any(each.allocatable for each in nodes)
        return any(has_sizes or each.related or any(len(part) == 1 for part in each.parts) for each in own)

    def _needed(self, questions: Sequence[Question]) -> Sequence[Offer]:
        """The first nodes with which no run of some questions strands a pod; empty if none are needed, or none help."""
        waiting, tried = self._stranded((), questions), list[Offer]()
        event = NO_EVENT if not waiting or self._stranded((), ()) else questions[0].effects
        for copies in COPIES:
            offers = self._offers(waiting, event, copies)
            if offers == tried:
                break
            if not (still := self._stranded(_originals(offers), questions)):
                return offers
            waiting, tried = waiting | still, offers
        return ()

    def _offers(self, waiting: Collection[Pods], event: Effects, copies: int) -> list[Offer]:
        """Some new nodes for each part of the workloads, the largest first, as far as the maximums allow."""
        chosen = list[Offer]()
        parts = [(pods, part) for pods in sorted(waiting, key=lambda each: each.name) for part in pods.parts]
        if event.loses_a_zone:  # the new nodes of a zone are lost with it
            zone_of = self.growth.load.scope.zone_of
            by_zone = ((pods, grouped((zone_of[NodeId(n)], n) for n in part)) for pods, part in parts)
            parts = [(pods, tuple(own)) for pods, zones in by_zone for own in zones.values()]
        is_counted = event.loses_a_zone and self._do_maximums_cover_each_zone(waiting)
        for pods, part in parts * copies:
            offers = [*self.growth.offers(pods, event, part)]
            # A provider copies only the node that it drains, so each node of the part must have such a pool.
            if {each.like.name for each in offers} != {*part}:
                offers = [each for each in offers if not each.pool.only_for_drains]
            near = [each for each in chosen if each.like.name in part] if is_counted else chosen
            allowed = [each for each in offers if each.pool.more_like(each.like, _competing(each, near, part))]
            if allowed and sum(each in offers for each in chosen) < copies:
                chosen.append(max(allowed, key=lambda e: (not e.pool.only_for_drains, e.free.get("cpu", 0))))
        return chosen

    def _do_maximums_cover_each_zone(self, waiting: Collection[Pods]) -> bool:
        """Whether counting has placed these pods after each loss. The new nodes of two zones are alternatives then."""
        losses = [loss for each in self.plan.counted if each.capacity.unit == "zone" for loss in each.capacity.losses]
        if any(pods.related or pods.name in each.waiting for pods in waiting for each in losses):
            return False
        return any(each.added_by for each in losses) and not any(each.is_short for each in losses)

    def _stranded(self, new_nodes: tuple[str, ...], questions: Sequence[Question]) -> set[Pods]:
        """The workloads with a pod that has no node at the end of a failing run, with or without an event."""
        player, found = self._player(new_nodes), set[Pods]()
        moves = [move for each in questions for move in _moves(each, player)]
        for scenario in (Scenario(), *(Scenario((each,)) for each in moves)):
            if not self.may_go_on():
                raise _NoAnswerError
            if player.play(scenario):
                found |= _without_a_node(self.growth, player.state)
        return found

    def _player(self, new_nodes: tuple[str, ...]) -> ScenarioPlayer:
        if new_nodes not in self._players:
            if not self.may_go_on():
                raise _NoAnswerError
            simulation = simulation_of(self.plan, attrs.evolve(self.group, new_nodes=new_nodes), one_placement())
            if simulation.subject.unstarted:
                raise _NoAnswerError
            self._players[new_nodes] = simulation.player()
        return self._players[new_nodes]


def _originals(offers: Sequence[Offer]) -> tuple[str, ...]:
    return tuple(each.like.name for each in offers)


def _competing(offer: Offer, chosen: Sequence[Offer], part: Collection[str]) -> list[str]:
    """The new nodes that count against the maximum of another. A provider's node comes to whichever part is drained."""
    return [name for name in _originals(chosen) if name in part or not offer.pool.only_for_drains]


def _moves(question: Question, player: ScenarioPlayer) -> list[Move]:
    """Each worker with a pod is struck, because only one of them may be too large or too rare to lose."""
    player.rewind()
    if not question.effects.takes_a_worker:
        return moves_for(question, player) if question.effects.rolls_out or question.effects.loses_a_zone else []
    action, used = action_of(question), {(pod.node,) for pod in player.state.pods.values()}
    return [Move(action, number) for number, each in enumerate(player.targets(action)) if each in used]
