"""Finds, stores and removes objects."""

from bisect import bisect_left

from clusterproof.models.kubernetes.api.rest.values import Body, text_of
from clusterproof.models.operators.api_server.messages import Key, Objects, Stored


def _namespace(number: int, name: str) -> Stored:
    metadata = {
        "creationTimestamp": "2020-01-01T00:00:00Z",
        "labels": {"kubernetes.io/metadata.name": name},
        "name": name,
        "resourceVersion": "1",
        "uid": f"0000000{number}-0000-4000-8000-000000000000",
    }
    content = {"metadata": metadata, "spec": {"finalizers": ["kubernetes"]}, "status": {"phase": "Active"}}
    return Stored("namespaces", "", name, text_of({"apiVersion": "v1", "kind": "Namespace", **content}))


SYSTEM_NAMESPACES = {
    name: _namespace(number, name)
    for number, name in enumerate(("default", "kube-node-lease", "kube-public", "kube-system"))
}
"""The namespaces that exist in every cluster. They are among the stored objects only after a change."""


def find(objects: Objects, key: Key) -> Stored | None:
    """The object with this key, if there is one."""
    index = bisect_left(objects, key)
    if index < len(objects) and objects[index].key == key:
        return objects[index]
    return SYSTEM_NAMESPACES.get(key[2]) if key[0] == "namespaces" else None


def find_all(objects: Objects, resource: str, namespace: str = "") -> list[Stored]:
    """The objects of a resource in one namespace, or in all."""
    found = [each for each in objects if each.resource == resource and namespace in ("", each.namespace)]
    if resource == "namespaces":
        return sorted((SYSTEM_NAMESPACES | {each.name: each for each in found}).values())
    return found


def bodies(objects: Objects, resource: str, namespace: str = "") -> list[Body]:
    """The objects of a resource as plain data."""
    return [each.body() for each in find_all(objects, resource, namespace)]


def without(objects: Objects, key: Key) -> Objects:
    """The objects after one is removed."""
    return tuple(each for each in objects if each.key != key)


def with_stored(objects: Objects, stored: Stored) -> Objects:
    """The objects after one is added or replaced."""
    return tuple(sorted((*without(objects, stored.key), stored)))
