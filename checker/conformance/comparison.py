"""Compares a value from the code under test with a value of the specification."""

import enum
import typing
from collections import deque
from collections.abc import Iterator, Mapping, Sequence
from collections.abc import Set as AbstractSet
from numbers import Number
from types import GenericAlias
from typing import Any, Literal

import attrs

from clusterproof.checker.conformance.driver import DriverError
from clusterproof.checker.logs.values import can_be_paired, is_same, key_names, names_another_class, records_in
from clusterproof.checker.request.errors import unknown
from clusterproof.containers import Map, Table
from clusterproof.data_classes import define, frozen
from clusterproof.runtime.instances import text_of
from clusterproof.runtime.records import hints_of_fields, is_named_tuple
from clusterproof.runtime.serial_numbers import SerialNumber
from clusterproof.state_class import is_state_class
from clusterproof.values import HeldSerial, Serial, is_fresh

FreshIds = Mapping[Any, Literal["equality", "order"]]


@frozen(cache_hash=True)
class IdPair:
    """An id that the code generated, and the specification's id for the same object."""

    kind: Any
    """The id type."""
    specified: Any
    """None once the specification has reused its id for a newer object."""
    real: Any


@define(eq=False)
class Comparison:
    """One comparison of two values."""

    fresh_ids: FreshIds
    pairs: frozenset[IdPair]
    """The ids that are known to correspond. The comparison adds new ones."""
    partial: bool = False
    """Whether a dict may leave out fields of a record."""

    def differences(self, specified: Any, real: Any, hint: Any, path: str) -> Iterator[str]:
        """A sentence for each part that differs. Raises DriverError for a value that cannot be compared."""
        if hint in (Serial, HeldSerial) or isinstance(specified, SerialNumber) or is_fresh(specified):
            message = f"{path} is a serial number, of which a specification knows only the order.\n"
            raise DriverError(message + '  count in a NewType of int, and write fresh_ids={ThatType: "order"}')
        is_equal, is_of_class = True, self._is_of_class(specified, real, hint, path)
        hint = without_none(hint)
        if not is_of_class:
            is_equal = False
        elif specified is not None and real is not None and hint in self.fresh_ids:
            yield from (f"{path} is {real!r}, {why}" for why in self._pair(hint, specified, real))
        elif (members := self._members(specified, real, hint)) is not None:
            is_equal = self._have_same_members(*members, path)
        elif (parts := self._parts(specified, real, hint, path)) is not None:
            for part in parts:
                yield from self.differences(*part)
        else:
            is_equal = is_same(specified, real)
        if not is_equal:
            yield f"{path} is {real!r}, the specification says {specified!r}"

    def _is_of_class(self, specified: Any, real: Any, hint: Any, path: str) -> bool:
        """Whether a value stands for the same alternative of a union: by the name of its class, else by its fields."""
        cls: Any = type(specified)
        records = records_in(hint)
        if cls not in records:  # the type may also be a base class, or a union of NamedTuples
            return hint is cls or not names_another_class(type(real).__name__, cls)
        name = real.name if isinstance(real, enum.Enum) else real if isinstance(real, str) else type(real).__name__
        if named := [each for each in records if each.__name__.lower() == name.lower()]:
            return cls in named
        if real is None or isinstance(real, (str, Number, enum.Enum)):
            return False

        def has(field: str) -> bool:
            return field in real if isinstance(real, Mapping) else hasattr(real, field)

        fitting = [each for each in records if all(map(has, hints_of_fields(each)))]
        most = max((len(hints_of_fields(each)) for each in fitting), default=0)
        best = [each for each in fitting if len(hints_of_fields(each)) == most]
        if cls in best and len(best) > 1:
            message = f"{path} is {real!r}, which could be a {' or a '.join(each.__name__ for each in best)}.\n"
            raise DriverError(message + "  return an object whose class has one of these names")
        return cls in best or (
            self.partial and isinstance(real, Mapping) and real.keys() <= hints_of_fields(cls).keys()
        )

    def _members(self, specified: Any, real: Any, hint: Any) -> tuple[list[Any], list[Any], Any] | None:
        """The members of both values and their type, if the members must be matched; else None."""
        inner = typing.get_args(hint) or (Any,)
        if isinstance(specified, AbstractSet) and isinstance(real, (AbstractSet, list, tuple, deque)):
            return sorted(specified, key=repr), list(real), inner[0]
        if isinstance(specified, Map) and isinstance(real, Mapping) and inner[0] in self.fresh_ids:
            ours, theirs = ([entry for entry in each.items() if entry[1] is not None] for each in (specified, real))
            return ours, theirs, GenericAlias(tuple, inner)
        return None

    def _have_same_members(self, members: Sequence[Any], items: Sequence[Any], hint: Any, path: str) -> bool:
        """Whether the members and items match one to one. New ids are recorded only for unambiguous matches."""

        def fit(member: Any, item: Any) -> bool:
            return not any(attrs.evolve(self).differences(member, item, hint, path))

        for member in members if self.fresh_ids else ():
            if len(fitting := [item for item in items if fit(member, item)]) == 1:
                list(self.differences(member, fitting[0], hint, path))
        return can_be_paired(members, items, fit)

    def _parts(self, specified: Any, real: Any, hint: Any, path: str) -> list[tuple[Any, Any, Any, str]] | None:
        """The parts to compare one by one; None if the values have no parts, or different ones."""
        cls: Any = type(specified)
        inner = typing.get_args(hint)
        if is_state_class(cls) or (is_named_tuple(cls) and not isinstance(real, (tuple, list))):
            hints = hints_of_fields(cls)
            fields = real if isinstance(real, Mapping) else {n: getattr(real, n) for n in hints if hasattr(real, n)}
            self._refuse_unknown("field", fields, hints, path)
            if fields.keys() == hints.keys() or (self.partial and isinstance(real, Mapping)):
                return [(getattr(specified, n), fields[n], hints[n], f"{path}.{n}".lstrip(".")) for n in fields]
        elif isinstance(specified, Map) and isinstance(real, Mapping):
            ids = specified.ids if isinstance(specified, Table) else specified
            keys = {name: key for key in ids for name in key_names(key)}
            entries = {keys.get(key_names(key)[0], key): value for key, value in real.items()}
            self._refuse_unknown("id", entries, ids, path)
            if len(entries) == len(real) and entries.keys() <= {*ids}:  # a missing key is None, or lost data would pass
                kind = inner[-1] if inner else Any
                return [(specified.get(key), entries.get(key), kind, f"{path}[{text_of(key)}]") for key in ids]
        elif isinstance(specified, tuple) and isinstance(real, (tuple, list, deque)) and len(real) == len(specified):
            of = (
                [*hints_of_fields(cls).values()]
                if is_named_tuple(cls)
                else inner[:1] * len(real)
                if ... in inner
                else inner
            )
            of = of if len(of) == len(real) else [Any] * len(real)
            return [(specified[n], real[n], of[n], f"{path}[{n}]") for n in range(len(real))]
        return None

    def _refuse_unknown(self, kind: str, given: Mapping[Any, Any], known: typing.Collection[Any], path: str) -> None:
        for name in given if self.partial else ():
            if name not in known:
                raise DriverError(str(unknown(kind, str(name), map(str, known), f"observe(): {path}".rstrip(": "))))

    def _pair(self, kind: Any, specified: Any, real: Any) -> Iterator[str]:
        """Record that two ids correspond, or yield the reason why they cannot."""
        for pair in sorted((each for each in self.pairs if each.kind is kind), key=repr):
            if pair.specified == specified and pair.real != real:
                yield f"but this {kind.__name__} was {pair.real!r} before"
            elif pair.specified != specified and pair.real == real:
                yield f"which was another {kind.__name__} before"
            elif self.fresh_ids[kind] == "order" and _is_out_of_order(pair, specified, real):
                yield f"but must be {'above' if real < pair.real else 'below'} {pair.real!r}"
            else:
                continue
            return
        self.pairs |= {IdPair(kind, specified, real)}


def real_id(pairs: frozenset[IdPair], kind: Any, specified: Any) -> Any:
    """The code's id for an id of the specification; None if the code has not returned it yet."""
    return next((pair.real for pair in pairs if pair.kind is kind and pair.specified == specified), None)


def without_id(pairs: frozenset[IdPair], kind: Any, specified: Any) -> frozenset[IdPair]:
    """The pairs once the specification uses an id for a new object. The code may not use its old id again."""
    return frozenset(
        attrs.evolve(p, specified=None) if p.kind is kind and p.specified == specified else p for p in pairs
    )


def _is_out_of_order(pair: IdPair, specified: Any, real: Any) -> bool:
    return pair.specified is not None and bool((pair.specified < specified) != (pair.real < real))


def without_none(hint: Any) -> Any:
    """X for `X | None`."""
    inner = [each for each in typing.get_args(hint) if each is not type(None)]
    is_union = typing.get_origin(hint) in (typing.Union, type(int | str))
    return inner[0] if is_union and len(inner) == 1 else hint
