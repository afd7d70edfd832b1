"""RuntimeClass admission: a pod gets the overhead and the scheduling rules of its class, and must state no others.

Source: plugin/pkg/admission/runtimeclass/admission.go
"""

from collections.abc import Iterator, Mapping

from attrs import evolve

from clusterproof.models.kubernetes.api import PodSpec

Classes = Mapping[str, PodSpec]
"""What each class adds to a pod."""


def with_runtime_class(spec: PodSpec, classes: Classes) -> PodSpec:
    """The spec with what its class says now. Source: setOverhead, setScheduling"""
    added = classes.get(spec.stated.runtime_class)
    if added is None:
        return spec
    # A template that states another overhead is refused. So a larger one holds what a webhook is known to inject.
    overhead = added.overhead if spec.stated.is_admitted else {**added.overhead, **spec.overhead}
    return evolve(
        spec,
        node_selector={**spec.node_selector, **added.node_selector},
        tolerations=tuple(dict.fromkeys((*spec.tolerations, *added.tolerations))),
        overhead=overhead or spec.overhead,
    )


def conflicts(spec: PodSpec, classes: Classes) -> Iterator[str]:
    """How a pod contradicts its class. Source: validateOverhead, setScheduling"""
    stated = spec.stated
    if stated.overhead and not stated.runtime_class:
        yield "it has an overhead, but no RuntimeClass"
    if added := classes.get(stated.runtime_class):
        differs = f"differs from that of RuntimeClass/{stated.runtime_class}"
        if stated.overhead and stated.overhead != added.overhead:
            yield f"its overhead {differs}"
        for key, value in added.node_selector.items():
            if stated.node_selector.get(key, value) != value:
                yield f"its nodeSelector for {key} {differs}"
