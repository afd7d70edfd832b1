"""Runs a user's function again with other numbers, where a row holds one number in the place of many."""

from collections.abc import Callable, Container, Sequence
from functools import cached_property
from typing import Any, Protocol

from clusterproof.data_classes import define
from clusterproof.errors import SpecError
from clusterproof.runtime.schema import Schema, patch
from clusterproof.runtime.source_lines import at
from clusterproof.runtime.user_code import line_naming

CEILINGS: dict[tuple[type, str], int] = {}
"""The fields at which a model stops counting. There, the true number may be any larger one."""

_BEYOND = (1, 2, 3, 4, 10**6)
"""The amounts that are added to a ceiling: a few for `==` and `%`, and one that passes every threshold."""


class Result(Protocol):
    """The evaluation of an action or of a property."""

    @property
    def reads(self) -> tuple[int, ...]:
        """The slots that it has read. Those after a step are numbered after those before it."""

    def effect(self, without: Container[int] = (), /) -> object:
        """What other numbers must not change."""


type Evaluate = Callable[..., Result]


@define(eq=False, slots=False)
class OtherNumbers:
    """The tests for one schema. Each raises SpecError. evaluate: takes the rows, which are one or two."""

    schema: Schema

    @cached_property
    def _ceilings(self) -> dict[int, int]:
        """The last number of each slot at which a model stops counting."""
        shapes = [*self.schema.root.walk()]
        return {e.children[name].slot: last for (cls, name), last in CEILINGS.items() for e in shapes if e.cls is cls}

    def refuse_uncounted(self, function: Any, who: str, found: Result, evaluate: Evaluate, rows: Sequence[str]) -> None:
        """Try numbers beyond each ceiling that a function has read."""
        schema, ceilings = self.schema, self._ceilings
        places = (divmod(each, len(schema.slots)) for each in found.reads)
        full = [
            (n, slot) for n, slot in places if slot in ceilings and schema.value_at(rows[n], slot) == ceilings[slot]
        ]
        for more in _BEYOND if full else ():
            larger = [*rows]
            for n, slot in full:
                larger[n] = patch(larger[n], ((slot, schema.encode(slot, ceilings[slot] + more)),))
            if evaluate(*larger).effect(ceilings) != found.effect(ceilings):
                path, last = schema.slots[full[0][1]].path, ceilings[full[0][1]]
                message = f"{who} would differ if {path} passed {last}, where the model stops counting.\n"
                line = line_naming(function, path.rpartition(".")[2])
                raise SpecError(f"{message}  compare it with at most {last - 1}{at(line)}")

    def refuse_digits(self, who: str, found: Result, evaluate: Evaluate, rows: Sequence[str]) -> None:
        """Try other serial numbers in the same order."""
        with self.schema.other_serials():
            other = evaluate(*rows)
        if other.effect() != found.effect():
            message = f"{who} uses the digits of a serial number, but only its order is known.\n"
            raise SpecError(message + "  store the number itself in a HeldSerial, and compare the numbers")
