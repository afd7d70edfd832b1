"""Reads the table of operator kinds from the built-in file and from users' files."""

import re
from collections.abc import Iterable, Iterator, Mapping
from functools import cache
from pathlib import Path
from typing import Any

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.yaml_nodes import ListNode, MapNode, Node
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.files import read_text
from clusterproof.models.kubernetes.manifests.operator_kinds.expressions import is_condition
from clusterproof.models.kubernetes.manifests.resources import value_of
from clusterproof.models.kubernetes.manifests.yaml_tree import parse_documents

_EVERYWHERE = ("name", "when", "unless", "each")
_KEYS = {
    "workloads": (
        *_EVERYWHERE,
        *("kind", "replicas", "labels", "moreLabels", "ports", "volume", "resources", "pod", "apart", "spread"),
        *("preStop", "quorum", "quorumGroup", "failover", "highlyAvailable", "storageClass"),
        *("stopped", "unread", "otherPods"),
    ),
    "services": (*_EVERYWHERE, "port", "selector", "leader"),
    "budgets": (*_EVERYWHERE, "selector", "minAvailable", "maxUnavailable"),
}
_CONDITIONS = ("when", "unless", "volume", "quorum", "leader", "stopped", "unread", "otherPods")
_TIME = re.compile(r"([0-9]{1,6})([smh]?)")
_UNITS = {"": 1, "s": 1, "m": 60, "h": 3600}
_REQUIRED = {"workloads": ("name", "labels"), "services": ("name", "port"), "budgets": ("name",)}


@frozen(kw_only=True, eq=False)
class OperatorKind:
    """The templates for the objects that an operator creates for one custom kind."""

    group: str
    kind: str
    when: object
    namespace: object
    """Where the operator makes its objects; None for the namespace of the custom object."""
    related: Mapping[str, tuple[str, str]]
    """The other objects that expressions can use: `Kind.group` and the object's name, by variable."""
    parts: Mapping[str, list[Mapping[str, Any]]]
    """The workloads, services and budgets."""


Table = Mapping[tuple[str, str], OperatorKind]


def table_of(files: Iterable[str] = ()) -> Table:
    """The built-in kinds, overridden and extended by the kinds in some files. Raises ManifestError."""
    own = [each for file in files for each in _entries(read_text(Path(file)), file)]
    return {(each.group, each.kind): each for each in (*_built_in(), *own)}


@cache
def _built_in() -> tuple[OperatorKind, ...]:
    path = Path(__file__).with_name("kinds.yaml")
    return tuple(_entries(path.read_text(encoding="utf-8"), path.name))


def _entries(text: str, file: str) -> Iterator[OperatorKind]:
    for document in parse_documents(text, file):
        for node in document.items if isinstance(document, ListNode) else (document,):
            yield _entry(node, file)


def _entry(node: Node, file: str) -> OperatorKind:
    fields = _fields(node, file, "kind", ("kind", "source", "when", "namespace", "related", *_KEYS), ("kind",))
    kind, dot, group = str(value_of(fields["kind"])).partition(".")
    if not dot:
        raise ManifestError(file, node.line, "kind", f"write it with its API group, such as {kind}.example.org")
    parts: dict[str, list[Mapping[str, Any]]] = {}
    for name, keys in _KEYS.items():
        found = fields.get(name)
        if found is not None and not isinstance(found, ListNode):
            raise ManifestError(file, found.line, name, "must be a list")
        items = found.items if isinstance(found, ListNode) else ()
        checked = (_fields(each, file, name, keys, _REQUIRED[name]) for each in items)
        parts[name] = [{key: value_of(value) for key, value in each.items()} for each in checked]
    when = value_of(fields["when"]) if "when" in fields else True
    namespace = value_of(fields["namespace"]) if "namespace" in fields else None
    related = _related(fields.get("related"), file)
    return OperatorKind(group=group, kind=kind, when=when, namespace=namespace, related=related, parts=parts)


def _related(node: Node | None, file: str) -> dict[str, tuple[str, str]]:
    found: Any = {} if node is None else value_of(node)
    if node is not None and not (
        isinstance(found, dict) and all(isinstance(each, list) and len(each) == 2 for each in found.values())
    ):
        raise ManifestError(file, node.line, "related", "write NAME: [Kind.group, name of the object] for each")
    return {name: (str(kind), str(own)) for name, (kind, own) in found.items()}


def _fields(node: Node, file: str, what: str, known: tuple[str, ...], required: tuple[str, ...]) -> dict[str, Node]:
    if not isinstance(node, MapNode):
        raise ManifestError(file, node.line, what, f"must be a mapping with {' and '.join(required)}")
    for key, entry in node.entries.items():
        if key not in known:
            raise ManifestError(file, entry.line, key, f"is unknown; write one of {', '.join(known)}")
        if key in _CONDITIONS and not is_condition(value_of(entry.node)):
            raise ManifestError(file, entry.line, key, "is no condition; write for example $(spec.size) > 2")
        if key == "failover" and "$(" not in str(times := value_of(entry.node)) and failover_seconds(times) is None:
            raise ManifestError(file, entry.line, key, "is no time; write for example 15 or 15s or 2m")
    for key in required:
        if key not in node.entries:
            raise ManifestError(file, node.line, key, "is missing")
    return {key: entry.node for key, entry in node.entries.items()}


def failover_seconds(times: object) -> int | None:
    """The seconds of a `failover`: a number, a time with a unit, or the sum of a list. None if it is none of these.

    >>> failover_seconds([60, "2m"]), failover_seconds("soon")
    (180, None)
    """
    found = [_TIME.fullmatch(str(each)) for each in (times if isinstance(times, list) else [times])]
    return sum(int(each[1]) * _UNITS[each[2]] for each in found if each) if all(found) else None
