"""Set splitting: gives each member of a frozenset a slot of its own, as in a `SetOf`.

A frozenset is one value of the state. So a function that looks for one message reads all of them, and the learned
engine learns it again for every set of messages. If the set is split, the function reads only the members that it
tests.

The members have to be known in advance. A search that meets others raises `NewMembers`, and starts again with them.
"""

from collections.abc import Iterable, Mapping
from typing import Any

from attrs import Factory

from clusterproof.data_classes import define
from clusterproof.runtime.member_sets import MemberSet, NotSplitError, Slots
from clusterproof.runtime.ordered_sets import ordered
from clusterproof.runtime.recorder import Reader
from clusterproof.runtime.records import identity_of


class NewMembers(BaseException):
    """Some sets have members without a slot. `members` has them, by the slot of the set."""

    def __init__(self, members: dict[int, set[Any]]) -> None:
        super().__init__()
        self.members = members


@define(eq=False)
class SplitReader(Reader):
    """Reads a row in which some sets are split."""

    split: Mapping[int, Slots] = Factory(dict)
    """For the slot of each split set: the slots of its members."""
    new: dict[int, set[Any]] = Factory(dict)
    """The written members that have no slot. Evaluations that wrote one are incomplete."""
    _identities: dict[int, set[Any]] = Factory(dict)

    def read(self, slot: int, path: str) -> Any:
        """The value of a slot. A split set is read lazily, member by member."""
        return MemberSet.current(self, self.split[slot]) if slot in self.split else super().read(slot, path)

    def write(self, slot: int, value: Any) -> None:
        """Assign a value to a slot, and to a split set only the members that change."""
        if slot not in self.split:
            super().write(slot, value)
            return
        value = value.storable() if type(value) is MemberSet else self.recorder.storable(value)
        slots, is_changed = self.split[slot], type(value) is MemberSet
        given: Any = value
        if not is_changed and not isinstance(value, frozenset):
            raise NotSplitError
        self._refuse_lookalikes(slot, given.changed if is_changed else value)
        if is_changed and given.write_to(slots):
            return
        new = {ordered(member) for member in value if member not in slots}
        if new:
            self.new.setdefault(slot, set()).update(new)
        for member, inner in slots.items():
            self.recorder.write(inner, member in value)

    def _refuse_lookalikes(self, slot: int, members: Iterable[Any]) -> None:
        """Raise NotSplitError if a value equals a known member without being identical, as 1 equals True."""
        if slot not in self._identities:
            self._identities[slot] = set(map(identity_of, self.split[slot]))
        if any(member in self.split[slot] and identity_of(member) not in self._identities[slot] for member in members):
            raise NotSplitError
