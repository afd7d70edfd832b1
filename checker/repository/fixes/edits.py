"""Turns fixes into requests that the API server accepts, for the JSON of all commands.

The patches of a fix are written for kustomize, which merges some lists in another way than the API server.
Source: https://kubernetes.io/docs/tasks/manage-kubernetes-objects/update-api-object-kubectl-patch/
"""

import json
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from functools import reduce
from typing import Any

from clusterproof.checker.repository.fixes.documents import changed_fields, key_of, object_of
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api.rest.kinds import built_in_kinds
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix, Yaml
from clusterproof.models.kubernetes.explain.catalogue.refusals import anew, steps_for
from clusterproof.models.kubernetes.manifests.kinds import CLUSTER_SCOPED
from clusterproof.models.kubernetes.manifests.masking.objects import masked_part
from clusterproof.models.kubernetes.manifests.patches import MERGE_KEYS, merged
from clusterproof.models.kubernetes.manifests.resources import value_of
from clusterproof.models.kubernetes.manifests.secret_values import SecretValues

_SERVER_KEYS = MERGE_KEYS | {"topologySpreadConstraints": ("topologyKey",)}
"""The `patchMergeKey` of each list. Source: k8s.io/api/core/v1/types.go"""


def edits_json(
    fixes: Iterable[Fix], written: Sequence[WrittenObject], secret_values: Collection[str]
) -> list[dict[str, Any]]:
    """One edit for each object that some fixes change. An edit with a mask, or with a text that needs one, has no body.

    A trial plays a single rollout, for which all other objects are ready. So new pod templates come last.
    """
    secrets, edits = SecretValues(set(secret_values)), []
    of_objects = (each for each in fixes if each.shown.get("kind") != "Node")  # that patch only imitates new labels
    patches = grouped((key_of(e), e) for fix in of_objects for e in (*fix.resources, *fix.patches, *fix.unwritable))
    for own in sorted(patches.values(), key=lambda own: any("template" in each.get("spec", {}) for each in own)):
        edit = _edit(own, object_of(own[0], written))
        for body in edit.keys() & {"patch", "object"}:
            if json.dumps(masked_part(edit[body], (), secrets)) != json.dumps(edit[body]):
                edit[body] = None  # a program would write the mask into the cluster
        edits.append(edit)
    return edits


def _joined(first: Any, second: Any, field: str = "") -> Any:
    """Two patches as one, with their nulls. Items of lists may lose theirs, which `_typed_patch` notices."""
    if isinstance(first, Mapping) and isinstance(second, Mapping):
        return {**first, **{key: _joined(first.get(key), each, key) for key, each in second.items()}}
    return merged(first, second, field) if isinstance(second, list) else second


def _edit(patches: Sequence[Yaml], old: WrittenObject | None) -> dict[str, Any]:
    patch = reduce(_joined, patches)
    _, kind, namespace, name = key_of(patch)
    head: dict[str, Any] = {"apiVersion": patch["apiVersion"], "kind": kind, "namespace": namespace, "name": name}
    if kind in CLUSTER_SCOPED:
        head["namespace"] = None
    if "$patch" in patch:
        return {"action": "delete", **head}
    if old is None:
        return {"action": "create", **head, "object": reduce(merged, patches)}
    patch_type, body = _typed_patch([*map(changed_fields, patches)], old)
    action = "recreate" if steps_for(patch, old) == anew(kind) else "patch"
    return {"action": action, **head, "type": patch_type, "patch": body}


def _typed_patch(parts: Sequence[Yaml], old: WrittenObject) -> tuple[str, Any]:
    """The type for `kubectl patch` and the patch. It is a JSON patch only if a merge would give another result."""
    fields, before = reduce(_joined, parts), value_of(old.node)
    after = reduce(merged, parts, before)
    is_built_in = any((each.group, each.kind) == old.key[:2] for each in built_in_kinds())
    patch_type, keys = ("strategic", _SERVER_KEYS) if is_built_in else ("merge", {})
    if merged(before, fields, keys=keys) == after:
        return patch_type, fields
    return "json", [*_operations(before, after, "")]


def _operations(old: Any, new: Any, path: str) -> Iterator[dict[str, Any]]:
    """The JSON patch (RFC 6902) from one value to another."""
    if isinstance(old, Mapping) and isinstance(new, Mapping):
        for key in {**old, **new}:
            below = f"{path}/{key.replace('~', '~0').replace('/', '~1')}"
            if key not in new:
                yield {"op": "remove", "path": below}
            elif key not in old:
                yield {"op": "add", "path": below, "value": new[key]}
            else:
                yield from _operations(old[key], new[key], below)
    elif isinstance(old, list) and isinstance(new, list) and len(old) <= len(new):
        for index, item in enumerate(old):
            yield from _operations(item, new[index], f"{path}/{index}")
        yield from ({"op": "add", "path": f"{path}/-", "value": item} for item in new[len(old) :])
    elif old != new:
        yield {"op": "replace", "path": path, "value": new}
