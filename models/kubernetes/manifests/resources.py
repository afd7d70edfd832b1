"""One YAML document, with the file and line at which users change each of its fields."""

import json
from collections.abc import Callable, Iterator
from typing import Any

from attrs import Factory, evolve, field

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.setters import FieldPath, Setters, setter_of
from clusterproof.models.kubernetes.api.yaml_nodes import (
    Entry,
    ListNode,
    MapNode,
    Node,
    ParsedDocument,
    ScalarNode,
    node_at,
)
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.kinds import CLUSTER_SCOPED
from clusterproof.models.kubernetes.manifests.lists import text_at
from clusterproof.models.kubernetes.manifests.yaml_tree import parse_documents


@frozen(eq=False)
class Resource(ParsedDocument):
    """A document. If helm or kustomize rendered it, it has the lines of its template or base."""

    setters: Setters = Factory(dict)
    template: tuple[str, ...] | None = field(default=None, repr=False)
    """As in `WrittenObject`."""

    @classmethod
    def empty(cls, file: str, line: int = 1) -> Resource:
        """A document without content."""
        return cls(ScalarNode(None, "", line), file)

    @classmethod
    def of_value(cls, value: object, at: Source) -> Resource:
        """A plain value as a document whose nodes all have the same line."""
        (node,) = parse_documents(json.dumps([value]), at.file)
        return cls(with_lines_of(node, None, at.line), at.file).items()[0]

    @property
    def kind(self) -> str:
        """The kind, empty if there is none."""
        return self.text("kind")

    @property
    def group(self) -> str:
        """The API group, empty for the core group."""
        return self.text("apiVersion").rpartition("/")[0]

    @property
    def name(self) -> str:
        """The name, empty if there is none."""
        return self.text("metadata", "name")

    @property
    def namespace(self) -> str:
        """The namespace, empty if there is none."""
        return self.text("metadata", "namespace")

    @property
    def annotations(self) -> dict[str, str]:
        """The annotations as they are written."""
        return {key: self.text("metadata", "annotations", key) for key in self.keys("metadata", "annotations")}

    @property
    def source(self) -> Source:
        """The file and the first line."""
        return Source(self.file, self.node.line)

    def text(self, *path: str) -> str:
        """The scalar at a path as it is written, empty if there is none."""
        found = node_at(self.node, *path)
        return found.text if isinstance(found, ScalarNode) and found.value is not None else ""

    def value(self, *path: str) -> Any:
        """The plain value at a path, None if there is none."""
        found = node_at(self.node, *path)
        return None if found is None else value_of(found)

    def keys(self, *path: str) -> list[str]:
        """The keys of the mapping at a path."""
        found = node_at(self.node, *path)
        return [*found.entries] if isinstance(found, MapNode) else []

    def part(self, *path: str) -> Resource:
        """The subtree at a path; null with the line of its parent if it is missing."""
        found = node_at(self.node, *path) or ScalarNode(None, "", self.place(path).line)
        inside = {field[len(path) :]: place for field, place in self.setters.items() if field[: len(path)] == path}
        return Resource(found, self.file, inside)

    def embedded(self, *path: str) -> list[Resource]:
        """The documents in the string at a path, all with the line of that string. Raises ManifestError."""
        at = self.place(path)
        try:
            documents = parse_documents(self.text(*path), at.file)
        except ManifestError as error:
            raise ManifestError(at.file, at.line, ".".join(path) or error.field, error.message) from None
        return [Resource(with_lines_of(each, None, at.line), at.file) for each in documents]

    def items(self, *path: str) -> list[Resource]:
        """The items of the list at a path."""
        whole = self.part(*path)
        return [evolve(whole, node=item) for item in whole.node.items] if isinstance(whole.node, ListNode) else []

    def place(self, path: FieldPath) -> Source:
        """The file and line at which to change a field, or its nearest parent if the field is missing."""
        node, line = self.node, self.node.line
        for name in path:
            if not isinstance(node, MapNode) or name not in node.entries:
                break
            entry = node.entries[name]
            node, line = entry.node, entry.line
        return setter_of(self.setters, path) or Source(self.file, line)


def value_of(node: Node) -> Any:
    """The value of a node as dicts, lists and scalars."""
    match node:
        case ScalarNode():
            return node.value
        case ListNode():
            return [value_of(item) for item in node.items]
        case MapNode():
            return {name: value_of(entry.node) for name, entry in node.entries.items()}


def leaves(node: Node, path: FieldPath = (), line: int = 0) -> Iterator[tuple[FieldPath, ScalarNode, int]]:
    """Every scalar with its path, and with the line of its key."""
    match node:
        case ScalarNode():
            yield path, node, line or node.line
        case ListNode():
            for item in node.items:
                yield from leaves(item, path)
        case MapNode():
            for name, entry in node.entries.items():
                yield from leaves(entry.node, (*path, name), entry.line)


def with_lines_of(node: Node, written: Node | None, line: int) -> Node:
    """A rendered node with the lines of its original. line: the default where the original has no such node."""
    line = line if written is None else written.line
    match node:
        case ScalarNode():
            return ScalarNode(node.value, node.text, line)
        case ListNode():
            others = written.items if isinstance(written, ListNode) else ()
            items = (with_lines_of(each, _same_item(each, n, others), line) for n, each in enumerate(node.items))
            return ListNode(tuple(items), line, node.size, node.height)
        case MapNode():
            known = written.entries if isinstance(written, MapNode) else {}
            entries: dict[str, Entry] = {}
            for name, entry in node.entries.items():
                other, key_line = (known[name].node, known[name].line) if name in known else (None, line)
                entries[name] = Entry(key_line, with_lines_of(entry.node, other, key_line))
            return MapNode(entries, line, node.size, node.height)


def _same_item(item: Node, index: int, others: tuple[Node, ...]) -> Node | None:
    """The item with the same name, or else the one with the same index."""
    name = text_at(item, "name")
    named = next((each for each in others if name and text_at(each, "name") == name), None)
    return named or (others[min(index, len(others) - 1)] if others else None)


def with_scalars(node: Node, change: Callable[[ScalarNode], Node]) -> Node:
    """A node with a change applied to every scalar and every key."""
    match node:
        case ScalarNode():
            return change(node)
        case ListNode():
            return evolve(node, items=tuple(with_scalars(each, change) for each in node.items))
        case MapNode():
            entries: dict[str, Entry] = {}
            for name, entry in node.entries.items():
                key = change(ScalarNode(name, name, entry.line))
                entries[key.text if isinstance(key, ScalarNode) else name] = evolve(
                    entry, node=with_scalars(entry.node, change)
                )
            return evolve(node, entries=entries)


def with_text(node: Node, path: FieldPath, text: str | None) -> Node:
    """A node with a string at a path, whose parent has to exist. None removes the field."""
    return _with_node(node, path, None if text is None else ScalarNode(text, text, 0))


def _with_node(node: Node, path: FieldPath, new: Node | None) -> Node:
    name, rest = path[0], path[1:]
    if not isinstance(node, MapNode) or (rest and name not in node.entries):
        return node
    entries = dict(node.entries)
    if rest:
        entries[name] = evolve(entries[name], node=_with_node(entries[name].node, rest, new))
    elif new is None:
        entries.pop(name, None)
    else:
        entries[name] = Entry(node.line, with_lines_of(new, None, node.line))
    return evolve(node, entries=entries)


def with_metadata(resource: Resource, metadata: Resource) -> Resource:
    """An object with the `labels` and `annotations` of some metadata added to its own."""
    node = resource.node
    for section in filter(metadata.keys, ("labels", "annotations")):
        if not resource.keys("metadata", section):
            node = _with_node(node, ("metadata", section), MapNode({}, node.line, size=1, height=1))
        for key in metadata.keys(section):
            node = with_text(node, ("metadata", section, key), metadata.text(section, key))
    return evolve(resource, node=node)


def in_default_namespace(resource: Resource, namespace: str) -> Resource:
    """An object as `kubectl apply -n` stores it. An empty namespace changes nothing."""
    if not namespace or resource.namespace or resource.kind in CLUSTER_SCOPED:
        return resource
    return evolve(resource, node=with_text(resource.node, ("metadata", "namespace"), namespace))


def ref_to(resource: Resource) -> Ref:
    """The reference to an object that the model has not read."""
    return Ref(resource.kind, resource.name, resource.namespace or "default")
