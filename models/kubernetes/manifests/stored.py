"""Objects from a cluster, as `kubectl get -o yaml` prints them, without the objects that controllers created.

A ReplicaSet owns a pod, and a Deployment owns the ReplicaSet; a person wrote only the Deployment. Fields that the
API server adds, such as uid and status, are dropped, because they do not describe the desired state.
"""

from collections.abc import Iterable, Sequence

from attrs import Factory

from clusterproof.data_classes import define
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.api.omissions import Omission, Reason
from clusterproof.models.kubernetes.api.yaml_nodes import ListNode, MapNode, Node, ScalarNode, node_at
from clusterproof.models.kubernetes.manifests.errors import one_line
from clusterproof.models.kubernetes.manifests.kinds import REMOVED
from clusterproof.models.kubernetes.manifests.lists import text_at
from clusterproof.models.kubernetes.manifests.metadata import SERVER_FIELDS
from clusterproof.models.kubernetes.manifests.resources import with_text
from clusterproof.models.kubernetes.manifests.volumes import ROOT_CERTIFICATE

WORKLOADS = ("CronJob", "DaemonSet", "Deployment", "Job", "ReplicaSet", "StatefulSet")
MADE_BY_CONTROLLERS = ("ControllerRevision", "EndpointSlice", "Endpoints", "Event", "Lease", "Node")
MADE_IN_EACH_NAMESPACE = (("ConfigMap", ROOT_CERTIFICATE), ("ServiceAccount", "default"))


MADE_IN_SPEC = {
    "Job": ("manualSelector", "selector"),
    "Pod": ("nodeName",),
    "Service": ("clusterIPs", "healthCheckNodePort", "ipFamilies"),
}
"""The fields of the spec that the API server or the scheduler fills in, by kind."""

STATUS_ONLY = "clusterproof/status-only"
"""The annotation of an object of which `--live` has kept only what `StatusReader` reads."""

KindAndName = tuple[str, str]


@define
class StoredObjects:
    """Keeps only the objects that a person wrote, in their original form."""

    left_out: dict[KindAndName, str] = Factory(dict)
    """The file and line of each dropped object."""
    owners: dict[KindAndName, KindAndName] = Factory(dict)
    """The controller of each dropped object that has one."""

    def written(self, node: Node, file: str) -> Node | None:
        """An object without the API server's additions; None if no person wrote it, or if it is finished."""
        if text_at(node, "kind") == "PodMetrics" or text_at(node, "metadata", "annotations", STATUS_ONLY):
            return None
        if not isinstance(node, MapNode) or not is_stored(node):
            return node
        name = text_at(node, "kind") or "", text_at(node, "metadata", "name") or ""
        owner = controller_of(node)
        if owner is not None and is_made_by_owner(node):
            self.owners[name] = _deployment_of(node, owner)
        elif not (name[0] in MADE_BY_CONTROLLERS or name in MADE_IN_EACH_NAMESPACE or _is_finished(node)):
            return _as_written(node)
        self.left_out[name] = str(Source(file, node.line))
        return None

    def omissions(self, kept: Iterable[KindAndName]) -> list[Omission]:
        """An omission for each controller of pods that is not in the files."""
        known = {*kept, *self.left_out}
        lost = {owner: None for owner in self.owners.values() if owner not in known and owner[0] not in ("Job", "Node")}
        detail = "it is not in the files"
        return [Omission(kind=kind, name=name, reason=Reason.NOT_GIVEN, detail=detail) for kind, name in lost]

    def warnings(self, kept: Iterable[KindAndName]) -> list[str]:
        """A line about the objects whose workload is missing; kept: the remaining objects of the files."""
        known = {name for name in (*kept, *self.left_out) if name[0] in (*WORKLOADS, "Node")}
        lost = [(name, owner) for name, owner in self.owners.items() if owner not in known and owner[0] != "Node"]
        if not lost:
            return []
        (name, owner), more = lost[0], f" and {len(lost) - 1} more" if len(lost) > 1 else ""
        place, missing = self.left_out[name], "/".join(owner)
        return [one_line(f"{place}: {'/'.join(name)}{more} left out, for {missing} makes it and is not in the files.")]


def is_made_by_owner(node: MapNode) -> bool:
    """Whether an object is a pod with a controller, or a workload makes it. An operator's StatefulSet is neither.

    Nor is a budget, a Service or a claim that names a workload as its owner, so that it is deleted with it.
    """
    owner = controller_of(node)
    kind = text_at(node, "kind")
    return owner is not None and (
        kind == "Pod" or (owner[0] in WORKLOADS and kind in (*WORKLOADS, *MADE_BY_CONTROLLERS))
    )


def is_stored(node: MapNode) -> bool:
    """Whether an object comes from a cluster: it has a status, or metadata that only the API server writes."""
    status = node_at(node, "status")
    has_status = isinstance(status, MapNode) and bool(status.entries)
    return has_status or any(node_at(node, "metadata", name) for name in SERVER_FIELDS)


def is_dump(nodes: Sequence[Node]) -> bool:
    """Whether the objects of a folder show a running cluster. Exports among plain manifests may be of any age."""
    stored = [each for each in nodes if isinstance(each, MapNode) and is_stored(each)]
    return len(stored) == len(nodes) or any(text_at(each, "kind") == "Pod" and controller_of(each) for each in stored)


def controller_of(node: MapNode) -> KindAndName | None:
    """Kind and name of the controller of an object."""
    references = node_at(node, "metadata", "ownerReferences")
    for each in references.items if isinstance(references, ListNode) else ():
        is_controller = node_at(each, "controller")
        if isinstance(is_controller, ScalarNode) and is_controller.value is True:
            return text_at(each, "kind") or "", text_at(each, "name") or ""
    return None


def workload_of(pod: MapNode) -> KindAndName:
    """The Deployment of a pod, or else its controller, or else the pod itself."""
    owner = controller_of(pod)
    return ("Pod", text_at(pod, "metadata", "name") or "") if owner is None else _deployment_of(pod, owner)


def _deployment_of(node: Node, owner: KindAndName) -> KindAndName:
    """The Deployment of a pod, if the name of its ReplicaSet ends with the template hash; or else the owner."""
    kind, name = owner
    template_hash = text_at(node, "metadata", "labels", "pod-template-hash")
    if kind == "ReplicaSet" and template_hash and name.endswith(f"-{template_hash}"):
        return "Deployment", name.removesuffix(f"-{template_hash}")
    return owner


def _is_finished(node: Node) -> bool:
    """Whether a pod or Job has finished permanently."""
    if text_at(node, "kind") == "Pod":
        return text_at(node, "status", "phase") in ("Succeeded", "Failed")
    return text_at(node, "kind") == "Job" and text_at(node, "status", "completionTime") is not None


def _as_written(node: Node) -> Node:
    """An object without its status, and without what the API server and the scheduler wrote into it."""
    made = [("metadata", name) for name in (*SERVER_FIELDS, "creationTimestamp", "generateName")]
    made += [("spec", name) for name in MADE_IN_SPEC.get(text_at(node, "kind") or "", ())]
    for path in (("status",), *made):
        node = with_text(node, path, None)
    return _in_current_api(node)


def _in_current_api(node: Node) -> Node:
    """An object that an old cluster serves in an API which was removed since, as a newer cluster would serve it."""
    removed = REMOVED.get((text_at(node, "apiVersion") or "", text_at(node, "kind") or ""))
    if removed is None or not isinstance(node_at(node, "spec"), MapNode):
        return node
    # Metrics had another form, and an empty selector of a budget selected no pod.
    selector = node_at(node, "spec", "selector")
    if isinstance(selector, MapNode) and not selector.entries:
        node = with_text(node, ("spec", "selector"), None)
    return with_text(with_text(node, ("spec", "metrics"), None), ("apiVersion",), removed[1])
