"""Tells the functions of clusterproof from those of a user. Only the latter are tested for purity."""

from collections.abc import Callable
from functools import partial
from types import FunctionType, MethodType
from typing import Any

BUILT_IN = "clusterproof."

_CALLS_USER_CODE = "calls_user_code"


def calls_user_code[F: Callable[..., Any]](function: F) -> F:
    """Declare that a built-in function calls user code, so that it is checked like user code."""
    setattr(function, _CALLS_USER_CODE, True)
    return function


def function_behind(value: object) -> FunctionType | None:
    """The plain function behind a function, a method or a partial; None for anything else."""
    while isinstance(value, MethodType | partial):
        value = value.func if isinstance(value, partial) else value.__func__
    return value if isinstance(value, FunctionType) else None


def is_built_in(function: Callable[..., Any]) -> bool:
    """Whether a function or class belongs to clusterproof, and is not declared to call user code."""
    module = getattr(function, "__module__", "")
    # `functools.wraps` copies the name of the module, but not its globals.
    if hasattr(function, "__wrapped__"):
        wrapper = getattr(function, "__globals__", {}).get("__name__", module)
        if not str(wrapper).startswith(BUILT_IN):
            return False
    return str(module).startswith(BUILT_IN) and not hasattr(function, _CALLS_USER_CODE)
