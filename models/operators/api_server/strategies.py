"""The fields that the API server sets when an object is created or updated: status, generation and more.

Source: PrepareForCreate and PrepareForUpdate in the files strategy.go of pkg/registry
"""

from clusterproof.models.kubernetes.api.quantity import parse_quantity
from clusterproof.models.kubernetes.api.rest.decoding import decoded
from clusterproof.models.kubernetes.api.rest.defaulting import TEMPLATE_GENERATION, add_defaults
from clusterproof.models.kubernetes.api.rest.kinds import Kind
from clusterproof.models.kubernetes.api.rest.values import Body, copy_field, set_defaults
from clusterproof.models.operators.api_server.services import keep_allocated

_WITH_GENERATION = frozenset(
    {
        *("CronJob", "DaemonSet", "Deployment", "EndpointSlice", "Ingress", "IngressClass", "Job", "NetworkPolicy"),
        *("Pod", "PodDisruptionBudget", "PodTemplate", "PriorityClass", "ReplicaSet", "StatefulSet"),
    }
)
_KEPT_BY_STATUS_WRITES = {"deployments.apps": ("labels",), "pods": ("ownerReferences", "deletionTimestamp")}


def ignored_fields(kind: Kind, subresource: str) -> tuple[str, ...]:
    """The fields that a write to an object or to a subresource does not change. Source: GetResetFields"""
    if subresource != "status":
        return ("status",) if "status" in kind.subresources else ()
    return "spec", *(f"metadata.{name}" for name in _KEPT_BY_STATUS_WRITES.get(kind.resource, ()))


def prepare_new(kind: Kind, new: Body) -> None:
    """Complete an object that has its name and uid."""
    metadata = new["metadata"]
    if kind.is_custom or kind.kind in _WITH_GENERATION:
        metadata["generation"] = 1
    if kind.is_custom:
        if "status" in kind.subresources:
            new.pop("status", None)
        return
    if "status" in kind.subresources and kind.kind != "Node":
        new["status"] = decoded({}, kind.schema.field("status"), [])
        add_defaults(new["status"], kind.schema.field("status"))
    match kind.kind:
        case "DaemonSet":
            metadata["annotations"][TEMPLATE_GENERATION] = str(
                max(1, int(metadata["annotations"][TEMPLATE_GENERATION]))
            )
        case "Job" if not new["spec"]["manualSelector"]:
            _generate_selector(new)
        case "Namespace":
            new["spec"]["finalizers"] = list(dict.fromkeys([*new["spec"].get("finalizers", ()), "kubernetes"]))
            add_defaults(new, kind.schema)
        case "PersistentVolume":
            new["status"]["lastPhaseTransitionTime"] = metadata["creationTimestamp"]
        case "Pod":
            new["status"] = {"phase": "Pending", "qosClass": _quality_of_service(new["spec"])}


def _generate_selector(job: Body) -> None:
    metadata, spec = job["metadata"], job["spec"]
    labels = spec["template"]["metadata"].setdefault("labels", {})
    for prefix in ("", "batch.kubernetes.io/"):
        labels.setdefault(f"{prefix}job-name", metadata.get("name", ""))
        labels.setdefault(f"{prefix}controller-uid", metadata["uid"])
    selected = spec.setdefault("selector", {}).setdefault("matchLabels", {})
    selected.setdefault("batch.kubernetes.io/controller-uid", metadata["uid"])
    metadata.setdefault("labels", labels)


def _quality_of_service(spec: Body) -> str:
    """Source: pkg/apis/core/helper/qos"""
    amounts = [
        [parse_quantity(each["resources"].get(side, {}).get(name, "0")) for side in ("requests", "limits")]
        for each in (*(spec["containers"] or ()), *spec.get("initContainers", ()))
        for name in ("cpu", "memory")
    ]
    if not any(request or limit for request, limit in amounts):
        return "BestEffort"
    return "Guaranteed" if all(request == limit > 0 for request, limit in amounts) else "Burstable"


def prepared_update(kind: Kind, new: Body, old: Body, subresource: str) -> Body:
    """The object that replaces the old one, with the parts that this request may not change."""
    if subresource == "status":
        return _with_status(kind, new, old)
    if "status" in kind.subresources:
        copy_field(old, new, "status")
    if kind.resource == "services":
        keep_allocated(new["spec"], old["spec"])
    elif kind.resource == "namespaces" and subresource != "finalize":
        new["spec"] = old["spec"]
    elif kind.resource == "daemonsets.apps":
        number = int(old["metadata"]["annotations"][TEMPLATE_GENERATION])
        number += new["spec"]["template"] != old["spec"]["template"]
        new["metadata"]["annotations"][TEMPLATE_GENERATION] = str(number)
    if (kind.is_custom or kind.kind in _WITH_GENERATION) and _generation_inputs(kind, new) != _generation_inputs(
        kind, old
    ):
        new["metadata"]["generation"] += 1
    return new


def _generation_inputs(kind: Kind, body: Body) -> Body:
    """The parts of an object whose change makes a new generation."""
    if kind.resource == "priorityclasses.scheduling.k8s.io":
        return {}
    counted = {"deployments.apps": "annotations", "endpointslices.discovery.k8s.io": "labels"}.get(kind.resource)
    return {**body, "metadata": body["metadata"].get(counted)}


def _with_status(kind: Kind, new: Body, old: Body) -> Body:
    """A write to the status of a built-in object also changes most of its metadata."""
    result = dict(old)
    copy_field(new, result, "status")
    if not kind.is_custom:
        result["metadata"] = new["metadata"]
        for name in _KEPT_BY_STATUS_WRITES.get(kind.resource, ()):
            copy_field(old["metadata"], result["metadata"], name)
        if kind.kind == "DaemonSet":
            copy_field(old["metadata"]["annotations"], result["metadata"]["annotations"], TEMPLATE_GENERATION)
        if kind.kind == "Pod":
            set_defaults(result["status"], qosClass=old["status"]["qosClass"])
    return result
