"""Notices when an action changes an object of an ordinary class in the state.

A slot holds such an object as one value, which all states share. So `s.lease.token += 1` would be no step.
"""

from __future__ import annotations

import enum
import sys
from collections import deque
from collections.abc import Iterator
from functools import cached_property
from types import FunctionType, MemberDescriptorType, ModuleType
from typing import Any

from attrs import Factory

from clusterproof.data_classes import define
from clusterproof.errors import SpecError
from clusterproof.records import SIMPLE, parts_of
from clusterproof.source_lines import at, first_line
from clusterproof.surroundings import is_built_in

_CONTAINERS = (list, set, dict, deque, bytearray)


@define(eq=False)
class ForeignObjects:
    """The values that could change.

    watched: for each slot and character the path, the value and its content. refused: the first error; the value is
    wrong from then on.
    """

    _watched: dict[int, dict[str, tuple[str, Any, list[Any]]]] = Factory(dict)
    _refused: SpecError | None = None

    def watch(self, slot: int, character: str, path: str, value: Any) -> None:
        """Remember what a new value of a slot contains, if that can change."""
        if content := list(_content(value, set())):
            self._watched.setdefault(slot, {})[character] = path, value, content

    def refuse_changes(self, row: str, who: str, function: Any) -> None:
        """Raise SpecError if a function has changed a value of a row."""
        for slot, values in self._watched.items():
            if self._refused is None and row[slot] in values:
                path, value, content = values[row[slot]]
                if list(_content(value, set())) != content:
                    self._refused = SpecError(
                        f"{who} changes an object in {path}, but its class is no state class.\n"
                        f"  write @state above the class, or assign a new object{at(first_line(function))}"
                    )
        if self._refused is not None:
            raise self._refused


def _content(value: Any, seen: set[int]) -> Iterator[list[Any]]:
    """The parts of everything in a value that can change."""
    if value.__class__ in SIMPLE or id(value) in seen or isinstance(value, (enum.Enum, type, FunctionType, ModuleType)):
        return
    seen.add(id(value))
    cls: Any = type(value)
    parts = parts_of(value)
    if isinstance(value, _CONTAINERS):
        yield (parts := [*value, *value.values()] if isinstance(value, dict) else [*value])
    elif parts is None and not _is_of_library(cls):
        parts = _attributes(value)
        if parts and cls.__setattr__ is object.__setattr__:
            yield parts
    for part in parts or ():
        yield from _content(part, seen)


def _is_of_library(cls: type) -> bool:
    """Whether a class belongs to Python or to a built-in model; their hashable objects only change their caches."""
    return is_built_in(cls) or cls.__module__.partition(".")[0] in sys.stdlib_module_names


def _attributes(value: Any) -> list[Any]:
    """What an object holds, without what it only caches."""
    members = {name: member for cls in type(value).__mro__ for name, member in vars(cls).items()}
    slots = [name for name, member in members.items() if isinstance(member, MemberDescriptorType)]
    own = [name for name in getattr(value, "__dict__", ()) if not isinstance(members.get(name), cached_property)]
    return [getattr(value, name, None) for name in (*slots, *own)]
