"""The comparisons that the checker makes for an action, so that the action need not read what it recomputes.

`require_change` and `Table.recompute` read fields only to see whether assigning them changes anything. Whatever their
old values are, the fields have the assigned values afterwards. Partial-order reduction relies on this: see
docs/adr/partial-order-reduction.md.
"""

from collections.abc import Callable, Iterable, Sequence
from typing import Any

from attrs import Factory

from clusterproof.data_classes import define, frozen
from clusterproof.runtime.folds import Fold


@frozen
class Guard:
    """The slots that were compared in an evaluation, including runs that turned out to change nothing."""

    slots: frozenset[int] = frozenset()
    """The compared slots. They have their assigned values afterwards."""
    reads: frozenset[int] = frozenset()
    """The compared slots that only the comparison has read."""
    dependent: frozenset[int] = frozenset()
    """The other slots that are written, but only if a compared one changes."""


NO_GUARD = Guard()


@define(eq=False)
class Comparisons:
    """Collects the comparisons of one evaluation."""

    assigned: frozenset[int] | None = None
    """The slots that this run had assigned when it called `require_change`; None if it has not called it."""
    tables: frozenset[int] = frozenset()
    """The slots that `Table.recompute` has covered in this run, before any `require_change`."""
    functions: dict[Callable[..., Any], frozenset[int]] = Factory(dict)
    """For each function of `Table.recompute`: the slots that its results are compared with."""
    _slots: frozenset[int] = frozenset()
    _dependent: frozenset[int] = frozenset()
    _compared: dict[int, None] = Factory(dict)

    @property
    def were_made(self) -> bool:
        """Whether an evaluation has left something here that `begin_run` does not clear."""
        return bool(self.functions or self._slots or self._dependent or self._compared)

    def begin_run(self) -> None:
        """Begin the next run of the function."""
        self.assigned, self.tables = None, frozenset()

    def note_table(self, function: Callable[..., Any], slots: frozenset[int]) -> None:
        """Record that some entries of a Table are compared with the values of a function."""
        if self.functions.setdefault(function, slots) != slots:  # then its reads cannot be told apart
            self.functions[function] = frozenset()
        if self.assigned is None:
            self.tables = _joined(self.tables, slots)

    def allows(self, row: str, writes: Sequence[tuple[int, str]]) -> bool:
        """Whether a run with these writes passes `require_change`. The first difference ends the comparison."""
        self._slots = _joined(self._slots, self.tables)
        if self.assigned is None:
            return True
        # A recomputed entry counts as assigned even if it was right, or the guard would depend on its old value.
        guarded = [write for write in writes if write[0] in self.assigned or write[0] in self.tables]
        self._slots = _joined(self._slots, frozenset(slot for slot, _ in guarded))
        self._dependent = self._dependent.union(slot for slot, _ in set(writes).difference(guarded))
        for slot, value in guarded:
            self._compared[slot] = None
            if row[slot] != value:
                return True
        return False

    def finish(self, reads: dict[int, str | None], folds: Iterable[Fold]) -> Guard:
        """Add the compared slots to `reads`, and return the guard of the evaluation."""
        if not self._slots and not self._dependent:
            return NO_GUARD
        wanted = set(self._slots.intersection(reads))
        for fold in folds:
            others = self._slots - self.functions[fold.where] if fold.compares else self._slots
            if others:
                wanted.update(*(others.intersection(part.slots) for part in fold.parts))
        reads.update(self._compared)
        return Guard(self._slots, self._slots - wanted if wanted else self._slots, self._dependent)


def _joined(one: frozenset[int], other: frozenset[int]) -> frozenset[int]:
    """The union, without a copy if one is empty: many evaluations share the slots of a large Table."""
    return one | other if one and other else one or other
