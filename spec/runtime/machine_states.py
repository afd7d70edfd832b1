"""The states of `stepping.Machine`, for runs of any length.

The characters of a row are indexes into tables of values, which only grow. A run whose values never repeat would fill
the memory. So the tables are replaced from time to time, and each state holds its values itself.
"""

from operator import getitem
from typing import Any

from clusterproof.errors import SpecError
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.radix_trees import SharedCache
from clusterproof.runtime.records import identity_of
from clusterproof.system import System

MAX_OPERATIONS = 10_000
"""The tables are replaced after this many operations."""


class ValueTables:
    """The compiled system, with the values and evaluations seen so far. `generation` counts its replacements."""

    def __init__(self, system: System[Any]) -> None:
        self.compiled = Compiled(system, shared_cache=SharedCache())
        self.generation = self._operations = 0

    def begin(self, state: State[Any]) -> str:
        """Begin an operation, and return the row of its state. Earlier rows may have lost their meaning."""
        given: object = state
        if not isinstance(given, State) or state.tables is not self:
            raise SpecError(f"{state!r} is no state of this machine.\n  begin with machine.initial[0]")
        self._operations += 1
        if self._operations > MAX_OPERATIONS:
            old, self.compiled = self.compiled, Compiled(self.compiled.system, shared_cache=SharedCache())
            self.compiled.evaluator.purity = old.evaluator.purity
            self.compiled.schema.stride = old.schema.stride
            self.generation, self._operations = self.generation + 1, 0
        return state.row


class State[S]:
    """A state of a `Machine`, including the rest of its budgets and deadlines. `value` has the fields.

    States of the same machine can be compared and hashed.
    """

    __slots__ = ("_generation", "_hash", "_row", "_values", "tables")

    def __init__(self, tables: ValueTables, row: str) -> None:
        self.tables, self._row, self._generation = tables, row, tables.generation
        self._values = tuple(map(getitem, tables.compiled.schema.decode, map(ord, row)))
        self._hash: int | None = None

    @property
    def value(self) -> S:
        """The state as an object of the specification's state class."""
        value: S = self.tables.compiled.schema.state(self.row)
        return value

    @property
    def row(self) -> str:
        """The internal encoding of the state. It is valid only until the machine's next operation."""
        if self._generation != self.tables.generation:
            self._row = "".join(map(self.tables.compiled.schema.encode, range(len(self._values)), self._values))
            self._generation = self.tables.generation
        return self._row

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, State) or other.tables is not self.tables:
            return False
        if other._generation == self._generation:
            return other._row == self._row
        return bool(identity_of(other._values) == identity_of(self._values))

    def __hash__(self) -> int:
        if self._hash is None:
            self._hash = hash(self._values)
        return self._hash

    def __repr__(self) -> str:
        return repr(self.value)
