"""The namespace controller: it deletes everything in a deleted namespace, and then the namespace itself.

Left out: the creation of a namespace, which exists from the beginning; custom objects, and the finalizers of others.

Source: pkg/controller/namespace/deletion/namespaced_resources_deleter.go
"""

from clusterproof import Component, require, weak
from clusterproof.models.kubernetes.components import apiserver, namespaces
from clusterproof.models.kubernetes.components.control_plane import controllers_run
from clusterproof.models.kubernetes.components.kubectl import may, user
from clusterproof.models.kubernetes.components.namespaces import Content
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import NamespaceId, PodId
from clusterproof.models.kubernetes.state.objects import IN_TABLES, objects_of

controller = Component("namespace-controller", runs_when=controllers_run, fair=weak)


@user.action(writes=("namespaces", *apiserver.COMMIT))
def delete_namespace(c: Cluster, namespace: NamespaceId) -> None:
    """`kubectl delete namespace`: it becomes Terminating, and accepts no new objects."""
    found = c.namespaces[namespace]
    require(may(c, "delete_namespace", namespace) and found.exists and not found.deleting)
    found.deleting = True
    apiserver.update(c, found)


def _is_terminating(c: Cluster, namespace: NamespaceId) -> bool:
    found = c.namespaces[namespace]
    return found.exists and found.deleting


@controller.action(writes=("pods", *apiserver.COMMIT))
def delete_pod(c: Cluster, p: PodId, namespace: NamespaceId) -> None:
    """Delete a pod of the namespace, with its own grace. Source: deleteAllContent"""
    require(p in c.scope.pods_of_namespace[namespace] and _is_terminating(c, namespace))
    apiserver.delete_pod(c, p)


@controller.action(
    writes=(
        "deployments",
        "rollout_progress",
        "deployment_finalizers",
        "replica_sets",
        "owned_replica_sets",
        "stateful_sets",
        "daemon_sets",
        "cron_jobs",
        "jobs",
        "controller_revisions",
        "autoscalers",
        "services",
        "budgets",
        "config_maps",
        "quotas",
        *apiserver.COMMIT,
    )
)
def delete_content(c: Cluster, namespace: NamespaceId) -> None:
    """Delete the next object other than pods; from 1.33 on only when no pod is left. Source: deleteAllContent"""
    require(_is_terminating(c, namespace))
    ordered = c.scope.has("OrderedNamespaceDeletion")
    require(not (ordered and namespaces.has_pods(c, namespace)))
    content = require(next(namespaces.contents(c, namespace), None))
    _remove(c, content)


def _remove(c: Cluster, content: Content) -> None:
    """DELETE an object; a Service together with its EndpointSlice."""
    kind, name = content
    if kind in IN_TABLES:
        apiserver.remove(c, kind, name)
        return
    live = objects_of(c, kind)[name]
    for p in list(live.endpoints) if kind == "Service" else ():
        del live.endpoints[p]
    if kind == "ConfigMap":
        live.version = 0
    else:
        live.exists = False
    apiserver.update(c, live)


@controller.action(writes=("namespaces", *apiserver.COMMIT))
def finalize(c: Cluster, namespace: NamespaceId) -> None:
    """Nothing is left: the finalizer `kubernetes` is removed, and the namespace goes. Source: finalizeNamespace"""
    require(_is_terminating(c, namespace) and not namespaces.has_pods(c, namespace))
    require(next(namespaces.contents(c, namespace), None) is None)
    c.namespaces[namespace].exists = False
    apiserver.update(c, c.namespaces[namespace])
