"""Recognises plain values, which the state can store without further checks.

A plain value is a number, a text, None or a member of an Enum, or a tuple, record or sorted set of plain values. It
cannot change, and holds no view and no serial number. A new set or tuple mostly has the members of an old one, so the
answer for each member is cached.
"""

from __future__ import annotations

import enum
import math
from functools import cache
from typing import Any, Literal
from weakref import WeakValueDictionary

from clusterproof.runtime.records import SIMPLE, is_named_tuple, parts_of
from clusterproof.state_class import is_state_class

MAX_CACHED = 1 << 16


class Token:
    """Stands for a plain value inside others. Equal values have the same token, which is hashed in constant time."""

    __slots__ = ("__weakref__",)


_tokens: WeakValueDictionary[Any, Token] = WeakValueDictionary()
"""The token for each identity, as long as anything holds it."""

_by_id: dict[int, Token] = {}
_kept: list[Any] = []
"""The values in `_by_id`. They stay alive, so that their `id` stays unique."""

_last: tuple[Any, Any] = None, (type(None), None)
"""The value whose identity was last computed, with it. An assignment asks for it several times."""


def plain_identity(value: Any) -> Any:
    """A key that distinguishes plain values as `records.identity_of` does; None for any other value."""
    global _last  # noqa: PLW0603  (a cache)
    cls: Any = type(value)
    if cls is float:
        return None if math.isnan(value) else (cls, repr(value))  # in a tuple or a set, nan equals only itself
    if cls in SIMPLE:
        return cls, value
    if (last := _last)[0] is value:
        return last[1]
    kind = _kind_of(cls)
    if kind in ("other", "enum"):
        return (cls, value) if kind == "enum" else None
    parts = value if cls is tuple else [*(frozenset.__iter__(value) if kind == "set" else parts_of(value) or ())]
    inner: list[Any] = [*map(_by_id.get, map(id, parts))]
    while None in inner:
        at = inner.index(None)
        inner[at] = token_of(parts[at])
        if inner[at] is None:
            return None
    if kind == "set":
        inner.sort(key=id)
    identity = cls, *inner
    _last = value, identity
    return identity


def token_of(value: Any) -> Token | None:
    """The token of a plain value; None for any other value."""
    token = _by_id.get(id(value))
    if token is None and (identity := plain_identity(value)):
        token = _tokens.get(identity) or _tokens.setdefault(identity, Token())
        if len(_kept) >= MAX_CACHED:
            _by_id.clear()
            _kept.clear()
        _kept.append(value)
        _by_id[id(value)] = token
    return token


@cache
def _kind_of(cls: Any) -> Literal["set", "record", "enum", "other"]:
    if cls.__hash__ is None:
        return "other"
    if vars(cls).get("IS_SORTED"):
        return "set"
    if issubclass(cls, enum.Enum):
        return "other" if issubclass(cls, (tuple, frozenset)) else "enum"
    return "record" if cls is tuple or is_named_tuple(cls) or is_state_class(cls) else "other"
