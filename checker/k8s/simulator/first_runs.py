"""Refutes before it proves: a few runs at the real size, for a cluster whose search may take long.

Each fault and command of the scope is played alone, and then all of them together. Last, each strikes the other
workloads, as an event does.
"""

from __future__ import annotations

from collections.abc import Iterator

from clusterproof.checker.k8s.simulator.scenarios import Move, Scenario
from clusterproof.checker.k8s.simulator.simulation import Simulation
from clusterproof.checker.request.subject import SHARE_OF_SECONDS, Preparation, Subject
from clusterproof.checker.results.result import CheckResult, PropertyResult
from clusterproof.checker.results.stop_reason import ALL_DECIDED
from clusterproof.checker.running.joined_properties import joined
from clusterproof.errors import ImpureError, UserCodeError

MAX_STEPS = 3_000
"""No further run begins after this many steps."""


def first_runs(sample: Subject, preparation: Preparation) -> CheckResult:
    """What some runs from the first state of a timed subject refute. All other verdicts are UNDETERMINED."""
    simulation, found = Simulation(sample), list[PropertyResult]()
    seconds = preparation.bounds.seconds
    for scenario in _scenarios(simulation):
        known = {one.key for one in found}
        left = [each for each in simulation.open_instances if each.key not in known]
        is_late = seconds is not None and simulation.seconds > SHARE_OF_SECONDS * seconds
        if not left or simulation.steps > MAX_STEPS or is_late or preparation.is_overdue():
            break
        judges_steps = any(each.prop.kind in ("always", "step") for each in left)
        try:
            found += map(simulation.result, simulation.broken_by(scenario, known, judges_steps=judges_steps))
        except UserCodeError, ImpureError:  # the search reports it, with the steps before it
            break
    return joined(simulation.summary(found, sample.incomplete, ALL_DECIDED))


def _scenarios(simulation: Simulation) -> Iterator[Scenario]:
    yield Scenario()
    if not simulation.runs:  # the cluster does not even come to rest by itself
        return
    actions = simulation.player().disturbances
    yield from (Scenario((Move(each),)) for each in actions)
    for order, some in enumerate((actions, actions[::-1]) if actions else (), start=1):
        yield Scenario(tuple(Move(each, target=order, instants=1, is_repaired=False) for each in some), order)
    for each in actions:
        yield from (Scenario((move,)) for move in simulation.player().moves_of(each) if move.target)
