"""Simulates the circular waits that manifests only suggest, as if they were declared. A guess never refutes."""

from __future__ import annotations

from collections.abc import Callable, Iterator

import attrs

from clusterproof.checker.inputs.clusters.events.catalogue import CHECKED_EVENTS, Kind
from clusterproof.checker.inputs.clusters.facts.dependencies.dependency import service_name
from clusterproof.checker.inputs.clusters.facts.dependencies.modelled import with_needs
from clusterproof.checker.inputs.clusters.facts.dependencies.peers import GuessedWait
from clusterproof.checker.results.cell import EventCell
from clusterproof.checker.running.events.plan import EventPlan, WorkloadGroup
from clusterproof.checker.running.events.questions import Question, asks_for_convergence
from clusterproof.checker.running.events.variants import Variants
from clusterproof.limits import Limit, LimitKind
from clusterproof.models.kubernetes.api.needs import ANNOTATION
from clusterproof.models.kubernetes.setup.workloads import full_name, replicas_of

_RESTARTS = tuple(
    Question(each.name, each.starts[0], is_added=True) for each in CHECKED_EVENTS.values() if each.is_for_cycles
)


def guessed_wait_limits(plan: EventPlan, group: WorkloadGroup, may_go_on: Callable[[], bool]) -> Iterator[EventCell]:
    """For each guess that would hang, a limit on the cells in which its workload may lose all pods."""
    guesses = plan.whole.facts.guessed_waits if asks_for_convergence(plan.request) else {}
    for name in (each for each in group.workloads if each in guesses):
        guess = guesses[name]
        events = {each.event for each in group.questions if name in group.rows(each) and _may_stop_all(each, guess)}
        if events and _hangs(plan, group, guess, may_go_on):
            limit = Limit(LimitKind.GUESSED_WAIT, name, _advice(guess))
            yield from (EventCell(workload=name, event=each, limits=(limit,)) for each in sorted(events))


def _may_stop_all(question: Question, guess: GuessedWait) -> bool:
    event = CHECKED_EVENTS[question.event]
    if replicas_of(guess.workload) == 1:
        return event.kind is not Kind.CONTROL_PLANE
    return event.takes_a_worker or event.is_for_cycles


def _hangs(plan: EventPlan, group: WorkloadGroup, guess: GuessedWait, may_go_on: Callable[[], bool]) -> bool:
    name, inputs = full_name(guess.workload), plan.whole.described
    if group.objects and guess.service:  # a Service of several groups is in none of them
        group = attrs.evolve(group, objects=tuple(sorted({*group.objects, service_name(guess.service)})))
    applied = tuple(with_needs(each, {name: (guess.need,)}) for each in inputs.applied)
    played = Variants(plan, group, may_go_on).play(_RESTARTS, {}, attrs.evolve(inputs, applied=applied))
    return any(name in each.workloads for each in played.failures)


def _advice(guess: GuessedWait) -> str:
    needed, fix = "a majority of them", "podManagementPolicy: Parallel"
    if guess.service:
        needed, fix = "to find its peers", f"publishNotReadyAddresses: true in {service_name(guess.service)}"
    return (
        f'{needed}, which is a guess. If so, annotate it with {ANNOTATION}: "{guess.target}: readiness"; '
        f'the fix is {fix}. If not, write "{guess.target}: nothing"'
    )
