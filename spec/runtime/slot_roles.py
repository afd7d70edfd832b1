"""Derives the role of a slot, and the type of the ids in it, from the type hint of its field."""

from __future__ import annotations

import enum
import types
import typing
from collections.abc import Iterator
from typing import Any, Literal

from clusterproof.containers import Map, SetOf, Table
from clusterproof.errors import SpecError
from clusterproof.runtime.records import hints_of_fields, types_in
from clusterproof.state_class import is_state_class
from clusterproof.values import Timer, _SerialKind

Role = Literal["value", "presence", "member", "timer", "serial", "held serial", "budget", "deadline"]


def _parts(hint: Any) -> Iterator[Any]:
    """A type hint and all its parts."""
    yield hint
    for part in typing.get_args(hint):
        yield from _parts(part)


def role_of(hint: Any, value: Any, path: str) -> Role:
    """The role of a slot. Raises SpecError for type hints that would hide ids, timers or serial numbers."""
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


def id_type_of(hint: Any) -> Any:
    """PodId for the hints PodId and PodId | None, where PodId is a NewType; else None."""
    optional = typing.get_origin(hint) in (typing.Union, types.UnionType)
    candidates = [a for a in typing.get_args(hint) if a is not type(None)] if optional else [hint]
    if len(candidates) == 1 and isinstance(candidates[0], typing.NewType):
        return candidates[0]
    return None
