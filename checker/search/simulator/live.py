"""The mutable state as functions see it: records, Maps, Tables and sets whose fields and entries are cells."""

import typing
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from functools import cache, lru_cache, partial
from typing import Any, Self

import attrs

from clusterproof.checker.search.simulator.fields import Field, SerialField, TimerField, frozen_field
from clusterproof.checker.search.simulator.memory import Cell, Live, Memory, SummaryCell, frozen_value
from clusterproof.containers import Map, SetOf, Table
from clusterproof.counting import Countable
from clusterproof.errors import MissingIdError, SpecError
from clusterproof.runtime.recorder import PoolExhausted
from clusterproof.runtime.records import hints_of_fields
from clusterproof.runtime.shapes import refers
from clusterproof.state_class import count_as_state_class, is_state_class
from clusterproof.values import HeldSerial, Serial, Timer


def live_state(memory: Memory, first: Any, constants: Collection[str] = ()) -> Any:
    """A mutable copy of a state. constants: the fields that no action assigns to, which are quicker to read."""
    cls = first.__class__
    state = _record_class(cls, frozenset(constants))._made_of(memory, first)
    memory.cells_with = partial(_cells_with, _type_of(cls), Cell(state), memory)
    memory.holds_serials = HeldSerial in _type_of(cls).contents
    state._holders.append(Cell(state))
    for name in constants:
        getattr(cls, name).__set__(state, state._cells[name].value)
    return state


def _cells_with(of: Field, cell: Cell, memory: Memory, hint: Any) -> Iterator[Cell]:
    """The cells below a cell whose values may contain a type, except for blank cells that were never made."""
    if hint not in of.contents:
        return
    if not isinstance(of, _PartField):
        yield cell
    elif (live := memory.read(cell)) is not None:
        types = dict(_fields(of.hint)) if of.origin is None else None
        for key, inner in list(live._cells.items()):
            yield from _cells_with(live._of if types is None else types[key], inner, memory, hint)


# ---------------------------------------------------------------- the types of fields
class _PartField(Field):
    """A record or a collection."""

    def __init__(self, hint: Any) -> None:
        self.hint, self.origin = hint, typing.get_origin(hint)
        inner = [of for _, of in _fields(hint)] if self.origin is None else map(_type_of, typing.get_args(hint)[1:])
        self.contents = frozenset().union(*(of.contents for of in inner))

    def cell(self, memory: Memory, owner: Live, value: Any) -> Cell:
        cell = Cell(None, owner)
        if value is not None:
            cell.value = self._live(memory, value, None)
            cell.value._holders.append(cell)
        return cell

    def store(self, memory: Memory, cell: Cell, value: Any) -> None:
        if value is not None:
            value = self._live(memory, value, cell.value)
            if cell not in value._holders:
                value._holders.append(cell)
        memory.replaced |= cell.value is not None and cell.value is not value
        memory.write(cell, value)

    def _live(self, memory: Memory, value: Any, old: Any) -> Any:
        if isinstance(value, Live):
            return value
        if self.origin is None:
            return _record_class(self.hint)._made_of(memory, value)
        key_type, *of = typing.get_args(self.hint)
        if self.origin is SetOf:
            return LiveSet(memory, key_type, (value if old is None else old).universe, value)
        if self.origin is Table:
            return LiveTable(memory, key_type, _type_of(of[0]), (value if old is None else old).ids, value)
        entries = value._entries if type(value) is Map and old is None else {key: value[key] for key in old or value}
        return LiveMap(memory, _type_of(of[0]), entries)

    def is_blank(self, _value: Any) -> bool:
        if isinstance(_value, Live):
            return False
        if type(_value) is SetOf:
            return not _value._members
        if self.origin is None:
            return all(of.is_blank(getattr(_value, name)) for name, of in _fields(self.hint))
        if self.origin is Map:
            return all(map(_type_of(typing.get_args(self.hint)[1]).is_blank, _value.values()))
        return not _value


@cache
def _type_of(hint: Any) -> Field:
    if typing.get_origin(hint) in (Map, Table, SetOf) or is_state_class(hint):
        return _PartField(hint)
    return (TimerField if hint is Timer else SerialField if hint in (Serial, HeldSerial) else Field)(hint)


@cache
def _fields(cls: Any) -> tuple[tuple[str, Field], ...]:
    hints = hints_of_fields(cls)
    return tuple((each.name, _type_of(hints[each.name])) for each in attrs.fields(cls))


# ---------------------------------------------------------------- records
class _Record(Live):
    __slots__ = ()
    _cells: dict[str, Cell]

    @classmethod
    def _made_of(cls, memory: Memory, value: Any) -> Any:
        made: Any = object.__new__(cls)
        made._memory, made._holders = memory, []
        made._cells = {name: of.cell(memory, made, getattr(value, name)) for name, of in _fields(value.__class__)}
        return made

    def _frozen(self) -> Any:
        cls: Any = self.__class__
        return cls(**{name: frozen_field(getattr(self, name)) for name in self._cells})


@lru_cache(maxsize=1024)
def _record_class(cls: Any, constants: frozenset[str] = frozenset()) -> type[_Record]:
    """The mutable subclass of a state class. It inherits equality and methods, which read through its properties."""

    def refuse_constant(self: Any, name: str, value: Any) -> None:
        if name in constants:
            raise SpecError(f"{cls.__name__}.{name} is assigned to, but the simulator was told that it is constant")
        object.__setattr__(self, name, value)

    members: dict[str, Any] = {name: _field(cls, name, of) for name, of in _fields(cls) if name not in constants}
    members |= {
        "__slots__": ("_cells", "_holders", "_memory"),
        "__class__": cls,  # isinstance, match and attrs.evolve see the user's class
        "__new__": lambda _own, **fields: cls(**fields),  # type(self)(...) in a method
        "__setattr__": refuse_constant if constants else object.__setattr__,
        "__copy__": _Record._frozen,
        "__deepcopy__": lambda self, _memo: self._frozen(),
    }
    made = type(cls.__name__, (cls, _Record), {**members, "__qualname__": cls.__qualname__})
    count_as_state_class(made)  # so its records are sorted like plain ones
    return made


def _field(cls: Any, name: str, of: Field) -> property:
    attribute = getattr(attrs.fields(cls), name)

    def load(self: _Record) -> Any:  # `Field.load`, without one more call
        cell = self._cells[name]
        cell.readers.add(self._memory.reader)
        return cell.value

    def load_timer(self: _Record) -> Any:
        return of.load(self._memory, self._cells[name])

    def store(self: _Record, value: Any) -> None:
        if attribute.validator is not None:
            attribute.validator(self, attribute, value)
        of.store(self._memory, self._cells[name], value)

    return property(load_timer if isinstance(of, TimerField) else load, store)


# ---------------------------------------------------------------- collections
class _Collection(Live, Countable[Any]):
    """The base of all collections. Its folds skip the checks and the recording that an exhaustive search needs."""

    def _among(self, among: Iterable[Any] | None) -> Iterable[Any]:
        raise NotImplementedError

    def matching[*Arguments](
        self, where: Callable[[Any, *Arguments], bool], /, *arguments: *Arguments, among: Iterable[Any] | None = None
    ) -> Any:
        return tuple([key for key in self._among(among) if where(key, *arguments)])

    def total[*Arguments](
        self, amount: Callable[[Any, *Arguments], int], /, *arguments: *Arguments, among: Iterable[Any] | None = None
    ) -> int:
        return sum([amount(key, *arguments) for key in self._among(among)])

    count = total  # of booleans

    def __copy__(self) -> Any:
        return self._frozen()

    def __deepcopy__(self, _memo: object) -> Any:
        return self._frozen()


class LiveMap(_Collection, Map[Any, Any]):
    """A Map whose blank entries get their cells on first use."""

    def __init__(self, memory: Memory, of: Field, first: Mapping[Any, Any]) -> None:
        self._memory, self._holders, self._of, self._first = memory, [], of, first
        self._cells: dict[Any, Cell] = {}
        blank = {key: of.is_blank(value) for key, value in {id(v): v for v in first.values()}.items()}
        for key, value in first.items():
            if not blank[id(value)]:
                self._cell(key)

    def _cell(self, key: Any) -> Cell:
        if key not in self._first:
            raise MissingIdError(f"a Map has no id {key!r}")
        self._cells[key] = self._of.cell(self._memory, self, self._first[key])
        return self._cells[key]

    def __getitem__(self, key: Any) -> Any:
        return self._of.load(self._memory, self._cells.get(key) or self._cell(key))

    def __setitem__(self, key: Any, value: Any) -> None:
        self._of.store(self._memory, self._cells.get(key) or self._cell(key), value)

    def get(self, key: Any, default: Any = None) -> Any:
        """The value for an id, or the default for another key."""
        return self[key] if key in self._first else default

    def __contains__(self, key: object) -> bool:
        return key in self._first

    def __iter__(self) -> Iterator[Any]:
        return iter(self._first)

    def __len__(self) -> int:
        return len(self._first)

    def _among(self, among: Iterable[Any] | None) -> Iterable[Any]:
        return self._first if among is None else [key for key in among if key in self._first]

    def _frozen(self) -> Map[Any, Any]:
        return Map({key: frozen_field(self[key]) if key in self._cells else v for key, v in self._first.items()})


class _Members(_Collection):
    """A collection of ids that may be present or absent. The cell of an absent id holds `_absent`."""

    _cells: dict[Any, Cell]
    _absent: object

    def _begin(self, memory: Memory, key_type: Any, cells: dict[Any, Cell]) -> None:
        self._memory, self._holders, self._key_type, self._cells = memory, [], key_type, cells
        for key, cell in cells.items():
            memory.presences[key_type, key].append(cell)

    def _cell(self, key: Any) -> Cell:
        if key not in self._cells:
            raise MissingIdError(f"{key!r} is not among the ids of a collection")
        return self._cells[key]

    def __contains__(self, key: object) -> bool:
        cell = self._cells.get(key)
        if cell is None:
            return False
        cell.readers.add(self._memory.reader)
        return cell.value is not self._absent

    def __iter__(self) -> Iterator[Any]:
        memory, absent = self._memory, self._absent
        for key, cell in self._cells.items():
            cell.readers.add(memory.reader)
            if cell.value is not absent:
                yield key

    def __len__(self) -> int:
        return len(self._among(None))

    def _among(self, among: Iterable[Any] | None) -> list[Any]:
        cells, reader, absent, there = self._cells, self._memory.reader, self._absent, []
        for key in cells if among is None else among:
            if (cell := cells.get(key)) is not None:
                cell.readers.add(reader)
                if cell.value is not absent:
                    there.append(key)
        return there


class LiveSet(_Members, SetOf[Any]):
    """A SetOf."""

    _absent = False

    def __init__(self, memory: Memory, key_type: Any, universe: tuple[Any, ...], members: Collection[Any]) -> None:
        self._universe = universe
        self._begin(memory, key_type, {key: Cell(key in members, self) for key in universe})
        self._all = SummaryCell(tuple([key for key, cell in self._cells.items() if cell.value]), self)

    def __iter__(self) -> Iterator[Any]:
        members: tuple[Any, ...] = self._memory.read(self._all)
        return iter(members)

    def _among(self, among: Iterable[Any] | None) -> list[Any]:
        return list(self._memory.read(self._all)) if among is None else super()._among(among)

    def _put(self, key: Any, *, is_member: bool) -> None:
        cell = self._cell(key)
        changes = cell.value is not is_member
        self._memory.write(cell, is_member)
        if changes:
            self._memory.write(self._all, tuple([each for each, its in self._cells.items() if its.value]))

    def add(self, key: Any) -> None:
        """Add a member."""
        self._put(key, is_member=True)

    def discard(self, key: Any) -> None:
        """Remove a member."""
        if key in self._cells:
            self._put(key, is_member=False)

    def _become(self, members: Collection[Any]) -> Self:
        for key in (*self._universe, *members):
            self._put(key, is_member=key in members)
        return self

    def __ior__(self, other: Iterable[Any]) -> Any:
        return self._become({*self, *other})

    def __isub__(self, other: Iterable[Any]) -> Any:
        return self._become({*self}.difference(other))

    def __iand__(self, other: Iterable[Any]) -> Any:
        return self._become({*self}.intersection(other))

    def __ixor__(self, other: Iterable[Any]) -> Any:
        return self._become({*self}.symmetric_difference(other))

    def _frozen(self) -> SetOf[Any]:
        return SetOf(self._universe, self)


class LiveTable(_Members, Table[Any, Any]):
    """A Table. Each new object is a new record."""

    _absent = None

    def __init__(
        self, memory: Memory, key_type: Any, of: Field, ids: tuple[Any, ...], present: Mapping[Any, Any]
    ) -> None:
        self._ids, self._of = ids, of
        self._begin(memory, key_type, {key: of.cell(memory, self, present.get(key)) for key in ids})

    def get(self, key: Any, default: Any = None) -> Any:
        """The object with an id, or the default if there is none."""
        cell = self._cells.get(key)
        if cell is None:
            return default
        cell.readers.add(self._memory.reader)
        return default if cell.value is None else cell.value

    def __getitem__(self, key: Any) -> Any:
        cell = self._cells.get(key) or self._cell(key)
        cell.readers.add(self._memory.reader)
        if cell.value is None:
            raise MissingIdError(f"{key!r} does not exist in this state")
        return cell.value

    def __setitem__(self, key: Any, value: Any) -> None:
        self._of.store(self._memory, self._cell(key), value)

    def __delitem__(self, key: Any) -> None:
        self[key]  # raises the KeyError of a missing entry
        self[key] = None

    def add(self, value: Any, *, among: Iterable[Any] | None = None) -> Any:
        """Create an object with the first free id, and return the id."""
        pool = self._ids if among is None else tuple(among)
        for key in pool:
            if key not in self and not self._is_referred_to(key):
                self[key] = value
                return key
        raise PoolExhausted(f"{value.__class__.__name__} ({', '.join(map(str, pool))})")

    def _is_referred_to(self, key: Any) -> bool:
        memory = self._memory
        entries = ((cell, memory.read(cell)) for cell in memory.presences[self._key_type, key])
        there = (cell for cell, entry in entries if entry is not None and entry is not False)
        holders = memory.cells_with(self._key_type)
        return any(map(memory.is_in_state, there)) or any(refers(memory.read(c), key, holds_id=True) for c in holders)

    def recompute[*Arguments](
        self, wanted: Callable[[Any, *Arguments], Any], /, *arguments: *Arguments, among: Iterable[Any] | None = None
    ) -> None:
        """Set each entry to the result of a function for its id."""
        for key in self._ids if among is None else among:
            value, present = wanted(key, *arguments), self.get(key)
            if (present is not None) if value is None else (present is None or present != value):
                self[key] = value

    def _frozen(self) -> Table[Any, Any]:
        return Table(self._ids, {key: frozen_value(self[key]) for key in self})
