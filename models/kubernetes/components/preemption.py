"""Preemption: the scheduler deletes pods of lower priority to make room for a pod that fits on no node.

Upstream deletes the victims and nominates the node within one scheduling cycle. Here each write is its own step: first
the nomination, which keeps the space from pods that are not more important, then one victim after the other.
Source: pkg/scheduler/framework/preemption/preemption.go (Preempt, prepareCandidate), pkg/scheduler/schedule_one.go

Left out: the condition DisruptionTarget, and start times: of equally important pods, the first by name is spared first.
A nomination is not cleared when a more important pod takes its place.
"""

from collections.abc import Sequence

from clusterproof import choose, require
from clusterproof.models.kubernetes.api.selectors import matches
from clusterproof.models.kubernetes.components import apiserver
from clusterproof.models.kubernetes.components.scheduler import (
    node_infos,
    placed,
    pods_on_nodes,
    priority_of,
    scheduler,
)
from clusterproof.models.kubernetes.decisions import preemption as decisions
from clusterproof.models.kubernetes.decisions import scheduler as scheduling
from clusterproof.models.kubernetes.decisions.preemption import Budget, Candidate
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import NodeInfo, PlacedPod
from clusterproof.models.kubernetes.state import Cluster, Pod, PodPhase
from clusterproof.models.kubernetes.state.names import BudgetId, PodId, PreemptingPodId

__all__ = ["budget_of", "candidates", "is_eligible", "nominate", "preempt", "scheduler"]


@scheduler.action(writes=("pods.nominated", "pods.resource_version", *apiserver.COMMIT))
def nominate(c: Cluster, p: PreemptingPodId) -> None:
    """A pod fits on no node, but would fit without some pods of lower priority: nominate that node."""
    pod = _waiting(c, p)
    found = candidates(c, p, pod)
    require(pod.nominated not in {each.node for each in found})  # its victims must still be deleted
    priorities = {q: priority_of(c, PodId(q), c.pods[PodId(q)]) for each in found for q in each.victims}
    best = decisions.pick_one_node_for_preemption(found, priorities)
    pod.nominated = choose([n for n in c.scope.nodes if n in best], label="node")
    apiserver.update(c, pod)


@scheduler.action(writes=("pods", *apiserver.COMMIT))
def preempt(c: Cluster, p: PreemptingPodId) -> None:
    """DELETE the next victim on the nominated node. Budgets only matter for the choice of victims."""
    pod = _waiting(c, p)
    require(pod.nominated is not None)
    here = [each for each in candidates(c, p, pod, in_progress=True) if each.node == pod.nominated]
    victims = [PodId(q) for each in here for q in each.victims]
    apiserver.delete_pod(c, require(next((q for q in victims if not c.pods[q].deleting), None)))


def _waiting(c: Cluster, p: PodId) -> Pod:
    """A pod that waits for a node."""
    pod = require(c.pods.get(p))
    require(pod.node is None and not pod.deleting and pod.phase is PodPhase.PENDING)
    return pod


def candidates(c: Cluster, p: PodId, pod: Pod, *, in_progress: bool = False) -> list[Candidate]:
    """The nodes on which preemption helps; none if the pod fits somewhere, or must wait for earlier victims.

    in_progress: whether the victims on its nominated node are being deleted.
    """
    if c.scope.scheduler_index is not None:
        return c.scope.scheduler_index.candidates(p, in_progress=in_progress)
    incoming, pods = placed(c, p, pod), pods_on_nodes(c, p)
    nodes = node_infos(c, pods)
    if scheduling.find_nodes_that_fit(incoming, nodes):
        return []
    nominated = next((node for node in nodes if node.spec.name == pod.nominated), None)
    if not is_eligible(incoming, nominated, nodes, in_progress=in_progress):
        return []
    names = {str(n): [q for q, _ in pods.get(n, ())] for n in c.scope.nodes}
    budgets = [budget_of(c, b) for b in c.scope.budgets if c.budgets[b].exists]
    return decisions.find_candidates(incoming, nodes, names, budgets)


def is_eligible(pod: PlacedPod, nominated: NodeInfo | None, nodes: Sequence[NodeInfo], *, in_progress: bool) -> bool:
    """Whether a pod that fits nowhere may look for victims now."""
    unresolvable = nominated is not None and (
        scheduling.status_code(scheduling.feasible(pod, nominated, nodes)) == "UnschedulableAndUnresolvable"
    )
    return decisions.pod_eligible_to_preempt_others(
        pod,
        policy=pod.spec.preemption_policy,
        nominated=None if in_progress else nominated,
        unresolvable=unresolvable,
    )


def budget_of(c: Cluster, b: BudgetId) -> Budget:
    """A PodDisruptionBudget as preemption sees it."""
    budget = c.scope.budgets[b]
    return Budget(
        disruptions_allowed=c.budgets[b].disruptions_allowed,
        covers=lambda pod: pod.namespace == budget.metadata.namespace and matches(budget.selector, pod.labels),
        disrupted=[p for p in c.scope.pods_of_budget[b] if p in c.pods and c.pods[p].disrupted.armed],
    )
