"""The named methods of Python's sets, for a class that has their operators, `add` and `discard`."""

from collections.abc import Iterable
from typing import Any, cast


class SetMethods[K]:
    """Each method takes any iterables, as that of a `set` does. Those that change the set work only in an action."""

    __slots__ = ()

    def issubset(self: Any, other: Iterable[Any], /) -> bool:
        """Whether every member is in the other collection."""
        return bool(self <= frozenset(other))

    def issuperset(self: Any, other: Iterable[Any], /) -> bool:
        """Whether everything in the other collection is a member."""
        return bool(self >= frozenset(other))

    def union(self: Any, *others: Iterable[K]) -> frozenset[K]:
        """The members of this set or of any other."""
        return cast("frozenset[K]", self | frozenset().union(*others))

    def intersection(self: Any, *others: Iterable[Any]) -> frozenset[K]:
        """The members that all others have, too."""
        return cast("frozenset[K]", self & frozenset(self.universe).intersection(*others))

    def difference(self: Any, *others: Iterable[Any]) -> frozenset[K]:
        """The members that no other has."""
        return cast("frozenset[K]", self - frozenset().union(*others))

    def symmetric_difference(self: Any, other: Iterable[K], /) -> frozenset[K]:
        """What exactly one of the two has."""
        return cast("frozenset[K]", self ^ frozenset(other))

    def remove(self: Any, key: K, /) -> None:
        """Remove a member. Raises KeyError for any other id."""
        if key not in self:
            raise KeyError(key)
        self.discard(key)

    def clear(self: Any) -> None:
        """Remove all members."""
        for key in self.universe:
            self.discard(key)

    def update(self: Any, *others: Iterable[K]) -> None:
        """Add ids of the universe."""
        for key in [key for other in others for key in other]:  # a generator may read this set
            self.add(key)
