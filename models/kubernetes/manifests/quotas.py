"""ResourceQuotas.

Source: https://kubernetes.io/docs/reference/kubernetes-api/policy-resources/resource-quota-v1/ and
pkg/apis/core/validation/validation.go (ValidateResourceQuotaSpec)
"""

from __future__ import annotations

from clusterproof.models.kubernetes.api.admission import ResourceQuota
from clusterproof.models.kubernetes.decisions.resource_quota import is_counted
from clusterproof.models.kubernetes.manifests.containers import read_resource_amounts
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.models.kubernetes.manifests.metadata import read_metadata


def read_resource_quota(top: Fields) -> ResourceQuota:
    """A ResourceQuota; without a spec it limits nothing."""
    metadata = read_metadata(top)
    spec = top.fields_or_empty("spec")
    amounts = read_resource_amounts(spec, "hard")
    quota = ResourceQuota(
        metadata=metadata,
        hard={resource: amount for resource, amount in amounts.items() if is_counted(resource)},
        other_resources=tuple(resource for resource in amounts if not is_counted(resource)),
        scoped=any([spec.texts("scopes"), spec.fields("scopeSelector")]),
        source=top.source,
    )
    spec.close()
    top.close(("status",))
    return quota
