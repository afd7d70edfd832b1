"""Compares the values of a specification with logged values, which are JSON and may be partial.

`conforms` has the same rules for single values and for the members of sets.
"""

import enum
import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from collections.abc import Set as AbstractSet
from numbers import Number
from typing import Any

import attrs

from clusterproof.containers import Table
from clusterproof.runtime.instances import text_of
from clusterproof.runtime.records import alternatives, is_named_tuple
from clusterproof.state_class import is_state_class
from clusterproof.values import Timer

CLASS = "__class__"
"""The key of a logged record for the name of its class."""


def fits(value: Any, logged: Any) -> bool:
    """Whether a value matches a logged value.

    >>> fits((1, frozenset("ab")), [1, ["b", "a"]]), fits(1, True)
    (True, False)
    """
    return next(differences(value, logged, ""), None) is None


def differences(value: Any, logged: Any, path: str) -> Iterator[tuple[str, Any, Any]]:
    """The mismatches between a value and a logged value: each path, with both values there."""
    if isinstance(logged, Mapping) and (parts := _parts(value)) is not None:
        for key, inner in logged.items():
            name = text_of(key)
            below = f"{path}[{name}]" if isinstance(value, Mapping) else f"{path}.{name}".lstrip(".")
            if name == CLASS:
                yield from [(path, value, logged)] if names_another_class(inner, type(value)) else ()
            elif name in parts:
                yield from differences(parts[name], inner, below)
            else:
                yield path, value, logged
    elif not _fits_whole(value, logged):
        yield path, value, logged


def names_another_class(name: object, cls: type) -> bool:
    """Whether a name is that of another class of records. The real system may have its own names for the same ones."""
    other = getattr(sys.modules.get(cls.__module__), str(name), None)
    is_alike = all(map(is_state_class, (cls, other))) or all(map(is_named_tuple, (cls, other)))
    return name != cls.__name__ and is_alike


def records_in(hint: Any) -> list[Any]:
    """The state classes among the alternatives of a union; none for another type."""
    found = list(alternatives(hint))
    return [each for each in found if is_state_class(each)] if len(found) > 1 else []


def key_names(key: Any) -> tuple[str, ...]:
    """The texts that a log may use for a key of a collection, as JSON has only texts for keys."""
    return (text_of(key), key.name, str(key.value)) if isinstance(key, enum.Enum) else (text_of(key),)


def _parts(value: Any) -> Mapping[str, Any] | None:
    """The parts of a record or a mapping by name. An object that a Table lacks is None."""
    if isinstance(value, Mapping):
        keys = value.ids if isinstance(value, Table) else value
        return {name: value.get(key) for key in keys for name in key_names(key)}
    if attrs.has(type(value)):
        return attrs.asdict(value, recurse=False)
    return value._asdict() if hasattr(value, "_asdict") else None


def _fits_whole(value: Any, logged: Any) -> bool:
    if isinstance(value, AbstractSet) and isinstance(logged, list | tuple | AbstractSet):
        return can_be_paired(list(value), list(logged), fits)
    if isinstance(value, tuple | list) and isinstance(logged, list | tuple):
        return len(value) == len(logged) and all(map(fits, value, logged))
    return is_same(value, logged)


def is_same(value: Any, real: Any) -> bool:
    """Whether a single value of a specification equals one of the real system. A Boolean equals no number.

    >>> is_same(1, 1.0), is_same(1, True), is_same(Timer(5), 5)
    (True, False, True)
    """
    if isinstance(value, enum.Enum):
        name = real.name if isinstance(real, enum.Enum) else real
        return name in (value.name, text_of(value)) or fits(value.value, real)
    if is_state_class(type(value)) and isinstance(real, str):
        return real == type(value).__name__ and not attrs.fields(type(value))
    if isinstance(value, Timer) and not isinstance(real, Timer):
        return is_same(value.seconds, real)
    if isinstance(value, Number) and isinstance(real, Number) and isinstance(value, bool) != isinstance(real, bool):
        return False
    return bool(value == real)


def can_be_paired(members: Sequence[Any], items: Sequence[Any], fit: Callable[[Any, Any], bool]) -> bool:
    """Whether members and items have a perfect bipartite matching. It is found with augmenting paths."""
    paired: dict[int, Any] = {}

    def pair(member: Any, tried: set[int]) -> bool:
        for place, item in enumerate(items):
            if place not in tried and fit(member, item):
                tried.add(place)
                if place not in paired or pair(paired[place], tried):
                    paired[place] = member
                    return True
        return False

    return len(members) == len(items) and all(pair(member, set()) for member in members)
