"""Finds functions that name an interchangeable id, as in `s.pods["web-a"]`. Renamed states do not always show this."""

from collections.abc import Callable
from functools import lru_cache
from types import FunctionType
from typing import Any

from clusterproof.checker.search.engines.learned.machine_code.model_hash import named_by
from clusterproof.runtime.rewriting import codes_in


@lru_cache(maxsize=4096)
def texts_in(function: Callable[..., Any]) -> frozenset[str]:
    """The string constants of a function, and of all functions and constants that it refers to."""
    found: set[str] = set()
    left, seen = list[Any]([getattr(function, "__wrapped__", function)]), set[int]()
    while left:
        value = left.pop()
        if isinstance(value, str):
            found.add(value)
        elif isinstance(value, tuple | frozenset):
            left += value
        elif isinstance(value, FunctionType) and id(value) not in seen:
            seen.add(id(value))
            left += (*(each.co_consts for each in codes_in(value.__code__)), *named_by(value))
    return frozenset(found)
