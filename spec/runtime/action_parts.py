"""Divides an action at `choose(m for m in s.sent if ...)`, so that each part reads only some members of a set.

Undivided, the action depends on the whole set, and the learned engine learns it again for every combination of members.
Each part takes some ids of the universe, so all parts together have all outcomes. This holds only if listing the
options has no side effect, which every evaluation checks.
"""

import gc
from collections.abc import Callable, Iterable, Iterator
from enum import Enum
from functools import lru_cache
from inspect import GEN_CREATED, getgeneratorstate
from types import CodeType, FunctionType, GeneratorType
from typing import Any, NamedTuple

from clusterproof.runtime.records import parts_of
from clusterproof.runtime.rewriting import closure_of, instructions_in
from clusterproof.state_class import View

_STORES = {"STORE_DEREF", "STORE_GLOBAL", "STORE_NAME", "STORE_ATTR", "STORE_SUBSCR", "STORE_SLICE"}
_FIXED = (str, bytes, int, float, range, Enum, type)


class ActionPart(NamedTuple):
    """One of `of` parts of an action. It takes the ids `universe[number::of]`."""

    number: int
    of: int


class IndivisibleError(BaseException):
    """An action cannot be evaluated in parts, because listing its options has a side effect or raises."""


class MemberIterator:
    """A lazy iterator over the members of a set, which reads one id after the other.

    ids: the candidates.
    matters: a filter that is applied before an id is read.
    """

    def __init__(self, members: Any, ids: Iterable[Any], matters: Callable[[Any], bool] | None = None) -> None:
        self.ids = tuple(ids)
        self._members = members
        self._matters = matters or (lambda _identity: True)
        self._walk: Iterator[Any] | None = None

    def __iter__(self) -> MemberIterator:
        return self

    def __next__(self) -> Any:
        if self._walk is None:
            self._walk = (each for each in self.ids if self._matters(each) and each in self._members)
        return next(self._walk)

    @property
    def is_new(self) -> bool:
        """Whether nothing has been read yet."""
        return self._walk is None


def member_iterator_of(options: Iterable[Any]) -> MemberIterator | None:
    """The unstarted iterator of members behind the options of a choice, if each option depends on one member only."""
    found: Any = options
    if isinstance(options, GeneratorType):
        frame = options.gi_frame if getgeneratorstate(options) == GEN_CREATED else None
        known = {} if frame is None else dict(frame.f_locals)
        is_expression = known.pop(".0", None) is not None
        if not is_expression or _remembers(options.gi_code) or not all(map(_is_fixed, known.values())):
            return None
        # In Python 3.15, the variable ".0" is the collection, and only the generator's stack holds the iterator.
        found = next((each for each in gc.get_referents(options) if isinstance(each, MemberIterator)), None)
    return found if isinstance(found, MemberIterator) and found.is_new else None


def uses_fixed_values(function: Any) -> bool:
    """Whether a function stores nothing, and its closure holds only immutable values."""
    return not _remembers(function.__code__) and all(map(_is_fixed, closure_of(function).values()))


def _is_fixed(value: Any) -> bool:
    """Whether a generator cannot use a value to remember which members it has seen. False if this is unknown."""
    if isinstance(value, FunctionType):
        holds = value.__closure__ or value.__defaults__ or value.__kwdefaults__
        return not holds and not _remembers(value.__code__)
    if value is None or isinstance(value, (*_FIXED, View)) or hasattr(type(value), "among"):  # a MemberSet is not read
        return True
    parts = parts_of(value)
    return parts is not None and all(map(_is_fixed, parts))


@lru_cache(maxsize=4096)
def _remembers(code: CodeType) -> bool:
    """Whether code stores anything outside its locals, and so might treat a member differently after others."""
    return any(each.opname in _STORES for each in instructions_in(code))
