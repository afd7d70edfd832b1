"""Observes which code of the user a function really runs. Its source does not show all that it calls."""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterator
from types import CodeType, FrameType
from typing import Any, TypeVar

from clusterproof.runtime.user_code import is_own_module, user_functions

T = TypeVar("T")


class UnknownCode(BaseException):
    """A run was about to enter code of the user that `user_functions` has not found."""


class Tracer:
    """Watches the runs of one function, or of its statements.

    watches_lines: whether to fill `unreached`.
    refuses_unknown: whether to raise UnknownCode before code runs that the function is not known to call.
    """

    def __init__(self, function: Any, *, watches_lines: bool, refuses_unknown: bool) -> None:
        codes = [code for each in user_functions([function]) for code in _codes_in(each.__code__)]
        self.refuses_unknown = refuses_unknown
        self.unreached = {line for code in codes for line in _lines_of(code)} if watches_lines else set()
        """The file and number of each line that has not run yet."""
        self.has_met_unknown = False
        """Whether UnknownCode was raised, even if the function has caught it."""
        self._package = str(getattr(function, "__module__", "")).partition(".")[0]
        self._known = set(map(_place, codes))
        self._tracers: dict[int, Any] = {}
        """For the `id` of each code object, which is slow to hash: the function that traces its lines, or None."""
        self._codes: list[CodeType] = []
        """These objects. They stay alive, so that their `id` stays unique."""

    def allow(self, code: CodeType) -> None:
        """Count some code as known, such as that of a statement."""
        self._known.update(map(_place, _codes_in(code)))

    def run(self, function: Callable[..., T], *arguments: Any) -> T:
        """Call a function, and watch it if anything is left to find out. That takes up to twice as long."""
        if not (self.refuses_unknown or self.unreached):
            return function(*arguments)
        before = sys.gettrace()
        sys.settrace(self._enter)
        try:
            return function(*arguments)
        finally:
            sys.settrace(before)

    def _enter(self, frame: FrameType, _event: str, _argument: object) -> Any:
        try:
            return self._tracers[id(frame.f_code)]
        except KeyError:
            return self._meet(frame.f_code, str(frame.f_globals.get("__name__")))

    def _meet(self, code: CodeType, module: str) -> Any:
        is_generated = code.co_filename.startswith("<") and code.co_name.startswith("__")  # by attrs or dataclasses
        is_own = not is_generated and is_own_module(module, self._package)
        if is_own and self.refuses_unknown and _place(code) not in self._known:
            self.has_met_unknown = True
            raise UnknownCode
        self._codes.append(code)
        self._tracers[id(code)] = self._line_tracer(code) if is_own else None
        return self._tracers[id(code)]

    def _line_tracer(self, code: CodeType) -> Any:
        """A trace function for the frames of some code. It retires when all lines have run, because it is slow."""
        left = _lines_of(code) & self.unreached

        def trace(frame: FrameType, _event: str, _argument: object) -> Any:
            if (line := (code.co_filename, frame.f_lineno)) in left:
                left.remove(line)
                self.unreached.discard(line)
                self._tracers[id(code)] = trace if left else None
            return trace

        return trace if left else None


def _lines_of(code: CodeType) -> set[tuple[str, int]]:
    return {(code.co_filename, line) for _, _, line in code.co_lines() if line and line != code.co_firstlineno}


def _place(code: CodeType) -> tuple[str, int, str]:
    return code.co_filename, code.co_firstlineno, code.co_name


def _codes_in(code: CodeType) -> Iterator[CodeType]:
    yield code
    for inner in code.co_consts:
        if isinstance(inner, CodeType):
            yield from _codes_in(inner)
