"""Simulates the events, so that a check without `--event` still warns about a rollout that hangs."""

from __future__ import annotations

from collections.abc import Iterator

import attrs

from clusterproof.checker.interrupts import immediate_interrupts
from clusterproof.checker.k8s.events.catalogue import CHECKED_EVENTS, EVENTS_OF_ALL
from clusterproof.checker.k8s.recovery.alone import played_alone, simulation_of
from clusterproof.checker.k8s.recovery.cells import owners_in, workloads_behind
from clusterproof.checker.k8s.recovery.plan import EventPlan
from clusterproof.checker.k8s.recovery.planning import events_subject
from clusterproof.checker.k8s.recovery.room.whole_cluster import for_simulations
from clusterproof.checker.k8s.recovery.variants import MAX_INSTANCES
from clusterproof.checker.k8s.simulator.simulation import Simulation
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.request import AUTOSCALED, Request
from clusterproof.checker.request.subject import Preparation, Subject
from clusterproof.checker.results.result import CheckResult, PropertyResult, limited
from clusterproof.checker.results.verdict import Verdict
from clusterproof.limits import Limit, LimitKind
from clusterproof.models.kubernetes.check_scope import DEFAULT_FAULTS
from clusterproof.models.kubernetes.manifests import ManifestError
from clusterproof.properties.workloads import CONVERGE
from clusterproof.system import Bounds

MAX_STEPS = 6_000
"""The allowance of all runs together."""
UNTRIED = tuple(
    name
    for name, each in CHECKED_EVENTS.items()
    if name in EVENTS_OF_ALL and not each.is_for_cycles and not DEFAULT_FAULTS.keys() >= set(each.starts)
)
"""The events that the default faults leave out, except for circular waits: a proof names the needs that it ignores."""


def with_unasked_events(result: CheckResult, subject: Subject, request: Request) -> CheckResult:
    """The result with what never recovers from an event. That limits proofs, and changes no verdict.

    request: the expanded request, without what the preparation of the subject has assumed.
    """
    refuted = {one.key for one in result.properties if one.verdict is Verdict.REFUTED}
    found, limits = [], dict[str, list[Limit]]()
    try:
        with immediate_interrupts():
            for event, one, workloads in _unrecovered(subject, request):
                if one.verdict is Verdict.REFUTED and one.key not in refuted:
                    found.append(one)
                    for name in workloads:
                        limits.setdefault(name, []).append(Limit(LimitKind.UNSEARCHED_EVENT, name, event))
    except (UsageError, ManifestError):
        pass  # with events, the cluster may be too large; the advised `--event all` says so
    except KeyboardInterrupt:
        warning = "Ctrl-C ended the simulation of events, so there may be more that never recovers"
        result = attrs.evolve(result, warnings=(*result.warnings, warning))
    properties = (
        limited(one, limits[one.object_name]) if one.name == CONVERGE and one.object_name in limits else one
        for one in result.properties
    )
    return attrs.evolve(result, properties=tuple(properties), unrecovered=tuple(found))


def _unrecovered(subject: Subject, request: Request) -> Iterator[tuple[str, PropertyResult, list[str]]]:
    """Each event that fails, with its verdict and its workloads."""
    request = attrs.evolve(request, settings={AUTOSCALED: "written", **request.settings})  # as in the proof
    whole = Preparation(inputs=subject.inputs)
    asked = attrs.evolve(request, events=UNTRIED, reductions=True, sliced=None)
    plan = for_simulations(EventPlan.of(events_subject(subject.title, asked, whole)))
    simulations: list[Simulation] = []

    def may_go_on(_: object = None) -> bool:
        return sum(each.steps for each in simulations) < MAX_STEPS

    for group in plan.searched:
        if not may_go_on():
            return
        preparation = Preparation(bounds=Bounds(states=MAX_STEPS), first_only=True, max_instances=MAX_INSTANCES)
        simulations.append(simulation_of(plan, group, preparation))
        for question, one in played_alone(plan, group, simulations[-1], may_go_on):
            if question is not None and one.object_name not in group.judged_elsewhere:
                workloads = workloads_behind(one, owners_in(group.constants))
                yield question.event, one, sorted(workloads or group.workloads)
