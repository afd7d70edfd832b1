"""The tree of a state: which slots form the value at a path, and how a value is written to them."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from collections.abc import Set as AbstractSet
from typing import Any, Literal

from attrs import Factory, field

from clusterproof.containers import SetOf
from clusterproof.data_classes import define
from clusterproof.errors import SpecError
from clusterproof.ordered_sets import ordered
from clusterproof.records import parts_of

Kind = Literal["scalar", "object", "map", "table", "set"]


@define(eq=False, kw_only=True)
class Shape:
    """A node in the tree of a state: which slots form the value at a path.

    slot: for a scalar, its own slot; for an object in a Table, the slot that says whether it exists; else -1.
    references: for an object in a Table, per id: the slots that refer to the id and prevent its reuse, with True if the
    slot contains the id (perhaps in a tuple), or False if it is a yes/no about it. members: for a set, the slots of its
    ids.
    """

    kind: Kind
    path: str
    object_name: str = ""
    field_path: str = ""
    slot: int = -1
    cls: Any = None
    key_type: Any = None
    kids: dict[Any, Shape] = Factory(dict)
    references: tuple[tuple[int, bool], ...] = ()
    members: dict[Any, int] = Factory(dict)
    _key_types: frozenset[Any] | None = field(init=False, default=None)
    _below: tuple[Shape, ...] | None = field(init=False, default=None)

    @property
    def key_types(self) -> frozenset[Any]:
        """The types of all keys here and below. Only asked for once the tree is complete."""
        if self._key_types is None:
            below = (kid.key_types for kid in self.kids.values())
            self._key_types = frozenset({self.key_type} - {None}).union(*below)
        return self._key_types

    def walk(self) -> tuple[Shape, ...]:
        """This shape and everything below it. Only asked for once the tree is complete."""
        if self._below is None:
            self._below = (self, *(shape for kid in self.kids.values() for shape in kid.walk()))
        return self._below


def refers(value: Any, identity: Any, *, holds_id: bool) -> bool:
    """Whether the value of a reference refers to an id; holds_id: as in `Shape.references`."""
    if not holds_id:
        return bool(value)
    parts = parts_of(value)
    return bool(value == identity) if parts is None else any(refers(part, identity, holds_id=True) for part in parts)


def assign(shape: Shape, value: Any, out: dict[int, Any]) -> None:
    """Write a value to all slots below a shape, into {slot: value}."""
    place = getattr(value, "_place", None)
    if isinstance(place, Shape):
        message = f"{shape.path or 'the state'} = {place.path}: an object of the state cannot be assigned as a value.\n"
        raise SpecError(message + "  write copy.copy(...) to copy it, or change its fields")
    if shape.kind == "scalar":
        out[shape.slot] = value
    elif shape.kind == "object":
        if value.__class__ is not shape.cls:
            raise SpecError(f"{shape.path or 'the state'} must be a {shape.cls.__name__}, not {short_text(value)}")
        if shape.slot >= 0:
            out[shape.slot] = True
        for name, kid in shape.kids.items():
            assign(kid, getattr(value, name), out)
    else:
        _assign_collection(shape, value, out)


def _assign_collection(shape: Shape, value: Any, out: dict[int, Any]) -> None:
    if shape.kind == "set" and isinstance(value, AbstractSet) and not isinstance(value, SetOf):
        _assign_members(shape, value, out)
        return
    if not isinstance(value, (SetOf,) if shape.kind == "set" else (Mapping,)):
        name = {"map": "Map", "table": "Table", "set": "SetOf"}[shape.kind]
        message = f"{shape.path} must be a {name}, not {short_text(value)}.\n"
        raise SpecError(message + f"  write a {name} with the same ids, or change the entries one by one")
    given = tuple(getattr(value, "universe", None) or getattr(value, "ids", None) or value)
    if set(given) != set(shape.kids):
        message = f"{shape.path}: the ids are fixed when the system is built ({listed(shape.kids)}), "
        raise SpecError(message + f"not {listed(given) or 'none'}.\n  change the entries one by one")
    for key, kid in shape.kids.items():
        if shape.kind == "set":
            out[kid.slot] = key in value
        elif shape.kind == "table" and key not in value:
            erase(kid, out)
        else:
            assign(kid, value[key], out)  # type: ignore[index]  # a Mapping, here


def _assign_members(shape: Shape, members: AbstractSet[Any], out: dict[int, Any]) -> None:
    """Write a set of Python to the slots of a SetOf."""
    for member in ordered(frozenset(members)):
        if member not in shape.kids:
            message = f"{shape.path}: {member!r} is not in its universe ({listed(shape.kids)}).\n"
            raise SpecError(message + "  assign a set of these ids, or begin with a larger SetOf(universe)")
    out.update((kid.slot, key in members) for key, kid in shape.kids.items())


def erase(shape: Shape, out: dict[int, Any]) -> None:
    """Write the only valid encoding of an object that does not exist."""
    if shape.slot >= 0:
        out[shape.slot] = False if shape.kind == "object" else None
    for kid in shape.kids.values():
        erase(kid, out)


def listed(ids: Collection[Any]) -> str:
    """The first few ids, for messages."""
    shown = [str(identity) for identity, _ in zip(ids, range(6), strict=False)]
    return ", ".join(shown) + (", ..." if len(ids) > len(shown) else "")


def short_text(value: object) -> str:
    """A value for messages; its type if it is long."""
    text = repr(value)
    return text if len(text) <= 40 else f"a {type(value).__name__}"
