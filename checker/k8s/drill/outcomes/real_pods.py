"""Tries whether the pods of a running cluster could be replaced."""

from collections.abc import Collection, Iterator
from functools import partial

from clusterproof.checker.interrupts import immediate_interrupts
from clusterproof.checker.k8s.drill.model.outcome import Placement, Source
from clusterproof.checker.k8s.drill.model.story import Reason, Why
from clusterproof.checker.k8s.drill.outcomes.player import SPARE_NAMES, Player
from clusterproof.checker.k8s.drill.simulate.obstacles import why_not_ready, why_pending
from clusterproof.checker.k8s.drill.simulate.parallel import Runner
from clusterproof.checker.k8s.drill.simulate.world import World
from clusterproof.checker.search.simulator import LimitError, OutOfIdsError
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import PodId


def failing_replacements(player: Player, runner: Runner) -> dict[str, Reason]:
    """The workloads whose replacement would fail, with the reason. A trial that reaches a limit gives no answer."""
    for spare_names in SPARE_NAMES if player.cluster.present.has_placement and not runner.interrupted else ():
        try:
            with immediate_interrupts():
                return dict(_replace_one_of_each(player.deployed(Placement(Source.REAL), spare_names=spare_names)))
        except OutOfIdsError:
            continue
        except (LimitError, KeyboardInterrupt) as error:
            runner.interrupted = isinstance(error, KeyboardInterrupt)
            break
    return {}


def _replace_one_of_each(world: World) -> Iterator[tuple[str, Reason]]:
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
