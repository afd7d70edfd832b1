"""Reads the entries under `sources` in a check file, and the forms that all its keys share."""

import re
from collections.abc import Collection

from clusterproof.checker.repository.sources import DeclaredSource
from clusterproof.checker.request.check_file_keys import SOURCES
from clusterproof.models.kubernetes.api.yaml_nodes import Entry, ListNode, MapNode, Node, ScalarNode
from clusterproof.models.kubernetes.manifests.fields import Fields, did_you_mean
from clusterproof.models.kubernetes.manifests.resources import Resource

MAX_DOTS = 50


def read_sources(top: Fields) -> list[DeclaredSource]:
    """The sources of a file or of an environment. Raises ManifestError."""
    node = top.node.entries["sources"].node if top.has("sources") else None
    found: list[DeclaredSource] = []
    for number, item in enumerate(node.items if isinstance(node, ListNode) else [node] if node else []):
        is_path = isinstance(item, ScalarNode)
        mapping = MapNode({"path": Entry(item.line, item)}, item.line, size=0, height=0) if is_path else item
        found.append(_source(Fields.of(mapping, f"{top.place('sources')}[{number}]", top.document)))
    return found


def one_or_more(fields: Fields, name: str) -> tuple[str, ...]:
    """A list of strings, or one string."""
    entry = fields.node.entries.get(name)
    if entry is not None and isinstance(entry.node, ScalarNode) and entry.node.value is not None:
        return (fields.text(name, ""),)
    return fields.texts(name)


def refuse_unknown(fields: Fields, known: Collection[str], whose: str) -> None:
    """Raise ManifestError if a mapping has another key than the known ones."""
    for name in fields.node.entries:
        if name not in known:
            hint = did_you_mean(name, known) or f"; write one of {', '.join(known)}"
            fields.fail(name, f"{whose} has no such key{hint}")


def _source(fields: Fields) -> DeclaredSource:
    kinds = [name for name in fields.node.entries if name in SOURCES]
    if len(kinds) != 1:
        raise fields.error(f"has {' and '.join(kinds) or 'no source'}; write one of {', '.join(SOURCES)}")
    kind, known = kinds[0], SOURCES[kinds[0]]
    refuse_unknown(fields, known, f"a {kind}")
    if not fields.text(kind, "").strip():
        fields.fail(kind, f"is empty; write {known[kind].description}")
    is_mapping = fields.has("set") and isinstance(fields.node.entries["set"].node, MapNode)
    assignments = () if is_mapping else one_or_more(fields, "set")
    if not all("=" in each for each in assignments):
        fields.fail("set", "write KEY=VALUE, or a mapping such as {image.tag: v1}")
    namespace, made_up = fields.text("namespace", ""), fields.text("made_up_namespace", "")
    return DeclaredSource(
        kind=kind,
        text=fields.text(kind, "").strip(),
        place=fields.source,
        namespace=namespace or made_up,
        is_namespace_made_up=bool(made_up) and not namespace,
        is_optional=fields.boolean("optional", default=False),
        release=fields.text("release", ""),
        repository=fields.text("repository", ""),
        version=fields.scalar_text("version") or "",
        values=one_or_more(fields, "values"),
        inline_values=_nested(fields.fields_or_empty("set")) if is_mapping else None,
        assignments=assignments,
    )


def _nested(fields: Fields) -> Resource:
    """A mapping as values for Helm. As after --set, a dot in a key leads one level down, unless it is escaped."""

    def merged(old: Node | None, new: Node) -> Node:
        if not (isinstance(old, MapNode) and isinstance(new, MapNode)):
            return new
        entries = dict(old.entries)
        for name, entry in new.entries.items():
            entries[name] = Entry(entry.line, merged(entries[name].node if name in entries else None, entry.node))
        return MapNode(entries, old.line, size=0, height=0)

    values: Node = MapNode({}, fields.node.line, size=0, height=0)
    for key, entry in fields.node.entries.items():
        if "[" in key or key.count(".") > MAX_DOTS:
            fields.fail(key, f'is no plain path; write set: ["{key}=VALUE"]')
        node = entry.node
        for name in reversed(re.split(r"(?<!\\)\.", key)):
            node = MapNode({name.replace("\\.", "."): Entry(entry.line, node)}, entry.line, size=0, height=0)
        values = merged(values, node)
    return Resource(values, fields.document.file)
