"""The verdicts of an event that has no exhaustive search, so that its simulations are the whole answer."""

import attrs

from clusterproof.checker.k8s.recovery.caveats.lost_zones import limits_of_zones
from clusterproof.checker.k8s.recovery.plan import EventPlan
from clusterproof.checker.k8s.recovery.searches.large_searches import limits_in, only_simulated
from clusterproof.checker.k8s.simulator.simulation import Simulation
from clusterproof.checker.results.evidence import Evidence, Kind, Source
from clusterproof.checker.results.limit_kinds import LimitKind
from clusterproof.checker.results.reasons import NEVER_SEARCHED
from clusterproof.checker.results.result import CheckResult, Exploration, PropertyResult
from clusterproof.checker.results.stop_reason import StopReason
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.running.joined_properties import joined
from clusterproof.checker.running.unexplored import unexplored
from clusterproof.limits import Limit
from clusterproof.notices import Notice

UNFINISHED = StopReason("The simulation of this event did not finish.")


def simulated_result(plan: EventPlan, simulation: Simulation, event: str) -> CheckResult:
    """What holds for the properties that no run has broken, after all runs were begun."""
    subject, doubt = simulation.subject, _doubt(plan, simulation)
    result = unexplored(subject, simulation.compiled, Evidence.of(Kind.GAP, Source.SIMULATION, doubt or NEVER_SEARCHED))
    of_system = limits_in(subject.system, simulation.open_instances)
    of_event = Limit(LimitKind.NO_SEARCH, detail=event), *limits_of_zones(subject.system.initial_states[0].scope)

    def answered(one: PropertyResult) -> PropertyResult:
        if doubt or one.verdict is not Verdict.UNDETERMINED or one.kind == "reachable":
            return one
        return only_simulated(one, [*of_event, *of_system(one)], NEVER_SEARCHED)

    cut = StopReason(str(doubt or NEVER_SEARCHED))
    runs = Exploration(transitions=simulation.steps, cut=cut)
    return joined(attrs.evolve(result, properties=tuple(map(answered, result.properties)), explorations=(runs,)))


def _doubt(plan: EventPlan, simulation: Simulation) -> str | Notice | None:
    """Why the runs are no answer; empty if they are."""
    if not simulation.subject.system.is_timed:
        return "This event is only simulated, which needs a clock. Leave --timing untimed out."
    if plan.additions.has_further_events or plan.additions.own_components:
        return "This event is only simulated alone. To combine it with faults and actions, use clusterproof explore."
    return simulation.subject.incomplete if simulation.subject.unstarted else simulation.failure
