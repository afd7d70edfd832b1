"""Notices when a function changes an object outside the state, such as a global list that it uses as scratch space.

Such a function may still be pure as a whole. But its statements then share more than their variables.
"""

from __future__ import annotations

import copy
from collections.abc import Callable, Iterator
from functools import partial
from types import FunctionType, ModuleType
from typing import Any

from attrs import field

from clusterproof.data_classes import define
from clusterproof.runtime.external_inputs import CONTAINERS
from clusterproof.runtime.records import contents_of, everything_in, is_ordinary
from clusterproof.runtime.rewriting import names_in, outer_names
from clusterproof.runtime.user_code import user_functions


@define(eq=False)
class OuterObjects:
    """The mutable objects that a function and its callees name, with what they contain now."""

    function: Any
    watched: list[tuple[Callable[[], Any], Any]] = field(init=False, factory=list)
    """For each object: a function that returns its content, and the content at first. Most functions have none."""
    _have_changed: bool = field(init=False, default=False)

    def __attrs_post_init__(self) -> None:
        named = [value for each in user_functions([self.function]) for value in _named_by(each)]
        classes = [value for value in named if isinstance(value, type) and is_ordinary(value)]
        named += [member for cls in classes for name, member in vars(cls).items() if not name.startswith("__")]
        for value in everything_in(tuple(named)):
            if (content := _content_of(value)) is not None:
                self.watched.append((content, copy.copy(content())))

    def have_changed(self) -> bool:
        """Whether one of them differs from what it was at first, or did in an earlier call."""
        try:
            for content, first in self.watched:
                self._have_changed = self._have_changed or content() != first
        except Exception:  # noqa: BLE001  (a new part may be anything, such as a view that is no longer valid)
            self._have_changed = True
        return self._have_changed


def _named_by(function: FunctionType) -> Iterator[Any]:
    """The globals, closure variables and defaults of a function, and the attributes that it may take from them."""
    known, names = outer_names(function), {*names_in(function.__code__), *function.__code__.co_freevars}
    for value in (known[name] for name in names if name in known):
        yield value
        if isinstance(value, (ModuleType, FunctionType)):
            yield from (vars(value)[name] for name in names if name in vars(value))
    yield from (*(function.__defaults__ or ()), *(function.__kwdefaults__ or {}).values())


def _content_of(value: Any) -> Callable[[], Any] | None:
    """The function that returns what an object directly contains; None if it cannot change."""
    if isinstance(value, CONTAINERS):
        return lambda: value
    if isinstance(value, type):
        return partial(dict, vars(value)) if is_ordinary(value) else None
    cls: Any = type(value)
    return partial(contents_of, value) if is_ordinary(cls) else None
