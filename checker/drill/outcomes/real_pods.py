"""Two trials on the pods of a running cluster: whether they could be replaced, and what a drain alone does."""

from collections.abc import Collection, Iterator
from functools import partial

import attrs

from clusterproof.checker.drill.model.events import BY_NAME
from clusterproof.checker.drill.model.outcome import HOUR, Placement, Source
from clusterproof.checker.drill.model.present import Drain, Hang
from clusterproof.checker.drill.model.script import EventStep
from clusterproof.checker.drill.model.scripts.nodes import drain
from clusterproof.checker.drill.model.story import Reason, Why
from clusterproof.checker.drill.outcomes.facts import Fact, RunOutcomes
from clusterproof.checker.drill.outcomes.player import SPARE_NAMES, Player
from clusterproof.checker.drill.simulate.obstacles import why_drain_waits, why_not_ready, why_pending
from clusterproof.checker.drill.simulate.parallel import Runner
from clusterproof.checker.drill.simulate.world import World
from clusterproof.checker.search.simulator import LimitError, OutOfIdsError
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.components.disruption_controller import budgets_of
from clusterproof.models.kubernetes.state import Cluster, DrainState
from clusterproof.models.kubernetes.state.names import NodeId, PodId


def tried_on_real_pods(player: Player, runner: Runner, *, is_drained: bool) -> tuple[dict[str, Reason], Drain | None]:
    """The workloads whose replacement would fail, and the drain. A trial that reaches a limit gives no answer."""
    present, failing = player.cluster.present, dict[str, Reason]()
    for spare_names in SPARE_NAMES if present.has_placement and not runner.interrupted else ():
        try:
            world = player.deployed(Placement(Source.REAL), spare_names=spare_names)
            failing = dict(_failing_replacements(world))
            return failing, _drain_alone(world) if is_drained and present.named_nodes else None
        except OutOfIdsError:
            continue
        except (LimitError, KeyboardInterrupt) as error:
            runner.interrupted = isinstance(error, KeyboardInterrupt)
            break
    return failing, None


def _failing_replacements(world: World) -> Iterator[tuple[str, Reason]]:
    """Take one ready pod of each workload away, and say why its replacement does not start. Raises LimitError."""
    c, present = world.state, world.cluster.present
    for name, pods in world.pods_of.items():
        ready = (p for p in pods if p in c.pods and c.pods[p].ready and c.pods[p].owner is not None)
        p = next((p for p in ready if present.is_asked_about(c.pods[p].node)), None)
        if p is None or (present.is_exact and present.workloads[name].cannot_start == "all"):  # a note says that
            continue
        before = sum(q in c.containers for q in pods)
        with world.undone():
            world.sim.edit(partial(_remove, p=p))
            world.sim.settle()
            if sum(q in c.containers for q in pods) < before and (why := _why_not_started(world, [name])):
                yield name, why


def _remove(c: Cluster, p: PodId) -> None:
    del c.pods[p], c.containers[p]


def _why_not_started(world: World, workloads: Collection[str]) -> Reason | None:
    part, cuts = world.part(workloads), (*world.cluster.failing_starts, *world.cluster.unstartable.values())
    found = (*(each.why for each in cuts if each.client in workloads), why_pending(part), why_not_ready(part))
    return next((each for each in found if each is not None and each.kind is not Why.FAILING_NOW), None)


def _drain_alone(world: World) -> Drain:
    """Drain the named nodes, and force nothing. Raises LimitError."""
    nodes, c = world.cluster.present.named_nodes, world.state
    makers = {name: maker for one in world.cluster.applications[:1] for name, maker in one.makers.items()}
    struck = {world.workload_of.get(p) for p, pod in c.pods.items() if pod.node in nodes}
    own = ((p, each.pod) for p, each in c.scope.existing_pods.items() if each.pod.workload in struck)
    starting = [pod.status.name for p, pod in own if p in c.containers and not (c.pods[p].ready or pod.is_broken)]
    with world.undone():
        run = world.play(BY_NAME["upgrade"], tuple(drain(nodes, _after_drains)), world.pod_nodes())
        run.require_end()
        facts = RunOutcomes(run, world).facts()
        short = (world.subjects[name] for name in run.fewer_pods)
        return Drain(
            nodes=nodes,
            hangs={n: [*_hangs(world, n)] for n in nodes if c.drains[n] is not DrainState.DONE},
            outcomes={name: outcome for name, fact, outcome in facts if fact in (Fact.OWN, Fact.CALLS)},
            lost_pods={each.name: _why_not_started(world, each.workloads) for each in short},
            starting=starting,
            of_unknown_owners=frozenset(name for name, maker in makers.items() if maker.is_unknown),
        )


def _after_drains(step: EventStep, nodes: Collection[NodeId]) -> EventStep:
    """The user goes on to the next node after an hour, so that every node gets an answer."""
    step = attrs.evolve(step, when=lambda c: all(c.drains[n] is DrainState.DONE for n in nodes))
    return attrs.evolve(step, limit_seconds=HOUR, is_impatient=True)


def _hangs(world: World, n: NodeId) -> Iterator[Hang]:
    c, existing = world.state, world.state.scope.existing_pods
    waiting = [p for p, pod in c.pods.items() if pod.node == n and pod.awaited and p in world.workload_of]
    for name, p in {world.workload_of[p]: p for p in waiting}.items():
        counted = [q for b in budgets_of(c, p) for q in c.scope.pods_of_budget[b] if q in c.pods]
        unready = [q for q in dict.fromkeys(counted) if not c.pods[q].ready]
        why = why_drain_waits(world.part([name]), name)
        yield Hang(
            why=why,
            by_status={*map(Ref.to, world.cluster.present.blocked_budgets)}.intersection(why.about),
            unready=[existing[q].pod.status for q in unready if q in existing],
            no_replacement=_why_not_started(world, sorted({world.workload_of.get(q, name) for q in counted})),
        )
