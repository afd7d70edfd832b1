"""Renumbers the serial numbers of rows, so that only their order remains: see docs/adr/language.md."""

from collections.abc import Callable, Mapping
from operator import itemgetter

from attrs import field

from clusterproof.data_classes import define
from clusterproof.runtime.schema import Schema

MAX_REMEMBERED = 4096
"""The size of the cache, in combinations of serial numbers."""


@define(eq=False)
class Renumbering:
    """Replaces the serial numbers of a row by their ranks: odd for held numbers, even for those between them."""

    schema: Schema
    slots: Mapping[int, bool]
    """The slots with serial numbers, each with whether it is a HeldSerial."""
    _numbers_in: Callable[[str], object] = field(init=False)
    _known: dict[object, tuple[tuple[int, str], ...]] = field(init=False, factory=dict)

    def __attrs_post_init__(self) -> None:
        self._numbers_in = itemgetter(*self.slots) if self.slots else len

    def writes(self, row: str) -> tuple[tuple[int, str], ...]:
        """The writes that renumber a row."""
        numbers = self._numbers_in(row)
        known = self._known.get(numbers)
        if known is None:
            if len(self._known) >= MAX_REMEMBERED:
                self._known.clear()
            known = self._known[numbers] = self._writes(row)
        return known

    def _writes(self, row: str) -> tuple[tuple[int, str], ...]:
        decode = self.schema.decode
        old = {slot: value for slot in self.slots if (value := decode[slot][ord(row[slot])]) is not None}
        held = {value for slot, value in old.items() if self.slots[slot]}
        ranks = {value: 2 * sum(each < value for each in held) + (value in held) for value in set(old.values())}
        new = ((slot, self.schema.encode(slot, ranks[value])) for slot, value in old.items())
        return tuple((slot, character) for slot, character in new if row[slot] != character)
