"""Lets `help()` show the docstring below an assignment, which Python discards and only editors read."""

import inspect
import re
from pathlib import Path
from types import GenericAlias, UnionType
from typing import Annotated, Any

_DOCUMENTED = r'^{name}\b[^=\n]*= .*\n(?:[ )].*\n)*"""((?s:.*?))"""'
"""An assignment at the top level of a file, its further lines, and its docstring."""


class _Alias(GenericAlias):
    pass


class _Tuple(tuple[Any, ...]):  # noqa: SLOT001  (it needs a place for `__doc__`)
    pass


def show_docstrings(module: dict[str, Any], *names: str) -> None:
    """Give these objects of a module their docstrings. Call it with `globals()`, directly below the assignments.

    A built-in value that takes no attribute is replaced with an equivalent one that does.
    """
    try:
        source = Path(module["__file__"]).read_text(encoding="utf-8")
    except OSError:  # as in a zip file, where help() does without the texts
        return
    for name in names:
        if found := re.search(_DOCUMENTED.format(name=name), source, re.MULTILINE):
            module[name] = _with_attributes(module[name], name)
            object.__setattr__(module[name], "__doc__", inspect.cleandoc(found[1]))


def _with_attributes(value: Any, name: str) -> Any:
    if type(value) is GenericAlias:
        return _Alias(value.__origin__, value.__args__)  # type: ignore[arg-type]
    if type(value) is UnionType:
        return Annotated[value, name]
    return _Tuple(value) if type(value) is tuple else value
