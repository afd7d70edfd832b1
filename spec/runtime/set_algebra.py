"""Comparing and combining a `SetOf` with other sets, and reading only the ids that can change the result."""

import dis
import sys
from collections.abc import Callable, Iterable
from collections.abc import Set as AbstractSet
from functools import lru_cache
from types import CodeType
from typing import TYPE_CHECKING, Any

from clusterproof.errors import SpecError
from clusterproof.runtime.local_names import name_of
from clusterproof.runtime.ordered_sets import OrderedSet
from clusterproof.runtime.recorder import current_recorder, refuse_comparison

if TYPE_CHECKING:
    from typing import Self


def refuse_in_place(changed: object, _other: object) -> Any:
    """`-=` and the like for an immutable set: Python makes a new one. Raises SpecError if the old one has an alias."""
    if current_recorder() is not None and (name := name_of(changed, besides_target=True)):
        message = f"`{name}` holds a set that was made from a SetOf, and cannot change in place.\n"
        raise SpecError(message + "  make it a set of Python: set(...)")
    return NotImplemented


class Combined[K](OrderedSet[K]):
    """The result of combining a SetOf with another set. It is frozen, although Python would return a set."""

    __slots__ = ()
    __iand__ = __ior__ = __isub__ = __ixor__ = refuse_in_place


class SetAlgebra[K]:
    """The operators of Python's sets for a subset of a fixed universe. The combined sets are frozensets."""

    __slots__ = ()

    @property
    def universe(self) -> tuple[K, ...]:
        """Every id that may be a member."""
        raise NotImplementedError

    def __contains__(self, key: object) -> bool:
        raise NotImplementedError

    # ---------------------------------------------------------------- comparing
    def __le__(self, other: AbstractSet[Any]) -> bool:
        if not _is_set(self, other):
            return NotImplemented
        return all(k in other or k not in self for k in self.universe)

    def __ge__(self, other: AbstractSet[Any]) -> bool:
        if not _is_set(self, other):
            return NotImplemented
        return all(k in self for k in _ids_of(other) if k in other)

    def __lt__(self, other: AbstractSet[Any]) -> bool:
        return self <= other and not self >= other if _is_set(self, other) else NotImplemented

    def __gt__(self, other: AbstractSet[Any]) -> bool:
        return self >= other and not self <= other if _is_set(self, other) else NotImplemented

    def isdisjoint(self, other: Iterable[Any]) -> bool:
        """Whether the sets have no member in common."""
        others = _as_set(other)
        return not any(k in others and k in self for k in self.universe)

    # ---------------------------------------------------------------- combining
    def __and__(self, other: AbstractSet[Any]) -> OrderedSet[K]:
        others = _as_set(other)
        return Combined(k for k in self.universe if k in others and k in self)

    def __or__(self, other: AbstractSet[Any]) -> OrderedSet[Any]:
        others = _as_set(other)
        return Combined((*(k for k in self.universe if k in others or k in self), *_outside_universe(self, others)))

    def __sub__(self, other: AbstractSet[Any]) -> OrderedSet[K]:
        others = _as_set(other)
        return Combined(k for k in self.universe if k not in others and k in self)

    def __xor__(self, other: AbstractSet[Any]) -> OrderedSet[Any]:
        others = _as_set(other)
        return Combined((*(k for k in self.universe if (k in others) != (k in self)), *_outside_universe(self, others)))

    def _subtracted_from(self, other: AbstractSet[Any]) -> OrderedSet[Any]:
        others = _as_set(other)
        return Combined(k for k in _ids_of(others) if k in others and k not in self)

    def _reflected(self, left: Any, combine: Callable[[Any], Any]) -> Any:
        """The result of `left - self` and the like.

        Python's sets accept only their own kind, so `team -= s.down` also ends here. It has to change `team` in place.
        """
        result, caller = combine(left), sys._getframe(2)  # noqa: SLF001  (documented)
        if not isinstance(left, set) or not _is_in_place(caller.f_code, caller.f_lasti):
            return OrderedSet(result) if isinstance(left, frozenset) else result
        left.intersection_update(result)
        left.update(result)
        return left

    if TYPE_CHECKING:  # in an action they change the set

        def __iand__(self, other: AbstractSet[Any]) -> Self: ...
        def __ior__(self, other: AbstractSet[K]) -> Self: ...  # type: ignore[misc]
        def __isub__(self, other: AbstractSet[Any]) -> Self: ...
        def __ixor__(self, other: AbstractSet[K]) -> Self: ...  # type: ignore[misc]

    else:

        def __rand__(self, other: AbstractSet[Any]) -> Any:
            return self._reflected(other, self.__and__)

        def __ror__(self, other: AbstractSet[Any]) -> Any:
            return self._reflected(other, self.__or__)

        def __rxor__(self, other: AbstractSet[Any]) -> Any:
            return self._reflected(other, self.__xor__)

        def __rsub__(self, other: AbstractSet[Any]) -> Any:
            return self._reflected(other, self._subtracted_from)


@lru_cache(maxsize=4096)
def _is_in_place(code: CodeType, offset: int) -> bool:
    """Whether an instruction is an operator such as `-=`. Raises SpecError for a call that may be one."""
    running = [each for each in dis.get_instructions(code) if each.offset <= offset][-1]
    if running.opname == "BINARY_OP":
        return running.argrepr.endswith("=")
    for name in ("iand", "ior", "isub", "ixor"):
        if name in code.co_names or f"__{name}__" in code.co_names:
            raise SpecError(f"{name}() cannot change a set by a SetOf.\n  write the operator, e.g. team -= s.down")
    return False


def _is_set(ours: object, other: object) -> bool:
    if not isinstance(other, AbstractSet):
        refuse_comparison(ours, other, "write a set, e.g. s.members <= {a, b}")
    return isinstance(other, AbstractSet)


def _as_set(other: Iterable[Any]) -> AbstractSet[Any]:
    return other if isinstance(other, AbstractSet) else frozenset(other)


def _ids_of(other: AbstractSet[Any]) -> Iterable[Any]:
    """The ids that may be members of a set, in the same order in every process."""
    return other.universe if isinstance(other, SetAlgebra) else OrderedSet(other)


def _outside_universe(ours: SetAlgebra[Any], other: AbstractSet[Any]) -> list[Any]:
    """The members of another set that are not in our universe."""
    return [k for k in _ids_of(other) if k not in ours.universe and k in other]
