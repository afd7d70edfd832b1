"""Runs a user's function again with other numbers, where a row holds one number in the place of many."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import cached_property
from typing import Any

from clusterproof.data_classes import define
from clusterproof.errors import SpecError
from clusterproof.runtime.schema import Schema, patch
from clusterproof.runtime.source_lines import at
from clusterproof.runtime.user_code import line_naming

CEILINGS: dict[tuple[type, str], int] = {}
"""The fields at which a model stops counting. There, the true number may be any larger one."""

_BEYOND = (1, 2, 3, 4, 10**6)
"""The amounts that are added to a ceiling: a few for `==` and `%`, and one that passes every threshold."""


@define(eq=False, slots=False)
class OtherNumbers:
    """The tests for one schema. Each gets a function that evaluates, and returns what must stay the same."""

    schema: Schema

    @cached_property
    def ceilings(self) -> dict[int, int]:
        """The last number of each slot at which a model stops counting."""
        shapes = () if self.schema.is_own else [*self.schema.root.walk()]
        return {e.children[name].slot: last for (cls, name), last in CEILINGS.items() for e in shapes if e.cls is cls}

    def refuse_uncounted(
        self, function: Callable[..., Any], who: str, reads: Iterable[int], rows: str, effect: Callable[[str], object]
    ) -> None:
        """Raise SpecError if a number beyond a ceiling has another effect. rows: one, or both of a step."""
        schema, ceilings, width = self.schema, self.ceilings, len(self.schema.slots)
        counts = {place: place % width for place in reads if place % width in ceilings}
        full = {
            place: slot
            for place, slot in counts.items()
            if schema.value_at(rows[place - slot :], slot) == ceilings[slot]
        }
        if not full:
            return
        expected = effect(rows)
        for more in _BEYOND:
            larger = tuple((place, schema.encode(slot, ceilings[slot] + more)) for place, slot in full.items())
            if effect(patch(rows, larger)) != expected:
                slot = min(full.values())
                path, last = schema.slots[slot].path, ceilings[slot]
                message = f"{who} would differ if {path} passed {last}, where the model stops counting.\n"
                line = line_naming(function, path.rpartition(".")[2])
                raise SpecError(f"{message}  compare it with at most {last - 1}{at(line)}")

    def refuse_digits(self, who: str, expected: object, effect: Callable[[], object]) -> None:
        """Raise SpecError if other serial numbers in the same order have another effect."""
        with self.schema.other_serials():
            found = effect()
        if found != expected:
            message = f"{who} uses the digits of a serial number, but only its order is known.\n"
            raise SpecError(message + "  store the number itself in a HeldSerial, and compare the numbers")
