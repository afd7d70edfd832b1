"""The tree of a state: which slots form the value at a path, and how a value is written to them."""

from collections.abc import Collection, Iterator, Mapping
from collections.abc import Set as AbstractSet
from typing import Any, Literal

from attrs import Factory, field

from clusterproof.containers import SetOf
from clusterproof.data_classes import define
from clusterproof.errors import SpecError
from clusterproof.runtime.ordered_sets import ordered
from clusterproof.runtime.records import parts_of

Kind = Literal["scalar", "object", "map", "table", "set"]

ABSENT = object()
"""The value of an object of a Table that does not exist."""

_NAMES = {"map": "Map", "table": "Table", "set": "SetOf"}


@define(eq=False, kw_only=True)
class Shape:
    """A node in the tree of a state: a scalar, a record or a collection."""

    kind: Kind
    path: str
    """The path in Python, such as "pods[web-0].node"."""
    object_name: str = ""
    field_path: str = ""
    slot: int = -1
    """The slot of a scalar, or the presence slot of an object in a Table; otherwise -1."""
    cls: Any = None
    """The state class of a record."""
    key_type: Any = None
    """The id type of a collection."""
    children: dict[Any, Shape] = Factory(dict)
    """The shapes of the parts, by field name or id."""
    references: tuple[tuple[int, bool], ...] = ()
    """For an object in a Table: the slots that may refer to its id, and so prevent its reuse.

    Each comes with True if the slot can contain the id, perhaps in a tuple, and False if it is a flag about the id.
    """
    members: dict[Any, int] = Factory(dict)
    """For a SetOf: the slot of each id."""
    _key_types: frozenset[Any] | None = field(init=False, default=None)
    _below: tuple[Shape, ...] | None = field(init=False, default=None)

    @property
    def key_types(self) -> frozenset[Any]:
        """The id types here and below. It is cached, so use it only once the tree is complete."""
        if self._key_types is None:
            below = (child.key_types for child in self.children.values())
            self._key_types = frozenset({self.key_type} - {None}).union(*below)
        return self._key_types

    def walk(self) -> tuple[Shape, ...]:
        """This shape and everything below it. It is cached, so call it only once the tree is complete."""
        if self._below is None:
            self._below = (self, *(shape for child in self.children.values() for shape in child.walk()))
        return self._below


def refers(value: Any, identity: Any, *, holds_id: bool) -> bool:
    """Whether the value of a reference refers to an id; holds_id: as in `Shape.references`."""
    if not holds_id:
        return bool(value)
    parts = parts_of(value)
    return bool(value == identity) if parts is None else any(refers(part, identity, holds_id=True) for part in parts)


def assign(shape: Shape, value: Any, out: dict[int, Any]) -> None:
    """Write a value to all slots below a shape, into {slot: value}."""
    if shape.slot >= 0:
        out[shape.slot] = True
    for _, child, part in parts_for(shape, value):
        if child.kind == "scalar":
            out[child.slot] = part
        elif part is ABSENT:
            erase(child, out)
        else:
            assign(child, part, out)


def parts_for(shape: Shape, value: Any) -> Iterator[tuple[Any, Shape, Any]]:
    """For each part of a record or a collection: its key, its shape and its value. Raises SpecError for a misfit."""
    if shape.kind == "object":
        if value.__class__ is not shape.cls:
            raise SpecError(f"{shape.path or 'the state'} must be a {shape.cls.__name__}, not {short_text(value)}")
        return ((name, child, getattr(value, name)) for name, child in shape.children.items())
    if not isinstance(value, AbstractSet if shape.kind == "set" else Mapping):
        name = _NAMES[shape.kind]
        message = f"{shape.path} must be a {name}, not {short_text(value)}.\n"
        raise SpecError(message + f"  write a {name} with the same ids, or change the entries one by one")
    if shape.kind == "set" and not isinstance(value, SetOf):
        _refuse_unknown_members(shape, frozenset(value))
    elif not (shape.kind == "table" and isinstance(value, dict) and value.keys() <= shape.children.keys()):
        _refuse_other_ids(shape, tuple(getattr(value, "universe", None) or getattr(value, "ids", None) or value))
    if shape.kind == "set":
        return ((key, child, key in value) for key, child in shape.children.items())
    entries: Any = value
    is_table = shape.kind == "table"
    return (
        (key, child, ABSENT if is_table and key not in value else entries[key]) for key, child in shape.children.items()
    )


def refuse_other_shape(shape: Shape, other: Shape) -> None:
    """Raise SpecError unless values of the other shape fit into this one."""
    if shape.kind != other.kind or shape.cls is not other.cls:
        wanted = shape.cls.__name__ if shape.kind == "object" else _NAMES.get(shape.kind, "plain value")
        raise SpecError(f"{shape.path} must be a {wanted}, which {other.path or 'the state'} is not")
    _refuse_other_ids(shape, other.children)
    for key, child in shape.children.items():
        refuse_other_shape(child, other.children[key])


def _refuse_other_ids(shape: Shape, given: Collection[Any]) -> None:
    if set(given) != set(shape.children):
        message = f"{shape.path}: the ids are fixed when the system is built ({ids_text(shape.children)}), "
        raise SpecError(message + f"not {ids_text(given) or 'none'}.\n  change the entries one by one")


def _refuse_unknown_members(shape: Shape, members: frozenset[Any]) -> None:
    for member in ordered(members.difference(shape.children)):
        message = f"{shape.path}: {member!r} is not in its universe ({ids_text(shape.children)}).\n"
        raise SpecError(message + "  assign a set of these ids, or begin with a larger SetOf(universe)")


def erase(shape: Shape, out: dict[int, Any]) -> None:
    """Write the only valid encoding of an object that does not exist."""
    if shape.slot >= 0:
        out[shape.slot] = False if shape.kind == "object" else None
    for child in shape.children.values():
        erase(child, out)


def ids_text(ids: Collection[Any]) -> str:
    """The first few ids, for messages."""
    shown = [str(identity) for identity, _ in zip(ids, range(6), strict=False)]
    return ", ".join(shown) + (", ..." if len(ids) > len(shown) else "")


def short_text(value: object) -> str:
    """A value for messages; its type if it is long."""
    text = repr(value)
    return text if len(text) <= 40 else f"a {type(value).__name__}"
