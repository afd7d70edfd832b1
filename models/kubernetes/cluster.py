"""The Kubernetes system: all components, faults and users of a cluster.

The parts of the model are in other files: the state in `state/`, the actions in `components/`, the faults in
`components/faults.py`, and the properties in `clusterproof.properties`.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import partial
from typing import Any

import attrs

from clusterproof import Action, Component, System, unbounded
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.check_scope import FAULTS, HEALS, USER_ACTIONS, Budget, FaultBudget, Scope
from clusterproof.models.kubernetes.components import (
    application,
    autoscaler_controller,
    control_plane,
    cronjob_controller,
    daemonset_controller,
    deployment_status_controller,
    disruption_controller,
    endpointslice_controller,
    eviction_manager,
    faults,
    garbage_collector,
    job_status_controller,
    kube_proxy,
    kubectl,
    kubelet,
    load_balancers,
    namespace_controller,
    needs,
    node_lifecycle,
    pod_gc,
    preemption,
    quota_controller,
    replicaset_controller,
    statefulset_controller,
    taint_eviction,
    ttl_after_finished,
    volume_controllers,
)
from clusterproof.models.kubernetes.decisions.scoring import why_not_scored
from clusterproof.models.kubernetes.explain.assumptions import assumptions, restarted_kubelets
from clusterproof.models.kubernetes.explain.catalogue.target import Targets, no_targets
from clusterproof.models.kubernetes.explain.limits import ClusterLimits, ObjectLimit
from clusterproof.models.kubernetes.explain.narration import narration_for
from clusterproof.models.kubernetes.late_termination import LATE_TERMINATION
from clusterproof.models.kubernetes.recovery.declarations import recovery
from clusterproof.models.kubernetes.setup.constants.cluster_scope import CustomParts, build_scope
from clusterproof.models.kubernetes.setup.constants.documents import deployed_order, document_count
from clusterproof.models.kubernetes.setup.constants.domains import domains_of
from clusterproof.models.kubernetes.setup.constants.traffic import with_traffic
from clusterproof.models.kubernetes.setup.initial.admitted import without_unused_admission
from clusterproof.models.kubernetes.setup.initial.applying import (
    about_to_apply,
    any_state_after_apply,
    counted_as_reachable,
    states_after_apply,
    without_assumed_needs,
)
from clusterproof.models.kubernetes.setup.initial.deployed import (
    Searches,
    StableStates,
    first_deployed_state,
)
from clusterproof.models.kubernetes.setup.initial.empty_cluster import empty_cluster
from clusterproof.models.kubernetes.setup.initial.equal_ids import alike_ids
from clusterproof.models.kubernetes.setup.initial.equal_nodes import reducible_node_classes
from clusterproof.models.kubernetes.setup.initial.equal_pods import equal_pods
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import NodeId, PodId
from clusterproof.models.kubernetes.state.scope import ClusterScope
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.external_inputs import is_built_in
from clusterproof.system import Representatives

COMPONENTS: tuple[Component, ...] = (
    kubectl.kubectl,
    control_plane.kubelet_static,
    control_plane.leaders,
    deployment_status_controller.controller,
    replicaset_controller.controller,
    statefulset_controller.controller,
    daemonset_controller.controller,
    cronjob_controller.controller,
    cronjob_controller.schedule,
    job_status_controller.controller,
    ttl_after_finished.controller,
    autoscaler_controller.controller,
    quota_controller.controller,
    namespace_controller.controller,
    preemption.scheduler,
    needs.dependency,
    kubelet.kubelet,
    kubelet.clock_driven,
    eviction_manager.manager,
    endpointslice_controller.controller,
    kube_proxy.kube_proxy,
    load_balancers.controller,
    load_balancers.load_balancer,
    disruption_controller.controller,
    node_lifecycle.controller,
    taint_eviction.controller,
    garbage_collector.controller,
    faults.application_repair,
    pod_gc.controller,
    volume_controllers.controller,
    application.application,
    faults.service_manager,
    faults.control_plane_repair,
    faults.reboot,
    faults.link_repair,
    faults.registry_repair,
    kubectl.user,
    autoscaler_controller.clients,
    faults.faults,
    kubectl.upgrade,
)


def constants_of(
    applied: Sequence[api.Manifests],
    topology: api.Topology,
    scope: Scope,
    custom: CustomParts | None = None,
    *,
    for_check: bool = True,
) -> ClusterScope:
    """Everything that stays constant in a check or a simulation: see `build_scope`."""
    custom = custom or CustomParts()
    built = build_scope(applied, topology, scope.user_actions, custom, scope.scheduler, for_check=for_check)
    if not scope.keeps_unused_admission:
        built = without_unused_admission(built)
    return attrs.evolve(with_traffic(built, scope.traffic), **scope.constants())


def cluster_system(
    applied: Sequence[api.Manifests],
    topology: api.Topology,
    scope: Scope,
    *,
    properties: Sequence[Any] = (),
    first_only: bool = False,
    keep_going: Callable[[int], bool] = lambda _: True,
    remember: Callable[[Compiled], object] = lambda _: None,
    name: str = "cluster",
    custom: CustomParts | None = None,
    components: Sequence[Component] = (),
    budgets: Mapping[Action[...], Budget] | None = None,
    limits: Callable[[], Iterable[ObjectLimit]] = tuple,
    targets: Targets = no_targets,
    searches: Searches | None = None,
) -> tuple[System[Cluster], StableStates | None]:
    """The system to check, and how its initial states were found (None if it starts from apply).

    If no initial state was found in time, the system only provides information, and nothing about its states is valid.
    Raises ManifestError for a cluster that is too large, and ValueError for one whose scores are unknown.

    first_only: one placement is enough, and nothing is proved from there.
    custom, components, budgets: the parts that custom controllers add to the cluster.
    limits: finds further limits of proofs.
    targets: what the fixes for counterexamples need to know.
    """
    further, searches = budgets or {}, searches or Searches()
    constants = _adjusted_for_check(constants_of(applied, topology, scope, custom), applied, scope, properties)
    start = empty_cluster(constants)
    kills_processes = scope.fault_budgets()["kill-process"].budget != 0
    common: dict[str, Any] = {
        "components": (*COMPONENTS, *components),
        "domains": domains_of(start),
        "alike": {} if components else alike_ids(constants, kills_processes=kills_processes),
        "timing": scope.timing,
        "last_in_proofs": LATE_TERMINATION,
        "limits": ClusterLimits(constants, applied, scope, limits),
        "narration": narration_for(targets),
        "name": name,
        "object_names": {f"Deployment/{d}": constants.full_name_of(d) for d in constants.deployments},
    }
    found: StableStates | None = None
    if scope.start == "apply":
        start = without_assumed_needs(start)
        initial: Sequence[Cluster] = [about_to_apply(start, document_count(applied[0])) if applied else start]
    else:
        never = (*FAULTS.values(), *USER_ACTIONS.values(), kubectl.return_node, *further)
        without_faults = partial(System, budgets=dict.fromkeys(never, 0), **common)
        initial, found = _deployed_states(
            start, applied, scope, without_faults, searches, keep_going, remember, first_only=first_only
        )
    under_way = any(c.kubectl.applied < c.kubectl.to_apply for c in initial)
    budgets = {**scope.action_budgets(apply_is_under_way=under_way, has_needs=constants.has_needs), **further}
    small = {} if found is None else {"also_small": found.has_small_pools, "few_nodes": found.has_few_nodes}
    common["assumptions"] = assumptions(constants, applied, scope.start, scope.deployed, **small)
    if kills_processes:
        common["assumptions"] += tuple(restarted_kubelets(constants))
    exchanged = _exchanged(constants, initial, **small) if scope.start == "deployed" and found else {}
    if scope.asks_for_recovery and scope.start == "deployed" and found and found.complete and not found.endless:
        common["termination"] = recovery
    return System(initial, budgets=budgets, properties=properties, exchanged=exchanged, **common), found


def _deployed_states(
    start: Cluster,
    applied: Sequence[api.Manifests],
    scope: Scope,
    without_faults: Callable[[Sequence[Cluster]], System[Cluster]],
    searches: Searches,
    keep_going: Callable[[int], bool],
    remember: Callable[[Compiled], object],
    *,
    first_only: bool,
) -> tuple[Sequence[Cluster], StableStates | None]:
    """The states in which the first versions of the manifests have settled, and how they were found."""
    deployed = applied[: scope.deployed]
    every = searches.every if scope.start == "deployed" else searches.sampled
    at_once = first_only and scope.start == "deployed"  # the first sample stays the same, so its traces replay
    search = first_deployed_state if at_once else partial(searches.sampled, samples=1) if first_only else every

    def find(states: Sequence[Cluster]) -> StableStates:
        return search(without_faults(states), keep_going=keep_going, remember=remember)

    initial, found = states_after_apply(start, deployed, find, first_only=at_once)
    if not scope.as_in_first_release:
        initial = [counted_as_reachable(c) for c in initial]
    stand_for_others = scope.start == "sampled" or (scope.reductions and not searches.has_only_these)
    if stand_for_others and found is not None and not first_only:
        draw = partial(any_state_after_apply, start, deployed, without_faults)
        initial = Representatives(initial, draw, run=searches.at_random)
    return initial, found


def _adjusted_for_check(
    constants: ClusterScope, applied: Sequence[api.Manifests], scope: Scope, properties: Sequence[Any]
) -> ClusterScope:
    """The constants with the symmetry reduction of pods, and the order of documents for the initial states."""
    why = why_not_scored(len(constants.nodes), constants.kubernetes_version)
    if scope.scheduler == "highest-score" and why:
        raise ValueError(f"scheduler: {why}; write any-feasible-node")
    names_matter = not all(is_built_in(prop.function) for prop in properties)  # a user's may name a certain pod
    once_for_equal_pods = scope.reductions and not scope.as_in_first_release and not names_matter
    constants = attrs.evolve(constants, once_for_equal_pods=once_for_equal_pods)
    if scope.start == "apply":
        return constants
    documents = deployed_order(constants.documents, constants.batches, applied)
    return attrs.evolve(constants, documents=documents, webhooks_come_last=True)


def _exchanged(
    scope: ClusterScope, initial: Sequence[Cluster], *, also_small: bool, few_nodes: bool
) -> dict[Any, Sequence[Sequence[Any]]]:
    """The groups of interchangeable workers and pods. Placements that only permute them are checked once."""
    pools = equal_pods(scope, also_small=also_small)
    existing = (tuple(p for p in pool if any(p in c.pods for c in initial)) for pool in pools)
    pods = [pool for pool in existing if len(pool) > 1]
    nodes = reducible_node_classes(scope, also_small=few_nodes)
    found: dict[Any, Sequence[Sequence[Any]]] = {NodeId: nodes, PodId: pods}
    return {hint: groups for hint, groups in found.items() if groups}


__all__ = ["COMPONENTS", "FAULTS", "HEALS", "FaultBudget", "Scope", "cluster_system", "unbounded"]
