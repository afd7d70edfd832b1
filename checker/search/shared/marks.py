"""The marks that functions name in `cover("...")`."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Callable, Iterable
from functools import lru_cache
from types import FunctionType
from typing import Any

from clusterproof.runtime.external_inputs import is_built_in
from clusterproof.runtime.rewriting import codes_in, source_of


def marks_named_by(functions: Iterable[Callable[..., Any]]) -> list[str]:
    """The marks in the source of these functions, and of the functions that they call."""
    pending: list[Any] = [*functions]
    known: set[Any] = set()
    marks: dict[str, None] = {}
    while pending:
        function = pending.pop()
        if not isinstance(function, FunctionType) or function in known:
            continue
        known.add(function)
        called, named = _read_once(function) if is_built_in(function) else _read(function)
        pending += called
        marks |= dict.fromkeys(named)
    return sorted(marks)


def _read(function: FunctionType) -> tuple[list[FunctionType], list[str]]:
    """The functions that one may call, and the marks in its own source."""
    used = map(function.__globals__.get, function.__code__.co_names)
    called = [each for each in used if isinstance(each, FunctionType)]
    if any("cover" in (*c.co_names, *c.co_varnames, *c.co_freevars) for c in codes_in(function.__code__)):
        with contextlib.suppress(OSError, TypeError):
            return called, re.findall(r"""\bcover\(\s*["']([^"']+)["']\s*\)""", source_of(function))
    return called, []


_read_once = lru_cache(maxsize=4096)(_read)
"""Reading the source is slow, and each search of a cluster has the same functions."""
