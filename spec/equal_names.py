"""Marks equivariant functions: renaming interchangeable ids in the state only renames their result."""

from collections.abc import Callable, Mapping, Sequence
from functools import partial, wraps
from typing import Any, Self, cast

from clusterproof.claims import Property
from clusterproof.components import Action
from clusterproof.runtime.built_in import is_built_in

_MARK = "ignores_names"


class EqualIds(tuple[Any, ...]):
    """A group in `System(alike=...)` that no built-in function tells apart, so that a search tests only the others."""

    __slots__ = ()


class EqualRegions(tuple[Any, ...]):  # noqa: SLOT001  (a tuple can have no slots for attributes)
    """A group in `System(exchanged=...)` whose ids are exchanged only together with their places, as zones are."""

    place_type: Any
    places: Mapping[Any, Sequence[Any]]
    """The places in each region. Those at the same position replace each other."""

    def __new__(cls, place_type: Any, places: Mapping[Any, Sequence[Any]]) -> Self:
        """The group of the regions that have these places."""
        group = super().__new__(cls, places)
        group.place_type, group.places = place_type, places
        return group

    def __getnewargs__(self) -> tuple[Any, ...]:
        return self.place_type, self.places

    @property
    def counterparts(self) -> list[tuple[Any, ...]]:
        """The groups of places that replace each other, each in the order of the regions."""
        return list(zip(*self.places.values(), strict=True))


def ignores_names[F: Callable[..., Any]](function: F) -> F:
    """Declare that a function gives the renamed result for a state with renamed ids.

    So it may neither sort ids nor stop at the first suitable one. The learned engine then compares only some of its
    evaluations with those under other names. For an action, the `runs_when` of its component needs the declaration,
    too. Nothing else notices a wrong declaration, so it needs a test that compares all evaluations: see
    tests/quality/test_ignored_names.py.
    """
    setattr(function, _MARK, True)
    return function


class MaskedState:
    """A state that hides the names of some ids from a function, to test whether it needs them."""

    def call_helper(self, helper: partial[Any], hint: Any, *, lists_ids: bool) -> Any:
        """Call a helper with the real state before its arguments; see `helper_ignoring`."""
        raise NotImplementedError


def helper_ignoring[F: Callable[..., Any]](hint: Any, *, lists_ids: bool = False) -> Callable[[F], F]:
    """Declare that a helper for users' functions treats the ids of a pool alike, so that only its caller is tested.

    It takes the state first, and returns neither a view nor an id of this type.
    Like the built-in actions beside it, it is then tested only under a sample of renamings.

    lists_ids: it does return a tuple of these ids, in the order of their pools.
    """

    def decorate(helper: F) -> F:
        @wraps(helper)
        def call(c: Any, *arguments: Any, **keywords: Any) -> Any:
            if isinstance(c, MaskedState):
                return c.call_helper(partial(helper, *arguments, **keywords), hint, lists_ids=lists_ids)
            return helper(c, *arguments, **keywords)

        return cast("F", call)

    return decorate


def is_declared_to_ignore_names(takes: Action[Any] | Property[Any]) -> bool:
    """Whether an action or a property has this declaration. An action also depends on when its component runs."""
    if not _is_marked(takes.function):
        return False
    return isinstance(takes, Property) or takes.component.runs_when is None or _is_marked(takes.component.runs_when)


def is_all_built_in(takes: Action[Any] | Property[Any]) -> bool:
    """Whether an action or a property runs only built-in code, which tests have tried with renamed ids."""
    runs_when = takes.component.runs_when if isinstance(takes, Action) else None
    return is_built_in(takes.function) and (runs_when is None or is_built_in(runs_when))


def _is_marked(function: Callable[..., Any]) -> bool:
    """Whether a function has the declaration. A user's wrapper does not count: `functools.wraps` copies the mark."""
    return getattr(function, _MARK, False) is True and (is_built_in(function) or not hasattr(function, "__wrapped__"))
