"""Settles the room for one group and one question: by the bound or by the way back, in every placement or in one."""

from collections.abc import Collection, Iterator, Mapping
from functools import cached_property
from itertools import islice
from typing import NamedTuple

import attrs

from clusterproof.checker.k8s.cluster.packing.load import Load
from clusterproof.checker.k8s.cluster.packing.packing import best_deployment
from clusterproof.checker.k8s.cluster.packing.pods import Pods
from clusterproof.checker.k8s.recovery.questions import Question
from clusterproof.checker.k8s.recovery.room.bound import (
    NO_EVENT,
    Start,
    has_first_places,
    has_room,
    is_replaced,
)
from clusterproof.checker.k8s.recovery.room.growth import Growth
from clusterproof.checker.k8s.recovery.room.way_back import WayBack
from clusterproof.data_classes import frozen
from clusterproof.groups import reachable
from clusterproof.models.kubernetes.api.workloads import DEPLOYMENT_KINDS
from clusterproof.models.kubernetes.components.effects import Effects
from clusterproof.models.kubernetes.state.names import NodeId
from clusterproof.properties.excuses import own_excuse


class Settlement(NamedTuple):
    """What the room means for one question about a group."""

    start: Start
    lacking: tuple[str, ...] = ()
    """The workloads that may lack room forever, or evict others. The group alone proves something if there is none."""
    may_wait: bool = False
    """Whether a pod of the group may have to wait for room."""
    adders: frozenset[str] = frozenset()
    """Who may have to add a node to end that wait."""
    preempted: tuple[str, ...] = ()
    """The workloads of the group that may be preempted before that node has come."""


@frozen(kw_only=True, eq=False)
class Room:
    """Answers for the room of a whole cluster. An event begins while all pods run, except those that are `waiting`."""

    load: Load
    needs: Mapping[str, Collection[str]]
    """As in `WayBack`."""
    size: str
    """The value of the setting `autoscaled` at which the pods are counted."""
    growth: Growth | None = None
    """None if no pool can grow."""
    _bounds: dict[tuple[Pods, Effects, Start, str], bool] = attrs.field(init=False, factory=dict)
    _shorts: dict[Start, list[Pods]] = attrs.field(init=False, factory=dict)
    _evictors: dict[tuple[Question, Start], list[Pods]] = attrs.field(init=False, factory=dict)

    def settle(self, workloads: Collection[str], question: Question) -> Settlement:
        """The answer for the most placements, if possible on the present nodes."""
        unsettled = []
        for start in Start if self.load.has_dump else [Start.EVERY_PLACEMENT]:
            found = self.settle_from(workloads, question, start)
            if not found.lacking:
                return found
            unsettled.append(found)
        return next(filter(None, (self._with_new_nodes(workloads, question, each) for each in unsettled)), found)

    def _with_new_nodes(self, workloads: Collection[str], question: Question, found: Settlement) -> Settlement | None:
        """The answer if the pools grow; None if a pod may still lack room."""
        if self.growth is None:
            return None
        own, start = [self.load.pods[name] for name in workloads if name in self.load.pods], found.start
        wanted = [(each, NO_EVENT, Start.THE_DUMP) for each in self._not_running(own, start)]
        moving = [each for each in own if gets_new_pods(each, question)]
        if question.effects.loses_a_worker:
            moving = [each for each in moving if not self._may_wait_for_its_worker(each)]
        evicting = self._evicting(question, start)
        wanted += ((each, question.effects, start) for each in moving if evicting or each.name in found.lacking)
        # The scheduler preempts long before a node has started. The victims then move, and may take any room.
        victims = [each for each in own if any(each.pod.spec.priority < one.pod.spec.priority for one in evicting)]
        event = question.effects if question.effects.takes_a_worker else NO_EVENT
        wanted += ((each, event, Start.EVERY_PLACEMENT) for each in (*victims, *(moving if evicting else ())))
        needed = {each: self.growth.adders(*each) for each in wanted}
        if None in needed.values() or not all(map(self._can_start_anywhere, victims)):
            return None
        helped = {pods.name for (pods, _, _), by in needed.items() if by}
        if not helped.union(each.name for each in evicting).issuperset(found.lacking):
            return None
        adders = frozenset(by for each in needed.values() for by in each or ())
        if not adders:  # only the preempting pods need a node
            offers = (one for each in evicting for one in self.growth.offers(each, question.effects, each.allowed))
            adders = frozenset(each.pool.by for each in islice(offers, 1))
        may_wait, preempted = found.may_wait or bool(wanted), tuple(each.name for each in victims)
        return Settlement(start, may_wait=may_wait, adders=adders, preempted=preempted) if adders else None

    def _can_start_anywhere(self, pods: Pods) -> bool:
        """Whether room is all that the replacement of a preempted pod needs. No search has that preemption."""
        needs_itself = pods.name in reachable(self.needs, *self.needs.get(pods.name, ()))
        return pods.kind not in ("Pod", "DaemonSet") and {*pods.related} <= {pods.name} and not needs_itself

    def gets_first_places(self, pods: Pods) -> bool:
        """Whether new nodes make room for the pods that no dump shows as running."""
        return self.growth is not None and bool(self.growth.adders(pods, NO_EVENT, Start.THE_DUMP))

    def settle_from(self, workloads: Collection[str], question: Question, start: Start) -> Settlement:
        """The answer for some placements."""
        if question.effects.loses_a_zone:  # neither argument covers it, so each zone is counted as a whole
            return Settlement(start)
        own, event = [self.load.pods[name] for name in workloads if name in self.load.pods], question.effects
        lacking, may_wait = [*self._not_running(own, start)], False
        for pods in (each for each in own if gets_new_pods(each, question)):
            if self._has_room(pods, event, start, question.workload):
                continue
            if event.loses_a_worker and self._may_wait_for_its_worker(pods):
                may_wait = True
            elif any(self.way_back.broken_premises(pods, event, start)):
                lacking.append(pods)
            else:
                may_wait |= self.way_back.may_wait(pods, event)
        lacking += self._evicting(question, start)
        return Settlement(start, tuple(dict.fromkeys(each.name for each in lacking)), may_wait)

    def may_lack_first_place(self, pods: Pods) -> bool:
        """Whether a pod that no dump shows as running may find no room when it is deployed."""
        if pods.is_daemon_set:  # with a priority, it makes room for itself
            return pods not in self.load.preempting and not has_first_places(self.load, pods)
        return bool(pods.unplaced) and not pods.ends and not self._fits_at_rest(pods, Start.THE_DUMP)

    def is_misplaced(self, pods: Pods) -> bool:
        """Whether the dump has it where no deployment would put it today, and that place may bind its successors."""
        is_bound = pods.volumes or pods.pod.spec.required_pod_affinity
        return bool(is_bound) and not (pods.homes <= pods.nodes and self.way_back.do_rules_allow_homes(pods))

    @cached_property
    def way_back(self) -> WayBack:
        """The second argument."""
        return WayBack(load=self.load, waiting=self.waiting, needs=self.needs)

    @cached_property
    def waiting(self) -> frozenset[Pods]:
        """The workloads that lack a pod before any event: in the dump, or in every deployment that was tried."""
        dumped = (each for each in self.load.movable if each.pending or each.stranded)
        return frozenset(each for each in (*dumped, *best_deployment(self.load).left) if each.nodes and not each.ends)

    def _fits_at_rest(self, pods: Pods, start: Start) -> bool:
        return self._has_room(pods, NO_EVENT, start)

    def _short(self, start: Start) -> list[Pods]:
        """The workloads that may lack room before any event."""
        crowded = (each for each in self.load.daemon_sets if self.load.cannot_start(each))
        waiting = (each for each in self.load.movable if each in self.waiting)
        if start not in self._shorts:
            self._shorts[start] = [*crowded, *(each for each in waiting if not self._fits_at_rest(each, start))]
        return self._shorts[start]

    def _not_running(self, own: Collection[Pods], start: Start) -> Iterator[Pods]:
        """If not all pods fit, the order of their arrival decides which one waits."""
        yield from filter(self.load.cannot_start, own)
        if short := self._short(start):
            yield from (each for each in own if each in short or self.may_lack_first_place(each))

    def _has_room(self, pods: Pods, event: Effects, start: Start, rolled: str = "") -> bool:
        """The bound. A Job may start a pod at any time, also beside the new pods of the workload that is rolled out."""
        key = pods, event, start, rolled if pods.ends else ""
        if key not in self._bounds:
            load, events = self.load, [event]
            if pods.ends:
                events = [NO_EVENT, event] if event.takes_a_worker else [NO_EVENT]
                if rolled in load.pods:
                    load = load.with_surge_of(load.pods[rolled])
            self._bounds[key] = all(has_room(load, pods, each, start) for each in events)
        return self._bounds[key]

    def _may_wait_for_its_worker(self, pods: Pods) -> bool:
        """Whether nothing is asked of a workload while any worker that it may run on stays away."""
        if pods.kind not in DEPLOYMENT_KINDS:
            return not pods.ends
        scope = self.load.scope
        return all(own_excuse(scope, pods.pool, NodeId(n)) for n in sorted(pods.nodes | pods.homes))

    def _evicting(self, question: Question, start: Start) -> list[Pods]:
        if (question, start) not in self._evictors:
            self._evictors[question, start] = self._find_evicting(question, start)
        return self._evictors[question, start]

    def _find_evicting(self, question: Question, start: Start) -> list[Pods]:
        """The workloads of any group that may preempt. Their victims move, although the event has spared them.

        A pod also preempts one that its rules avoid, and then as many others as its requests need.
        """
        # With ample room, the only victims are the pods that a rule avoids, and these are in the preemptor's group.
        if self.load.is_ample or not self.load.preempting:
            return []
        event = question.effects
        found = [each for each in self._short(start) if each in self.load.preempting]
        for pods in (each for each in self.load.pods.values() if each in self.load.preempting):
            if not (gets_new_pods(pods, question) or pods in self.waiting):
                continue
            avoids_lower = self.load.avoids_lower_priority(pods)
            may_lack_room = gets_new_pods(pods, question) and not self._has_room(pods, event, start, question.workload)
            if avoids_lower or (may_lack_room and any(self.way_back.broken_premises(pods, event, start))):
                found.append(pods)
        return found


def gets_new_pods(pods: Pods, question: Question) -> bool:
    """Whether a pod of a workload may need a node during a question's event."""
    if question.effects.rolls_out:
        return pods.ends or pods.name == question.workload
    return pods.ends or is_replaced(pods, question.effects)
