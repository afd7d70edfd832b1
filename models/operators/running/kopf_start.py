# pyright: basic
"""Runs the code with which an operator starts kopf itself, up to the call of `kopf.run` or `kopf.operator`."""

import ast
import importlib
import inspect
import sys
import sysconfig
from collections.abc import Generator
from contextlib import contextmanager, suppress
from types import ModuleType
from typing import Any

from attrs import field

from clusterproof.data_classes import define
from clusterproof.models.operators.running.sandbox import replaced

_STANDARD_LIBRARY = sysconfig.get_path("stdlib")


class _Started(BaseException):
    """Ends the main program where kopf would take over."""


@define(eq=False)
class KopfStart:
    """What an operator gives to kopf at its start."""

    arguments: dict[str, Any] = field(factory=dict)
    is_called: bool = False
    _is_in_main: bool = False

    @contextmanager
    def intercepted(self) -> Generator[None]:
        """Record the start of kopf in place of running it."""
        try:
            with replaced([(sys, "path", sorted(sys.path, key=lambda each: each != _STANDARD_LIBRARY))]):
                kopf: Any = importlib.import_module("kopf")  # a secrets.py beside the scenario must not get in its way
        except ModuleNotFoundError:
            yield
            return

        async def operator(**arguments: Any) -> None:
            self._record(**arguments)

        command = importlib.import_module("kopf.cli"), "main", lambda *_, **__: self._record()
        with replaced([(kopf, "run", self._record), (kopf, "operator", operator), command]):
            yield

    def _record(self, **arguments: Any) -> None:
        self.arguments, self.is_called = {name: each for name, each in arguments.items() if each is not None}, True
        if self._is_in_main:
            raise _Started

    def run_main(self, module: ModuleType) -> None:
        """Run the block `if __name__ == "__main__"`, unless the import has started kopf already."""
        if self.is_called:
            return
        tests = (each for each in ast.parse(source_of(module)).body if isinstance(each, ast.If))
        block = [line for each in tests if ast.unparse(each.test) == "__name__ == '__main__'" for line in each.body]
        self._is_in_main = True
        with suppress(_Started):
            exec(compile(ast.Module(block, []), inspect.getfile(module), "exec"), vars(module))  # noqa: S102


def starts_kopf(code: Any) -> bool:
    """Whether a module or a function calls kopf's main function."""
    source = source_of(code)
    return any(each in source for each in ("kopf.run(", "kopf.operator(", "kopf.cli.main("))


def source_of(code: Any) -> str:
    """The source of a module or a function; empty if it has none."""
    try:
        return inspect.getsource(code)
    except OSError, TypeError:
        return ""
