"""A slot, whose role and type of ids follow from the type hint of its field."""

import enum
import types
import typing
from collections.abc import Iterator
from typing import Any, Literal, NamedTuple

from clusterproof.containers import Map, SetOf, Table
from clusterproof.data_classes import frozen
from clusterproof.errors import SpecError
from clusterproof.runtime.records import hints_of_fields, refuse_lookalikes, types_in
from clusterproof.state_class import is_state_class
from clusterproof.values import Timer, _SerialKind

Role = Literal["value", "presence", "member", "timer", "serial", "held serial", "budget", "deadline"]


@frozen(kw_only=True)
class Slot:
    """One scalar of the state."""

    number: int
    path: str
    """The path in Python, such as "pods[web-0].node"."""
    object_name: str = ""
    """The user's name of the object, such as "Pod/web-0"."""
    field_path: str = ""
    """The user's name of the field, such as ".spec.nodeName"."""
    role: Role = "value"
    id_type: Any = None
    """The id type that the slot contains or is about, if any."""
    hint: Any = None
    """The type of the field."""
    is_own_timer: bool = False
    """Whether it is a timer in a user's state, or in a user's process on a built-in model."""


def _parts(hint: Any) -> Iterator[Any]:
    """A type hint and all its parts."""
    yield hint
    for part in typing.get_args(hint):
        yield from _parts(part)


class FieldType(NamedTuple):
    """What the type hint of a field says about its slots."""

    hint: Any
    role: Role
    id_type: Any
    ids: frozenset[Any]
    """The id types anywhere in the hint."""


_known: dict[int, FieldType] = {}
"""A cache by the `id` of the hint, which the entry keeps alive. Not every hint can be hashed."""


def field_type(hint: Any, value: Any, path: str) -> FieldType:
    """Analyse the hint of a scalar. Raises SpecError if it would hide ids, timers or serial numbers."""
    if id(hint) not in _known or isinstance(value, (Map, SetOf)):
        role = _role_of(hint, value, path)
        refuse_lookalikes(hint, path)
        ids = frozenset(part for part in types_in(hint) if isinstance(part, typing.NewType))
        _known[id(hint)] = FieldType(hint, role, _id_type_of(hint), ids)
    return _known[id(hint)]


def _role_of(hint: Any, value: Any, path: str) -> Role:
    for record in filter(is_state_class, types_in(hint)):
        for name, inner in hints_of_fields(record).items():
            if any(part in (Map, Table, SetOf, Timer) or _is_special(part) for part in _parts(inner)):
                message = (
                    f"{path} stores a {record.__name__} as one value, which cannot hold {record.__name__}.{name}.\n"
                )
                raise SpecError(message + "  use tuples and frozensets in it, or store it in a Table")
    parts = list(_parts(hint))
    if isinstance(value, (Map, SetOf)) or any(part in (Map, Table, SetOf) or _is_collection(part) for part in parts):
        message = f"{path}: a Map, Table or SetOf must be a field of its own.\n"
        raise SpecError(message + "  write e.g. Map[NodeId, int], without `| None`")
    if Timer in parts:
        if hint is not Timer:
            raise SpecError(f"{path}: a timer must be a field of its own.\n  write Timer; Timer() is off")
        return "timer"
    for part in parts:
        for extra in getattr(part, "__metadata__", ()):
            if isinstance(extra, _SerialKind):
                if part is not hint:
                    raise SpecError(f"{path}: for a serial number that may be missing, write HeldSerial")
                return "held serial" if extra.held else "serial"
    return "value"


def _is_special(hint: Any) -> bool:
    serial = any(isinstance(extra, _SerialKind) for extra in getattr(hint, "__metadata__", ()))
    return serial or _is_collection(hint)


def _is_collection(hint: Any) -> bool:
    return typing.get_origin(hint) in (Map, Table, SetOf)


def enumerated(hint: Any) -> tuple[Any, ...] | None:
    """All values of bool, an Enum or a Literal; None for other types."""
    if hint is bool:
        return (False, True)
    if isinstance(hint, type) and issubclass(hint, enum.Enum):
        return tuple(hint)
    return typing.get_args(hint) if typing.get_origin(hint) is Literal else None


def _id_type_of(hint: Any) -> Any:
    """PodId for the hints PodId and PodId | None, where PodId is a NewType; else None."""
    optional = typing.get_origin(hint) in (typing.Union, types.UnionType)
    candidates = [a for a in typing.get_args(hint) if a is not type(None)] if optional else [hint]
    if len(candidates) == 1 and isinstance(candidates[0], typing.NewType):
        return candidates[0]
    return None
