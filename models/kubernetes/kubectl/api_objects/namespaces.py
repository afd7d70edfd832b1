"""Namespaces: the built-in ones, and the namespaces with pods."""

from collections.abc import Iterator
from typing import Any

from clusterproof.models.kubernetes.decisions.webhooks import namespace_labels
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.api_objects.metadata import deletion, metadata, typed
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import NamespaceId

OF_EVERY_CLUSTER = ("default", "kube-node-lease", "kube-public", "kube-system")


def namespaces(instant: Instant) -> Iterator[dict[str, Any]]:
    """Every Namespace. One that is being deleted is Terminating until it is empty."""
    c = instant.cluster
    for name in dict.fromkeys((*OF_EVERY_CLUSTER, *c.scope.namespace_labels, *c.scope.namespaces)):
        if _exists(c, name):
            yield _namespace(instant, name)


def _exists(c: Cluster, name: str) -> bool:
    return name not in c.scope.namespaces or c.namespaces[NamespaceId(name)].exists


def _namespace(instant: Instant, name: str) -> dict[str, Any]:
    labels = instant.cluster.scope.namespace_labels.get(name) or namespace_labels(name, {})
    gone = deletion(instant, lambda c: name in c.scope.namespaces and c.namespaces[NamespaceId(name)].deleting, 0)
    gone.pop("deletionGracePeriodSeconds", None)
    return typed(
        "Namespace",
        metadata=metadata(instant, "Namespace", name, "", lambda c: _exists(c, name), labels=labels, **gone),
        spec={"finalizers": ["kubernetes"]},
        status={"phase": "Terminating" if gone else "Active"},
    )
