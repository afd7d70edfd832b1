"""Finds the workloads whose number of pods may differ from the simulated one, because a field is not read."""

from collections.abc import Iterator

from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.api.operators import UnreadField
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.setup.workloads import workloads_of

_TARGET = "spec.scaleTargetRef"
"""Autoscalers have taken this field over from the HPA."""
_READ_SCALERS = ("HorizontalPodAutoscaler", "ScaledObject")


def is_paused(scaler: WrittenObject) -> bool:
    """Whether KEDA leaves the workload at whatever size it has."""
    return scaler.metadata.annotations.get("autoscaling.keda.sh/paused", "").lower() == "true"


def is_scale_in_paused(scaler: WrittenObject) -> bool:
    """Whether KEDA only adds pods."""
    return scaler.metadata.annotations.get("autoscaling.keda.sh/paused-scale-in", "").lower() == "true"


def open_counts(manifests: Manifests) -> dict[str, UnreadField]:
    """The field that may change the number of each such workload's pods. A dump shows the real numbers."""
    scaled = dict(_unread_scalers(manifests))
    stored = {Ref.to(each) for each in manifests.written if each.is_stored}
    found = {}
    for ref in map(Ref.to, workloads_of(manifests)):
        field = scaled.get(ref)
        if maker := manifests.made.get((ref.kind, ref.namespace, ref.name)):
            field = field or maker.unread or scaled.get(Ref.to(maker))
        if field and ref not in stored:
            found[str(ref)] = field
    return found


def _unread_scalers(manifests: Manifests) -> Iterator[tuple[Ref, UnreadField]]:
    """The target of each autoscaler whose limits the drill does not apply."""
    custom = {Ref.to(each) for each in manifests.made.values()}
    for each in manifests.written:
        name = each.value(f"{_TARGET}.name")
        if not isinstance(name, str) or each.is_stored:
            continue
        owner = Ref.to(each)
        target = Ref(str(each.value(f"{_TARGET}.kind") or "Deployment"), name, owner.namespace)
        if each.kind not in _READ_SCALERS or target in custom:
            path = "spec"
        elif each.has("spec.idleReplicaCount"):
            path = "spec.idleReplicaCount"
        elif is_paused(each):
            path = "metadata.annotations"
        else:
            continue
        yield target, UnreadField(owner, path, each.place(path))
