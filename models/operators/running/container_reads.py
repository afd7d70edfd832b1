"""Lets running code read the files and variables of its container, and records those that it misses."""

import builtins
import io
import os
import sys
from collections.abc import Callable
from traceback import walk_stack
from typing import Any

from clusterproof.models.operators.running.container import is_scratch
from clusterproof.models.operators.running.sandbox import LIBRARIES, Sandbox, stand_in

_LOOK_FOR_FILES = LIBRARIES | {
    "_frozen_importlib",
    "_frozen_importlib_external",
    "clusterproof",
    "gettext",
    "linecache",
}
_ENVIRONMENT: Any = type(os.environ)
_REAL_VARIABLE = _ENVIRONMENT.__getitem__


def _reading(real: Callable[..., object]) -> Callable[..., object]:
    """A stand-in for a function whose first argument is a path in the container."""

    def read(sandbox: Sandbox, *arguments: Any, **named: Any) -> object:
        mode = str(named.get("mode", arguments[1] if len(arguments) > 1 else "r"))
        if not arguments:
            return real(**named)
        if mode.strip("rbt"):
            return real(sandbox.container.writable(arguments[0]), *arguments[1:], **named)
        try:
            return real(sandbox.container.local(arguments[0]), *arguments[1:], **named)
        except FileNotFoundError:
            path, missed = str(arguments[0]), sandbox.container.missed
            if not is_scratch(sandbox.container.local(path)):
                missed[path] = missed.get(path) or _is_asked_for_by_the_operator(sandbox)
            raise

    return read


def _is_asked_for_by_the_operator(sandbox: Sandbox) -> bool:
    """Imports, tracebacks and clients look for many files that nobody needs."""
    for frame, _ in walk_stack(sys._getframe(3)):  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]
        module = frame.f_globals.get("__name__", "")
        if sandbox.is_own(module):
            return True
        if module.partition(".")[0] in _LOOK_FOR_FILES:
            return False
    return False


def _variable(sandbox: Sandbox, environment: object, name: str) -> object:
    try:
        return _REAL_VARIABLE(environment, name)
    except KeyError:
        frame = sys._getframe(2)  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]
        while frame.f_back and frame.f_code.co_name in ("get", "getenv") and frame.f_locals.get("default", 0) is None:
            frame = frame.f_back
        unset = sandbox.container.unset
        unset[name] = unset.pop(name, False) or sandbox.is_own(frame.f_globals.get("__name__", ""))
        raise


for _owner, _name in ((builtins, "open"), (io, "open"), (os, "stat"), (os, "listdir"), (os, "scandir")):
    stand_in(_owner, _name, _reading(getattr(_owner, _name)))
stand_in(_ENVIRONMENT, "__getitem__", _variable)
