"""Enumerates the renamings that can make a difference to an evaluation, with one call for all that cannot.

Six workers have 720 renamings. But a function that stops at the first busy worker has at most seven paths, and one that
compares their loads with [1, 2, 0, 0, 1, 2] has 90, if these are the loads.
"""

from collections import Counter
from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import suppress
from itertools import pairwise
from math import factorial, perm, prod
from typing import Any

from attrs import field

from clusterproof.checker.search.engines.learned.orbits.classes import IdClass
from clusterproof.checker.search.engines.learned.orbits.merging import (
    ClassId,
    equivalent_slots,
    ids_in_paths,
    ids_in_slot,
)
from clusterproof.checker.search.symmetry.renaming import Renamer, Renaming, id_types_of_values
from clusterproof.data_classes import define
from clusterproof.runtime.compiled import Compiled

Probe = Callable[[Renamer], Collection[int] | None]
"""Evaluates something on a renamed state. Returns the slots that it read there, or None if it finds a difference."""

MAX_RENAMINGS = 120
"""The limit on renamings for one evaluation. Five ids in different states have this many."""

_MAX_CACHED = 2_000
"""The size of the cache of renamers."""

_Names = Mapping[ClassId, Any]
"""A partial renaming: the new names of some ids."""

_Kinds = Mapping[ClassId, ClassId]
"""For each id the first one that is equal to it."""


class TooManyRenamingsError(Exception):
    """More renamings than the limit can make a difference to a function."""


@define(eq=False)
class RelevantRenamings:
    """The renamings of the interchangeable ids of a compiled system."""

    compiled: Compiled
    classes: tuple[IdClass, ...]
    limit: int = MAX_RENAMINGS
    _in_paths: list[tuple[ClassId, ...]] = field(init=False)
    _equals: dict[int, list[int]] = field(init=False)
    _renamers: dict[object, Renamer] = field(init=False, factory=dict)
    _in_values: dict[tuple[int, str], tuple[ClassId, ...]] = field(init=False, factory=dict)
    """The ids in each value of a slot, because every renaming asks for them again."""
    _holding_ids: set[int] = field(init=False)
    """The slots whose values may have ids, before and after a step."""
    _known_branches: dict[object, tuple[_Names, list[_Names]]] = field(init=False, factory=dict)
    """The results of `_branches` for reads of no such slot, which are the same in all rows."""

    def __attrs_post_init__(self) -> None:
        schema = self.compiled.schema
        hints = {each.hint for each in self.classes}
        slots = [slot for slot in schema.ids_in if not hints.isdisjoint(id_types_of_values(self.compiled, slot))]
        self._holding_ids = {*slots, *(slot + len(schema.slots) for slot in slots)}
        self._in_paths = ids_in_paths(self.compiled, self.classes)
        self._equals = equivalent_slots(self.compiled, self.classes)

    def failing(
        self,
        row: str,
        reads: Collection[int],
        probe: Probe,
        decisive: dict[int, None],
        given: Collection[ClassId] = (),
        *,
        reads_more: bool = True,
        writes: Collection[tuple[int, str]] = (),
    ) -> Renamer | None:
        """Probe a state under every renaming that changes the values read. Return one that fails, or None.

        row: one row, or two for a step.
        reads: the slots that are read without renaming.
        decisive: receives the further slots that decide which renamings are tried.
        given: the ids in the arguments.
        reads_more: whether further slots may be read to find out which ids are equal.
        writes: the writes of an action.
        Raises TooManyRenamingsError.
        """
        written = {named for slot, code in writes for named in self.ids_at(slot, code)}
        if self.are_few(row, reads, given):
            with suppress(TooManyRenamingsError):
                return self._failing(row, reads, probe, given, written, None)[0]
        fields = self._with_equals(reads)
        reads_all = fields.issubset(reads)
        if not (reads_all or reads_more):
            raise TooManyRenamingsError
        while True:
            decisive.update(dict.fromkeys(sorted(fields.difference(reads))))
            kinds = self._kinds(row, fields, given)
            if reads_all and self._orders(kinds) > self.limit:
                raise TooManyRenamingsError
            failing, found = self._failing(row, reads, probe, given, written, kinds)
            if failing is not None:
                return failing
            if found <= fields:
                break
            fields |= found
        equal = [[one for one, kind in kinds.items() if kind == first] for first in dict.fromkeys(kinds.values())]
        exchanges = (self.exchange(*pair) for ids in equal for pair in pairwise(ids))
        return next((exchange for exchange in exchanges if probe(exchange) is None), None)

    def _failing(
        self,
        row: str,
        reads: Collection[int],
        probe: Probe,
        given: Collection[ClassId],
        written: Collection[ClassId],
        kinds: _Kinds | None,
    ) -> tuple[Renamer | None, set[int]]:
        """Like `failing`, where ids of one kind are equal. Also return the slots read, with their equivalents.

        The ids inspected so far determine the function's next read. So this is a depth-first search: each inspected id
        gets every other name, while the ids before it keep theirs.
        """
        found, tried = set[int](), 0
        left: list[_Names] = [{}]
        while left:
            names = left.pop()
            tried += 1
            if tried > self.limit:
                raise TooManyRenamingsError
            renamer = self._renamer(names)
            there = probe(renamer) if names else reads
            if there is None:
                return renamer, found
            if kinds is not None:
                found |= self._with_equals(there)
            key = renamer, tuple(there), tuple(given)
            branches = self._known_branches.get(key) if kinds is None else None
            if branches is None:
                branches = self._branches(names, self._inspected(row, renamer, there, given), kinds)
                if kinds is None and self._holding_ids.isdisjoint(there) and len(self._known_branches) < _MAX_CACHED:
                    self._known_branches[key] = branches
            names, others = branches
            left += others
            for other in self._renamings_of_rest(renamer, names, written):
                if probe(other) is None:
                    return other, found
        return None, found

    def _branches(
        self, names: _Names, inspected: Iterator[tuple[ClassId, Any, bool]], kinds: _Kinds | None
    ) -> tuple[_Names, list[_Names]]:
        """A partial renaming with all inspected ids, and those that first differ from it in one of them."""
        others: list[_Names] = []
        for named, name, by_position in inspected:
            if named not in names:
                others += (
                    self._by_position(names, named, name, kinds) if by_position else self._by_name(names, named, name)
                )
                names = {**names, named: name}
        return names, others

    def _renamings_of_rest(self, renamer: Renamer, names: _Names, written: Collection[ClassId]) -> Iterator[Renamer]:
        """If an action writes an uninspected id, yield renamings that differ only in the uninspected ids.

        The action does the same under all of them. One exchange and one rotation generate all these renamings, so it is
        enough to try those two.
        """
        for number in {number for number, identity in written if (number, identity) not in names}:
            each = self.classes[number]
            kept = {(n, i): _new(renamer, of, i) for n, of in enumerate(self.classes) for i in of.ids}
            rest = [(number, identity) for identity in each.ids if (number, identity) not in names]
            new = [kept[named] for named in rest]
            for order in ([*new[1::-1], *new[2:]], [*new[1:], new[0]]) if len(rest) > 1 else ():
                yield self._renamer(kept | dict(zip(rest, order, strict=True)))

    def ids_at(self, slot: int, character: str) -> Iterator[ClassId]:
        """The ids in the path of a slot, and in this value."""
        yield from self._in_paths[slot]
        yield from self._ids_in_value(slot, character)

    def _ids_in_value(self, slot: int, character: str) -> tuple[ClassId, ...]:
        """The ids in a value of a slot, in order, each once."""
        known = self._in_values.get((slot, character))
        if known is None:
            known = tuple(dict.fromkeys(ids_in_slot(self.compiled, slot, ord(character), self.classes)))
            self._in_values[slot, character] = known
        return known

    def are_few(self, row: str, reads: Collection[int], given: Collection[ClassId]) -> bool:
        """Whether the ids that are inspected without renaming have no more renamings than the limit."""
        inspected = {named for named, _, _ in self._inspected(row, self._renamer({}), reads, given)}
        counts = Counter(number for number, _ in inspected)
        return prod(perm(len(self.classes[number].ids), count) for number, count in counts.items()) <= self.limit

    def _orders(self, kinds: _Kinds) -> int:
        """The number of arrangements of the ids, if those of one kind are equal."""
        equal = prod(factorial(count) for count in Counter(kinds.values()).values())
        return prod(factorial(len(each.ids)) for each in self.classes) // equal

    def _inspected(
        self, row: str, renamer: Renamer, reads: Collection[int], given: Collection[ClassId]
    ) -> Iterator[tuple[ClassId, Any, bool]]:
        """Yield each id that is inspected under a renaming, its new name, and whether it occurs in a slot's path."""
        schema, classes = self.compiled.schema, self.classes
        for number, identity in given:
            yield (number, identity), _new(renamer, classes[number], identity), False
        slots = len(schema.slots)
        for position in reads:
            slot = position % slots
            for number, name in self._in_paths[slot]:
                yield (number, _old(renamer, classes[number], name)), name, True
            before = renamer.back[slot]
            for number, identity in self._ids_in_value(before, row[position - slot + before]):
                yield (number, identity), _new(renamer, classes[number], identity), False

    def _by_name(self, names: _Names, named: ClassId, name: Any) -> Iterator[_Names]:
        """Extend a partial renaming with each other free name for an id."""
        taken = {new for (number, _), new in names.items() if number == named[0]}
        for other in self.classes[named[0]].ids:
            if other != name and other not in taken:
                yield {**names, named: other}

    def _by_position(self, names: _Names, named: ClassId, name: Any, kinds: _Kinds | None) -> Iterator[_Names]:
        """Extend a partial renaming by giving a name to another id, one of each kind."""
        tried = {named if kinds is None else kinds[named]}
        for identity in self.classes[named[0]].ids:
            other = named[0], identity
            kind = other if kinds is None else kinds[other]
            if other not in names and kind not in tried:
                tried.add(kind)
                yield {**names, other: name}

    def _kinds(self, row: str, slots: Collection[int], given: Collection[ClassId]) -> _Kinds:
        """For each id the first one that is equal to it in some slots, which must include their equivalents."""
        kinds: dict[ClassId, ClassId] = {}
        for number, each in enumerate(self.classes):
            firsts: list[ClassId] = []
            for one in ((number, identity) for identity in each.ids):
                free = () if one in given else (first for first in firsts if first not in given)
                first = next((first for first in free if self.are_equal(row, slots, first, one)), one)
                firsts += [one] if first == one else []
                kinds[one] = first
        return kinds

    def are_equal(self, row: str, slots: Collection[int], one: ClassId, other: ClassId) -> bool:
        """Whether exchanging two ids changes nothing in some slots."""
        exchange, length = self.exchange(one, other), len(self.compiled.schema.slots)
        for position in slots:
            slot = position % length
            if row[position - slot + exchange.moved[slot]] != exchange.character(slot, row[position]):
                return False
        return True

    def _with_equals(self, positions: Collection[int]) -> set[int]:
        """Some slots, and the same fields of all interchangeable ids."""
        length = len(self.compiled.schema.slots)
        return {p - p % length + slot for p in positions for slot in self._equals.get(p % length, (p % length,))}

    def exchange(self, one: ClassId, other: ClassId) -> Renamer:
        """The renaming that exchanges two ids."""
        return self._renamer({one: other[1], other: one[1]})

    def _renamer(self, names: _Names) -> Renamer:
        """Complete a partial renaming. The other ids keep their names if they can, and else get the unused ones."""
        key = frozenset(names.items())
        known = self._renamers.get(key)
        if known is None:
            if len(self._renamers) >= _MAX_CACHED:
                self._renamers.clear()
            known = self._renamers[key] = Renamer(self.compiled, self._renaming(names))
        return known

    def _renaming(self, names: _Names) -> Renaming:
        renaming: dict[Any, dict[Any, Any]] = {}
        for number, each in enumerate(self.classes):
            to = {identity: new for (of, identity), new in names.items() if of == number}
            to |= {identity: identity for identity in set(each.ids).difference(to, to.values())}
            free, left = (set(each.ids).difference(some) for some in (to, to.values()))
            to |= zip(sorted(free, key=each.ids.index), sorted(left, key=each.ids.index), strict=True)
            renaming.setdefault(each.hint, {}).update(to)
        return renaming


def _new(renamer: Renamer, each: IdClass, identity: Any) -> Any:
    return renamer.renaming[each.hint][identity]


def _old(renamer: Renamer, each: IdClass, name: Any) -> Any:
    return next(identity for identity in each.ids if renamer.renaming[each.hint][identity] == name)
