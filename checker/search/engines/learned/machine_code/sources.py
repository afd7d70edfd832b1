"""The inputs of a function's machine code: its text, the functions that it calls, and the globals that these use."""

import linecache
from collections.abc import Iterator
from numbers import Number
from types import FunctionType


def functions_of(function: FunctionType) -> list[FunctionType]:
    """The function and all that it calls, directly or not, each once."""
    found = [function]
    for each in found:
        found += (value for value in named(each) if isinstance(value, FunctionType) and value not in found)
    return found


def texts(functions: list[FunctionType]) -> Iterator[str]:
    """The source of functions, and the numbers and named tuples that they use: the same in every version of Python."""
    for function in functions:
        yield _text(function)
        yield from (repr(value) for value in named(function) if isinstance(value, Number))
        yield from (repr(value._fields) for value in named(function) if hasattr(value, "_fields"))


def bytecode(functions: list[FunctionType]) -> Iterator[str]:
    """The bytecode of functions, which depends on the version of Python."""
    for function in functions:
        code = function.__code__
        yield repr((code.co_code, code.co_consts, code.co_names, code.co_varnames))


def named(function: FunctionType) -> Iterator[object]:
    """The values of the global names in a function."""
    return (function.__globals__.get(name) for name in function.__code__.co_names)


def _text(function: FunctionType) -> str:
    code = function.__code__
    last = max(end or first or 0 for first, end, _, _ in code.co_positions())
    lines = linecache.getlines(code.co_filename, function.__globals__)
    return "".join(lines[code.co_firstlineno - 1 : last])
