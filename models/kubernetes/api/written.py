"""Objects as they are written in their files, as plain values that can be compared."""

import json
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from types import MappingProxyType

import attrs
from attrs import Factory, evolve

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.masks import may_be_equal
from clusterproof.models.kubernetes.api.metadata import ObjectMeta, Source
from clusterproof.models.kubernetes.api.quantity import parse_quantity
from clusterproof.models.kubernetes.api.setters import FieldPath, Setters, setter_of
from clusterproof.models.kubernetes.api.yaml_nodes import Entry, ListNode, MapNode, Node, ScalarNode, node_at

ObjectKey = tuple[str, str, str, str]
"""The group, kind, namespace and name of an object. Unlike a `Ref`, it tells equal kinds of two groups apart."""

QUANTITIES = ("capacity", "limits", "requests")
"""The fields whose values are quantities: 1Gi and 1024Mi are the same."""

Defaults = Mapping[str, object]
"""The values that the API server writes for missing fields, by name."""

NO_DEFAULTS: Defaults = MappingProxyType({})

POD_DEFAULTS: Defaults = MappingProxyType(
    {
        "defaultMode": 0o644,
        "dnsPolicy": "ClusterFirst",
        "enableServiceLinks": True,
        "scheme": "HTTP",
        "schedulerName": "default-scheduler",
        "terminationMessagePath": "/dev/termination-log",
        "terminationMessagePolicy": "File",
    }
)
"""The defaults for fields of a pod that are not modelled. Source: pkg/apis/core/v1/defaults.go"""


SERVICE_DEFAULTS: Defaults = MappingProxyType(
    {"allocateLoadBalancerNodePorts": True, "ipFamilyPolicy": "SingleStack", "sessionAffinity": "None"}
)
"""The defaults for fields of a Service that are not modelled."""


@frozen(kw_only=True)
class WrittenObject:
    """An object as it is written in its file, before any defaults."""

    api_version: str
    kind: str
    metadata: ObjectMeta
    node: MapNode
    source: Source
    setters: Setters = Factory(dict)
    template: tuple[str, ...] | None = attrs.field(default=None, eq=False, repr=False)
    """The lines of its file if Helm has rendered it; empty if the template is not among the user's files."""
    is_stored: bool = False
    """Whether the object comes from a cluster."""
    made_by: str = ""
    """The name of the custom object, if this object is in no file and an operator is assumed to create it."""
    namesakes: tuple[WrittenObject, ...] = ()
    """The other objects with its key, which are not used."""

    @property
    def key(self) -> ObjectKey:
        """The API group, kind, namespace and name, which identify the object."""
        group = self.api_version.rpartition("/")[0]
        return group, self.kind, self.metadata.namespace, self.metadata.name

    def value(self, path: str, defaults: Defaults = NO_DEFAULTS) -> object:
        """The plain value of a field such as `spec.selector`, None if it is missing."""
        found = self._entry(path)
        return None if found is None else plain(found.node, defaults)

    def with_namesake(self, other: WrittenObject) -> WrittenObject:
        """The same object, used in place of another one with its key."""
        return evolve(self, namesakes=(*self.namesakes, *other.namesakes, evolve(other, namesakes=())))

    def has(self, path: str) -> bool:
        """Whether a field is written, even as null."""
        return self._entry(path) is not None

    def place(self, path: str) -> Source:
        """The file and line at which to change a field. A chart's value that it lacks may be in an unused branch."""
        setter = setter_of(self.setters, tuple(path.split(".")))
        if setter is not None and (setter.is_copied or not setter.key):
            return setter
        return Source(self.source.file, self.line(path))

    def line(self, path: str) -> int:
        """The line of a field, or of its parent if it is missing."""
        while path:
            found = self._entry(path)
            if found is not None:
                return found.line
            path = path.rpartition(".")[0]
        return self.source.line

    def places_of_change(self, patch: Mapping[str, object]) -> tuple[Source, Source]:
        """The line to edit for a patch, and the line of the first field that it changes, or of that field's parent.

        The two differ if an overlay or the values of a chart set one of the fields.
        """
        changed = {"spec": patch["spec"]} if "spec" in patch else {}  # a patch that deletes the object has none
        field = Source(self.source.file, _changed_line(self.node, changed, self.source.line))
        return next(filter(None, map(self._setter, _paths(changed, ()))), field), field

    def _setter(self, path: FieldPath) -> Source | None:
        """The line that sets a field. A patch that sets part of a list replaces all of it; a Helm value does not."""
        inside = (place for field, place in self.setters.items() if field[: len(path)] == path and not place.key)
        return setter_of(self.setters, path) or next(inside, None)

    def _entry(self, path: str) -> Entry | None:
        *parents, last = path.split(".")
        parent = node_at(self.node, *parents)
        return parent.entries.get(last) if isinstance(parent, MapNode) else None


def _paths(change: object, path: FieldPath) -> Iterator[FieldPath]:
    """The fields that a patch sets. A name says which item of a list is meant; without names, the list is set."""
    if isinstance(change, Mapping):
        for name in change:
            yield from _paths(change[name], (*path, name)) if name != "name" else ()
    elif isinstance(change, list | tuple) and all(isinstance(item, Mapping) and "name" in item for item in change):
        for item in change:
            yield from _paths(item, path)
    else:
        yield path


def _changed_line(node: Node, change: object, line: int) -> int:
    """The line to which a change of a node belongs. line: the line of the node itself."""
    if isinstance(change, Mapping) and isinstance(node, MapNode):
        name = next((name for name in change if name != "name"), "")
        entry = node.entries.get(name)
        return line if entry is None else _changed_line(entry.node, change[name], entry.line)
    if isinstance(change, list | tuple) and change and isinstance(node, ListNode):
        item = next((each for each in node.items if _is_named(each, change[0])), None)
        return line if item is None else _changed_line(item, change[0], item.line)
    return line


def _is_named(node: Node, change: object) -> bool:
    """Whether a change belongs to this item of a list."""
    entry = node.entries.get("name") if isinstance(node, MapNode) else None
    named = change.get("name") if isinstance(change, Mapping) else None
    return entry is not None and named is not None and plain(entry.node) == named


def plain(node: Node, defaults: Defaults = NO_DEFAULTS) -> object:
    """The value of a node, without null, empty and default values, which have no effect."""
    match node:
        case ScalarNode():
            return node.value
        case ListNode():
            return [plain(item, defaults) for item in node.items] or None
        case MapNode():
            found = {}
            for name, entry in node.entries.items():
                value = _amounts(entry.node) if name in QUANTITIES else plain(entry.node, defaults)
                if value is not None and (name not in defaults or value != defaults[name]):
                    found[name] = value
            return found or None


def at(value: object, *names: str) -> object:
    """The part of a plain value at a path; None if it is missing."""
    for name in names:
        value = value.get(name) if isinstance(value, Mapping) else None
    return value


def items_of(value: object) -> Sequence[object]:
    """The items of a plain value; empty if it is not a list."""
    return value if isinstance(value, list) else ()


def is_part_of(written: object, stored: object) -> bool:
    """Whether a stored value has all that a manifest writes. The API server adds defaults, and omits zero values."""
    if isinstance(written, Mapping):
        return all(is_part_of(value, at(stored, name)) for name, value in written.items())
    if isinstance(written, list):
        return len(written) == len(items_of(stored)) and all(map(is_part_of, written, items_of(stored)))
    return written is None or may_be_equal(written, stored) or (not written and stored is None)


def canonical(value: object) -> str:
    """The same text for equal plain values."""
    return json.dumps(value, sort_keys=True, default=str)


def _amounts(node: Node) -> object:
    """A mapping with its quantities normalized, and its other values unchanged."""
    if not isinstance(node, MapNode):
        return plain(node)
    found: dict[str, object] = {}
    for name, entry in node.entries.items():
        found[name] = plain(entry.node)
        if isinstance(entry.node, ScalarNode):
            with suppress(ValueError):
                found[name] = str(parse_quantity(entry.node.number))
    return found or None
