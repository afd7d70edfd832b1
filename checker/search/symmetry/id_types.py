"""Finds the ids inside a value by their types. The number in `round: int` is no id, even if an id is equal to it."""

import types
import typing
from collections.abc import Iterator
from functools import lru_cache
from typing import Any

import attrs

from clusterproof.runtime.records import hints_of_fields, is_named_tuple, parts_of, types_in
from clusterproof.state_class import is_state_class

Hints = tuple[Any, ...]
"""The types that a value may have."""


@lru_cache(maxsize=4096)
def id_types_in(hint: Any) -> frozenset[Any]:
    """The id types in a type hint: PodId and NodeId for `tuple[PodId, NodeId | None]`."""
    return frozenset(_id_types(hint))


def _id_types(hint: Any) -> Iterator[Any]:
    for part in types_in(hint):
        if isinstance(part, typing.NewType):
            yield part
            yield from _id_types(part.__supertype__)


@lru_cache(maxsize=4096)
def alternatives(hint: Any) -> Hints:
    """The members of a union, and with each id type the types that it is derived from."""
    if typing.get_origin(hint) in (typing.Union, types.UnionType):
        return tuple(each for member in typing.get_args(hint) for each in alternatives(member))
    if typing.get_origin(hint) is typing.Annotated:
        return alternatives(typing.get_args(hint)[0])
    return (hint, *alternatives(hint.__supertype__)) if isinstance(hint, typing.NewType) else (hint,)


def typed_parts(value: Any, hints: Hints) -> list[tuple[Any, Hints]] | None:
    """The direct parts of a value, each with its types; None for a scalar."""
    parts = parts_of(value)
    if parts is None:
        return None
    listed = list(parts)
    cls: Any = type(value)
    return list(zip(listed, _hints_of_parts(cls, len(listed), hints), strict=True))


def typed_scalars(value: Any, hints: Hints) -> Iterator[tuple[Any, Hints]]:
    """The scalars at any depth of a value, each with its types.

    >>> Node = typing.NewType("Node", int)
    >>> [(value, Node in hints) for value, hints in typed_scalars((1, 2), alternatives(tuple[Node, int]))]
    [(1, True), (2, False)]
    """
    parts = typed_parts(value, hints)
    if parts is None:
        yield value, hints
    for part in parts or ():
        yield from typed_scalars(*part)


@lru_cache(maxsize=4096)
def _hints_of_parts(cls: Any, count: int, hints: Hints) -> list[Hints]:
    """The types of the parts of a value. A part without a definite type may be any id that the whole may contain."""
    anything = (Any, *{of for hint in hints for of in id_types_in(hint)})
    found = [tuple(each for hint in given for each in alternatives(hint)) for given in _declared(cls, count, hints)]
    return [(*each, *anything) if not each or any(map(_is_indefinite, each)) else each for each in found]


def _declared(cls: Any, count: int, hints: Hints) -> list[list[Any]]:
    """The declared types of each part of a value, from its class or from the hints."""
    if is_state_class(cls) or is_named_tuple(cls):
        names = cls._fields if is_named_tuple(cls) else [each.name for each in attrs.fields(cls)]
        return [[hints_of_fields(cls).get(name, Any)] for name in names]
    declared: list[list[Any]] = [[] for _ in range(count)]
    for hint in hints:
        origin: Any = typing.get_origin(hint)
        items = typing.get_args(hint)
        if isinstance(origin, type) and issubclass(cls, origin) and items:
            items = items if origin is tuple and items[-1] is not ... else items[:1] * count
            for part, item in zip(declared, items if len(items) == count else (), strict=False):
                part.append(item)
    return declared


def _is_indefinite(hint: Any) -> bool:
    return hint is object or any(
        part is Any or isinstance(part, typing.TypeVar) for part in (hint, *typing.get_args(hint))
    )
