"""Nodes: binding, capacity, cordons, drains, evictions.

Source: https://kubernetes.io/docs/concepts/architecture/nodes/, https://kubernetes.io/docs/concepts/workloads/pods/disruptions/
"""

from clusterproof import Claims, StepInfo, Whenever, always, claim, leads_to, step
from clusterproof.equal_names import ignores_names
from clusterproof.models.kubernetes.components.disruption_controller import budgets_of
from clusterproof.models.kubernetes.decisions.scheduling.node_resources_fit import capacity_of, pod_requests
from clusterproof.models.kubernetes.decisions.scheduling.node_unschedulable import UNSCHEDULABLE_TAINT
from clusterproof.models.kubernetes.decisions.taint_eviction import Action, process_pod_on_node
from clusterproof.models.kubernetes.decisions.tolerations import tolerates_taint
from clusterproof.models.kubernetes.state import Cluster, DrainState, PodPhase
from clusterproof.models.kubernetes.state.names import NodeId, PodId
from clusterproof.models.kubernetes.state.pods import ENDED
from clusterproof.properties.lost_workers import lost_workers


@step
@ignores_names
def no_double_binding(before: Cluster, after: Cluster, p: PodId) -> Claims:
    """A pod never moves: spec.nodeName does not change once it is set."""
    old, new = before.pods.get(p), after.pods.get(p)
    if old is not None and new is not None and old.node is not None:
        yield claim(new.node == old.node, "the nodeName of a pod never changes once it is set", p)


@always
@ignores_names
def node_capacity(c: Cluster, n: NodeId) -> Claims:
    """The requests of the pods on a node fit into what the node can allocate.

    A pod with spec.nodeName counts once the kubelet has admitted it.
    """
    capacity = capacity_of(c.scope.nodes[n])
    over = [resource for resource, amount in capacity.items() if c.pods.total(_requested, c, n, resource) > amount]
    yield claim(not over, "requests fit into allocatable", n, lambda: c.pods.matching(_takes_capacity, c, n))


def _takes_capacity(p: PodId, c: Cluster, n: NodeId) -> bool:
    pod = c.pods[p]
    if c.scope.named_node(p, pod.owner) is not None and p not in c.containers:
        return False
    return pod.node == n and pod.phase not in ENDED


def _requested(p: PodId, c: Cluster, n: NodeId, resource: str) -> int:
    if not _takes_capacity(p, c, n):
        return 0
    return 1 if resource == "pods" else pod_requests(c.scope.template(p, c.pods[p].owner).spec).get(resource, 0)


@step
@ignores_names
def no_new_pod_on_an_unschedulable_node(before: Cluster, after: Cluster, p: PodId) -> Claims:
    """No new pod is placed on a cordoned node, unless it tolerates the cordon."""
    old, new = before.pods.get(p), after.pods.get(p)
    if old is not None and new is not None and old.node is None and new.node is not None:
        tolerations = before.scope.template(p, new.owner).spec.tolerations
        if any(tolerates_taint(each, UNSCHEDULABLE_TAINT) for each in tolerations):
            return
        cordoned = before.nodes[new.node].unschedulable
        yield claim(not cordoned, "no pod is bound to a cordoned node", p, new.node)


@leads_to(needs=("drain",))
def drain_terminates(c: Cluster, n: NodeId) -> Whenever:
    """A drain ends: all pods that it found leave the node, except those of DaemonSets.

    The property is also false if kubectl refuses the drain because a flag is missing, or if it gives up because the
    connection was refused.
    """
    begun = c.drains[n] in (DrainState.DRAINING, DrainState.REFUSED, DrainState.ABORTED)
    return Whenever(given=begun, then=c.drains[n] is DrainState.DONE)


@leads_to(needs=("drain",))
def drain_is_not_blocked(c: Cluster, n: NodeId) -> Whenever:
    """Every drain finishes, and is not blocked by a PodDisruptionBudget, a stuck pod or a missing flag.

    A drain that gave up because the connection was refused may be repeated. `drain-terminates` covers whether a drain
    survives that.
    """
    blocked = c.drains[n] in (DrainState.DRAINING, DrainState.REFUSED) and not lost_workers(c)
    return Whenever(given=blocked, then=not blocked)


@step(needs=("drain",))
@ignores_names
def evictions_respect_the_budget(before: Cluster, after: Cluster, by: StepInfo, p: PodId) -> Claims:
    """An eviction takes a healthy pod only if its PodDisruptionBudget allows it.

    This depends on the status that the eviction read.
    """
    if (by.component, by.action) != ("kubectl", "evict"):
        return
    old, new = before.pods.get(p), after.pods.get(p)
    if old is None or not old.ready or old.phase is not PodPhase.RUNNING:
        return
    evicted = new is None or new.deleting != old.deleting or new.evicting != old.evicting
    for b in budgets_of(before, p) if evicted else ():
        budget = before.budgets[b]
        spare = budget.disruptions_allowed > 0 and budget.current_healthy > budget.desired_healthy
        charged = after.budgets[b].disruptions_allowed == budget.disruptions_allowed - 1
        yield claim(spare and charged, "an eviction of a healthy pod is charged to a budget that allows it", p, b)


@step(timed_only=True)
@ignores_names
def no_mass_eviction_after_outage(before: Cluster, after: Cluster, by: StepInfo, p: PodId) -> Claims:
    """An outage of the control plane does not evict pods from healthy nodes.

    This excuses a node that the user may delete or take out of service, and evictions by a node's own taints.
    """
    pod = before.pods.get(p)
    if pod is None:
        return
    says = "a pod on a node that was never disturbed is not evicted"
    # Deletions by others are no evictions. Test this first, so that other steps read few slots.
    if by.component != "taint-eviction" or pod.deleting or ((new := after.pods.get(p)) and not new.deleting):
        yield claim(True, says, p)
    elif pod.node is not None:
        yield claim(_has_reason_to_evict(before, p, pod.node), says, p, pod.node)


def _has_reason_to_evict(c: Cluster, p: PodId, n: NodeId) -> bool:
    if c.machines[n].disturbed or n in c.removable_nodes:
        return True
    tolerations = c.scope.template(p, c.pods[p].owner).spec.tolerations
    return process_pod_on_node(tolerations, c.scope.nodes[n].taints, scheduled=False).action is not Action.CANCEL
