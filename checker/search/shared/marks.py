"""The marks that functions name in `cover("...")`."""

from __future__ import annotations

import ast
import re
from collections.abc import Callable, Iterable
from functools import lru_cache
from types import FunctionType
from typing import Any

from clusterproof.runtime.rewriting import codes_in, globals_of, parsed


def marks_named_by(functions: Iterable[Callable[..., Any]]) -> list[str]:
    """The marks in the source of these functions, and of the functions that they call."""
    pending: list[Any] = [*functions]
    known: set[Any] = set()
    marks: set[str] = set()
    while pending:
        function = pending.pop()
        if not isinstance(function, FunctionType) or function in known:
            continue
        known.add(function)
        pending += map(globals_of(function).get, function.__code__.co_names)
        if any("cover" in (*c.co_names, *c.co_varnames, *c.co_freevars) for c in codes_in(function.__code__)):
            marks.update(_marks_in(function))
    return sorted(marks)


@lru_cache
def _marks_in(function: FunctionType) -> list[str]:
    """Reading the source is slow."""
    return re.findall(r"""\bcover\(\s*["']([^"']+)["']\s*\)""", ast.unparse(parsed(function) or ast.Pass()))
