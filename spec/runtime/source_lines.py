"""Finds the line of the specification that is running, or that raised an exception, for messages."""

import ast
import inspect
import linecache
import os
import traceback
from collections.abc import Iterator
from contextlib import suppress
from functools import cache, lru_cache
from itertools import islice
from types import CodeType, FrameType

from clusterproof.runtime.built_in import BUILT_IN
from clusterproof.runtime.inlined_lines import file_and_line

_ENTRY = "clusterproof.runtime.evaluation"
"""The module that calls the functions of a specification."""

_ENGINES = "clusterproof.checker.search."
"""The package that calls single statements of these functions."""

_LIBRARIES = (BUILT_IN, "attr.", "collections.", "copy.", "functools.", "contextlib.")


def user_frames() -> Iterator[FrameType]:
    """The running functions that the user wrote, from the innermost one to the action or property."""
    frame = inspect.currentframe()
    while frame is not None and not str(frame.f_globals.get("__name__")).startswith((_ENTRY, _ENGINES)):
        if _is_of_user(frame):
            yield frame
        frame = frame.f_back


def current_line() -> str:
    """The running line of the user, e.g. "lock.py:23"; empty in a built-in model."""
    frame = inspect.currentframe()
    while frame is not None:  # not `user_frames`, because every assignment asks
        module = frame.f_globals.get("__name__")
        if module == _ENTRY:
            break
        if not _is_library(module) and not frame.f_code.co_filename.startswith("<attrs"):
            return shown_line(frame.f_code, frame.f_lineno)
        frame = frame.f_back
    return ""


def line_of(error: BaseException) -> str:
    """The last line of the user before an exception; empty if there is none."""
    place = last_user_frame(error)
    return "" if place is None else shown_line(place[0].f_code, place[1])


def last_user_frame(error: BaseException) -> tuple[FrameType, int] | None:
    """The frame of that line, and its number."""
    places = [place for place in traceback.walk_tb(error.__traceback__) if _is_of_user(place[0])]
    return places[-1] if places else None


def statement_at(code: CodeType, line: int) -> str:
    """The source of a line. A simple statement that has several lines is joined into one."""
    file, line = file_and_line(code, line)
    return _long_statements("".join(linecache.getlines(file))).get(line) or linecache.getline(file, line).strip()


@lru_cache(maxsize=16)
def _long_statements(source: str) -> dict[int, str]:
    found: dict[int, str] = {}
    with suppress(SyntaxError):  # the file was changed meanwhile
        for node in ast.walk(ast.parse(source)):
            is_simple = not hasattr(node, "body") and not isinstance(node, ast.Match)
            if isinstance(node, ast.stmt) and is_simple and node.end_lineno and node.end_lineno > node.lineno:
                found |= dict.fromkeys(range(node.lineno, node.end_lineno + 1), ast.unparse(node))
    return found


def is_in_target(error: BaseException) -> bool:
    """Whether a lookup of the user has failed in the target of an assignment, as in `s.counts[key] += 1`."""
    last, entry = None, error.__traceback__
    while entry is not None:
        last, entry = entry if _is_of_user(entry.tb_frame) else last, entry.tb_next
    if last is None:
        return False
    code = last.tb_frame.f_code
    _, line, _, column = next(islice(code.co_positions(), last.tb_lasti // 2, None))
    file, line = file_and_line(code, line or 0)
    return (line, column) in _ends_of_targets("".join(linecache.getlines(file)))


@lru_cache(maxsize=16)
def _ends_of_targets(source: str) -> set[tuple[int | None, int | None]]:
    """The line and column at which each target of an assignment ends, and each lookup that leads to it."""
    found = set[tuple[int | None, int | None]]()
    with suppress(SyntaxError):  # the file was changed meanwhile
        for node in ast.walk(ast.parse(source)):
            is_target = isinstance(getattr(node, "ctx", None), ast.Store)
            part = node
            while is_target and isinstance(part, (ast.Subscript, ast.Attribute)):
                found.add((part.end_lineno, part.end_col_offset))
                part = part.value
    return found


def first_line(function: object) -> str:
    """The line where a function begins; empty for other callables."""
    code = getattr(function, "__code__", None)
    return "" if code is None else shown_line(code, code.co_firstlineno)


def at(line: str) -> str:
    """The end of a message that names a line."""
    return f"\n  at {line}" if line else ""


def _is_of_user(frame: FrameType) -> bool:
    return not _is_library(frame.f_globals.get("__name__")) and not frame.f_code.co_filename.startswith("<attrs")


@cache
def _is_library(module: str | None) -> bool:
    return f"{module}.".startswith(_LIBRARIES)


_base_name = cache(os.path.basename)


def shown_line(code: CodeType, line: int) -> str:
    """A line of some code as messages name it, such as "lock.py:23"."""
    file, line = file_and_line(code, line)
    return f"{_base_name(file)}:{line}"
