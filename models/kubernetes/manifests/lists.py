"""Lists of objects, as `kubectl get -o yaml` prints them."""

from collections.abc import Iterator

from attrs import evolve

from clusterproof.models.kubernetes.api.yaml_nodes import Entry, ListNode, MapNode, Node, ScalarNode, is_null, node_at
from clusterproof.models.kubernetes.manifests.errors import ManifestError


def flatten(node: Node, file: str) -> Iterator[Node]:
    """The objects of a document: the items of a List, recursively, or the object itself.

    Items of a typed list such as DeploymentList may leave out their kind.
    """
    if isinstance(node, ListNode) and not node.items:  # support bundles write this for a kind without objects
        return
    kind = text_at(node, "kind")
    items = node.entries.get("items") if isinstance(node, MapNode) else None
    if kind is None or not kind.endswith("List") or (items is None and kind != "List"):
        yield node
        return
    if items is None or is_null(items.node):
        return
    if not isinstance(items.node, ListNode):
        raise ManifestError(file, items.line, "items", "must be a list of objects; write lines starting with -")
    for index, item in enumerate(items.node.items):
        if not isinstance(item, MapNode):
            raise ManifestError(file, item.line, f"items[{index}]", "must be an object; write a mapping")
        yield from flatten(_with_list_kind(item, node, kind), file)


def _with_list_kind(item: MapNode, parent: Node, kind: str) -> MapNode:
    if kind == "List" or "kind" in item.entries or not isinstance(parent, MapNode):
        return item
    inherited = {"kind": Entry(item.line, ScalarNode(kind.removesuffix("List"), kind.removesuffix("List"), item.line))}
    if "apiVersion" in parent.entries:
        inherited["apiVersion"] = parent.entries["apiVersion"]
    return evolve(item, entries={**inherited, **item.entries})


def text_at(node: Node, *path: str) -> str | None:
    """The string at a path, or None if there is none."""
    found = node_at(node, *path)
    return found.value if isinstance(found, ScalarNode) and isinstance(found.value, str) else None
