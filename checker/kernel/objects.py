"""States as plain objects: instances of the user's own classes, dicts for Maps and Tables, and sets for SetOf."""

import copy
import dataclasses
import dis
import enum
import sys
import typing
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping
from collections.abc import Set as AbstractSet
from functools import cache, cached_property
from typing import Any, Literal, NamedTuple, Protocol

import attrs

from clusterproof.containers import Map, SetOf, Table
from clusterproof.set_methods import SetMethods
from clusterproof.state_class import is_state_class
from clusterproof.values import HeldSerial, Serial

Kind = Literal["record", "map", "table", "set", "serial", "held serial", "value"]


# ---------------------------------------------------------------- types
def resolved(hint: Any) -> Any:
    """The type behind an alias that `type X = ...` has made, or behind notes that cannot be cached."""
    if not all(isinstance(note, Hashable) for note in getattr(hint, "__metadata__", ())):
        return resolved(hint.__origin__)
    return resolved(hint.__value__) if type(hint).__name__ == "TypeAliasType" else hint


@cache
def fields_of(cls: Any) -> dict[str, Any]:
    """The fields of a state class or a NamedTuple, with their types."""
    hints = typing.get_type_hints(cls, include_extras=True)
    names = [each.name for each in attrs.fields(cls)] if attrs.has(cls) else cls._fields
    return {name: resolved(hints.get(name, Any)) for name in names}


@cache
def kind_of(hint: Any) -> Kind:
    """What a field of this type holds."""
    kinds: dict[Any, Kind] = {Map: "map", Table: "table", SetOf: "set"}
    marks = getattr(hint, "__metadata__", ())
    if typing.get_args(Serial)[1] in marks:
        return "serial"
    if typing.get_args(HeldSerial)[1] in marks:
        return "held serial"
    return "record" if is_state_class(hint) else kinds.get(typing.get_origin(hint), "value")


@cache
def types_in(hint: Any) -> list[Any]:
    """A type and all its parts, including the types of the fields of records."""
    found = [resolved(hint)]
    for each in found:
        is_record = is_state_class(each) or (isinstance(each, type) and hasattr(each, "_fields"))
        parts = fields_of(each).values() if is_record else map(resolved, typing.get_args(each))
        found += [part for part in parts if part not in found]
    return found


# ---------------------------------------------------------------- values
def parts_of(value: Any) -> list[Any]:
    """The values directly inside a tuple, a frozenset or a record."""
    if isinstance(value, (tuple, frozenset)):
        return list(value)
    cls: Any = type(value)
    return [getattr(value, each.name) for each in attrs.fields(cls)] if is_state_class(cls) else []


def exact(value: Any) -> Hashable:
    """What tells a value from others. `==` is not enough: it may ignore fields, and True equals 1."""
    cls: Any = type(value)
    if cls in (int, str, bool):
        return cls, value
    if isinstance(value, frozenset):
        return value.exact if isinstance(value, SortedSet) else frozenset(map(exact, value))
    if isinstance(value, tuple):
        return cls, *map(exact, value)
    fields = attrs.fields(cls) if attrs.has(cls) else dataclasses.fields(cls) if dataclasses.is_dataclass(cls) else None
    if fields is None or isinstance(value, enum.Enum):
        return cls, value
    return cls, *(exact(getattr(value, each.name)) for each in fields)


def _rank(value: Any) -> tuple[Any, ...]:
    """The position of a member in a set: by its type, then by its value."""
    if isinstance(value, enum.Enum):
        return "enum", type(value).__qualname__, value.name or ""
    if isinstance(value, (int, float, str)):
        return "str" if isinstance(value, str) else "", value
    if isinstance(value, frozenset):
        return "frozenset", sorted(map(_rank, value))
    if isinstance(value, tuple) or is_state_class(type(value)):
        return "tuple" if isinstance(value, tuple) else type(value).__qualname__, [*map(_rank, parts_of(value))]
    return type(value).__qualname__, repr(value)


class SortedSet(frozenset[Any]):
    """A frozenset of the state. Its members are sorted, and so are those of the sets that are computed from it."""

    @cached_property
    def _sorted(self) -> list[Any]:
        return sorted(frozenset.__iter__(self), key=_rank)

    @cached_property
    def exact(self) -> Hashable:
        """Its members, as `exact` tells them apart."""
        return frozenset(map(exact, frozenset.__iter__(self)))

    def __iter__(self) -> Iterator[Any]:
        return iter(self._sorted)

    def __repr__(self) -> str:
        return f"frozenset({{{', '.join(map(repr, self))}}})" if self else "frozenset()"


def snapshot(value: Any) -> Any:
    """A copy of a value that shares no record with the state, so that a message keeps what was sent."""
    cls: Any = type(value)
    if isinstance(value, frozenset):
        return SortedSet(map(snapshot, frozenset.__iter__(value)))
    if isinstance(value, tuple):
        return getattr(cls, "_make", cls)(map(snapshot, value))
    if is_state_class(cls):
        return record(cls, {each.name: snapshot(getattr(value, each.name)) for each in attrs.fields(cls)})
    return value


def record(cls: Any, fields: Mapping[str, Any]) -> Any:
    """An object of a state class with these fields."""
    made = object.__new__(cls)
    for name, value in fields.items():
        object.__setattr__(made, name, value)
    return made


# ---------------------------------------------------------------- collections
class Owner(Protocol):
    """The copy of a state that a collection belongs to."""

    is_changed: bool

    def stored(self, value: Any, hint: Any, old: Any) -> Any:
        """The object that a field holds after `value` was assigned to it."""

    def note_assignment(self, parent: Any, name: Any, value: Any, old: Any) -> None:
        """Record that a field or an entry gets a value."""

    def free_id(self, id_type: Any, pool: Iterable[Any]) -> Any:
        """The first id of a pool that nothing uses."""


class _Counting:
    """`matching`, `count` and `total`, as loops."""

    def _existing(self: Any, among: Iterable[Any] | None) -> list[Any]:
        return [each for each in (self if among is None else among) if each in self]

    def matching(self, where: Callable[..., bool], /, *arguments: Any, among: Any = None) -> tuple[Any, ...]:
        return tuple(each for each in self._existing(among) if where(each, *arguments))

    def count(self, where: Callable[..., bool], /, *arguments: Any, among: Any = None) -> int:
        return len(self.matching(where, *arguments, among=among))

    def total(self, amount: Callable[..., int], /, *arguments: Any, among: Any = None) -> int:
        return sum(amount(each, *arguments) for each in self._existing(among))


class UnknownIdError(KeyError):
    """An id is none of those that a collection can have."""


class Entries(_Counting, Mapping[Any, Any]):
    """A Map or a Table: a dict in the order of its ids."""

    def __init__(self, owner: Owner, hint: Any, ids: tuple[Any, ...]) -> None:
        self.owner, self.ids, self.is_table = owner, ids, kind_of(hint) == "table"
        self.id_type, self.value_type = map(resolved, typing.get_args(hint))
        self.entries: dict[Any, Any] = {}

    __class__ = property(lambda self: Table if self.is_table else Map)  # for isinstance

    def __getitem__(self, key: Any) -> Any:
        if key not in self.entries and key not in self.ids:
            raise UnknownIdError(key)
        return self.entries[key]

    def __iter__(self) -> Iterator[Any]:
        return (key for key in self.ids if key in self.entries)

    def __len__(self) -> int:
        return len(self.entries)

    def __setitem__(self, key: Any, value: Any) -> None:
        if key not in self.ids:
            raise UnknownIdError(key)
        self.owner.is_changed = True
        old = self.entries.get(key)
        self.entries[snapshot(key)] = value = self.owner.stored(value, self.value_type, old)
        self.owner.note_assignment(self, key, value, old)

    def __delitem__(self, key: Any) -> None:
        self[key]  # raises the KeyError of a missing entry
        self.owner.is_changed = True
        del self.entries[key]

    def __copy__(self) -> Map[Any, Any]:
        return Table(self.ids, dict(self)) if self.is_table else Map(self)

    def __deepcopy__(self, memo: dict[int, Any]) -> Map[Any, Any]:
        entries = copy.deepcopy(dict(self), memo)
        return Table(self.ids, entries) if self.is_table else Map(entries)

    def __repr__(self) -> str:
        return repr(copy.copy(self))

    def add(self, value: Any, *, among: Iterable[Any] | None = None) -> Any:
        """Create an object with the first free id, and return the id."""
        key = self.owner.free_id(self.id_type, self.ids if among is None else among)
        self[key] = value
        return key

    def recompute(self, wanted: Callable[..., Any], /, *arguments: Any, among: Iterable[Any] | None = None) -> None:
        """Set each entry to the result of a function, or delete it if that is None."""
        for key in self.ids if among is None else among:
            if (value := wanted(key, *arguments)) is not None:
                self[key] = value
            elif key in self:
                del self[key]


class Members(_Counting, SetMethods[Any], AbstractSet[Any]):
    """A SetOf: a set in the order of its universe."""

    def __init__(self, owner: Owner, universe: tuple[Any, ...], members: Iterable[Any]) -> None:
        self.owner, self.universe, self.members = owner, universe, frozenset(members)

    __class__ = property(lambda _self: SetOf)  # for isinstance

    def __contains__(self, key: object) -> bool:
        return key in self.members

    def __iter__(self) -> Iterator[Any]:
        return (each for each in self.universe if each in self.members)

    def __len__(self) -> int:
        return len(self.members)

    def __deepcopy__(self, _memo: object = None) -> SetOf[Any]:
        return SetOf(self.universe, self)

    __copy__ = __deepcopy__

    def __repr__(self) -> str:
        return repr(copy.copy(self))

    def is_full(self) -> bool:
        """Whether every id is a member."""
        return len(self) == len(self.universe)

    def add(self, key: Any) -> None:
        """Add an id."""
        self.become(self.members | {key})

    def discard(self, key: Any) -> None:
        """Remove an id if it is a member."""
        self.become(self.members - {key})

    def become(self, members: frozenset[Any]) -> Members:
        """Change in place."""
        for unknown in members.difference(self.universe):
            raise UnknownIdError(unknown)
        self.owner.is_changed, self.members = True, frozenset(map(snapshot, members))
        return self


def _combining(name: str) -> Callable[..., Any]:
    """An operation of Python's frozensets, with a sorted result."""
    return lambda own, *others: SortedSet(getattr(frozenset(own), name)(*map(frozenset, others)))


def _changing(name: str) -> Callable[[Members, Any], Members]:
    """An operator such as `-=`, for a SetOf on its left."""
    return lambda own, other: own.become(_combining(name)(own, other))


def _reflected(name: str) -> Callable[[Members, Any], Any]:
    """An operator for a SetOf on its right. Python calls it for `team -= s.down`, too, which has to change `team`."""

    def combine(own: Members, left: Any) -> Any:
        result, caller = _combining(name)(own, left), sys._getframe(1)  # noqa: SLF001  (documented)
        so_far = (each for each in dis.get_instructions(caller.f_code) if each.offset <= caller.f_lasti)
        if not (isinstance(left, set) and [*so_far][-1].argrepr.endswith("=")):
            return result
        left.clear()
        left.update(result)
        return left

    return combine


for _name in ("and", "or", "sub", "xor"):
    setattr(SortedSet, f"__{_name}__", _combining(f"__{_name}__"))
    setattr(SortedSet, f"__r{_name}__", _combining(f"__r{_name}__"))
    setattr(Members, f"__{_name}__", _combining(f"__{_name}__"))
    setattr(Members, f"__i{_name}__", _changing(f"__{_name}__"))
    setattr(Members, f"__r{_name}__", _reflected(f"__r{_name}__"))
for _name in ("union", "intersection", "difference", "symmetric_difference", "copy"):
    setattr(SortedSet, _name, _combining(_name))


# ---------------------------------------------------------------- the fields of a whole state
class Field(NamedTuple):
    """A field or an entry that is no record. The value of a collection is the set of its present ids."""

    path: str
    parent: Any
    name: Any
    hint: Any
    kind: Kind
    value: Any

    def assign(self, value: Any) -> None:
        """Store another value in this place."""
        if isinstance(self.parent, Entries):
            self.parent.entries[self.name] = value
        else:
            object.__setattr__(self.parent, self.name, value)


def all_fields(parent: Any, path: str = "") -> list[Field]:
    """Everything that a state, a record or a collection holds."""
    cls: Any = type(parent)
    if isinstance(parent, Entries):
        parts = [(f"{path}[{key!r}]", key, parent.value_type, parent.entries[key]) for key in parent]
    else:
        parts = [(f"{path}.{name}", name, hint, getattr(parent, name)) for name, hint in fields_of(cls).items()]
    found = []
    for below, name, hint, value in parts:
        kind = kind_of(hint)
        if kind not in ("record", "map"):
            found.append(
                Field(below, parent, name, hint, kind, frozenset(value) if kind in ("table", "set") else value)
            )
        if kind in ("record", "map", "table"):
            found += all_fields(value, below)
    return found
