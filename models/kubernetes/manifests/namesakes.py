"""Decides what remains of an object of a running cluster if the manifests have it, too."""

from clusterproof.models.kubernetes.api.yaml_nodes import MapNode
from clusterproof.models.kubernetes.manifests.resources import Resource
from clusterproof.models.kubernetes.manifests.stored import is_stored, workload_of


def keeps_its_state(dumped: Resource | None, later: Resource | None) -> bool:
    """Whether a manifest leaves the status and the deletion of its namesake in a cluster as they are."""
    if dumped is None or dumped.kind not in ("Namespace", "NodePool", "PersistentVolumeClaim", "ResourceQuota"):
        return False
    return is_from_a_cluster(dumped) and not (later and is_from_a_cluster(later))


def is_from_a_cluster(resource: Resource) -> bool:
    """Whether it has a status, or metadata that only the API server writes."""
    return isinstance(resource.node, MapNode) and is_stored(resource.node)


def owner_of_pod(resource: Resource) -> tuple[str, ...] | None:
    """The namespace, the kind and the name of its workload; None if it is no pod."""
    if resource.kind != "Pod" or not isinstance(resource.node, MapNode):
        return None
    return resource.namespace or "default", *workload_of(resource.node)
