"""Says why a PodDisruptionBudget allows no eviction.

Source: pkg/controller/disruption/disruption.go (getExpectedPodCount, updatePdbStatus)
"""

from __future__ import annotations

from clusterproof.models.kubernetes.api import PodDisruptionBudget


def has_number(budget: PodDisruptionBudget) -> bool:
    """Whether it has minAvailable or maxUnavailable. Without both, the controller expects no pods."""
    return budget.min_available is not None or budget.max_unavailable is not None


def why_no_eviction(budget: PodDisruptionBudget, *, healthy: int, needed: int, expected: int) -> str:
    """The reason, from a status that the controller could compute. The counts are shown only if they explain it."""
    if not has_number(budget):
        return "it has neither minAvailable nor maxUnavailable, so it allows none"
    if not expected and not needed:
        if healthy and (budget.max_unavailable is not None or isinstance(budget.min_available, str)):
            return "it counts the replicas of its pods' controllers, and finds none"
        return "its status expects no pods"
    if healthy > needed:  # in a dump, such as while granted evictions are pending
        return f"its status allows none, although it needs only {needed} of its {healthy} healthy pods"
    if not healthy and not needed:
        return "none of its pods is healthy"
    return f"healthy pods: {healthy}, needed: {needed}"
