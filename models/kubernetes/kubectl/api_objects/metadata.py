"""Metadata of objects: names, labels, owners, and creation times.

The model changes uids and resource versions from state to state, keeping only their order. So a resourceVersion is left
out, and a uid, which the API requires, is made from the kind and the name.
"""

from collections.abc import Callable, Mapping
from typing import Any
from uuid import NAMESPACE_URL, uuid5

from clusterproof.models.kubernetes.api.rest.kinds import built_in_kinds
from clusterproof.models.kubernetes.kubectl.api_objects.fields import given
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant, timestamp
from clusterproof.models.kubernetes.state import Cluster, objects

API_VERSIONS = {each.kind: each.api_version for each in reversed(built_in_kinds())}
"""The preferred version of each built-in kind."""


def plain_name(qualified_name: str) -> str:
    """The name of an object without the model's additions: a namespace, or the mark of a second pod."""
    return qualified_name.rpartition("/")[2].partition("#")[0]


def synthetic_uid(kind: str, namespace: str, name: str) -> str:
    """A uid for an object with this name. A later object with the same name has the same uid."""
    return str(uuid5(NAMESPACE_URL, f"{kind}/{namespace}/{plain_name(name)}"))


def typed(kind: str, **fields: Any) -> dict[str, Any]:
    """An object of a kind with its apiVersion."""
    return {"apiVersion": API_VERSIONS[kind], "kind": kind, **given(**fields)}


def metadata(
    instant: Instant,
    kind: str,
    name: str,
    namespace: str,
    exists: Callable[[Cluster], bool],
    *,
    labels: Mapping[str, str] | None = None,
    annotations: Mapping[str, str] | None = None,
    owner: Mapping[str, Any] | None = None,
    **more: Any,
) -> dict[str, Any]:
    """Object metadata; namespace is empty for nodes. exists: whether a state has the object."""
    return given(
        name=plain_name(name),
        namespace=namespace,
        uid=synthetic_uid(kind, namespace, name),
        labels=dict(labels or {}),
        annotations=dict(annotations or {}),
        ownerReferences=[owner] if owner else None,
        creationTimestamp=instant.since(exists),
        **more,
    )


def stored_metadata(instant: Instant, kind: str, identity: str, **more: Any) -> dict[str, Any]:
    """The metadata of an object of the state, from its last applied manifest; `more` are further fields or labels."""
    c = instant.cluster
    manifest = objects.metadata_of(
        c.scope, kind, identity, getattr(objects.objects_of(c, kind)[identity], "manifest", 0)
    )
    return metadata(
        instant,
        kind,
        identity,
        manifest.namespace,
        lambda c: objects.exists(c, kind, identity),
        labels={**manifest.labels, **more.pop("labels", {})},
        annotations={**manifest.annotations, **more.pop("annotations", {})},
        **more,
    )


def controller_reference(kind: str, namespace: str, name: str, api_version: str = "") -> dict[str, Any]:
    """The ownerReference to a controller. api_version: needed only for a custom kind."""
    return {
        "apiVersion": api_version or API_VERSIONS[kind],
        "kind": kind,
        "name": plain_name(name),
        "uid": synthetic_uid(kind, namespace, name),
        "controller": True,
        "blockOwnerDeletion": True,
    }


def deletion(instant: Instant, is_deleting: Callable[[Cluster], bool], grace_period_seconds: int) -> dict[str, Any]:
    """The fields of an object that is being deleted; in an untimed run the time is the start."""
    if not is_deleting(instant.cluster):
        return {}
    return {
        "deletionTimestamp": instant.since(is_deleting) or timestamp(0),
        "deletionGracePeriodSeconds": grace_period_seconds,
    }


def condition(instant: Instant, kind: str, holds: Callable[[Cluster], bool], **more: Any) -> dict[str, Any]:
    """A condition that is True or False, and since when; `more` contains its reason and message."""
    now = holds(instant.cluster)
    return given(
        type=kind,
        status=str(now),
        lastTransitionTime=instant.since(lambda c: holds(c) is now),
        **more,
    )
