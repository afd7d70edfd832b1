"""Says why a PodDisruptionBudget allows no eviction.

Source: pkg/controller/disruption/disruption.go (getExpectedPodCount, updatePdbStatus)
"""

from clusterproof.models.kubernetes.api import PodDisruptionBudget
from clusterproof.wording import counted


def has_number(budget: PodDisruptionBudget) -> bool:
    """Whether it has minAvailable or maxUnavailable. Without both, the controller expects no pods."""
    return budget.min_available is not None or budget.max_unavailable is not None


def why_no_eviction(budget: PodDisruptionBudget, *, healthy: int, needed: int, expected: int) -> str:
    """The reason, as words that follow "the budget". The counts are shown only if they explain the refusal.

    The numbers are those of a status that the controller could compute.
    """
    if not has_number(budget):
        return "has neither minAvailable nor maxUnavailable, so it allows no evictions"
    if not expected and not needed:
        if healthy and (budget.max_unavailable is not None or isinstance(budget.min_available, str)):
            return "counts the replicas of its pods' controllers, and finds none"
        return "expects no pods, according to its status"
    if healthy > needed:  # in a dump, such as while granted evictions are pending
        return f"allows no evictions now, although it requires only {needed} of its {healthy} healthy pods"
    if not healthy and not needed:
        return "has no healthy pod"
    return f"requires {counted(needed, 'healthy pod')}, and has {healthy}"
