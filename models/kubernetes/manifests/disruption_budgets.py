"""PodDisruptionBudgets.

Source: https://kubernetes.io/docs/reference/kubernetes-api/policy-resources/pod-disruption-budget-v1/ and
pkg/apis/policy/validation/validation.go (ValidatePodDisruptionBudgetSpec)
"""

from clusterproof.models.kubernetes.api import PodDisruptionBudget
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.models.kubernetes.manifests.metadata import read_metadata
from clusterproof.models.kubernetes.manifests.names import PATH_SEGMENT
from clusterproof.models.kubernetes.manifests.rules import read_count_or_percent
from clusterproof.models.kubernetes.manifests.selectors import read_label_selector

POLICIES = ("IfHealthyBudget", "AlwaysAllow")


def read_disruption_budget(top: Fields) -> PodDisruptionBudget:
    """A PodDisruptionBudget. Without a spec it selects nothing, with an empty selector everything."""
    metadata = read_metadata(top, syntax=PATH_SEGMENT)
    spec = top.fields_or_empty("spec")
    budget = PodDisruptionBudget(
        metadata=metadata,
        selector=read_label_selector(spec, "selector"),
        min_available=read_count_or_percent(spec, "minAvailable"),
        max_unavailable=read_count_or_percent(spec, "maxUnavailable"),
        unhealthy_pod_eviction_policy=_read_policy(spec),
        source=top.source,
    )
    if budget.min_available is not None and budget.max_unavailable is not None:
        spec.fail("maxUnavailable", "may not be given together with minAvailable; remove one of them")
    spec.close()
    top.close()
    return budget


def _read_policy(spec: Fields) -> str:
    """The policy for unready pods. Unlike most fields of the API, it must not be empty."""
    if spec.text("unhealthyPodEvictionPolicy", None) == "":
        spec.fail("unhealthyPodEvictionPolicy", f"is empty; write {' or '.join(POLICIES)}, or leave it out")
    return spec.choice("unhealthyPodEvictionPolicy", POLICIES, "IfHealthyBudget")
