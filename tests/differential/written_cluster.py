"""Simulates a cluster as it is written. Nothing here comes from the planning of `check --event`.

All objects are one system, on the nodes that are assumed for all of them, at their written sizes and with their waits.
"""

from __future__ import annotations

from collections.abc import Iterator
from itertools import product

from support.kubernetes.builder import as_text
from support.strategies.clusters.parts import Drawn

from clusterproof import Bounds
from clusterproof.checker.inputs.clusters.events.catalogue import CHECKED_EVENTS
from clusterproof.checker.inputs.targets.release import NEWEST_MODEL
from clusterproof.checker.inputs.targets.subject import Preparation
from clusterproof.checker.running.simulation import Simulation
from clusterproof.checker.search.cluster_simulator.scenarios import Move, Scenario
from clusterproof.checker.testing.building import source_of
from clusterproof.models.kubernetes.setup.initial.pod_pools import pod_pools
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.properties.control_plane_loss import SURVIVE
from clusterproof.properties.workloads import really_available
from clusterproof.testing import system_from

AS_WRITTEN = {"recovery": "on", "model": NEWEST_MODEL, "autoscaled": "written", "dependencies": "on"}
PLACEMENTS, ORDERS, MAX_STATES = 4, 2, 20_000


def refutations(drawn: Drawn, rows: set[str]) -> dict[str, str]:
    """Return a run for each of these rows whose cell a simulation refutes."""
    found = {}
    for start in CHECKED_EVENTS[drawn.event].starts:
        for rolled in sorted(rows) if start == "rollout" else [""]:
            for blamed, run in _failures(_simulation(drawn, start, rolled), start, rolled):
                found |= dict.fromkeys(blamed & rows, run)
    return found


def _simulation(drawn: Drawn, start: str, rolled: str) -> Simulation:
    settings, properties, event = AS_WRITTEN | {"start": "sampled"}, ["replicas-converge"], {}
    if rolled:
        event["actions"] = [{"rollout": rolled}]
    elif start == "drain":
        settings["upgrades"] = 1
        properties.append("drain-is-not-blocked")
    else:
        event["faults"] = {start: 1}
    if start == "stop-control-plane":
        properties.append(SURVIVE)
    source = source_of(
        system_from(manifests=as_text(*drawn.objects), settings=settings, properties=properties, **event)
    )
    subject = source.subject(Preparation(bounds=Bounds(states=MAX_STATES)))
    assert not subject.unstarted
    assert not subject.groups
    return Simulation(subject)


def _failures(simulation: Simulation, start: str, rolled: str) -> Iterator[tuple[set[str], str]]:
    """Yield the workloads that each run blames, in several placements and orders."""
    last = len(simulation.subject.system.initial_states) - 1
    for placement in sorted({last * each // (PLACEMENTS - 1) for each in range(PLACEMENTS)}):
        player = simulation.player(placement)
        broken_anyway = _broken(simulation, Scenario(), placement)
        yield broken_anyway, f"placement {placement}, without any event"
        (action,) = player.disturbances
        moves = [Move(action)] if rolled else player.moves_of(action)
        for move, order in product(moves, range(ORDERS)):
            scenario = Scenario((move,), order=order and order + placement)
            broken = _broken(simulation, scenario, placement, judges_steps=start == "stop-control-plane")
            # The cell of a rollout says that everything recovers from it.
            blamed = {rolled} if rolled and broken - broken_anyway else broken
            yield blamed, f"placement {placement}, {start} of target {move.target}, order {scenario.order}"


def _broken(simulation: Simulation, scenario: Scenario, placement: int, *, judges_steps: bool = False) -> set[str]:
    """The workloads that do not recover. A blocked drain hides all but those for whose pods it waits."""
    found = simulation.broken_by(scenario, placement=placement, judges_steps=judges_steps)
    assert not simulation.failure
    end = simulation.player(placement).state
    owners = {p: each.name for each in pod_pools(end.scope) for p in each.pods}
    names = {name for _, name in (each.instance.key for each in found)}
    if any(name.startswith("Node/") for name in names):
        return {owners[p] for p, pod in end.pods.items() if pod.awaited} or {*owners.values()}
    return {owners.get(name.removeprefix("Pod/"), name) for name in names} | {*_waiting_for_a_worker(end)}


def _waiting_for_a_worker(end: Cluster) -> Iterator[str]:
    """The property excuses these Deployments, but then their cells must read `may wait`."""
    if any(end.machines[n].lost for n in end.scope.nodes):
        for d, pods in end.scope.pods_of_deployment.items():
            if sum(p in end.pods and really_available(p, end) for p in pods) < end.deployments[d].replicas:
                yield end.scope.full_name_of(d)
