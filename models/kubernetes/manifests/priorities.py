"""PriorityClasses, and the priorities that admission gives to pods.

Source: https://kubernetes.io/docs/concepts/scheduling-eviction/pod-priority-preemption/,
plugin/pkg/admission/priority/admission.go and pkg/apis/scheduling/validation/validation.go
"""

from __future__ import annotations

from collections.abc import Mapping

from attrs import evolve

from clusterproof.models.kubernetes.api import Manifests, PodSpec
from clusterproof.models.kubernetes.api.admission import PriorityClass
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.models.kubernetes.manifests.metadata import read_metadata
from clusterproof.models.kubernetes.manifests.pod_specs import pod_specs, with_pod_specs

SYSTEM_PRIORITIES: Mapping[str, int] = {
    "system-cluster-critical": 2_000_000_000,
    "system-node-critical": 2_000_001_000,
}
"""Classes that exist in every cluster. Source: pkg/apis/scheduling/types.go"""

MAX_USER_PRIORITY = 1_000_000_000
"""The highest priority that a user may define."""

POLICIES = ("PreemptLowerPriority", "Never")


def read_priority_class(top: Fields) -> PriorityClass:
    """A PriorityClass."""
    metadata = read_metadata(top, namespaced=False)
    value = top.integer("value", 0)
    if value > MAX_USER_PRIORITY and metadata.name not in SYSTEM_PRIORITIES:
        top.fail("value", f"is at most {MAX_USER_PRIORITY:,} for classes of one's own; write a smaller number")
    top.ignore("description")
    read = PriorityClass(
        metadata=metadata,
        value=value,
        global_default=top.boolean("globalDefault", default=False),
        preemption_policy=top.choice("preemptionPolicy", POLICIES, POLICIES[0]),
        source=top.source,
    )
    top.close()
    return read


def with_priorities(manifests: Manifests) -> Manifests:
    """Manifests whose pods have the priorities that admission gives them. Unknown classes are reported."""
    classes = {each.metadata.name: each for each in manifests.priority_classes}
    default = next((each for each in manifests.priority_classes if each.global_default), None)
    if not classes and not any(spec.priority_class_name for _, spec in pod_specs(manifests)):
        return manifests
    missing = dict.fromkeys(
        f"PriorityClass/{name} is not in the manifests: its pods are assumed to have the priority that they state, or "
        "0."
        for name in (spec.priority_class_name for _, spec in pod_specs(manifests))
        if name and name not in classes and name not in SYSTEM_PRIORITIES
    )
    admitted = with_pod_specs(manifests, lambda spec, _: _admitted(spec, classes, default))
    return evolve(admitted, not_modelled=(*manifests.not_modelled, *missing))


def _admitted(spec: PodSpec, classes: Mapping[str, PriorityClass], default: PriorityClass | None) -> PodSpec:
    """The spec with the priority of its class, or of the default class."""
    found = classes.get(spec.priority_class_name) if spec.priority_class_name else default
    if found is None or (not spec.priority_class_name and spec.priority):
        return spec
    return evolve(spec, priority=found.value, preemption_policy=found.preemption_policy)
