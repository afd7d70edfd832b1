"""Compares the values of a specification with what a log says about them, which is JSON and may be partial."""

from __future__ import annotations

import enum
from collections.abc import Iterator, Mapping, Sequence
from collections.abc import Set as AbstractSet
from typing import Any

import attrs

from clusterproof.containers import Table
from clusterproof.instances import text_of
from clusterproof.values import Timer

_SCALARS = (str, int, float, bool, type(None))


def fits(value: Any, logged: Any) -> bool:
    """Whether a value is what the log says.

    >>> fits((1, frozenset("ab")), [1, ["b", "a"]]), fits(1, True)
    (True, False)
    """
    return next(differences(value, logged, ""), None) is None


def differences(value: Any, logged: Any, path: str) -> Iterator[tuple[str, Any, Any]]:
    """Where a value differs from what the log says: the path, the value there, and the logged one."""
    if isinstance(logged, Mapping) and (parts := _parts(value)) is not None:
        for key, inner in logged.items():
            name = text_of(key)
            below = f"{path}[{name}]" if isinstance(value, Mapping) else f"{path}.{name}".lstrip(".")
            if name in parts:
                yield from differences(parts[name], inner, below)
            else:
                yield path, value, logged
    elif not _is_equal(value, logged):
        yield path, value, logged


def key_names(key: Any) -> tuple[str, ...]:
    """How a log may write a key of a collection, as JSON has only texts for keys."""
    return (text_of(key), key.name, str(key.value)) if isinstance(key, enum.Enum) else (text_of(key),)


def _parts(value: Any) -> Mapping[str, Any] | None:
    """The parts of a record or a mapping by name. An object that a Table lacks is None."""
    if isinstance(value, Mapping):
        keys = value.ids if isinstance(value, Table) else value
        return {name: value.get(key) for key in keys for name in key_names(key)}
    if attrs.has(type(value)):
        return attrs.asdict(value, recurse=False)
    return value._asdict() if hasattr(value, "_asdict") else None


def _is_equal(value: Any, logged: Any) -> bool:
    if isinstance(value, enum.Enum):
        return logged is value or logged in (value.name, text_of(value)) or fits(value.value, logged)
    if isinstance(value, Timer):
        return value == logged if isinstance(logged, Timer) else fits(value.seconds, logged)
    if isinstance(value, _SCALARS):
        return isinstance(value, bool) == isinstance(logged, bool) and bool(logged == value)
    if isinstance(value, AbstractSet) and isinstance(logged, list | tuple | AbstractSet):
        return len(value) == len(logged) and _can_be_paired(value, list(logged))
    if isinstance(value, Sequence) and isinstance(logged, list | tuple):
        return len(value) == len(logged) and all(map(fits, value, logged))
    return type(value) is type(logged) and bool(value == logged)


def _can_be_paired(members: AbstractSet[Any], logged: Sequence[Any]) -> bool:
    """Whether each member fits another item. A partial record may fit several, so this looks for augmenting paths."""
    paired: dict[int, Any] = {}

    def pair(member: Any, tried: set[int]) -> bool:
        for place, item in enumerate(logged):
            if place not in tried and fits(member, item):
                tried.add(place)
                if place not in paired or pair(paired[place], tried):
                    paired[place] = member
                    return True
        return False

    return all(pair(member, set()) for member in members)
