"""The marks that functions name in `cover("...")`."""

import ast
import re
from collections.abc import Callable, Iterable
from types import FunctionType
from typing import Any

from clusterproof.runtime.rewriting import codes_in, definition, globals_of, parsed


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
        pending += map(globals_of(function).get, function.__code__.co_names)
        if not any("cover" in (*c.co_names, *c.co_varnames, *c.co_freevars) for c in codes_in(function.__code__)):
            continue  # reading the source is slow
        source = ast.unparse(definition(function) or parsed(function) or ast.Pass())
        marks |= dict.fromkeys(re.findall(r"""\bcover\(\s*["']([^"']+)["']\s*\)""", source))
    return sorted(marks)
