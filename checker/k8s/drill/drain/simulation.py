"""Plays a drain in the simulator, which knows durations, quorums, proxies and the Services that others need."""

from collections.abc import Collection, Iterator, Mapping, Sequence

import attrs
from attrs import Factory

from clusterproof.checker.k8s.cluster.present.factors import Factor, Obstacle
from clusterproof.checker.k8s.drill.model.outcome import HOUR, Outcome, Placement, ServiceResult, Source
from clusterproof.checker.k8s.drill.outcomes.facts import Fact, RunOutcomes
from clusterproof.checker.k8s.drill.outcomes.player import SPARE_NAMES, Player
from clusterproof.checker.k8s.drill.simulate.obstacles import why_drain_waits, why_not_ready, why_pending
from clusterproof.checker.k8s.drill.simulate.world import Run, World
from clusterproof.checker.k8s.events.catalogue import BY_NAME
from clusterproof.checker.k8s.events.script import EventStep, Script
from clusterproof.checker.k8s.events.scripts.nodes import drain
from clusterproof.checker.search.simulator import LimitError, OutOfIdsError
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.components import kubectl
from clusterproof.models.kubernetes.state import DrainState
from clusterproof.models.kubernetes.state.names import NodeId
from clusterproof.wording import paragraph


@frozen(kw_only=True)
class SimulatedDrain:
    """What the simulator says about a drain. It is empty if there was no run."""

    rows: Sequence[tuple[ServiceResult, Outcome]] = ()
    """The Services, addresses and workloads, except those that are down anyway."""
    hangs: Mapping[Ref, Factor] = Factory(dict)
    """By workload."""
    seconds: int | None = None
    workloads: Collection[str] = ()
    """Those that took part."""


def simulate_drain(player: Player, nodes: Sequence[str]) -> SimulatedDrain:
    """Drain some nodes with the pods where they are, and force nothing."""
    cluster = player.cluster
    if not (cluster.applications and cluster.present.has_placement):
        return SimulatedDrain(seconds=0)
    if cluster.finished_jobs:  # these are assumed, while the records count the finished pods that really exist
        applications = (attrs.evolve(e, manifests=attrs.evolve(e.manifests, jobs=())) for e in cluster.applications)
        player = Player(attrs.evolve(cluster, applications=tuple(applications)))
    for spare_names in SPARE_NAMES:
        try:
            return _simulated(player.deployed(Placement(Source.REAL), spare_names=spare_names), [*map(NodeId, nodes)])
        except OutOfIdsError:
            continue
        except LimitError:
            break
    return SimulatedDrain()


def _simulated(world: World, nodes: Sequence[NodeId]) -> SimulatedDrain:
    with world.undone():
        _, anyway = _play(world, (EventStep(action=kubectl.cordon, is_optional=True).on(nodes[0]),))
    with world.undone():
        run, outcomes = _play(world, tuple(drain(nodes, _after_drains)))
        hangs = dict(_hangs(world, nodes))
    rows = []
    for name, outcome in outcomes.items():
        before = anyway[name]
        if outcome.seconds > before.seconds or (not before.seconds and outcome.partly_seconds > before.partly_seconds):
            rows.append((world.subjects[name].row({}), outcome))
        elif not before.seconds:
            rows.append((world.subjects[name].row({}), Outcome()))
    ends = [step.time - run.began for step in run.history if step.action is kubectl.finish_drain]
    seconds = max(ends) if len(ends) == len(nodes) else None
    return SimulatedDrain(rows=rows, hangs=hangs, seconds=seconds, workloads=set(world.pods_of))


def _play(world: World, script: Script) -> tuple[Run, dict[str, Outcome]]:
    run = world.play(BY_NAME["drain"], script, world.pod_nodes())
    run.require_end()
    facts = RunOutcomes(run, world).facts()
    return run, {name: outcome for name, fact, outcome in facts if fact in (Fact.OWN, Fact.CALLS)}


def _after_drains(step: EventStep, nodes: Collection[NodeId]) -> EventStep:
    """The user goes on to the next node after an hour, so that every node gets an answer."""
    step = attrs.evolve(step, when=lambda c: all(c.drains[n] is DrainState.DONE for n in nodes))
    return attrs.evolve(step, limit_seconds=HOUR, is_impatient=True)


def _hangs(world: World, nodes: Collection[NodeId]) -> Iterator[tuple[Ref, Factor]]:
    waiting = (p for p, pod in world.state.pods.items() if pod.node in nodes and pod.awaited)
    for name in dict.fromkeys(world.workload_of[p] for p in waiting if p in world.workload_of):
        part = world.part([name])
        why = why_drain_waits(part, name)
        reasons = filter(None, (why, why_pending(part) or why_not_ready(part)))
        said = paragraph(line for each in reasons for line in each.quoted.happened).removesuffix(".")
        yield Ref.named(name), Factor(Obstacle.SIMULATED, why.about[0], said or "it never leaves")
