"""Deploys a cluster so that its pods get given nodes. Unless a dump shows it, the scheduler may choose each."""

from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from typing import Any

from clusterproof import System
from clusterproof.checker.k8s.simulator.placements import KeepGoing, actions_of, distinct, step_limit
from clusterproof.checker.search.simulator import LimitError, Simulator
from clusterproof.checker.search.simulator.records import Picks
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.components import apiserver, preemption, scheduler, volumes
from clusterproof.models.kubernetes.setup.initial.deployed import StableStates
from clusterproof.models.kubernetes.setup.initial.pod_pools import pod_pools
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import NodeId, PodId
from clusterproof.models.kubernetes.state.scope import ClusterScope
from clusterproof.runtime.compiled import Compiled

NodesOfPods = Mapping[str, Sequence[str]]
"""The node of each pod, by workload."""

_BY_HAND = (scheduler.bind, scheduler.report_unschedulable, preemption.nominate)


class WantedNodes:
    """Says where a pod should go, so that the cluster gets closer to a placement."""

    def __init__(self, scope: ClusterScope, nodes: NodesOfPods, homes: Mapping[PodId, str] | None = None) -> None:
        self._pool = {p: each for each in pod_pools(scope) for p in each.pods}
        self._homes = homes or {}
        self.nodes = nodes

    def workload_of(self, p: PodId) -> str:
        """The full name of a pod's workload."""
        return self._pool[p].name

    def of(self, c: Cluster, p: PodId) -> list[str]:
        """The nodes that still lack a pod of its workload, unless it has a node of its own."""
        if p in self._homes and self.workload_of(p) in self.nodes:
            return [self._homes[p]]
        siblings = (c.pods[q] for q in self._pool[p].pods if q in c.pods)
        there = Counter[Any](each.node for each in siblings if not each.deleting)
        return [*Counter(self.nodes.get(self.workload_of(p), ())) - there]


def given_placement(
    nodes: NodesOfPods,
    dumped: NodesOfPods,
    fault_free: System[Cluster],
    *,
    samples: int = 1,
    homes: Mapping[PodId, str] | None = None,
    keep_going: KeepGoing,
    remember: Callable[[Compiled], object],
) -> StableStates:
    """Like `sampled_states`, with one sample. A pod that cannot have its node, or has none, is bound last.

    dumped: those of the nodes that a dump shows. A pod gets such a node even if it is closed to new pods by now.
    homes: the node of each pod that cannot change places with its siblings.
    """
    assert samples >= 1
    sim = without_scheduler(fault_free)
    wanted, real = WantedNodes(sim.state.scope, nodes, homes), WantedNodes(sim.state.scope, dumped, homes)
    try:
        sim.settle()
        # The clock comes second, because a later ordinal of a StatefulSet must still find its node free.
        while _bind_as_wanted(sim, wanted) or _put_as_dumped(sim, real) or sim.advance() or schedule_the_rest(sim):
            sim.settle()
            if sim.steps > sim.max_steps or not keep_going(sim.steps):
                return StableStates([], sim.steps, complete=False)
    except LimitError:
        return StableStates([], sim.steps, complete=False)
    compiled = Compiled(fault_free)
    remember(compiled)
    return StableStates(distinct(compiled, [sim.frozen()]), sim.steps)


def without_scheduler(fault_free: System[Cluster]) -> Simulator[Cluster]:
    """A simulator of a deployment, in which the caller takes the steps of the scheduler."""
    sim = Simulator(fault_free, eager=actions_of(fault_free), by_hand=_BY_HAND, constants=["scope"])
    sim.max_steps = step_limit(fault_free.initial_states[0])
    return sim


def bindings_of(sim: Simulator[Cluster], p: PodId) -> dict[str, Picks]:
    """The nodes to which the scheduler can bind a pod now, each with the first choices that lead there."""
    outcomes = sim.outcomes(scheduler.bind, (p,), lambda picks, _: (str(sim.state.pods[p].node), picks))
    return {node: picks[0] for node, picks in grouped(outcomes).items()}


def _waiting(sim: Simulator[Cluster]) -> list[PodId]:
    return [p for p, pod in sim.state.pods.items() if pod.node is None]


def _bind_as_wanted(sim: Simulator[Cluster], wanted: WantedNodes) -> bool:
    """Return whether a pod was bound."""
    before = sim.steps
    for p in _waiting(sim):
        nodes, bindings = wanted.of(sim.state, p), bindings_of(sim, p)
        if picks := next((bindings[each] for each in nodes if each in bindings), None):
            sim.take(scheduler.bind, (p,), picks)
    return sim.steps > before


def _put_as_dumped(sim: Simulator[Cluster], real: WantedNodes) -> bool:
    """Bind one pod without the scheduler's filters, except that for its volumes. Return whether there was one."""
    c = sim.state
    for p in _waiting(sim):
        usable = volumes.usable_nodes(c, p, c.pods[p])
        if node := next((n for n in real.of(c, p) if all(n in each.nodes for each in usable)), None):
            sim.edit(partial(_put, p=p, n=NodeId(node)))
            return True
    return False


def _put(c: Cluster, p: PodId, n: NodeId) -> None:
    pod = c.pods[p]
    pod.node = n
    volumes.bind(c, p, pod, n)
    apiserver.update(c, pod)


def schedule_the_rest(sim: Simulator[Cluster]) -> bool:
    """Take one step of the scheduler, and return whether there was one."""
    preempting = sim.state.scope.preempting_pods
    steps = ((action, p) for action in _BY_HAND for p in _waiting(sim))
    return any(sim.do(action, p) for action, p in steps if action is not preemption.nominate or p in preempting)
