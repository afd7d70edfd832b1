"""Priority admission: a pod gets the priority of its class, and must state no other.

Source: plugin/pkg/admission/priority/admission.go
"""

from collections.abc import Iterator, Mapping

from attrs import evolve

from clusterproof.models.kubernetes.api import PodSpec
from clusterproof.models.kubernetes.api.admission import PriorityClass
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.starts import Gate, PodRefusal, Unjudged

SYSTEM_PRIORITIES: Mapping[str, int] = {
    "system-cluster-critical": 2_000_000_000,
    "system-node-critical": 2_000_001_000,
}
"""Classes that exist in every cluster. Source: pkg/apis/scheduling/types.go"""

Classes = Mapping[str, PriorityClass]


def _class_of(spec: PodSpec, classes: Classes) -> PriorityClass | None:
    if spec.priority_class_name:
        return classes.get(spec.priority_class_name)
    return next((each for each in classes.values() if each.global_default), None)


def with_priority(spec: PodSpec, classes: Classes) -> PodSpec:
    """The spec with the priority of its class, or of the default class."""
    found = _class_of(spec, classes)
    if found is None or (not spec.priority_class_name and spec.priority):
        return spec
    return evolve(spec, priority=found.value, preemption_policy=found.preemption_policy)


def _contradictions(spec: PodSpec, value: int, policy: str) -> Iterator[str]:
    if spec.stated.priority not in (None, value):
        yield "priority"
    if spec.stated.preemption_policy not in (None, policy):
        yield "preemptionPolicy"


def _without_class(spec: PodSpec, classes: Classes) -> Iterator[str]:
    if _class_of(spec, classes) is None:
        yield from _contradictions(spec, SYSTEM_PRIORITIES.get(spec.priority_class_name, 0), "PreemptLowerPriority")


def _names_own_class(spec: PodSpec) -> bool:
    return spec.priority_class_name not in ("", *SYSTEM_PRIORITIES)


def refusals(spec: PodSpec, classes: Classes) -> Iterator[PodRefusal]:
    """The fields in which a pod contradicts a class of the manifests."""
    if found := _class_of(spec, classes):
        for field in _contradictions(spec, found.value, found.preemption_policy):
            yield PodRefusal(Ref.to(found), f"its {field} differs from that of {Ref.to(found)}", found.source)


def conflicts(spec: PodSpec, classes: Classes) -> Iterator[str]:
    """How a pod contradicts a built-in class, or the values of a pod without a class."""
    if not _names_own_class(spec):
        for field in _without_class(spec, classes):
            yield f"its {field} needs a PriorityClass with the same value; name one, or remove the field"


def gates(spec: PodSpec, classes: Classes) -> Iterator[Unjudged]:
    """The fields that are refused unless the class that it names, which was not read, has the same values."""
    if _names_own_class(spec):
        yield from (Unjudged(Gate.PRIORITY, each) for each in _without_class(spec, classes))
