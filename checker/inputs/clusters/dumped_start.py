"""Lets a check without events also begin where a dump shows the pods.

The scheduler's filters apply only when a pod is bound. After a drain, a cordon or a new taint, pods may therefore run
where no first deployment would put them. A check of events plays that placement in its scenarios.
"""

from collections.abc import Callable
from functools import partial

import attrs

from clusterproof import System
from clusterproof.checker.inputs.clusters.placement import Placement
from clusterproof.checker.inputs.clusters.whole import WholeCluster
from clusterproof.checker.search.cluster_simulator.given_placement import NodesOfPods, given_placement
from clusterproof.checker.search.cluster_simulator.placements import KeepGoing, distinct
from clusterproof.models.kubernetes.setup.initial.deployed import Searches, StableStates
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.properties.nodes import node_capacity
from clusterproof.runtime.compiled import Compiled


def with_dumped_start(searches: Searches, whole: WholeCluster) -> Searches:
    """Searches that also find the placement of the dump, if there is one."""
    # The model cannot show the pods of these workloads as they are, so their proofs are withheld anyway.
    broken = {name for each in whole.comparison.contradictions if not each.only_drains for name in each.workloads}
    shown = Placement(has_dump=True).nodes(whole.dumped)
    nodes = {name: own for name, own in shown.items() if own and name in whole.names and name not in broken}
    if not nodes:
        return searches
    every, sampled = (partial(_also_as_dumped, each, nodes) for each in (searches.every, searches.sampled))
    return attrs.evolve(searches, every=every, sampled=sampled)


def _also_as_dumped(
    search: Callable[..., StableStates],
    nodes: NodesOfPods,
    fault_free: System[Cluster],
    *,
    keep_going: KeepGoing,
    remember: Callable[[Compiled], object],
    **sampling: int,
) -> StableStates:
    """The placement of the dump comes last, because traces name their initial state by its number."""
    found = search(fault_free, keep_going=keep_going, remember=remember, **sampling)
    is_later_version = bool(fault_free.initial_states[0].kubectl.applied)
    if not found.complete or found.endless or is_later_version or sampling.get("samples") == 1:
        return found
    timed = fault_free if fault_free.is_timed else attrs.evolve(fault_free, timing="timed")  # for the simulator
    scheduled, dumped = (
        given_placement(nodes, forced, timed, keep_going=keep_going, remember=remember) for forced in ({}, nodes)
    )
    if not dumped.complete:
        return attrs.evolve(found, complete=False)
    if dumped.states == scheduled.states or any(map(_is_overcommitted, dumped.states)):
        return found
    return attrs.evolve(found, states=distinct(Compiled(fault_free), [*found.states, *dumped.states]))


def _is_overcommitted(c: Cluster) -> bool:
    """The model gives each pod the size of its largest sibling, with which a real placement may not fit."""
    return not all(each.holds for n in c.scope.nodes for each in node_capacity.function(c, n))
