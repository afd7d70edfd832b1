"""Lets running code read the files and variables of its container, and records those that it misses."""

from __future__ import annotations

import builtins
import io
import os
import sys
from collections.abc import Callable
from typing import Any

from clusterproof.models.operators.running.sandbox import Sandbox, stand_in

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
            sandbox.container.missed[str(arguments[0])] = None
            raise

    return read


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
