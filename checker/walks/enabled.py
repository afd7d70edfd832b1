"""Finds the enabled instances during a run: after a step, only those are evaluated again that read what it changed."""

from __future__ import annotations

from collections.abc import Iterable

from attrs import field

from clusterproof.checker.searching.memo import Memo
from clusterproof.data_classes import define
from clusterproof.evaluation import Evaluation
from clusterproof.instances import Instance

Possible = tuple[Instance, Evaluation]


@define(eq=False)
class Readers:
    """Which groups of instances read which slots, as far as known."""

    memo: Memo
    of_slot: dict[int, set[int]] = field(init=False, factory=dict)
    _known: list[int] = field(init=False)

    def __attrs_post_init__(self) -> None:
        self._known = [0] * len(self.memo.groups)

    def enabled(self, number: int, row: str) -> list[Possible]:
        """The enabled instances of a group. Slots that the group reads for the first time are recorded."""
        group = self.memo.groups[number]
        found = self.memo.enabled_in(group, row)
        if len(group.seen.slots) != self._known[number]:
            self._known[number] = len(group.seen.slots)
            for slot in group.seen.slots:
                self.of_slot.setdefault(slot, set()).add(number)
        return found


@define(eq=False)
class Enabled:
    """What is possible on the current row of a run."""

    readers: Readers
    _groups: dict[int, list[Possible]] = field(init=False, factory=dict)

    def start(self, row: str) -> None:
        """Begin anywhere."""
        self._groups = {}
        self._look(range(len(self.readers.memo.groups)), row)

    def moved(self, row: str, changed: Iterable[int]) -> None:
        """Continue with a row that differs only in these slots."""
        of_slot = self.readers.of_slot
        stale: set[int] = set()
        for slot in changed:
            stale |= of_slot.get(slot, _NOBODY)
        self._look(sorted(stale), row)

    def _look(self, numbers: Iterable[int], row: str) -> None:
        groups, enabled = self._groups, self.readers.enabled
        for number in numbers:
            found = enabled(number, row)
            if found:
                groups[number] = found
            else:
                groups.pop(number, None)

    def all(self) -> list[Possible]:
        """The enabled instances, in the order of the groups."""
        return [possible for number in sorted(self._groups) for possible in self._groups[number]]


_NOBODY: frozenset[int] = frozenset()
