"""Plays events from where the default scheduler puts the pods, and tells the findings that need another placement.

The scheduler may choose any node that fits, so such a finding stays REFUTED.
"""

from collections.abc import Callable, Sequence
from contextlib import suppress

import attrs
from attrs import field

from clusterproof.checker.interrupts import dropped_when, was_interrupted
from clusterproof.checker.k8s.cluster.placement import Placement, first_nodes
from clusterproof.checker.k8s.recovery.alone import moves_on_each_worker
from clusterproof.checker.k8s.recovery.plan import EventPlan, WorkloadGroup
from clusterproof.checker.k8s.recovery.questions import Question
from clusterproof.checker.k8s.recovery.scenarios.written import WrittenCluster, WrittenGroup
from clusterproof.checker.k8s.recovery.variants import MAX_STEPS, Failure, deployed, played, within_the_allowance
from clusterproof.checker.k8s.simulator.scenarios import Scenario
from clusterproof.checker.k8s.simulator.simulation import Simulation
from clusterproof.checker.k8s.simulator.usual_placements import MAX_PLACEMENTS
from clusterproof.checker.request.request import DUMP, OWN_NODES, PLACEMENT, USUAL
from clusterproof.checker.request.subject import TOO_MANY_INSTANCES, Preparation, Subject
from clusterproof.checker.results.cell import CellKey
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.search.shared.time_left import TimeLeft
from clusterproof.checker.search.simulator import LimitError
from clusterproof.data_classes import define
from clusterproof.deadlines import Overdue
from clusterproof.models.kubernetes.components.effects import Reach
from clusterproof.models.kubernetes.decisions.scheduling.inter_pod_affinity import term_matches
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import PlacedPod
from clusterproof.models.kubernetes.explain.other_programs import other_programs
from clusterproof.models.kubernetes.setup.initial.pod_pools import pod_pools


def usual_failures(plan: EventPlan, group: WorkloadGroup, may_go_on: Callable[[], bool]) -> list[Failure]:
    """What the events that move pods break in one placement with the highest scores."""
    questions = tuple(filter(_depends_on_the_placement, group.questions))
    if not (questions and plan.has_usual_placement(group)):
        return []
    failures = played(plan.altered({PLACEMENT: USUAL}), attrs.evolve(group, questions=questions), may_go_on).failures
    # Only the search can tell whether a deployment that fails is a finding, or the limit `first-deployment`.
    return [*failures] if all(each.question for each in failures) else []


def _depends_on_the_placement(question: Question) -> bool:
    return question.effects.reach in (Reach.ONE_WORKLOAD, Reach.ONE_WORKER, Reach.ONE_ZONE)


def with_unusual_placements(subject: Subject, result: CheckResult, limit: TimeLeft) -> CheckResult:
    """The result in which each counterexample says whether it needs a placement that the scores avoid."""
    comparison = _Comparison(WrittenCluster(subject))

    def marked(trace: Trace) -> Trace:
        if trace.why is None or not comparison.is_unusual(trace):
            return trace
        return attrs.evolve(trace, why=attrs.evolve(trace.why, has_unusual_placement=True))

    if EventPlan.of(subject).has_described_nodes and not was_interrupted() and limit.left() != 0:
        with suppress(KeyboardInterrupt, Overdue), dropped_when(lambda: limit.left() == 0):
            properties = (attrs.evolve(one, traces=tuple(map(marked, one.traces))) for one in result.properties)
            return attrs.evolve(result, properties=tuple(properties))
    return result


@define(eq=False)
class _Comparison:
    """Plays the event of a counterexample from several placements."""

    cluster: WrittenCluster
    _groups: dict[CellKey, WrittenGroup | None] = field(init=False, factory=dict)
    _known: dict[tuple[CellKey, str], bool | None] = field(init=False, factory=dict)
    _too_many: set[tuple[frozenset[str], str]] = field(init=False, factory=set)
    """The workloads and settings whose placements could not be listed. That is costly, and the same for each event."""

    def is_unusual(self, trace: Trace) -> bool:
        """Whether a counterexample needs a placement of pods that the default scheduler avoids.

        That is so if its event, when simulated, fails from the trace's placement, but recovers from each placement with
        the scheduler's highest scores, and from that of a dump.

        This reassures the user, so it is false in any doubt. The failure shows that no rare order of steps is needed.
        """
        whole = EventPlan.of(self.cluster.subject).whole
        request = attrs.evolve(whole.request, settings=trace.run["request"]["settings"])
        given = Placement.of(request) if PLACEMENT in request.settings else Placement()
        is_real = given.has_dump or request.settings.get(PLACEMENT) == USUAL
        if is_real or len(trace.events) != 1 or not (trace.cells and trace.states):
            return False
        cell = trace.cells[0]
        if cell not in self._groups:
            self._groups[cell] = self._group_of(cell)
        if (written := self._groups[cell]) is None or self._recovers(written, cell, USUAL) is not True:
            return False
        pools = pod_pools(written.group.constants)
        if any(whole.dumped.of_workload.get(each.name) for each in pools) and not self._recovers(written, cell, DUMP):
            return False
        nodes = first_nodes(trace, written.group.constants)
        return self._recovers(written, cell, str(Placement(further={**given.further, **nodes}))) is False

    def _group_of(self, cell: CellKey) -> WrittenGroup | None:
        """The largest group with a cell, which is the whole cluster if its workloads compete for capacity."""
        groups = (each for each in self.cluster.groups_for([cell]) if cell in each.cells)
        written = max(groups, key=lambda each: len(each.group.workloads), default=None)
        if written is None or written.group.exceeds_the_model or not written.plan.has_usual_placement(written.group):
            return None
        return written if _has_all_that_scores_read(EventPlan.of(self.cluster.subject), written.group) else None

    def _recovers(self, written: WrittenGroup, cell: CellKey, placement: str) -> bool | None:
        deployment = frozenset(written.group.workloads), placement
        if (cell, placement) not in self._known and deployment not in self._too_many:
            questions = tuple(each for each in written.group.questions if cell in written.cells_of(each))
            plan = written.plan.altered({PLACEMENT: placement, OWN_NODES: "off"})
            preparation = attrs.evolve(within_the_allowance(), first_only=False)
            subject = _in_all_placements(plan, attrs.evolve(written.group, questions=questions), preparation)
            self._known[cell, placement] = None if subject is None else _recovers_everywhere(subject, questions)
            if subject is None and preparation.cut != TOO_MANY_INSTANCES:  # another event may have fewer instances
                self._too_many.add(deployment)
        return self._known.get((cell, placement))


def _has_all_that_scores_read(plan: EventPlan, group: WorkloadGroup) -> bool:
    """Whether neither another scheduler nor the pods outside a group may lead to another placement."""
    load = plan.load()
    names = {each.name for each in pod_pools(group.constants)}
    own = [each for each in load.pods.values() if each.name in names]
    others = [each for each in load.pods.values() if each.name not in names]
    if any(one.role == "scheduler" for each in own for one in other_programs(each.pod.spec)):
        return False
    if any(_has_preference(a.pod, b.pod) or _has_preference(b.pod, a.pod) for a in own for b in others):
        return False
    # A dump of the group's pods shows what the load of the nodes has led to.
    return load.is_ample or all(each.ends for each in others) or all(each.placed for each in own)


def _has_preference(pod: PlacedPod, other: PlacedPod) -> bool:
    terms = *pod.spec.preferred_pod_affinity, *pod.spec.preferred_pod_anti_affinity
    return any(term_matches(pod, each.pod_affinity_term, other) for each in terms)


def _in_all_placements(plan: EventPlan, group: WorkloadGroup, preparation: Preparation) -> Subject | None:
    """The group in each placement that the settings give; None if these are too many."""
    all_of = deployed(plan, group, preparation)
    if all_of is None or preparation.cut or len(all_of.subject.system.initial_states) >= MAX_PLACEMENTS:
        return None
    return all_of.subject


def _recovers_everywhere(subject: Subject, questions: Sequence[Question]) -> bool | None:
    """Whether all questions pass from each initial state; None if the runs are too large."""
    steps = 0
    for state in subject.system.initial_states:
        simulation = Simulation(attrs.evolve(subject, system=attrs.evolve(subject.system, initial=state)))
        try:
            player = simulation.player()
        except LimitError:  # a test's own actions never come to rest
            return None
        for question in questions:
            for move in moves_on_each_worker(question, player):
                if simulation.broken_by(Scenario((move,))):
                    return False
                if simulation.failure or steps + simulation.steps > MAX_STEPS:
                    return None
        steps += simulation.steps
    return True
