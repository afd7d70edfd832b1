"""Namespaces: whether they accept new objects, and the objects in them.

Only namespaces that the user may delete are modelled; all others always exist. Source:
staging/src/k8s.io/apiserver/pkg/admission/plugin/namespace/lifecycle/admission.go
"""

from collections.abc import Iterator
from typing import NamedTuple

from clusterproof import require
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import NamespaceId
from clusterproof.models.kubernetes.state.objects import IN_MAPS, IN_TABLES, existing, metadata_of


class Content(NamedTuple):
    """An object in a namespace: its kind, and its name in the scope."""

    kind: str
    name: str


def is_active(c: Cluster, namespace: str) -> bool:
    """Whether a namespace accepts new objects: it exists, and is not being deleted."""
    found = c.namespaces.get(NamespaceId(namespace)) if c.scope.namespaces else None
    return found is None or (found.exists and not found.deleting)


def admit(c: Cluster, namespace: str) -> None:
    """POST of an object: not enabled if its namespace is being deleted, or does not exist."""
    require(is_active(c, namespace))


def refusal(c: Cluster, namespace: str) -> str:
    """Why a namespace accepts no objects, in the words of the API server; empty if it does."""
    if is_active(c, namespace):
        return ""
    if c.namespaces[NamespaceId(namespace)].exists:
        return f"unable to create new content in namespace {namespace} because it is being terminated"
    return f'namespaces "{namespace}" not found'


def contents(c: Cluster, namespace: NamespaceId) -> Iterator[Content]:
    """The objects in a namespace, except pods: owners before their dependents."""
    for kind in (*IN_TABLES, *IN_MAPS):
        if kind not in ("Pod", "WebhookConfiguration", "CustomResource"):
            yield from (Content(kind, name) for name in in_namespace(c, kind, namespace))


def in_namespace(c: Cluster, kind: str, namespace: str) -> Iterator[str]:
    """The ids of the objects of a kind in a namespace."""
    return (name for name in existing(c, kind) if metadata_of(c.scope, kind, name).namespace == namespace)


def has_pods(c: Cluster, namespace: NamespaceId) -> bool:
    """Whether a namespace has pods, including terminating ones."""
    return any(p in c.pods for p in c.scope.pods_of_namespace[namespace])
