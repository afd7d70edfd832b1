"""Recognises plain values, which the state can store without further checks.

A plain value is a number, a text, None or a member of an Enum, or a tuple, record or sorted set of plain values. It
cannot change, and holds no view and no serial number. A new set or tuple mostly has the members of an old one, so the
answer for each member is cached.
"""

from __future__ import annotations

import enum
from functools import cache
from typing import Any, Literal

from clusterproof.runtime.records import SIMPLE, is_named_tuple, parts_of
from clusterproof.state_class import is_state_class

MAX_CACHED = 1 << 16

_cached: dict[int, tuple[Any, Any]] = {}
"""A cache by `id`: a plain value and its identity. The entry keeps the value alive, so that its `id` stays unique."""


def plain_identity(value: Any) -> Any:
    """The same as `records.identity_of` for a plain value, and None for any other."""
    cls: Any = type(value)
    if cls in SIMPLE:
        return cls, repr(value) if cls is float else value
    known = _cached.get(id(value))
    if known is not None:
        return known[1]
    kind = _kind_of(cls)
    if kind in ("other", "enum"):
        return (cls, value) if kind == "enum" else None
    parts = value if cls is tuple else frozenset.__iter__(value) if kind == "set" else parts_of(value) or ()
    inner = [known[1] if (known := _cached.get(id(part))) else plain_identity(part) for part in parts]
    if not all(inner):
        return None
    if kind == "set":  # sets are large, and seldom members of others
        return frozenset, frozenset(inner)
    if len(_cached) >= MAX_CACHED:
        _cached.clear()
    identity = cls, tuple(inner)
    _cached[id(value)] = value, identity
    return identity


@cache
def _kind_of(cls: Any) -> Literal["set", "record", "enum", "other"]:
    if cls.__hash__ is None:
        return "other"
    if vars(cls).get("IS_SORTED"):
        return "set"
    if issubclass(cls, enum.Enum):
        return "other" if issubclass(cls, (tuple, frozenset)) else "enum"
    return "record" if cls is tuple or is_named_tuple(cls) or is_state_class(cls) else "other"
