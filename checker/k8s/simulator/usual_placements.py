"""Deploys a cluster as the default scheduler does: each pod gets a node with the highest score.

Every binding is a step of the system's own scheduler, so each placement is possible even if a score is inexact.
"""

from collections.abc import Callable, Hashable, Iterator
from itertools import islice

import attrs

from clusterproof.checker.k8s.simulator.given_placement import (
    bindings_of,
    schedule_the_rest,
    without_scheduler,
)
from clusterproof.checker.k8s.simulator.placements import KeepGoing, bag, distinct
from clusterproof.checker.search.simulator import LimitError, Simulator
from clusterproof.checker.search.simulator.records import Mark, Picks
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api.topology import HOSTNAME, ZONE
from clusterproof.models.kubernetes.components import scheduler
from clusterproof.models.kubernetes.components.scoring import best_nodes
from clusterproof.models.kubernetes.setup.initial.deployed import StableStates
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import NodeId, PodId
from clusterproof.runtime.compiled import Compiled
from clusterproof.system import System

MAX_PLACEMENTS = 12
"""Ties, and the order of the workloads, may give more placements than are worth a simulation."""

_Binding = tuple[PodId, Picks]


def usual_placements(
    fault_free: System[Cluster],
    *,
    samples: int = MAX_PLACEMENTS,
    keep_going: KeepGoing,
    remember: Callable[[Compiled], object],
) -> StableStates:
    """Like `sampled_states`. If no bound stops it, and it finds fewer than `samples`, these are all there are."""
    sim, steps = without_scheduler(fault_free), 0
    ends, is_complete = list[Cluster](), True

    def count(*_: object) -> None:
        nonlocal steps
        steps += 1
        if sim.steps > sim.max_steps or not keep_going(steps):
            raise LimitError("the deployment takes too many steps")

    try:
        sim.on_step = count
        ends.extend(islice(_ends(sim), samples))  # it keeps those that come before an error
    except LimitError:
        is_complete = False
    if not ends:
        return StableStates([], steps, complete=False)
    compiled = Compiled(fault_free)
    remember(compiled)
    return StableStates(distinct(compiled, ends), steps, is_complete)


def _ends(sim: Simulator[Cluster]) -> Iterator[Cluster]:
    """The stable states after every tie and every order of the workloads, once for each shape."""
    todo, seen = list[tuple[Mark, _Binding]](), set[Hashable]()
    while True:
        if (shape := bag([*look_of_nodes(sim.state).values()])) not in seen:
            seen.add(shape)
            if not (bindings := _next_bindings(sim)):
                yield sim.frozen()
            mark = sim.mark()
            todo += [(mark, each) for each in reversed(bindings)]
        if not todo:
            return
        mark, (p, picks) = todo.pop()
        sim.undo(mark)
        sim.take(scheduler.bind, (p,), picks)


def _next_bindings(sim: Simulator[Cluster]) -> list[_Binding]:
    """Run until a pod can be bound, and return the best bindings of one pod of each owner; none in a stable state."""
    while True:
        sim.settle()
        waiting = grouped((pod.owner or p, p) for p, pod in sim.state.pods.items() if pod.node is None)
        found = [each for pods in waiting.values() for each in _best_bindings(sim, pods[0])]
        if found or not (schedule_the_rest(sim) or sim.advance()):
            return found


def _best_bindings(sim: Simulator[Cluster], p: PodId) -> list[_Binding]:
    """Scores read all pods, and the labels and sizes that the nodes of a group lack because no filter needs them."""
    c, bindings = sim.state, bindings_of(sim, p)
    bound = grouped((pod.node, (q, scheduler.placed(c, q, pod))) for q, pod in c.pods.items() if pod.node)
    nodes = [attrs.evolve(each, spec=each.spec.for_reports) for each in scheduler.node_infos(c, bound)]
    best = best_nodes(c, scheduler.placed(c, p, c.pods[p]), c.pods[p].owner, [*bindings], nodes)
    return [(p, bindings[each]) for each in best]


def look_of_nodes(c: Cluster) -> dict[NodeId, Hashable]:
    """Each node with its pods and the rest of its zone, without names. It only chooses among simulations."""
    owners = grouped((pod.node, pod.owner or p) for p, pod in c.pods.items())

    def look(n: NodeId) -> Hashable:
        node = c.scope.nodes[n]
        labels = frozenset((key, value) for key, value in node.labels.items() if key not in (HOSTNAME, ZONE))
        return labels, node.taints, node.unschedulable, frozenset(node.allocatable.items()), bag(owners.get(n, ()))

    looks = {n: look(n) for n in c.scope.nodes}
    zones = {zone: bag(own) for zone, own in grouped((c.scope.zone_of[n], looks[n]) for n in looks).items()}
    return {n: (looks[n], zones[c.scope.zone_of[n]]) for n in looks}
