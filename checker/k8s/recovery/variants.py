"""Simulates the events of a group on other inputs than its search has, within an allowance of steps."""

from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import NamedTuple

from clusterproof.checker.interrupts import immediate_interrupts
from clusterproof.checker.k8s.recovery.alone import played_alone, simulation_of
from clusterproof.checker.k8s.recovery.cells import owners_in, without_bystanders, workloads_behind
from clusterproof.checker.k8s.recovery.plan import EventPlan, WorkloadGroup
from clusterproof.checker.k8s.recovery.questions import Question
from clusterproof.checker.k8s.simulator.simulation import Simulation
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.subject import Preparation
from clusterproof.checker.results.result import PropertyResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.manifests import ManifestError
from clusterproof.system import Bounds

MAX_STEPS = 6_000
"""The allowance of the deployment of a variant, and that of the runs for each question."""
MAX_INSTANCES = 10_000
"""A group with more instances of actions takes too long to deploy."""


class Failure(NamedTuple):
    """What a simulation has refuted."""

    question: Question | None
    """None if it is broken without any event."""
    result: PropertyResult
    workloads: tuple[str, ...]
    """Those that do not recover."""

    def concerns(self, question: Question) -> bool:
        """Whether it belongs to the cells of a question."""
        return self.question is None or self.question.column == question.column


@frozen(kw_only=True)
class Played:
    """The outcome of one variant."""

    failures: Sequence[Failure] = ()
    is_deployed: bool = False
    unfinished: frozenset[Question] = frozenset()
    """The questions of which a run has not ended."""

    def has_finished(self, question: Question) -> bool:
        """A question that was not played, such as the rollout of another group, needs only the deployment."""
        return self.is_deployed and question not in self.unfinished


def within_the_allowance() -> Preparation:
    """The options for a deployment whose end does not depend on the time that it takes."""
    return Preparation(bounds=Bounds(states=MAX_STEPS), first_only=True, max_instances=MAX_INSTANCES)


def deployed(plan: EventPlan, group: WorkloadGroup, preparation: Preparation, times: int = 1) -> Simulation | None:
    """As `simulation_of`; None if the group is too large, or a bound ends its deployment."""
    if group.scope.timing != "timed":  # the simulator needs a clock, and each of its runs is an untimed one, too
        plan = plan.altered({"timing": "timed"})
    try:
        simulation = simulation_of(plan, group, preparation, times)
    except UsageError, ManifestError:  # it has more pods or nodes than the model allows
        return None
    return None if simulation.subject.unstarted else simulation


def played(plan: EventPlan, group: WorkloadGroup, may_go_on: Callable[[], bool]) -> Played:
    """Simulate the questions of a group. Each has its own allowance, so that it ends in the same way without others."""
    with suppress(KeyboardInterrupt), immediate_interrupts():
        if may_go_on():
            return _played(plan, group, may_go_on)
    return Played()


def _played(plan: EventPlan, group: WorkloadGroup, may_go_on: Callable[[], bool]) -> Played:
    if (simulation := deployed(plan, group, within_the_allowance())) is None:
        return Played()
    began: dict[Question, int] = {}
    unfinished = set[Question]()

    def may_play(question: Question) -> bool:
        spent = simulation.steps - began.setdefault(question, simulation.steps)
        if spent >= MAX_STEPS or not may_go_on():
            unfinished.add(question)
        return question not in unfinished

    found = [*played_alone(plan, group, simulation, may_play)]
    failures = failures_among(group, simulation, found)
    return Played(failures=failures, is_deployed=not simulation.failure, unfinished=frozenset(unfinished))


def failures_among(
    group: WorkloadGroup, simulation: Simulation, found: Sequence[tuple[Question | None, PropertyResult]]
) -> list[Failure]:
    """Those of the group's own workloads. A webhook may bring others into the model, but their group judges them."""
    owners, failures = owners_in(simulation.subject.system.initial_states[0].scope), list[Failure]()
    for question, results in grouped(found).items():
        for one in without_bystanders(results, owners):
            behind = workloads_behind(one, owners) or group.workloads
            if one.verdict is Verdict.REFUTED and (own := tuple(each for each in group.workloads if each in behind)):
                failures.append(Failure(question, one, own))
    return failures
