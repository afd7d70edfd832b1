"""Selects the objects and fields of a live cluster that are kept. They may end up in a trace."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from clusterproof.models.kubernetes.api.omissions import Omission, Reason
from clusterproof.models.kubernetes.api.operators import OTHERS_WITH_PODS
from clusterproof.models.kubernetes.manifests.operator_kinds.generation import fields_read
from clusterproof.models.kubernetes.manifests.operator_kinds.table import table_of
from clusterproof.models.kubernetes.manifests.stored import WORKLOADS

LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration"
STATUS_FIELDS = ("allocatable", "completionTime", "nodeInfo", "phase")
"""The status fields of nodes, Jobs and pods that are read."""
TEMPLATE_HASH = "pod-template-hash"
ROLLOUT = "Rollout"
"""The only custom kind whose whole spec a drill reads."""

Object = dict[str, Any]
Identity = tuple[str, str, str]
"""Kind, namespace and name."""


def reduced(item: Object) -> Object | None:
    """An object without its unused and possibly secret fields; None if a workload or a node owns it.

    A running pod of a workload is kept, but only with its owner and its node.
    """
    metadata, owner = item["metadata"], _controller_of(item)
    if owner is not None and owner[0] in (*WORKLOADS, "Node"):
        return _placement_only(item) if item["kind"] == "Pod" and owner[0] != "Node" else None
    metadata.pop("managedFields", None)
    metadata.get("annotations", {}).pop(LAST_APPLIED, None)
    if _is_operator_kind(item) and item["kind"] != ROLLOUT:
        metadata.pop("annotations", None)
        entry = table_of().get((item["apiVersion"].rpartition("/")[0], item["kind"]))
        spec = {} if entry is None else {"spec": fields_read(entry, item.get("spec"))}
        return {"apiVersion": item["apiVersion"], "kind": item["kind"], "metadata": metadata, **spec}
    if item["kind"] == "Route":
        item.get("spec", {}).pop("tls", None)  # it holds a private key
    status = item.pop("status", None) or {}
    return item | {"status": {name: status[name] for name in STATUS_FIELDS if name in status}}


def _placement_only(pod: Object) -> Object | None:
    """A pod with only its owner and node; None if it is unscheduled, terminating or finished."""
    metadata, node = pod["metadata"], pod.get("spec", {}).get("nodeName")
    if not node or "deletionTimestamp" in metadata or pod.get("status", {}).get("phase") in ("Succeeded", "Failed"):
        return None
    kept = {key: metadata[key] for key in ("name", "namespace", "ownerReferences") if key in metadata}
    labels = {key: value for key, value in metadata.get("labels", {}).items() if key == TEMPLATE_HASH}
    return {"apiVersion": "v1", "kind": "Pod", "metadata": kept | {"labels": labels}, "spec": {"nodeName": node}}


def _workload_of(item: Object) -> Identity | None:
    """The workload that owns a pod; None for any other object."""
    owner = _controller_of(item)
    if item["kind"] != "Pod" or owner is None or owner[0] not in WORKLOADS:
        return None
    suffix = f"-{item['metadata'].get('labels', {}).get(TEMPLATE_HASH)}"
    is_of_deployment = owner[0] == "ReplicaSet" and owner[2].endswith(suffix)
    return ("Deployment", owner[1], owner[2].removesuffix(suffix)) if is_of_deployment else owner


def written_objects(items: Sequence[Object]) -> tuple[list[Object], list[Omission]]:
    """The objects that describe the cluster, and an omission for each owner of pods that is not among them.

    No pod is described twice: an operator's StatefulSet is an ordinary workload and replaces the custom object, and
    a Rollout replaces its ReplicaSets.
    """
    pods = [item for item in items if _workload_of(item)]
    items = [item for item in items if not _workload_of(item)]
    rollouts = {_identity(item) for item in items if item["kind"] == ROLLOUT and "template" in item.get("spec", {})}
    of_pods = {
        owner: None
        for item in items
        if item["kind"] == "Pod" and (owner := _controller_of(item))
        if item.get("spec", {}).get("restartPolicy", "Always") == "Always"
    }
    described = {
        _controller_of(item)
        for item in items
        if item["kind"] in ("DaemonSet", "Deployment", "ReplicaSet", "StatefulSet")
    }
    described -= {*rollouts, *of_pods}
    kept = [
        item
        for item in items
        if not (item["kind"] == "Pod" and _controller_of(item))
        if not (item["kind"] == "ReplicaSet" and _controller_of(item) in rollouts)
        if not (_is_operator_kind(item) and _identity(item) in described)
    ]
    named = set(map(_identity, filter(_is_operator_kind, kept)))
    unknown = (owner for owner in of_pods if owner not in named)
    there = set(map(_identity, kept))
    kept += [pod for pod in pods if _workload_of(pod) in there]
    return kept, [Omission(kind=kind, name=name, reason=Reason.OPERATOR) for kind, _, name in unknown]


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
