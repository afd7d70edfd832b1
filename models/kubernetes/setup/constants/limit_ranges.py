"""LimitRanges of a scope. They exist from the beginning, and every pod in their namespace gets their defaults.

Source: plugin/pkg/admission/limitranger
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.admission import LimitRangeItem
from clusterproof.models.kubernetes.decisions.limit_range import merge_pod_resource_requirements
from clusterproof.models.kubernetes.manifests.pod_specs import with_pod_specs

Ranges = Mapping[str, tuple[LimitRangeItem, ...]]
"""The rules of the LimitRanges, by namespace."""


def ranges_of(applied: Sequence[api.Manifests]) -> Ranges:
    """The LimitRanges of the manifests, each in its last version."""
    last = {(each.metadata.namespace, each.metadata.name): each for m in applied for each in m.limit_ranges}
    found: dict[str, tuple[LimitRangeItem, ...]] = {}
    for (namespace, _), limit_range in last.items():
        found[namespace] = (*found.get(namespace, ()), *limit_range.items)
    return found


def with_limit_ranges(manifests: api.Manifests, ranges: Ranges) -> api.Manifests:
    """The manifests with the defaults of LimitRanges in their pods and in the templates of their workloads."""
    if not ranges:
        return manifests
    return with_pod_specs(
        manifests, lambda spec, namespace: merge_pod_resource_requirements(spec, ranges.get(namespace, ()))
    )
