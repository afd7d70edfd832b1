"""PriorityClasses, and the priorities that admission gives to pods.

Source: https://kubernetes.io/docs/concepts/scheduling-eviction/pod-priority-preemption/,
plugin/pkg/admission/priority/admission.go and pkg/apis/scheduling/validation/validation.go
"""

from attrs import evolve

from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.api.admission import PriorityClass
from clusterproof.models.kubernetes.decisions.admission.pod_creation import with_classes
from clusterproof.models.kubernetes.decisions.admission.priority import SYSTEM_PRIORITIES
from clusterproof.models.kubernetes.decisions.admission.surroundings import Surroundings
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.models.kubernetes.manifests.metadata import read_metadata
from clusterproof.models.kubernetes.manifests.pod_specs import pod_specs, with_pod_specs
from clusterproof.notices import Place, as_notices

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


def with_pod_classes(manifests: Manifests) -> Manifests:
    """Manifests whose pods have what their PriorityClass and RuntimeClass add, which the choice of nodes needs.

    Unknown PriorityClasses are reported.
    """
    around = Surroundings([manifests])
    classes = around.priority_classes
    if not (classes or around.runtime_classes or any(spec.priority_class_name for _, spec in pod_specs(manifests))):
        return manifests
    missing = dict.fromkeys(
        f"PriorityClass/{name} is not in the manifests: its pods are assumed to have the priority that they state, or "
        "0."
        for name in (spec.priority_class_name for _, spec in pod_specs(manifests))
        if name and name not in classes and name not in SYSTEM_PRIORITIES
    )
    admitted = with_pod_specs(manifests, lambda spec, _: with_classes(spec, around))
    return evolve(admitted, not_modelled=(*manifests.not_modelled, *as_notices(missing, Place.DOUBTFUL)))
