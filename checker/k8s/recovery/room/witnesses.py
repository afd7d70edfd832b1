"""Simulates the suspects of a shortage on the whole cluster, and keeps those that fail as ordinary counterexamples.

The model has the groups whose pods move. No step of that run touches another pod, so these only take their room.
"""

from collections.abc import Callable, Collection, Iterator, Sequence
from functools import cached_property
from itertools import islice

import attrs

from clusterproof.checker.k8s.cluster.packing.pods import Pods
from clusterproof.checker.k8s.recovery.alone import action_of, one_placement, simulation_of
from clusterproof.checker.k8s.recovery.capacity.losses import CountedLoss
from clusterproof.checker.k8s.recovery.capacity.moving import Order
from clusterproof.checker.k8s.recovery.cells import owners_in, workloads_behind
from clusterproof.checker.k8s.recovery.plan import EventPlan, WorkloadGroup
from clusterproof.checker.k8s.recovery.questions import Question
from clusterproof.checker.k8s.recovery.room.settling import Room
from clusterproof.checker.k8s.recovery.room.shortages import Suspect, Suspects, suspect_of
from clusterproof.checker.k8s.recovery.variants import Failure, failures_among
from clusterproof.checker.k8s.simulator.scenarios import Move, Scenario
from clusterproof.checker.k8s.simulator.simulation import Simulation
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.request import AUTOSCALED, PLACEMENT, ROOM, SHARED
from clusterproof.checker.results.result import PropertyResult
from clusterproof.data_classes import define
from clusterproof.models.kubernetes.api.manifests import is_workload
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.components.lost_zones import can_lose_zone_of
from clusterproof.models.kubernetes.decisions.preemption import NEVER
from clusterproof.models.kubernetes.manifests import ManifestError
from clusterproof.models.kubernetes.state.names import NodeId, PodId
from clusterproof.wording import dashed

MAX_SUSPECTS = 3
"""How many runs are simulated for one question, and one workload or pool."""
MAX_PODS = 250
"""A trace with more pods takes many minutes."""


@define(eq=False)
class Witnesses:
    """The shortages of one cluster. One run often shows that of several workloads."""

    plan: EventPlan
    room: Room
    may_go_on: Callable[[], bool]
    is_overdue: Callable[[], bool] = bool
    """Whether all time is over, so that even a simulation that has begun is dropped."""
    found: list[Failure] = attrs.field(init=False, factory=list)
    without_row: list[PropertyResult] = attrs.field(init=False, factory=list)
    """The shortages of the pods without a row. Whoever accepts that of a row has not accepted these."""
    _deployed: set[Pods] = attrs.field(init=False, factory=set)
    """The workloads whose first deployment has been tried."""
    _suspects: Suspects = attrs.field(init=False)

    @_suspects.default
    def _of_the_load(self) -> Suspects:
        return Suspects(self.room.load)

    def confirm_the_count(self) -> None:
        """Simulate one bad order of each pool that is too small."""
        for counted in self.plan.counted:
            judged = self.plan.judged_for_room(counted.question)
            for losses in counted.shortages:
                self._confirm(counted.question, losses, judged)

    def _confirm(self, question: Question, losses: Sequence[CountedLoss], judged: set[str]) -> None:
        has_row = self.plan.whole.has_row
        for loss, order, victim in self._bad_orders(question, losses, judged)[:MAX_SUSPECTS]:
            if not self.may_go_on():
                return
            group = next(each for each in self.plan.groups if question in each.questions)
            moving = [each.pods for each in order.moved if each.pods.is_exact]
            suspect = attrs.evolve(
                suspect_of(loss.removal.start, order.after, moving, loss.loss.nodes[0]),
                moving=frozenset(moving),
                last=frozenset(each.pods.name for each in order.without_room),
            )
            played = self._played(group, question, victim, suspect)
            if failures := [each for each in played if each.question and not judged.isdisjoint(each.workloads)]:
                break
        else:
            return
        if not question.effects.drains and failures[0].result.traces[0].shortage:
            known = {name for each in failures for name in each.workloads}
            others = sorted({name for each in losses for name in each.surely_stranded} & judged - known)
            failures += (Failure(question, attrs.evolve(failures[0].result, object_name=e), (e,)) for e in others)
        with_row = [each for each in failures if any(map(has_row, each.workloads))]
        self.found += with_row
        self.without_row += (each.result for each in failures if each not in with_row)

    def _bad_orders(
        self, question: Question, losses: Sequence[CountedLoss], judged: set[str]
    ) -> list[tuple[CountedLoss, Order, Pods]]:
        """Each with a workload that it strands. First come those that strike a row, and then the most pods."""
        scope, has_row = self.room.load.scope, self.plan.whole.has_row
        budgeted = set[PodId]()
        if question.effects.drains:  # the other pods come back with the uncordon
            stranded = {name for each in losses for name in each.stranded} & judged
            judged = {name for name in stranded if has_row(name) and name in self.room.settle([name], question).lacking}
            budgeted = budgeted.union(*scope.pods_of_budget.values())

        def rank(pods: Pods) -> tuple[bool, bool]:
            return has_row(pods.name), not budgeted.isdisjoint(pods.pool.pods)

        found = []
        for loss in losses:
            if question.effects.loses_a_zone and not can_lose_zone_of(scope, NodeId(loss.loss.nodes[0])):
                continue
            for order in loss.bad_orders:
                victims = [each.pods for each in order.without_room if each.pods.name in judged and each.pods.is_exact]
                if victims and sum(each.at_rest for each in {one.pods for one in order.moved}) <= MAX_PODS:
                    found.append((loss, order, max(victims, key=rank)))
        return sorted(found, key=lambda each: (rank(each[2]), len(each[1].without_room)), reverse=True)

    def look_for(self, group: WorkloadGroup, question: Question, rows: Collection[str]) -> None:
        """Try to refute the cells of some workloads, as far as counting has left a doubt."""
        if question.effects.loses_a_zone:
            return
        is_counted = question.effects.takes_a_worker and self.room.load.is_all_dumped
        for pods in (self.room.load.pods[name] for name in rows if name in self.room.load.pods):
            if self._is_known(pods, question) or not pods.is_exact or not self.may_go_on():
                continue
            if pods not in self._deployed and not self.room.gets_first_places(pods):
                self._deployed.add(pods)
                self._try(group, None, pods, self._suspects.before_any_event(pods), question)
            is_open = not (is_counted or self._is_known(pods, question))
            if is_open and pods.name in self.room.settle([pods.name], question).lacking:
                self._try(group, question, pods, self._suspects.after(pods, question.effects), question)
            if self.room.is_misplaced(pods):
                self._try(group, question, pods, self._suspects.as_dumped(pods, question.effects), question)

    def of(self, group: WorkloadGroup, question: Question) -> list[Failure]:
        """What has been found for the cells of a question."""
        return [e for e in self.found if e.concerns(question) and not {*e.workloads}.isdisjoint(group.workloads)]

    def _is_known(self, pods: Pods, question: Question) -> bool:
        return any(each.concerns(question) and pods.name in each.workloads for each in self.found)

    def _try(
        self, group: WorkloadGroup, event: Question | None, pods: Pods, suspects: Iterator[Suspect], asked: Question
    ) -> None:
        """event: None for a shortage before any event."""
        for suspect in islice(suspects, MAX_SUSPECTS):
            if self._is_known(pods, asked) or not self.may_go_on():
                return
            known = {(each.result.key, each.workloads) for each in self.found if each.concerns(asked)}
            played = self._played(group, event, pods, suspect)
            failures = [each for each in played if any(map(self.plan.whole.has_row, each.workloads))]
            self.found += (each for each in failures if (each.result.key, each.workloads) not in known)

    def _played(self, group: WorkloadGroup, event: Question | None, victim: Pods, suspect: Suspect) -> list[Failure]:
        objects = {name for each in suspect.moving for name in self._objects_of.get(each.name, [each.name])}
        workloads = tuple(name for name in sorted(objects) if is_workload(name))
        modelled = [self.room.load.pods[name] for name in workloads if name in self.room.load.pods]
        if not all(each.is_exact for each in modelled):
            return []
        settings = {ROOM: SHARED, PLACEMENT: str(suspect.placement), AUTOSCALED: self.room.size, "timing": "timed"}
        plan = self.plan.altered(settings)
        questions = (event,) if event else ()
        model = attrs.evolve(group, objects=tuple(sorted(objects)), workloads=workloads, questions=questions)
        try:
            simulation = simulation_of(plan, model, one_placement())
        except UsageError, ManifestError:  # it has more pods than a model allows
            return []
        if simulation.subject.unstarted:
            return []
        found = [*_broken(simulation, event, victim, suspect, plan.properties_for(model, model.questions))]
        if not self._is_faithful(simulation, found, suspect, workloads):
            return []
        failures = failures_among(model, simulation, found)
        if any(each.is_resized for each in modelled):  # only the victim's shortage was confirmed at the real sizes
            return [each for each in failures if each.workloads == (victim.name,)]
        return [each for each in failures if not (each.question and self._gets_new_nodes(each))]

    def _gets_new_nodes(self, failure: Failure) -> bool:
        """A run for one pool may also strand the pods of another, which can grow."""
        assert failure.question is not None
        if self.room.growth is None:
            return False
        settled = self.room.settle(failure.workloads, failure.question)
        return bool(settled.adders) and not settled.lacking

    @cached_property
    def _objects_of(self) -> dict[str, Collection[str]]:
        """The objects of each workload's group."""
        groups = reversed(self.plan.all_groups)
        return {name: each.objects or self.plan.whole.names for each in groups for name in each.workloads}

    def _is_faithful(
        self,
        simulation: Simulation,
        found: Sequence[tuple[Question | None, PropertyResult]],
        suspect: Suspect,
        modelled: Collection[str],
    ) -> bool:
        """Whether the run began as planned, and no pod waits in it that would preempt one outside the model."""
        owners, load = owners_in(simulation.subject.system.initial_states[0].scope), self.room.load
        at_rest = {name for event, one in found if event is None for name in workloads_behind(one, owners)}
        if not at_rest <= {each.name for each in suspect.left}:
            return False
        outside = [each for name, each in load.pods.items() if name not in modelled and not each.ends]
        c = simulation.player().state
        for pods in (load.pods[name] for name in modelled if name in load.pods):
            own = (pod for p, pod in c.pods.items() if pods.name in owners[f"Pod/{p}"])
            if pods.pod.spec.preemption_policy == NEVER or all(pod.node for pod in own):
                continue
            lower = [each.priority for each in self.plan.whole.dumped.staying if each.node in pods.allowed]
            lower += (each.pod.spec.priority for each in outside if each.may_be_on(pods.allowed))
            if any(each < pods.pod.spec.priority for each in lower):
                return False
        return True


def _broken(
    simulation: Simulation, event: Question | None, victim: Pods, suspect: Suspect, asked: Collection[str]
) -> Iterator[tuple[Question | None, PropertyResult]]:
    """What is broken without any event, and then what the event breaks if the victim's pods come last."""
    at_rest = simulation.broken_by(Scenario())
    yield from ((None, simulation.result(each)) for each in at_rest)
    if event is None or simulation.failure:
        return
    action, target = action_of(event), suspect.struck or Ref.named(event.workload).qualified_name
    move = Move(action, simulation.player().targets(action).index((target,)))
    scenario = Scenario((move,), last=suspect.last | {victim.name}, nodes=suspect.after)
    found = simulation.broken_by(scenario, {each.instance.key for each in at_rest})
    own = (each for each in found if dashed(each.instance.prop.name) in asked)
    traced: dict[str, PropertyResult] = {}
    for each in sorted(own, key=lambda each: each.instance.key[1] != victim.name):
        name, about = each.instance.key
        first = traced.get(name)
        # A trace takes seconds, and that of a shortage already shows every pod that waits.
        if first and any(e.workload == about for one in first.traces if one.shortage for e in one.shortage.waiting):
            yield event, attrs.evolve(first, object_name=about)
        else:
            traced[name] = simulation.result(each, [event.event])
            yield event, traced[name]
