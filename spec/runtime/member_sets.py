"""A frozenset that is read member by member, because each member has a slot."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from collections.abc import Set as AbstractSet
from typing import TYPE_CHECKING, Any

from clusterproof.counting import Countable, any_id
from clusterproof.runtime.action_parts import MemberIterator
from clusterproof.runtime.ordered_sets import OrderedSet, ordered, sort_key
from clusterproof.runtime.recorder import Reader
from clusterproof.runtime.records import without_views
from clusterproof.runtime.set_algebra import SetAlgebra

Slots = Mapping[Any, int]
"""The slot of each possible member of a set."""


class NotSplitError(BaseException):
    """A function needs a set as one value, so the set cannot be split."""


class MemberSet(SetAlgebra[Any], AbstractSet[Any]):
    """A split set of the row, plus some changes. Later changes of the state do not affect it."""

    __slots__ = ("_reader", "_slots", "changed", "snapshot")

    def __init__(self, reader: Reader, slots: Slots, changed: dict[Any, bool]) -> None:
        self._reader = reader
        self._slots = slots
        self.changed = changed
        """The members that were added (True) or removed (False)."""
        self.snapshot: OrderedSet[Any] | None = None
        """All members, once the set was hashed: a cache may then keep it and use it for other states."""

    @classmethod
    def current(cls, reader: Reader, slots: Slots) -> MemberSet:
        """The set with the writes of the running action."""
        writes = {} if reader.offset else reader.recorder.writes
        return cls(reader, slots, {m: writes[slot] for m, slot in slots.items() if slot in writes} if writes else {})

    if not TYPE_CHECKING:  # isinstance and match see a frozenset; C code, which would find it empty, does not
        __class__ = property(lambda _self: OrderedSet)

    @property
    def universe(self) -> tuple[Any, ...]:
        """Everything that may be a member, in order."""
        if self.snapshot is not None:
            return tuple(self.snapshot)
        more = [member for member in self.changed if member not in self._slots]
        return tuple(sorted((*self._slots, *more), key=sort_key) if more else self._slots)

    def write_to(self, slots: Slots) -> bool:
        """Write only the changed members. Returns False, and writes nothing, if the whole set has to be written."""
        if (
            self.snapshot is not None
            or self._slots is not slots
            or self._reader.offset
            or any(m not in slots for m in self.changed)
        ):
            return False
        recorder = self._reader.recorder
        for member, slot in slots.items():
            if member in self.changed or slot in recorder.writes:
                recorder.write(slot, member in self)
        return True

    def with_members(self, members: Iterable[Any], *, present: bool) -> MemberSet | OrderedSet[Any]:
        """A copy with these members added (`present=True`) or removed."""
        if self.snapshot is not None:
            return self.snapshot.union(members) if present else self.snapshot.difference(members)
        changed = self.changed.copy()
        for member in members:
            if changed.get(member) is not present:
                changed.pop(member, None)  # the old key may be equal but not identical, as 1 and True
                changed[member] = present
        return MemberSet(self._reader, self._slots, changed)

    def storable(self) -> MemberSet | OrderedSet[Any]:
        """The same set, with a copy of each record of the state that was added."""
        if self.snapshot is not None:
            return without_views(self.snapshot)  # type: ignore[no-any-return]
        changed = {ordered(without_views(member, in_set=True)): present for member, present in self.changed.items()}
        return MemberSet(self._reader, self._slots, changed)

    def _whole(self) -> OrderedSet[Any]:
        return OrderedSet(self) if self.snapshot is None else self.snapshot

    # ---------------------------------------------------------------- as a collection
    def __contains__(self, member: object) -> bool:
        if self.snapshot is not None:
            return member in self.snapshot
        if member in self.changed:
            return self.changed[member]
        return member in self._slots and self._reader.holds(self._slots[member])

    def __iter__(self) -> Iterator[Any]:
        return MemberIterator(self, self.universe)

    def among(self, condition: Callable[[Any], object]) -> Iterator[Any]:
        """The members, without those that cannot fulfil a condition; see `pushdown`."""
        return MemberIterator(self, self.universe, lambda member: self._reader.may_fulfil(member, condition))

    def __len__(self) -> int:
        return _Counted(self).count(any_id)

    def __bool__(self) -> bool:
        return any(True for _ in self)

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, AbstractSet):
            return NotImplemented
        return self <= other and self >= other

    def __hash__(self) -> int:
        self.snapshot = self._whole()
        return hash(self.snapshot)

    def __repr__(self) -> str:
        return repr(self._whole())

    def __reduce_ex__(self, protocol: Any) -> Any:
        return self._whole().__reduce_ex__(protocol)

    def __copy__(self) -> OrderedSet[Any]:
        return self._whole()

    def __deepcopy__(self, _memo: object) -> OrderedSet[Any]:
        return self._whole()

    # ---------------------------------------------------------------- combined with others
    def __or__(self, other: object) -> Any:
        return self.with_members(other, present=True) if isinstance(other, AbstractSet) else NotImplemented

    def __sub__(self, other: object) -> Any:
        return self.with_members(other, present=False) if isinstance(other, AbstractSet) else NotImplemented

    def _reflected(self, left: Any, combine: Callable[[Any], Any]) -> Any:
        if isinstance(left, set):  # with a true frozenset, the result is a set, and `-=` works in place
            raise NotSplitError
        return combine(left)

    def union(self, *others: Iterable[Any]) -> MemberSet | OrderedSet[Any]:
        """All members of the sets."""
        return self.with_members((member for other in others for member in other), present=True)

    def difference(self, *others: Iterable[Any]) -> MemberSet | OrderedSet[Any]:
        """The members that no other set contains."""
        return self.with_members((member for other in others for member in other), present=False)

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        return getattr(self._whole(), name)  # another method of a frozenset


class _Counted(Countable[Any]):
    """Counts the members of a set, see `counting`."""

    def __init__(self, members: MemberSet) -> None:
        self._members = members

    def _all_ids(self) -> tuple[Any, ...]:
        return self._members.universe

    def _has(self, identity: Any) -> bool:
        return identity in self._members
