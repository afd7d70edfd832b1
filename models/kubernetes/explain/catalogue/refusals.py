"""The steps by which a patch reaches an existing object, if the API server would refuse it as one update.

The API server fills in a default `rollingUpdate`, which server-side apply does not remove, and which `Recreate` and
`OnDelete` forbid. The first step makes those fields the user's, so that the second can remove them. It already ends a
rollout that hangs, but only `Recreate` waits until the old pod has stopped. A first installation needs no steps.
"""

from collections.abc import Mapping
from typing import Any

import attrs

from clusterproof.models.kubernetes.api import Manifests, ObjectMeta, Source
from clusterproof.models.kubernetes.api.versions import DEFAULT_VERSION
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.api.yaml_nodes import MapNode
from clusterproof.models.kubernetes.manifests.patches import merged
from clusterproof.models.kubernetes.manifests.resources import Resource, value_of
from clusterproof.models.kubernetes.manifests.updates import RefusedUpdate, keeps_rolling_update, refused_updates

TO_RECREATE = (
    "set maxSurge to 0 and maxUnavailable to 1, apply that, and then use the strategy Recreate without rollingUpdate"
)
_FIRST_SPECS = {
    "Deployment": {"strategy": {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}}},
    "StatefulSet": {"updateStrategy": {"rollingUpdate": {"partition": 0}}},
}
"""The first of those steps, as the spec of a patch."""


def anew(kind: str) -> str:
    """The steps for a field that cannot be changed."""
    if kind in ("DaemonSet", "Deployment", "ReplicaSet", "StatefulSet"):
        return (
            f"delete the {kind} with kubectl delete --cascade=orphan, which keeps its pods, and then apply the change"
        )
    if kind == "Pod":
        return "delete the Pod, which loses its files outside of persistent volumes, and then apply the change"
    return f"delete the {kind}, and then apply the change"


def refused_on_the_server(old: WrittenObject, new: WrittenObject) -> RefusedUpdate | None:
    """The change of a strategy that server-side apply fails to make, with the steps that work."""
    if not keeps_rolling_update(old, new):
        return None
    if new.kind == "Deployment":
        return RefusedUpdate(old, new, "spec.strategy.type", TO_RECREATE)
    field = "spec.updateStrategy.type"
    then = f"and then use the strategy {new.value(field)} without rollingUpdate"
    return RefusedUpdate(old, new, field, f"set rollingUpdate.partition to 0, apply that, {then}")


def steps_for(patch: Mapping[str, Any], existing: WrittenObject | None = None) -> str:
    """The steps that kubectl, Helm and server-side apply all accept; empty if the patch can simply be applied.

    existing: the object that it is for. Without it, the object is assumed to write none of the patch's fields.
    """
    if "$patch" in patch:  # it deletes the object
        return ""
    if patch["kind"] == "Pod" and "spec" in patch:  # no fix changes only one of the few fields that may change
        return anew("Pod")
    old = existing or _without_fields(patch)
    new = patched(old, patch)
    if refused := refused_on_the_server(old, new):
        return refused.instead
    is_refused = any(refused_updates(Manifests(written=(old,)), Manifests(written=(new,)), DEFAULT_VERSION))
    return anew(new.kind) if is_refused else ""


def first_patch_for(patch: Mapping[str, Any], existing: WrittenObject | None) -> Mapping[str, Any] | None:
    """The patch that has to be applied before this one; None if its steps have none."""
    old = existing or _without_fields(patch)
    return {**patch, "spec": _FIRST_SPECS[old.kind]} if keeps_rolling_update(old, patched(old, patch)) else None


def patched(old: WrittenObject, patch: Mapping[str, Any]) -> WrittenObject:
    """An object as the user writes it with a patch. The numbers of its lines are lost."""
    return attrs.evolve(old, node=node_of(merged(value_of(old.node), patch)), is_stored=False)


def _without_fields(patch: Mapping[str, Any]) -> WrittenObject:
    return WrittenObject(
        api_version=patch["apiVersion"],
        kind=patch["kind"],
        metadata=ObjectMeta(name=patch["metadata"]["name"]),
        node=node_of({}),
        source=Source("", 1),
    )


def node_of(value: Mapping[str, Any]) -> MapNode:
    """A mapping as YAML that stands in no file."""
    node = Resource.of_value(value, Source("", 1)).node
    assert isinstance(node, MapNode)
    return node
