"""The Eviction API, which drains and a test's own components share.

Source: pkg/registry/core/pod/storage/eviction.go
"""

from clusterproof import Timer
from clusterproof.models.kubernetes.components import apiserver
from clusterproof.models.kubernetes.components.disruption_controller import budgets_of
from clusterproof.models.kubernetes.decisions import eviction as decisions
from clusterproof.models.kubernetes.decisions.disruption import DELETION_TIMEOUT_SECONDS
from clusterproof.models.kubernetes.decisions.eviction import BudgetView, Handling
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import BudgetId, PodId


def request(c: Cluster, p: PodId) -> Handling:
    """Answer an eviction, and charge the budget if the answer says so. The caller deletes the pod."""
    handling = _handling(c, p)
    if handling is Handling.DECREMENT_AND_DELETE:
        (b,) = budgets_of(c, p)
        budget = c.budgets[b]
        budget.disruptions_allowed = budget.disruptions_allowed - 1
        c.pods[p].disrupted = Timer(DELETION_TIMEOUT_SECONDS)
        apiserver.update(c, budget)
    return handling


def refusing_budgets(c: Cluster, p: PodId) -> tuple[BudgetId, ...]:
    """The budgets because of which an eviction would be refused now; none if it would be accepted."""
    return budgets_of(c, p) if _handling(c, p) is Handling.REFUSE else ()


def _handling(c: Cluster, p: PodId) -> Handling:
    pod, views = c.pods[p], [_budget_view(c, b) for b in budgets_of(c, p)]
    return decisions.evict(pod.phase.value, pod.ready, pod.deleting, views).outcome


def _budget_view(c: Cluster, b: BudgetId) -> BudgetView:
    budget = c.budgets[b]
    return BudgetView(
        disruptions_allowed=budget.disruptions_allowed,
        current_healthy=budget.current_healthy,
        desired_healthy=budget.desired_healthy,
        observed=budget.observed,
        unhealthy_pod_eviction_policy=c.scope.budgets[b].unhealthy_pod_eviction_policy,
    )
