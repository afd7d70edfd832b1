"""Lets a search that passes its allowance end without a verdict, so that size alone fails no run.

Only the report sees such a result. Whatever rests on a search, such as the drain of another group, sees UNDETERMINED.
"""

import math
from collections.abc import Callable, Collection, Iterable, Sequence
from typing import Any

import attrs

from clusterproof.checker.check.obligations import Obligations
from clusterproof.checker.k8s.recovery.caveats.additions import Additions
from clusterproof.checker.k8s.recovery.plan import EventPlan, WorkloadGroup
from clusterproof.checker.k8s.recovery.questions import Question
from clusterproof.checker.request.request import Request
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.results.evidence import Kind, Source
from clusterproof.checker.results.limit_kinds import LimitKind
from clusterproof.checker.results.reasons import ONLY_SIMULATED
from clusterproof.checker.results.result import CheckResult, PropertyKey, PropertyResult, apply_limits
from clusterproof.checker.results.stop_reason import StoppedBy, StopReason, stopped_by
from clusterproof.checker.results.verdict import Verdict
from clusterproof.groups import grouped
from clusterproof.limits import Limit
from clusterproof.models.kubernetes.manifests.limits import MAX_REPLICAS, replicas_option
from clusterproof.models.kubernetes.setup.workloads import full_name, replicas_of, workloads_of
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance
from clusterproof.system import Bounds, System

MAX_STATES = 20_000
"""The allowance of each search with `large_searches: simulate`."""
MAX_WORK = 280_000
"""The same in states times pods, because each pod makes a state more expensive.

Up to 14 pods keep all their states. The reboot of a plain Deployment fits up to 33 replicas. With all
`ALLOWANCES_OF_A_RUN`, it fits up to a little over 50, where `MAX_STATES` ends it.
"""
GENERAL_STATES_FACTOR = 10
"""Both count the states of the engine `termination`. The general engines find about this many for the same work."""
MAX_GENERAL_PODS = 3
"""With more pods, that factor shrinks in proportion. For 20 pods, ten times the states took 42 seconds and 1 GiB."""
STATES_OF_A_POD = 20
"""About the states that the general engines need for each pod and placement, before they see the end of any run."""
BRIEF_SHARE = 0.05
"""The share of its allowance that a search gets if it can prove nothing, and no counterexample is within its reach."""
MAX_ADDED_STATES = 100_000
"""The allowance of a search that `--event all` adds for a circular wait, if named faults rule out the others."""


def can_be_simulated(request: Request) -> bool:
    """Whether the setting can apply.

    The simulations need a clock, and play no fault or action that the user names. A single run also says too little
    about a test's own code, whose flaws lie in the order of steps.
    """
    has_more = Additions.of(request).has_further_events or request.own_actions or request.own_properties
    return bool(request.events) and not has_more and request.settings.get("timing") != "untimed"


def _has_allowance(request: Request) -> bool:
    return request.simulates_large_searches and can_be_simulated(request)


def bounds_of_check(request: Request, bounds: Bounds) -> Bounds:
    """The bounds of all searches of a check. A bound on states that the user has given stays."""
    if _has_allowance(request) and bounds.states is None:
        return attrs.evolve(bounds, states=MAX_STATES)
    return bounds


def allowance_of(request: Request, question: Question, bounds: Bounds) -> tuple[Bounds, LimitKind | None]:
    """The bounds of a search whose simulations have passed, and the limit of its cells if it exceeds their states.

    There is no such limit if the user's bound ends the search before its allowance does. It is then UNDETERMINED.
    """
    states = math.inf if bounds.states is None else bounds.states
    if _has_allowance(request) and states >= MAX_STATES:
        return bounds, LimitKind.LARGE_SEARCH
    if request.simulates_large_searches and question.is_added and states > MAX_ADDED_STATES:
        return attrs.evolve(bounds, states=MAX_ADDED_STATES), LimitKind.ONLY_SIMULATED
    return bounds, None


def with_allowed_work(
    plan: EventPlan, group: WorkloadGroup, subject: Subject, *, counts_pods: bool, has_flaw: bool
) -> System[Any]:
    """The system of a search that the setting may end, with fewer states the more each of them costs.

    A bound on states that the user has given stays. The placements are found before, because all events share them.
    has_flaw: a simulation has failed. The search may show the same for further objects, such as each drained node.
    """
    system = subject.system
    if plan.request.bounds.get("states") or system.bounds.states != MAX_STATES:
        return system
    pods = max(1, len(system.initial_states[0].pods))
    own = min(MAX_STATES, MAX_WORK // pods) if counts_pods else MAX_STATES
    if subject.incomplete:  # without all placements, more states would prove nothing
        share = BRIEF_SHARE if counts_pods and not has_flaw and _has_nothing_in_reach(plan, subject, own // pods) else 1
        return attrs.evolve(system, bounds=attrs.evolve(system.bounds, states=own), general_states_factor=share)
    states = max(own, min(MAX_STATES, plan.allowances_of(group) * MAX_WORK // pods))
    # The general engines get no further allowances, because a few times the states would hardly prove a replica more.
    general = own * max(1, GENERAL_STATES_FACTOR * MAX_GENERAL_PODS // max(pods, MAX_GENERAL_PODS))
    bounds = attrs.evolve(system.bounds, states=states)
    return attrs.evolve(system, bounds=bounds, general_states_factor=general / max(states, 1))


def _has_nothing_in_reach(plan: EventPlan, subject: Subject, states_per_pod: int) -> bool:
    """Whether a search of some placements could neither follow a run to its end, nor refute anything before that.

    It goes breadth-first through all of them. Without a flaw that every simulation shows, only a broken
    placement fails plain recovery at once.
    """
    placements = subject.system.initial_states
    is_too_wide = states_per_pod < STATES_OF_A_POD * len(placements)
    is_healthy = all(pod.ready for each in placements for pod in each.pods.values())
    return stopped_by(subject.incomplete) is StoppedBy.STATES and plan.additions.is_plain and is_too_wide and is_healthy


def exceeding_the_model(plan: EventPlan, group: WorkloadGroup) -> StopReason:
    """Why a group has no search. If one workload has too many replicas by itself, the reason names its option."""
    for each in workloads_of(plan.whole.inputs.applied[0]):
        is_large = full_name(each) in group.workloads and (replicas_of(each) or 0) > MAX_REPLICAS
        if is_large and (option := replicas_option(each)):
            advice = f"Try fewer with {option}, or use clusterproof drill."
            return StopReason(f"At most {MAX_REPLICAS} replicas of a workload can be checked. {advice}")
    return StopReason("There are too many pods or objects for this command. Use clusterproof drill instead.")


def is_too_large(one: PropertyResult) -> bool:
    """Whether the bound on states has left a property undecided."""
    return one.verdict is Verdict.UNDETERMINED and one.is_stopped_by(StoppedBy.STATES)


def as_simulated(
    result: CheckResult,
    system: System[Any],
    refuted: Collection[PropertyKey],
    further_limits: Callable[[PropertyResult], Iterable[Limit]],
) -> CheckResult:
    """The result in which the simulations answer for the properties that the search was too large for.

    refuted: what the simulations have broken.
    further_limits: the limits that a proof of a property would have, besides those of the system.
    """
    of_system = limits_in(system, Obligations.of(Compiled(system), None).open)

    def answered(one: PropertyResult) -> PropertyResult:
        if not is_too_large(one) or one.key in refuted or one.kind == "reachable":
            return one
        return only_simulated(one, [*of_system(one), *further_limits(one)], ONLY_SIMULATED)

    return attrs.evolve(result, properties=tuple(map(answered, result.properties)))


def limits_in(system: System[Any], instances: Iterable[PropertyInstance]) -> Callable[[PropertyResult], list[Limit]]:
    """A function for the limits that a system would give to the proof of a property."""
    by_key = grouped((each.key, each) for each in instances)
    return lambda one: [limit for each in by_key.get(one.key, ()) for limit in system.limits(each.prop, each.arguments)]


def only_simulated(one: PropertyResult, limits: Sequence[Limit], reason: str) -> PropertyResult:
    """What would void a proof also voids a simulation. Otherwise a workload would pass by being large."""
    simulated = attrs.evolve(one, limits=()).answered_instead(Kind.PASSED_SIMULATIONS, Source.SIMULATION, reason)
    return apply_limits(simulated, limits)
