"""Lets a search also begin where a dump shows the pods.

The scheduler's filters apply only when a pod is bound. After a drain, a cordon or a new taint, pods may therefore run
where no first deployment would put them. Only the plain recovery from one event leaves that placement to its scenarios.

Nothing is proved about pods that do not fit there with the size of new pods, or that a taint evicts. The same holds for
a Deployment with surplus pods, if it has a required spread or affinity, or a pod on a closed node.
"""

from collections.abc import Callable, Iterator
from functools import partial

import attrs

from clusterproof import System
from clusterproof.checker.k8s.cluster.dumped_pods import DumpedPods
from clusterproof.checker.k8s.cluster.placement import Placement
from clusterproof.checker.k8s.cluster.whole import WholeCluster
from clusterproof.checker.k8s.simulator.given_placement import NodesOfPods, given_placement
from clusterproof.checker.k8s.simulator.placements import KeepGoing, distinct
from clusterproof.checker.request.question import asks_only_for_recovery
from clusterproof.checker.request.request import Request
from clusterproof.models.kubernetes.check_scope import Scope
from clusterproof.models.kubernetes.decisions.scheduler import node_rules, passes_node_filters
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import hard_constraints
from clusterproof.models.kubernetes.setup.initial.deployed import Searches, StableStates
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import NodeId, PodId
from clusterproof.models.kubernetes.state.scope import ClusterScope
from clusterproof.properties.nodes import node_capacity
from clusterproof.runtime.compiled import Compiled


def with_dumped_start(searches: Searches, whole: WholeCluster, request: Request, scope: Scope) -> Searches:
    """Searches that also find the placement of the dump, if there is one and a request needs it."""
    # An event strikes any worker, also one that takes the pods later. A command strikes only the node that it names.
    has_command = any(each.action != "rollout" for each in request.actions)
    if asks_only_for_recovery(request) and not has_command and scope.nodes_away() <= 1:
        return searches
    # The model cannot show the pods of these workloads as they are, so their proofs are withheld anyway.
    broken = {name for each in whole.comparison.contradictions if not each.only_drains for name in each.workloads}
    shown = Placement(has_dump=True).nodes(whole.dumped)
    nodes = {name: own for name, own in shown.items() if own and name in whole.names and name not in broken}
    if not nodes:
        return searches
    every, sampled = (
        partial(_also_as_dumped, each, nodes, whole.dumped) for each in (searches.every, searches.sampled)
    )
    return attrs.evolve(searches, every=every, sampled=sampled)


def _also_as_dumped(
    search: Callable[..., StableStates],
    nodes: NodesOfPods,
    pods: DumpedPods,
    fault_free: System[Cluster],
    *,
    keep_going: KeepGoing,
    remember: Callable[[Compiled], object],
    **sampling: int,
) -> StableStates:
    """The placements of a search, and that of the dump unless the scheduler can make it."""
    found = search(fault_free, keep_going=keep_going, remember=remember, **sampling)
    is_later_version = bool(fault_free.initial_states[0].kubectl.applied)
    if not found.complete or found.endless or is_later_version or sampling.get("samples") == 1:
        return found
    timed = fault_free if fault_free.is_timed else attrs.evolve(fault_free, timing="timed")  # for the simulator
    homes = dict(_homes(fault_free.initial_states[0].scope, pods))
    deploy = partial(given_placement, nodes, fault_free=timed, homes=homes, keep_going=keep_going, remember=remember)
    dumped = deploy(nodes)
    if not dumped.complete:
        return attrs.evolve(found, complete=False, missing=_missing("they do not stay there"))
    (state,) = dumped.states
    if why := _why_overcommitted(state):  # a search from there would blame the cluster for the model's sizes
        return attrs.evolve(found, missing=_missing(why))
    if why := _why_too_few(state, nodes):
        found = attrs.evolve(found, missing=_missing(why))
    scheduled = deploy({})
    if not scheduled.complete:
        return attrs.evolve(found, complete=False)
    if dumped.states == scheduled.states:  # the scheduler can make it
        return found
    return attrs.evolve(found, states=distinct(Compiled(fault_free), [*found.states, state]))


def _missing(why: str) -> str:
    return f"the check cannot begin where the dump shows the pods, because {why}; use clusterproof drill"


def _homes(scope: ClusterScope, pods: DumpedPods) -> Iterator[tuple[PodId, str]]:
    """The node of each pod of a StatefulSet. Services, volumes and rollouts tell its ordinals apart."""
    for name, stateful_set in scope.stateful_sets.items():
        nodes = {each.name.rpartition("-")[2]: each.node for each in pods.of_workload.get(f"StatefulSet/{name}", ())}
        for ordinal, pool in stateful_set.pods.items():
            if node := nodes.get(str(ordinal)):
                yield from ((p, node) for p in pool)


def _why_overcommitted(c: Cluster) -> str:
    """The model gives each pod the size of its largest sibling, with which a real placement may not fit."""
    for n in c.scope.nodes:
        if not all(each.holds for each in node_capacity.function(c, n)):
            return f"they do not fit on {n} if each is as large as a new pod of its workload"
    return ""


def _why_too_few(c: Cluster, nodes: NodesOfPods) -> str:
    """A dump may show more pods than a Deployment wants, and no first deployment need give those that stay."""
    for d, pool in c.scope.pods_of_deployment.items():
        name, own = c.scope.full_name_of(d), [p for p in pool if p in c.pods]
        if not own:
            continue
        spec = c.scope.template(own[0], c.pods[own[0]].owner).spec
        may_break_a_rule = spec.required_pod_affinity or (len(own) > 1 and hard_constraints(spec))
        if len(nodes.get(name, ())) > len(own) and may_break_a_rule:
            return f"{name} has more pods than it wants, and those that stay need not keep its spread or affinity"
        rules = node_rules(spec)
        for n in map(NodeId, nodes.get(name, ())):
            if all(c.pods[p].node != n for p in own) and not passes_node_filters(rules, c.scope.nodes[n]):
                return f"{name} has a further pod on {n}, which takes no new ones"
    return ""
