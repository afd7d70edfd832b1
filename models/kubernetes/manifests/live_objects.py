"""Selects the objects and fields of a live cluster that are kept."""

import base64
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from typing import Any

from clusterproof.models.kubernetes.api.operators import OTHERS_WITH_PODS
from clusterproof.models.kubernetes.api.selectors import REVISION_LABELS
from clusterproof.models.kubernetes.api.status import Identity
from clusterproof.models.kubernetes.decisions.admission.object_gates import MOUNTABLE_SECRETS
from clusterproof.models.kubernetes.manifests.admission_policies import BINDINGS, POLICIES, POLICY_PARTS
from clusterproof.models.kubernetes.manifests.certificates import validity_of
from clusterproof.models.kubernetes.manifests.inventory import SERVED_CERTIFICATE, VERSION
from clusterproof.models.kubernetes.manifests.jobs import JOB_PARTS
from clusterproof.models.kubernetes.manifests.operator_kinds.generation import fields_read
from clusterproof.models.kubernetes.manifests.operator_kinds.table import table_of
from clusterproof.models.kubernetes.manifests.pod_status import MIRROR, POD_PARTS
from clusterproof.models.kubernetes.manifests.resizes import HELD_PARTS, RESIZE_PENDING
from clusterproof.models.kubernetes.manifests.stored import STATUS_ONLY, WORKLOADS
from clusterproof.models.kubernetes.manifests.yaml_tree import Parts

LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration"
_CONDITIONS: Parts = dict.fromkeys(("lastHeartbeatTime", "lastTransitionTime", "reason", "status", "type"), True)
STATUS_PARTS: Parts = {
    **dict.fromkeys(("allocatable", "capacity", "nodeInfo", "completionTime", "phase"), True),
    **dict.fromkeys(("availableReplicas", "currentReplicas", "desiredReplicas", "readyReplicas", "replicas"), True),
    **dict.fromkeys(("currentNumberScheduled", "desiredNumberScheduled", "numberReady"), True),
    **dict.fromkeys(("numberMisscheduled", "updatedNumberScheduled"), True),
    **dict.fromkeys(("currentHealthy", "desiredHealthy", "disruptionsAllowed", "expectedPods"), True),
    **dict.fromkeys(("notAfter", "notBefore", "renewalTime"), True),
    **dict.fromkeys(("currentRevision", "failed", "observedGeneration", "updateRevision"), True),
    "conditions": _CONDITIONS,
}
"""The status fields that are read, of all kinds but pods."""
_IDENTITY: Mapping[str, Parts] = {"apiVersion": True, "kind": True, "metadata": {"name": True, "namespace": True}}
_POD_METADATA: Parts = dict.fromkeys(
    ("creationTimestamp", "deletionTimestamp", "finalizers", "labels", "name", "namespace", "ownerReferences"), True
)
_ROOM_STATUS: Parts = {
    **dict.fromkeys(("phase", "resize"), True),
    "containerStatuses": {"name": True, **HELD_PARTS},
    "initContainerStatuses": {"name": True, **HELD_PARTS},
    **HELD_PARTS,
}
_PARTS_BY_KIND: Mapping[str, Mapping[str, Parts]] = {
    **dict.fromkeys((*POLICIES, *BINDINGS), POLICY_PARTS),
    "CSINode": {"spec": {"drivers": {"name": True, "allocatable": True}}},
    "Lease": {"spec": {"renewTime": True}},
    "RuntimeClass": {"overhead": True, "scheduling": True},
    "ServiceAccount": {},
    "VolumeAttachment": {"spec": {"attacher": True, "nodeName": True, "source": {"persistentVolumeName": True}}},
}
"""The fields that are kept of the kinds that only a drain needs."""
ROLLOUT = "Rollout"
"""The only custom kind whose whole spec a drill reads."""

Object = dict[str, Any]


def reduced(item: Object) -> Object | None:
    """An object without its unused and possibly secret fields; None for a workload that another one owns.

    Of a pod or a Job that has a controller, only the status is kept.
    """
    metadata, owner = item["metadata"], _controller_of(item)
    if item["kind"] == "Pod" and owner is not None:
        return _status_of_pod(item)
    if item["kind"] == "Job" and owner is not None and owner[0] in WORKLOADS:
        return _status_only(item, {"metadata": _POD_METADATA, **JOB_PARTS})
    is_gate = item["kind"] == "ServiceAccount" and MOUNTABLE_SECRETS in metadata.get("annotations", {})
    if item["kind"] in _PARTS_BY_KIND and not is_gate:
        return _status_only(item, _PARTS_BY_KIND[item["kind"]])
    if owner is not None and owner[0] in (*WORKLOADS, "Node") and item["kind"] in WORKLOADS:
        return None
    metadata.pop("managedFields", None)
    metadata.get("annotations", {}).pop(LAST_APPLIED, None)
    if _is_operator_kind(item) and item["kind"] != ROLLOUT:
        entry = table_of().get((item["apiVersion"].rpartition("/")[0], item["kind"]))
        spec = {} if entry is None else {"spec": fields_read(entry, item.get("spec"))}
        return {"apiVersion": item["apiVersion"], "kind": item["kind"], "metadata": metadata, **spec}
    if item["kind"] == "Route":
        item.get("spec", {}).pop("tls", None)  # it holds a private key
    parts = POD_PARTS["status"] if item["kind"] == "Pod" else STATUS_PARTS
    return item | {"status": only(item.get("status") or {}, parts)}


def _status_of_pod(pod: Object) -> Object:
    """A pod with only the fields that say where it is, what it requests and how it is doing."""
    kept = _status_only_pod(pod, {"metadata": _POD_METADATA, **POD_PARTS})
    kept.setdefault("spec", {})["restartPolicy"] = pod.get("spec", {}).get("restartPolicy", "Always")
    return kept


def _status_only_pod(pod: Object, parts: Mapping[str, Parts]) -> Object:
    kept = _status_only(pod, parts)
    if MIRROR in pod["metadata"].get("annotations", {}):
        kept["metadata"]["annotations"][MIRROR] = ""
    return kept


def room_of_pod(pod: Object) -> Object | None:
    """What a pod takes from a node or waits for, and what replaces it; None if it has ended without a node."""
    if not pod.get("spec", {}).get("nodeName") and pod.get("status", {}).get("phase") in ("Succeeded", "Failed"):
        return None
    metadata: Parts = dict.fromkeys(("deletionTimestamp", "labels", "name", "namespace"), True)
    kept = _status_only_pod(pod, {"metadata": metadata, "spec": POD_PARTS["spec"], "status": _ROOM_STATUS})
    if resizes := [each for each in pod.get("status", {}).get("conditions", ()) if each["type"] == RESIZE_PENDING]:
        kept["status"]["conditions"] = only(resizes, dict.fromkeys(("reason", "status", "type"), True))
    if controllers := [each for each in pod["metadata"].get("ownerReferences", ()) if each.get("controller")]:
        kept["metadata"]["ownerReferences"] = only(controllers, dict.fromkeys(("controller", "kind", "name"), True))
    return kept


def pods_outside(namespace: str, pods: Sequence[Object], budgets: Sequence[Object] = ()) -> Iterator[Object]:
    """Those of all pods that are in other namespaces, with only the labels that budgets and scheduling rules read.

    The rule of one pod may select the labels of another, so the rules of all pods count.
    """
    keys = {key for pod in pods for key in _selected_keys(pod.get("spec"))} | {REVISION_LABELS["Deployment"]}
    keys.update(_selected_keys([{"labelSelector": each.get("spec", {}).get("selector")} for each in budgets]))
    for pod in pods:
        metadata = pod["metadata"]
        if metadata.get("namespace") != namespace:
            labels = {key: value for key, value in metadata.get("labels", {}).items() if key in keys}
            yield pod | {"metadata": metadata | {"labels": labels}}


def _selected_keys(part: Any) -> Iterator[str]:
    """The keys of the pod labels that the rules of affinity and spread in a part of a spec name."""
    if isinstance(part, list):
        for each in part:
            yield from _selected_keys(each)
    elif isinstance(part, dict) and isinstance(selector := part.get("labelSelector"), dict):
        yield from selector.get("matchLabels", ())
        yield from (each["key"] for each in selector.get("matchExpressions", ()))
        yield from (*part.get("matchLabelKeys", ()), *part.get("mismatchLabelKeys", ()))
    elif isinstance(part, dict):
        yield from _selected_keys([*part.values()])


def memory_of_pod(metrics: Object) -> Object:
    """PodMetrics with only the use of memory."""
    parts: dict[str, Parts] = {"timestamp": True, "containers": {"name": True, "usage": {"memory": True}}}
    return _status_only(metrics, parts)


def dates_of_certificate(certificate: Object) -> Object:
    """A Certificate of cert-manager with only its Secret and its dates. Its spec may hold a password."""
    return _status_only(certificate, {"spec": {"secretName": True}, "status": STATUS_PARTS})


def served_certificate(namespace: str, name: str, certificate: str) -> Object:
    """What stands for a TLS Secret: the dates of its certificate, which is given in base64."""
    status = {}
    with suppress(ValueError):  # the report names the hosts whose certificate is unknown
        if dates := validity_of(base64.b64decode(certificate)):
            status = {"notBefore": dates[0].isoformat(), "notAfter": dates[1].isoformat()}
    metadata = {"name": name, "namespace": namespace, "annotations": {STATUS_ONLY: "true"}}
    return {"apiVersion": VERSION, "kind": SERVED_CERTIFICATE, "metadata": metadata, "status": status}


def name_only(item: Object) -> Object:
    """An object of which it only matters that it exists."""
    kept: Object = only(item, {**_IDENTITY, "metadata": dict.fromkeys(("name", "namespace", "uid"), True)})
    return kept


def _status_only(item: Object, parts: Mapping[str, Parts]) -> Object:
    kept: Object = only(item, {**_IDENTITY, **parts})
    kept.setdefault("metadata", {})["annotations"] = {STATUS_ONLY: "true"}
    return kept


def only(value: Any, parts: Parts) -> Any:
    """A plain value with only some of its parts."""
    if isinstance(value, list):
        return [only(each, parts) for each in value]
    if isinstance(parts, bool) or not isinstance(value, dict):
        return value
    return {name: only(each, parts[name]) for name, each in value.items() if name in parts}


def written_objects(items: Sequence[Object]) -> tuple[list[Object], list[tuple[str, str]]]:
    """The objects that describe the cluster, and kind and name of each owner of pods that is not among them.

    No pod is described twice: an operator's StatefulSet is an ordinary workload and replaces the custom object, and
    a Rollout replaces its ReplicaSets.
    """
    specs = {_identity(item): item.get("spec", {}) for item in items if item["kind"] == ROLLOUT}
    rollouts = {name for name, spec in specs.items() if "template" in spec and "workloadRef" not in spec}
    # The reader of Rollouts decides whether one with a workloadRef replaces its ReplicaSets.
    referring = {name for name, spec in specs.items() if spec.get("workloadRef", {}).get("kind") == "Deployment"}
    of_pods = {
        owner: None
        for item in items
        if item["kind"] == "Pod" and (owner := _controller_of(item))
        if owner[0] not in (*WORKLOADS, "Node") and item["spec"]["restartPolicy"] == "Always"
    }
    described = {
        _controller_of(item)
        for item in items
        if item["kind"] in ("DaemonSet", "Deployment", "ReplicaSet", "StatefulSet")
    }
    described -= {*rollouts, *referring, *of_pods}
    kept = [
        item
        for item in items
        if not (item["kind"] == "ReplicaSet" and _controller_of(item) in rollouts)
        if not (_is_operator_kind(item) and _identity(item) in described)
    ]
    named = set(map(_identity, filter(_is_operator_kind, kept)))
    unknown = (owner for owner in of_pods if owner not in named)
    return kept, [(kind, name) for kind, _, name in unknown]


def _is_operator_kind(item: Object) -> bool:
    return item["kind"] in OTHERS_WITH_PODS.get(item.get("apiVersion", "").rpartition("/")[0], ())


def _identity(item: Object) -> Identity:
    return item["kind"], item["metadata"].get("namespace", ""), item["metadata"]["name"]


def _controller_of(item: Object) -> Identity | None:
    """The controlling owner. A custom kind named like a built-in one gets its group: StatefulSet.apps.kruise.io."""
    metadata = item["metadata"]
    for owner in metadata.get("ownerReferences", ()):
        if owner.get("controller"):
            kind, group = owner["kind"], owner["apiVersion"].rpartition("/")[0]
            is_namesake = kind in WORKLOADS and "." in group
            return f"{kind}.{group}" if is_namesake else kind, metadata.get("namespace", ""), owner["name"]
    return None
