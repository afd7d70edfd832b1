"""The objects in the API server by the name of their kind, for code that treats all kinds alike."""

from collections.abc import Iterator
from typing import Any

from clusterproof.models.kubernetes.api import ObjectMeta, Rollout
from clusterproof.models.kubernetes.state.cluster import Cluster
from clusterproof.models.kubernetes.state.names import DeploymentId
from clusterproof.models.kubernetes.state.scope import ClusterScope

IN_TABLES = {
    "Deployment": "deployments",
    "ReplicaSet": "replica_sets",
    "StatefulSet": "stateful_sets",
    "DaemonSet": "daemon_sets",
    "CronJob": "cron_jobs",
    "Job": "jobs",
    "ControllerRevision": "controller_revisions",
    "Pod": "pods",
}
"""The kinds whose objects appear and disappear, with their fields in the state; owners before their dependents."""
IN_MAPS = {
    "HorizontalPodAutoscaler": "autoscalers",
    "Service": "services",
    "PodDisruptionBudget": "budgets",
    "ConfigMap": "config_maps",
    "ResourceQuota": "quotas",
    "WebhookConfiguration": "webhook_configurations",
    "CustomResource": "custom_objects",
}
"""The kinds whose objects always have a place in the state, and exist or not."""
_FIELDS = IN_TABLES | IN_MAPS


def objects_of(c: Cluster, kind: str) -> Any:
    """The Table or Map with the objects of a kind."""
    return getattr(c, _FIELDS[kind])


def is_rollout(scope: ClusterScope, kind: str, identity: str) -> bool:
    """Whether an object is an Argo Rollout. No quota and no webhook for Deployments applies to it."""
    return kind == "Deployment" and isinstance(scope.deployments[DeploymentId(identity)][0], Rollout)


def exists(c: Cluster, kind: str, identity: str) -> bool:
    """Whether the API server has an object."""
    objects = objects_of(c, kind)
    if kind in IN_TABLES:
        return identity in objects
    return bool(objects[identity].version if kind == "ConfigMap" else objects[identity].exists)


def existing(c: Cluster, kind: str) -> Iterator[Any]:
    """The ids of the objects of a kind that the API server has."""
    return (identity for identity in objects_of(c, kind) if exists(c, kind, identity))


def metadata_of(scope: ClusterScope, kind: str, identity: str, version: int = 0) -> ObjectMeta:
    """The metadata in a version of an object's manifest. Not for pods and webhooks, which the scope keeps elsewhere."""
    constant = getattr(scope, _FIELDS[kind])[identity]
    metadata: ObjectMeta
    if kind in ("ReplicaSet", "ControllerRevision"):  # a controller may make them, without a manifest
        metadata = ObjectMeta(name=identity, namespace=constant.namespace, labels=constant.template.labels)
    elif kind in ("Service", "PodDisruptionBudget"):
        metadata = constant.metadata
    elif kind in ("HorizontalPodAutoscaler", "ResourceQuota"):
        metadata = constant.manifest.metadata
    else:
        metadata = (constant if kind in ("Deployment", "ConfigMap") else constant.manifests)[version].metadata
    return metadata
