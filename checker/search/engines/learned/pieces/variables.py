"""Numbers the values of local variables, so that a register can carry them from one statement to the next."""

from collections.abc import Callable, Sequence
from operator import attrgetter
from typing import Any

from attrs import field

from clusterproof.data_classes import define
from clusterproof.runtime.cutting import UNBOUND
from clusterproof.runtime.ordered_sets import OrderedSet
from clusterproof.runtime.plain_values import plain_identity, token_of
from clusterproof.runtime.set_algebra import Combined
from clusterproof.state_class import View, node_of

COPIED: dict[Any, Callable[[Any], Any]] = {
    list: tuple,
    set: OrderedSet,
    frozenset: OrderedSet,
    Combined: OrderedSet,
    dict: lambda value: tuple(value.items()),
}
"""The containers of which each statement gets a copy, and how each is stored. Two variables must not share one."""

_EXACT = frozenset({int, str})
"""Values of these types are equal only if nothing tells them apart, unlike 1 and True, or 0.0 and -0.0."""

_view_of = attrgetter("view")


class UnstorableError(Exception):
    """A variable holds something that a number cannot stand for, such as a closure or an iterator."""


def is_unordered(value: Any) -> bool:
    """Whether this is a set whose copy may have another order, now or once it has more members."""
    return type(value) is set or (type(value) is frozenset and len(value) > 1)


@define(eq=False)
class Variables:
    """The values of variables. The number 0 means that a variable has none."""

    stored: list[Any] = field(init=False, factory=list)
    makers: list[Callable[[Any], Any] | None] = field(init=False, factory=list)
    """For each number: the function that makes the value from what is stored; None if that is the value."""
    _numbers: dict[object, int] = field(init=False, factory=dict)

    def __len__(self) -> int:
        return len(self.stored)

    def clear(self) -> None:
        """Forget all values."""
        self.stored[:], self.makers[:] = [UNBOUND], [None]
        self._numbers.clear()

    def number(self, value: Any) -> int:
        """The number of a plain value, a container of plain values, or a place in the state. Raises UnstorableError."""
        cls = type(value)
        if cls is list and _EXACT.issuperset(map(type, value)):  # the short way, for the most usual container
            return self._number((cls, stored := tuple(value)), stored, cls)
        if cls in COPIED:
            stored = COPIED[cls](value)
            if identity := plain_identity(stored):
                return self._number((None, cls, identity), stored, cls)
        elif identity := plain_identity(value):
            return self._number(identity, value, None)
        elif value is UNBOUND:
            return 0
        elif isinstance(value, View):
            return self._number(node_of(value), node_of(value), _view_of)  # a view is replaced after it was hashed
        raise UnstorableError

    def of_plain(self, values: Sequence[Any]) -> list[int] | None:
        """The numbers of values that have mostly occurred before, as members of a set; None unless all are plain."""
        numbers = []
        for value in values:
            token = token_of(value)
            if token is None:
                return None
            if token not in self._numbers:
                self._numbers[token] = self.number(value)
            numbers.append(self._numbers[token])
        return numbers

    def of_lasting(self, value: Any) -> int:
        """The number of an argument of an instance, or of a global. It stands for this very object, not for a copy."""
        return self._number(id(value), value, None)

    def _number(self, key: object, stored: Any, maker: Callable[[Any], Any] | None) -> int:
        number = self._numbers.setdefault(key, len(self.stored))
        if number == len(self.stored):
            self.stored.append(stored)
            self.makers.append(maker)
        return number
