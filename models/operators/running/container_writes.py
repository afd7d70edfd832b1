"""Keeps running code from changing any file outside the scratch folder and `__pycache__`.

The guard is an audit hook. It cannot see a library that writes from C, `os.mkfifo`, `os.mknod`, `os.open` with
`dir_fd`, or a file that was opened before the check. The scenario and its invariants run outside it.
"""

import os
import shutil
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

from clusterproof.models.operators.advice import proposal
from clusterproof.models.operators.running.container import SCRATCH, scratch_folder
from clusterproof.models.operators.running.sandbox import (
    Sandbox,
    audit_in_sandboxes,
    entered_sandbox,
    is_in_a_sandbox,
    stand_in,
)

_CHANGES: dict[str, tuple[str, dict[int, int | None]]] = {
    "open": ("writes", {0: None}),
    "os.chflags": ("changes", {0: None}),
    "os.chmod": ("changes", {0: 2}),
    "os.chown": ("changes", {0: 3}),
    "os.link": ("links", {0: 2, 1: 3}),
    "os.mkdir": ("creates", {0: 2}),
    "os.remove": ("deletes", {0: 1}),
    "os.removexattr": ("changes", {0: None}),
    "os.rename": ("renames", {0: 2, 1: 3}),
    "os.rmdir": ("deletes", {0: 1}),
    "os.setxattr": ("changes", {0: None}),
    "os.symlink": ("creates", {1: 2}),
    "os.truncate": ("writes", {0: None}),
    "os.utime": ("changes", {0: 3}),
    "shutil.rmtree": ("deletes", {0: 1}),
}
"""Python's audit events that change files: a verb, and the positions of each path and of its `dir_fd`."""

_WRITING = os.O_WRONLY | os.O_RDWR | os.O_CREAT | os.O_TRUNC | os.O_APPEND


def _guard(event: str, arguments: tuple[Any, ...]) -> None:
    if event not in _CHANGES or not is_in_a_sandbox() or (event == "open" and not arguments[2] & _WRITING):
        return
    verb, positions = _CHANGES[event]
    for path, folder in ((arguments[at], arguments[fd] if fd else None) for at, fd in positions.items()):
        if isinstance(path, int):  # opening it was an event, too
            continue
        name = os.fsdecode(path)
        if not _is_harmless(event, _resolved(name, folder)):
            entered_sandbox().refuse(f"{verb} {name} on the real disk", proposal("files", {name: SCRATCH}))


def _resolved(path: str, descriptor: int | None) -> Path | None:
    """Where a path leads, or None if it starts in an open folder outside the scratch folder."""
    if descriptor is None or descriptor < 0 or Path(path).is_absolute():
        return Path(os.path.realpath(path))
    opened = os.fstat(descriptor)
    folders = (each for each, _, _ in os.walk(scratch_folder()) if os.path.samestat(os.lstat(each), opened))
    return next((Path(os.path.realpath(Path(each, path))) for each in folders), None)


def _is_harmless(event: str, path: Path | None) -> bool:
    if path is None:
        return False
    if event == "os.mkdir" and os.path.lexists(path):  # it fails, which `exist_ok` hides
        return True
    is_bytecode = "__pycache__" in path.parts or bool(sys.pycache_prefix and path.is_relative_to(sys.pycache_prefix))
    return path.is_relative_to(scratch_folder()) or is_bytecode or (event == "open" and path.is_relative_to(os.devnull))


def _in_the_scratch_folder(real: Callable[..., object], paths: int) -> Callable[..., object]:
    """A stand-in for a function whose first arguments are paths in the container."""

    def change(sandbox: Sandbox, *arguments: Any, **named: Any) -> object:
        if any(name.endswith("dir_fd") and value is not None for name, value in named.items()):
            return real(*arguments, **named)
        return real(*map(sandbox.container.writable, arguments[:paths]), *arguments[paths:], **named)

    return change


for _name in ("chmod", "mkdir", "open", "remove", "rmdir", "unlink", "utime"):
    stand_in(os, _name, _in_the_scratch_folder(getattr(os, _name), 1))
for _name in ("rename", "replace"):
    stand_in(os, _name, _in_the_scratch_folder(getattr(os, _name), 2))
stand_in(shutil, "rmtree", _in_the_scratch_folder(shutil.rmtree, 1))
audit_in_sandboxes(_guard)
