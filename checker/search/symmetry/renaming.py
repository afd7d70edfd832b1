"""Renames ids in rows, values, and instances of actions and properties.

Types decide what is an id: a string in a slot declared as `str` is never one.
"""

import typing
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import lru_cache
from typing import Any
from weakref import WeakKeyDictionary

from attrs import field

from clusterproof.checker.search.symmetry.id_types import Hints, alternatives, id_types_in, typed_parts
from clusterproof.claims import Property
from clusterproof.components import Action
from clusterproof.data_classes import define
from clusterproof.errors import SpecError
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance, PropertyInstance
from clusterproof.runtime.ordered_sets import OrderedSet
from clusterproof.runtime.records import identity_of, rebuilt
from clusterproof.runtime.schema import Schema
from clusterproof.runtime.shapes import Shape

Renaming = Mapping[Any, Mapping[Any, Any]]
"""For each id type, the old and the new ids."""

NO_TYPES: frozenset[Any] = frozenset()

MAX_REMEMBERED = 64
"""The number of renamed rows that a Renamer caches."""

MAX_RENAMINGS = 256
"""The number of renamings of one schema whose slot tables are cached."""

_KNOWN: WeakKeyDictionary[Schema, dict[object, Any]] = WeakKeyDictionary()
"""The slot tables of renamings, by schema. The phases of a check use the same renamings many times."""


@lru_cache(maxsize=4096)
def is_one_of(hint: Any, of: Any) -> bool:
    """Whether `hint` is the type `of`, or a NewType that is derived from it."""
    while isinstance(hint, typing.NewType):
        if hint is of:
            return True
        hint = hint.__supertype__
    return hint is of


@lru_cache(maxsize=4096)
def hints_of(takes: Action[Any] | Property[Any]) -> tuple[Any, ...]:
    """The types of the parameters of an action or a property."""
    return tuple(takes.parameters.values())


@lru_cache(maxsize=4096)
def id_types_of(takes: Action[Any] | Property[Any]) -> frozenset[Any]:
    """The id types in the parameters of an action or a property."""
    return _id_types_in_all(*hints_of(takes))


def id_types_of_values(compiled: Compiled, slot: int) -> frozenset[Any]:
    """The id types whose ids a slot may contain."""
    hints = compiled.schema.ids_in.get(slot)
    return _id_types_in_all(*hints) if hints else NO_TYPES


@lru_cache(maxsize=4096)
def _id_types_in_all(*hints: Any) -> frozenset[Any]:
    return frozenset().union(*map(id_types_in, hints))


@define(eq=False)
class _Span:
    """Adjacent slots, `start` to `end`, that move together to `target`.

    The fields of an object are such slots, and many rows have the same values there.
    """

    start: int
    end: int
    target: int
    known: dict[str, str] = field(init=False, factory=dict)
    """A cache of the renamed characters."""


def _spans(moved: Sequence[int], changing: Collection[int]) -> list[_Span]:
    """The groups of adjacent slots that change."""
    found: list[_Span] = []
    for slot in sorted(changing):
        last = found[-1] if found else None
        if last and last.end == slot and moved[slot] - last.target == slot - last.start:
            last.end += 1
        else:
            found.append(_Span(slot, slot + 1, moved[slot]))
    return found


@define(eq=False)
class Renamer:
    """Applies a renaming to rows, values and instances of a compiled system.

    Raises SpecError if a collection or an action lacks the renamed ids.
    """

    compiled: Compiled
    renaming: Renaming
    moved: list[int] = field(init=False)
    """The slot to which each slot moves."""
    back: list[int] = field(init=False)
    """The inverse of `moved`."""
    _codes: dict[int, dict[str, str]] = field(init=False, factory=dict)
    """A cache of renamed characters, for each slot that moves or whose value may change."""
    _types: dict[int, Any] = field(init=False, factory=dict)
    """The type of each slot whose value may change."""
    _spans: list[_Span] = field(init=False)
    _rows: dict[str, str] = field(init=False, factory=dict)
    _to: dict[Hints | frozenset[Any], dict[Any, Any]] = field(init=False, factory=dict)
    _instances: dict[tuple[Any, tuple[Any, ...]], Instance] = field(init=False, factory=dict)
    _renamed: dict[Instance, Instance] = field(init=False, factory=dict)
    _property_instances: dict[Any, dict[tuple[Any, ...], PropertyInstance]] = field(init=False, factory=dict)

    def __attrs_post_init__(self) -> None:
        compiled = self.compiled
        waiting = (each for each in compiled.instances if each.deadline_slot >= 0)
        deadlines = tuple((each.deadline_slot, self.instance(each).deadline_slot) for each in waiting)
        names = tuple(
            (hint, frozenset(identity_of(pair) for pair in to.items() if pair[0] != pair[1]))
            for hint, to in self.renaming.items()
        )
        known, key = _KNOWN.setdefault(compiled.schema, {}), (deadlines, names)
        if key not in known:
            if len(known) >= MAX_RENAMINGS:
                known.clear()
            self._find_slots(deadlines)
            known[key] = self.moved, self.back, self._codes, self._types, self._spans
        self.moved, self.back, self._codes, self._types, self._spans = known[key]

    def _find_slots(self, deadlines: Iterable[tuple[int, int]]) -> None:
        """Compute where each slot moves, and which slots hold ids.

        deadlines: the source and the target of each deadline slot.
        """
        compiled = self.compiled
        self.moved = list(range(len(compiled.schema.slots)))
        self._move(compiled.schema.root, compiled.schema.root)
        for slot, target in deadlines:
            self.moved[slot] = target
        held = ((slot, id_types_of_values(compiled, slot)) for slot, hints in compiled.schema.ids_in.items() if hints)
        self._types = {s: compiled.schema.slots[s].hint for s, types in held if self._ids(types)}
        self._codes = {slot: {} for slot, target in enumerate(self.moved) if target != slot or slot in self._types}
        self._spans = _spans(self.moved, self._codes)
        self.back = sorted(range(len(self.moved)), key=self.moved.__getitem__)

    def _move(self, source: Shape, target: Shape) -> None:
        if source is target and all(id_types_in(hint).isdisjoint(self.renaming) for hint in source.key_types):
            return
        if not source.key_types:  # both have the same fields, and nothing else
            for one, other in zip(source.walk(), target.walk(), strict=True):
                if one.slot >= 0:
                    self.moved[one.slot] = other.slot
            return
        if source.slot >= 0:
            self.moved[source.slot] = target.slot
        for key, child in source.children.items():
            place = self.value(key, source.key_type)
            if place not in target.children:
                raise SpecError(f"{target.path} has no {place!r}, which is declared interchangeable with {key!r}")
            self._move(child, target.children[place])

    # ---------------------------------------------------------------- rows
    def row(self, row: str) -> str:
        """The renamed row. Several functions often need the same one, so recent rows are cached."""
        known = self._rows.get(row)
        if known is not None:
            return known
        renamed = list(row)
        for span in self._spans:
            part = row[span.start : span.end]
            renamed[span.target : span.target + len(part)] = span.known.get(part) or self._part(span, part)
        if len(self._rows) >= MAX_REMEMBERED:
            self._rows.clear()
        self._rows[row] = known = "".join(renamed)
        return known

    def _part(self, span: _Span, part: str) -> str:
        """The renamed characters of slots that stay together."""
        known = span.known[part] = "".join(map(self.character, range(span.start, span.end), part))
        return known

    def character(self, slot: int, character: str) -> str:
        """The character in slot `moved[slot]` of the renamed row, for this character in a slot of the row."""
        codes = self._codes.get(slot)
        if codes is None:
            return character
        known = codes.get(character)
        if known is None:
            schema = self.compiled.schema
            value = schema.decode[slot][ord(character)]
            if slot in self._types:
                value = self.value(value, self._types[slot])
            known = codes[character] = schema.encode(self.moved[slot], value)
        return known

    def fixes(self, row: str, slot: int) -> bool:
        """Whether a slot keeps its place and its value."""
        codes = self._codes.get(slot)
        return codes is None or (self.moved[slot] == slot and self.character(slot, row[slot]) == row[slot])

    def fixes_write(self, slot: int, character: str) -> bool:
        """Whether writing this value to a slot means the same after renaming."""
        return slot not in self._codes or (self.moved[slot] == slot and self.character(slot, character) == character)

    # ---------------------------------------------------------------- values
    def value(self, value: Any, hint: Any) -> Any:
        """A value of a type, renamed: ids, also in tuples, frozensets and records."""
        return value if id_types_in(hint).isdisjoint(self.renaming) else self._value(value, alternatives(hint))

    def _value(self, value: Any, hints: Hints) -> Any:
        parts = typed_parts(value, hints)
        if parts is None:
            return self._ids(hints).get((value.__class__, value), value)
        renamed = [self._value(*part) for part in parts]
        return OrderedSet(renamed) if isinstance(value, frozenset) else rebuilt(value, renamed)

    def _ids(self, types: Hints | frozenset[Any]) -> dict[Any, Any]:
        """The new ids for some types, by class and id, because True is not the id 1."""
        found = self._to.get(types)
        if found is None:
            pairs = [pair for hint, to in self.renaming.items() if hint in types for pair in to.items()]
            found = self._to[types] = {(a.__class__, a): b for a, b in pairs if a != b}
        return found

    # ---------------------------------------------------------------- instances
    def instance(self, instance: Instance) -> Instance:
        """The same action with renamed arguments."""
        found = self._renamed.get(instance)
        if found is None:
            found = self._renamed[instance] = self._instance(instance)
        return found

    def _instance(self, instance: Instance) -> Instance:
        if instance.action is None:
            return instance
        arguments = self._arguments(instance.arguments, hints_of(instance.action))
        if arguments == instance.arguments:
            return instance
        if not self._instances:
            self._instances = {(each.action, each.arguments): each for each in self.compiled.instances}
        found = self._instances.get((instance.action, arguments))
        if found is None:
            raise SpecError(f"{instance}: the renamed ids are not among those that {instance.action} takes")
        return found

    def property_instance(self, instance: PropertyInstance) -> PropertyInstance:
        """The same property about the renamed objects. Raises SpecError if it has no such instance."""
        arguments = self._arguments(instance.arguments, hints_of(instance.prop))
        if arguments == instance.arguments:
            return instance
        if instance.prop not in self._property_instances:
            known = self.compiled.property_instances(instance.prop)
            self._property_instances[instance.prop] = {other.arguments: other for other in known}
        renamed = self._property_instances[instance.prop].get(arguments)
        if renamed is None:
            name = instance.prop.name
            raise SpecError(
                f"{name} is about {instance.object_name}, but not about all objects that are interchangeable with it"
            )
        return renamed

    def _arguments(self, arguments: tuple[Any, ...], hints: tuple[Any, ...]) -> tuple[Any, ...]:
        return tuple(self.value(argument, hint) for argument, hint in zip(arguments, hints, strict=True))

    # ---------------------------------------------------------------- pools
    @contextmanager
    def handing_out(self) -> Iterator[None]:
        """In this context, pools allocate ids in the renamed order: any of several equal ids may be taken."""
        recorder = self.compiled.evaluator.recorder
        recorder.pool_order = lambda hint, ids: tuple(self.value(identity, hint) for identity in ids)
        try:
            yield
        finally:
            recorder.pool_order = None
