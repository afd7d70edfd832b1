"""Builds the slots of a built-in state once for each set of ids. The many systems of a group have only a few."""

from __future__ import annotations

from collections.abc import Hashable, Iterator
from typing import Any

from clusterproof.containers import Map, SetOf, Table
from clusterproof.runtime.built_in import is_built_in
from clusterproof.runtime.declared_types import DeclaredTypes
from clusterproof.runtime.records import identity_of, parts_of
from clusterproof.runtime.schema import Schema
from clusterproof.state_class import is_state_class

MAX_BLANK = 8
_blank: dict[Hashable, Schema] = {}
"""The latest schemas by their layout. Only their copies are used, so they never have any value."""


def schema_of(initial: Any) -> Schema:
    """Like `Schema(initial)`. It shares only the tree of shapes with others, which is complete once it is built."""
    if not (is_state_class(type(initial)) and is_built_in(type(initial))):
        return Schema(initial)
    layout = layout_of(initial)
    blank = _blank[layout] = _blank.pop(layout) if layout in _blank else Schema(initial)
    if len(_blank) > MAX_BLANK:
        del _blank[next(iter(_blank))]
    schema = blank.without_values()
    for name, value in vars(blank).items():
        if isinstance(value, list | dict | set) and getattr(schema, name) is value:
            setattr(schema, name, value.copy())
    schema.types, schema.code.holders = DeclaredTypes({**blank.types.hints}), [*blank.code.holders]
    return schema


def layout_of(state: Any) -> Hashable:
    """A value that is equal only for states with the same schema."""
    return type(state), *_collections_in(state, ())


def _collections_in(value: Any, path: tuple[Any, ...]) -> Iterator[object]:
    """The place and the ids of each collection."""
    if isinstance(value, (Map, SetOf)):
        ids = value.ids if isinstance(value, Table) else value.universe if isinstance(value, SetOf) else tuple(value)
        yield path, identity_of(ids)
    if isinstance(value, Map):
        for key, entry in value.items():
            yield from _collections_in(entry, (*path, key))
    elif is_state_class(type(value)):
        for number, part in enumerate(parts_of(value) or ()):
            yield from _collections_in(part, (*path, number))
