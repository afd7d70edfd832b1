"""ResourceQuotas and LimitRanges.

Source: https://kubernetes.io/docs/reference/kubernetes-api/policy-resources/resource-quota-v1/ and
pkg/apis/core/validation/validation.go (ValidateResourceQuotaSpec)
"""

from clusterproof.models.kubernetes.api.admission import LimitRange, LimitRangeItem, ResourceQuota
from clusterproof.models.kubernetes.api.quantity import cpu_millicores, rounded_amount
from clusterproof.models.kubernetes.decisions.resource_quota import is_counted
from clusterproof.models.kubernetes.manifests.containers import read_container_amounts, read_resource_amounts
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.models.kubernetes.manifests.metadata import read_metadata
from clusterproof.models.kubernetes.manifests.rules import refuse_repeats

TYPES = ("Container", "Pod", "PersistentVolumeClaim")


def read_resource_quota(top: Fields) -> ResourceQuota:
    """A ResourceQuota; without a spec it limits nothing."""
    metadata = read_metadata(top)
    spec = top.fields_or_empty("spec")
    amounts = read_resource_amounts(spec, "hard")
    quota = ResourceQuota(
        metadata=metadata,
        hard={resource: amount for resource, amount in amounts.items() if is_counted(resource)},
        other_resources={resource: amount for resource, amount in amounts.items() if not is_counted(resource)},
        scoped=any([spec.texts("scopes"), spec.fields("scopeSelector")]),
        source=top.source,
    )
    spec.close()
    top.close()
    return quota


# ---------------------------------------------------------------- LimitRanges
# Source: https://kubernetes.io/docs/reference/kubernetes-api/policy-resources/limit-range-v1/,
# pkg/apis/core/v1/defaults.go (SetDefaults_LimitRangeItem), pkg/apis/core/validation (ValidateLimitRange)
def read_limit_range(top: Fields) -> LimitRange:
    """A LimitRange with its defaults. Limits for volumes are only reported."""
    metadata = read_metadata(top)
    spec = top.fields_or_empty("spec")
    items: list[LimitRangeItem] = []
    others: list[str] = []
    ratios: dict[str, dict[str, int]] = {}
    of_claims = None
    for fields in spec.items("limits"):
        custom = fields.text("type", "")
        if "/" in custom:  # Kubernetes does not enforce a custom type
            others.append(f"limits of type {custom}")
            continue
        kind = fields.required_choice("type", TYPES, "Container or Pod")
        ratio = read_resource_amounts(fields, "maxLimitRequestRatio", lambda _, text: cpu_millicores(text))
        item = _read_item(fields, kind)
        if kind == "PersistentVolumeClaim":
            others.append("limits of a PersistentVolumeClaim")
            of_claims = item
        else:
            items.append(item)
            ratios[kind] = ratio
        fields.close()
    refuse_repeats(((fields, fields.text("type", "")) for fields in spec.items("limits")), "type")
    spec.close()
    top.close()
    return LimitRange(
        metadata=metadata,
        items=tuple(items),
        other_limits=tuple(others),
        ratios=ratios,
        of_claims=of_claims,
        source=top.source,
    )


def _read_item(fields: Fields, kind: str) -> LimitRangeItem:
    """A missing default is the maximum; a missing default request is the default, or the minimum."""
    read = read_resource_amounts if kind == "PersistentVolumeClaim" else read_container_amounts
    amounts = {name: read(fields, name, rounded_amount) for name in ("default", "defaultRequest", "min", "max")}
    minimum, maximum = amounts["min"], amounts["max"]
    for resource, amount in minimum.items():
        if amount > maximum.get(resource, amount):
            fields.fail("min", f"the minimum of {resource} exceeds its maximum; write at most the maximum")
    if kind != "Container":
        for name in ("default", "defaultRequest"):
            if amounts[name] and kind == "Pod":
                fields.fail(name, f"a limit of type {kind} has none; remove it or write type: Container")
        return LimitRangeItem(type=kind, minimum=minimum, maximum=maximum)
    default = {**maximum, **amounts["default"]}
    request = {**minimum, **default, **amounts["defaultRequest"]}
    for name, given in (("default", default), ("defaultRequest", request)):
        for resource, amount in given.items():
            if not minimum.get(resource, amount) <= amount <= maximum.get(resource, amount):
                fields.fail(name, f"{resource} is not between min and max; write an amount between them")
            if name == "defaultRequest" and amount > default.get(resource, amount):
                fields.fail(name, f"{resource} exceeds the default limit; write at most the default")
    return LimitRangeItem(type=kind, default=default, default_request=request, minimum=minimum, maximum=maximum)
