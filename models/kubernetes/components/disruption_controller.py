"""The disruption controller: how many pods a PodDisruptionBudget allows to be evicted now.

Left out: the pods of custom controllers.

Source: pkg/controller/disruption/disruption.go
"""

from clusterproof import Component, Timer, require, require_change, weak
from clusterproof.equal_names import ignores_names
from clusterproof.models.kubernetes.api.selectors import matches
from clusterproof.models.kubernetes.components import apiserver, ownership
from clusterproof.models.kubernetes.components.control_plane import controllers_run
from clusterproof.models.kubernetes.decisions import disruption as decisions
from clusterproof.models.kubernetes.decisions.disruption import BudgetStatus, CoveredPod
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import (
    BudgetId,
    ControllerRevisionId,
    DaemonSetId,
    DeploymentId,
    JobId,
    OwnerId,
    PodId,
    ReplicaSetId,
    StatefulSetId,
)

controller = Component("disruption-controller", runs_when=controllers_run, fair=weak)

STATUS = (
    "budgets[b].observed",
    "budgets[b].expected_pods",
    "budgets[b].desired_healthy",
    "budgets[b].current_healthy",
    "budgets[b].disruptions_allowed",
)


def _selects(c: Cluster, b: BudgetId, p: PodId) -> bool:
    """Whether a budget selects a pod now. The labels depend on its template, and templates share the ids of pods."""
    return matches(c.scope.budgets[b].selector, c.scope.template(p, c.pods[p].owner).labels)


def budgets_of(c: Cluster, p: PodId) -> tuple[BudgetId, ...]:
    """The existing budgets that select a pod. Source: eviction.go, getPodDisruptionBudgets"""
    return tuple(b for b in c.scope.budgets_of_pod.get(p, ()) if c.budgets[b].exists and _selects(c, b, p))


def covered_pods(c: Cluster, b: BudgetId) -> list[CoveredPod]:
    """The pods that a budget selects, with the object that controls their number."""
    found = []
    for p in c.scope.pods_of_budget[b]:
        pod = c.pods.get(p)
        if pod is None or not _selects(c, b, p):
            continue
        top = None if pod.owner is None else _top_controller(c, pod.owner)
        ready = not pod.deleting and pod.ready and (not pod.disrupted.armed or pod.disrupted.due())
        found.append(CoveredPod(name=p, ready=ready, deleting=pod.deleting, controller=top))
    return found


def _top_controller(c: Cluster, owner: OwnerId) -> str:
    """The object that sets the number of pods: a Deployment rather than its ReplicaSet."""
    revision = c.scope.controller_revisions.get(ControllerRevisionId(owner))
    if revision is not None:
        return f"{revision.kind}/{revision.owner}"
    replica_set = c.scope.replica_sets.get(ReplicaSetId(owner))
    if replica_set is None or ownership.is_orphaned(c, ReplicaSetId(owner)):
        return owner
    return replica_set.deployment or owner


def wanted_status(c: Cluster, b: BudgetId) -> BudgetStatus | None:
    """The status that a sync would write; None if it fails, for example for a percentage of a DaemonSet's pods."""
    budget = c.scope.budgets[b]
    pods = covered_pods(c, b)
    scales: dict[str, int] = {}
    for pod in pods:
        if pod.controller is not None and pod.controller not in scales:
            replicas = _replicas(c, pod.controller)
            if replicas is not None:
                scales[pod.controller] = replicas
    try:
        return decisions.sync_pdb(budget.min_available, budget.max_unavailable, pods, scales, {})
    except decisions.NoScaleError:
        return None


def _replicas(c: Cluster, controller_name: str) -> int | None:
    """The replicas of a controller; None for DaemonSets and Jobs, which have no scale subresource."""
    kind, slash, name = controller_name.partition("/")
    if slash and kind == "DaemonSet" and DaemonSetId(name) in c.scope.daemon_sets:
        return None
    if JobId(controller_name) in c.scope.jobs:
        return None
    if slash and kind == "StatefulSet" and (s := StatefulSetId(name)) in c.scope.stateful_sets:
        return c.stateful_sets[s].replicas if s in c.stateful_sets else 0
    if (d := DeploymentId(controller_name)) in c.scope.deployments:
        return c.deployments[d].replicas if d in c.deployments else 0
    replica_set = c.replica_sets.get(ReplicaSetId(controller_name))
    return 0 if replica_set is None else replica_set.replicas


@controller.action(
    writes=(*STATUS, "budgets[b].resource_version", "pods.disrupted", *apiserver.COMMIT), recomputes=STATUS
)
@ignores_names
def sync(c: Cluster, b: BudgetId) -> None:
    """Write the complete status of the budget if it differs from the pods.

    If the number is unknown, disruptionsAllowed becomes 0 and the rest stays unchanged (failSafe).
    """
    budget = c.budgets[b]
    require(budget.exists)
    wanted = wanted_status(c, b)
    if wanted is None:
        budget.disruptions_allowed = 0
        require_change()
        apiserver.update(c, budget)
        return
    obsolete = [p for p in c.scope.pods_of_budget[b] if p in c.pods and _is_entry_obsolete(c, p)]
    budget.expected_pods, budget.desired_healthy = wanted.expected_pods, wanted.desired_healthy
    budget.current_healthy, budget.disruptions_allowed = wanted.current_healthy, wanted.disruptions_allowed
    budget.observed = True
    for p in obsolete:
        c.pods[p].disrupted = Timer()
    require_change()
    apiserver.update(c, budget)


def _is_entry_obsolete(c: Cluster, p: PodId) -> bool:
    """An entry of disruptedPods is obsolete: its pod is being deleted, or two minutes have passed.

    Source: buildDisruptedPodMap
    """
    pod = c.pods[p]
    return pod.disrupted.armed and (pod.deleting or pod.disrupted.due())
