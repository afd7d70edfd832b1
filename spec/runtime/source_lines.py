"""Finds the line of the specification that is running, or that raised an exception, for messages."""

from __future__ import annotations

import inspect
import os
import traceback
from collections.abc import Iterator
from functools import cache
from types import CodeType, FrameType

from clusterproof.runtime.external_inputs import BUILT_IN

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
            return _shown(frame.f_code, frame.f_lineno)
        frame = frame.f_back
    return ""


def line_of(error: BaseException) -> str:
    """The last line of the user before an exception; empty if there is none."""
    frames = traceback.walk_tb(error.__traceback__)
    lines = [_shown(frame.f_code, line) for frame, line in frames if _is_of_user(frame)]
    return lines[-1] if lines else ""


def first_line(function: object) -> str:
    """The line where a function begins; empty for other callables."""
    code = getattr(function, "__code__", None)
    return "" if code is None else _shown(code, code.co_firstlineno)


def at(line: str) -> str:
    """The end of a message that names a line."""
    return f"\n  at {line}" if line else ""


def _is_of_user(frame: FrameType) -> bool:
    return not _is_library(frame.f_globals.get("__name__")) and not frame.f_code.co_filename.startswith("<attrs")


@cache
def _is_library(module: str | None) -> bool:
    return f"{module}.".startswith(_LIBRARIES)


_base_name = cache(os.path.basename)


def _shown(code: CodeType, line: int) -> str:
    return f"{_base_name(code.co_filename)}:{line}"
