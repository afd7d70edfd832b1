"""Hashes a value under every renaming at once, without building a renamed value.

A tuple or a record combines the hashes of its parts by position, and a set adds them. The parts are cached, so a new
set of messages costs one sum.
"""

from collections.abc import Sequence
from typing import Any

import numpy as np
from attrs import field
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.orbits.classes import IdClass
from clusterproof.checker.search.engines.learned.trees.columns import scrambled
from clusterproof.checker.search.symmetry.id_types import Hints, typed_parts
from clusterproof.checker.search.symmetry.renaming import Renaming
from clusterproof.data_classes import define
from clusterproof.runtime.ordered_sets import OrderedSet
from clusterproof.runtime.plain_values import plain_identity, token_of
from clusterproof.runtime.records import identity_of

Hashes = NDArray[np.uint64]
"""One hash for each renaming."""

_POSITIONS = np.uint64(1 << 63)
"""The number of the first position. If positions had the numbers of scalars, (1, 2, 0) would be hashed as (2, 0, 1)."""


@define(eq=False)
class ValueHashes:
    """The hashes of values. Equal values have equal ones, in whichever slot they are."""

    renamings: Sequence[Renaming]
    alike: Sequence[IdClass]
    """The classes of which every id is hashed as the first."""
    seed: int
    _numbers: dict[object, int] = field(init=False, factory=dict)
    """Numbers the scalars and the kinds of values, in the order of their first occurrence."""
    _parts: dict[int, tuple[Hints, dict[object, Hashes]]] = field(init=False, factory=dict)
    """The hashes of parts, by the `id` of their types, which the entry keeps alive: hashing a type is slow."""
    _members: dict[int, tuple[Hints, dict[object, Hashes]]] = field(init=False, factory=dict)
    """The same for the members of sets, by the types of the sets."""
    _factors: Hashes = field(init=False, factory=lambda: np.zeros(0, np.uint64))

    def without_ids(self, value: Any) -> int:
        """The hash of a value that no renaming changes. It is not scrambled yet, and neither is that of `of`."""
        return self._number(plain_identity(value) or identity_of(value))

    def of(self, value: Any, hints: Hints) -> Hashes:
        """The hashes of a value that has one of these types."""
        if type(value) is OrderedSet and (known := self._of_known_members(value, hints)) is not None:
            return known
        parts = typed_parts(value, hints)
        if parts is None:
            return np.array([self.without_ids(each) for each in self._names(value, hints)], np.uint64)
        inner = np.array([self._of_part(*part) for part in parts], np.uint64).reshape(len(parts), len(self.renamings))
        if isinstance(value, frozenset):
            self._members.setdefault(id(hints), (hints, {}))[1].update(
                (token_of(part), self._of_part(part, types)) for part, types in parts
            )
            total: Hashes = inner.sum(axis=0, dtype=np.uint64)
            return total + np.uint64(self._number(frozenset))
        if len(self._factors) < len(parts):
            self._factors = scrambled(np.arange(2 * len(parts), dtype=np.uint64) + _POSITIONS) | np.uint64(1)
        return self._factors[: len(parts)] @ inner + np.uint64(self._number((type(value), None, len(parts))))

    def _of_known_members(self, value: OrderedSet[Any], hints: Hints) -> Hashes | None:
        """The hashes of a set without sorting it; None unless all its members have occurred in sets of this type."""
        identity, known = plain_identity(value), self._members.get(id(hints))
        if not (identity and known and value):
            return None
        try:
            inner: Hashes = np.add.reduce([*map(known[1].__getitem__, identity[1:])])
        except KeyError:
            return None
        return inner + np.uint64(self._number(frozenset))

    def _of_part(self, value: Any, hints: Hints) -> Hashes:
        known = (self._parts.get(id(hints)) or self._parts.setdefault(id(hints), (hints, {})))[1]
        key = token_of(value) or identity_of(value)
        if key not in known:
            known[key] = scrambled(self.of(value, hints))
        return known[key]

    def _names(self, value: Any, hints: Hints) -> list[Any]:
        """A scalar under each renaming. Its class counts, because True is not the id 1."""
        for each in self.alike:
            if each.hint in hints and any(value.__class__ is one.__class__ and value == one for one in each.ids):
                return [each.ids[0]] * len(self.renamings)
        tables = ([to for hint, to in renaming.items() if hint in hints] for renaming in self.renamings)
        pairs = ({(old.__class__, old): new for to in own for old, new in to.items() if old != new} for own in tables)
        return [renamed.get((value.__class__, value), value) if renamed else value for renamed in pairs]

    def _number(self, key: object) -> int:
        return self._numbers.setdefault(key, (self.seed << 48) + len(self._numbers))
