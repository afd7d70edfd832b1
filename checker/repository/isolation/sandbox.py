"""Takes the network and the user's files from a program, on Linux and without privileges.

Landlock and seccomp bind the calling thread and the processes that it starts. So a short-lived thread confines itself
and starts the program. This needs no helper process, and works in containers, where user namespaces are forbidden.

Sources: https://docs.kernel.org/userspace-api/landlock.html and seccomp(2)
"""

import ctypes
import errno
import os
import socket
import struct
import sys
import tempfile
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from enum import Flag, auto
from functools import cache, partial
from pathlib import Path

_LIBRARIES = ("/lib", "/lib64", "/usr/lib", "/usr/lib64", "/etc/ld.so.cache", "/usr/share/zoneinfo", "/nix/store")
"""What a dynamically linked program needs in order to start."""

_PR_SET_SECCOMP, _PR_SET_NO_NEW_PRIVS, _SECCOMP_MODE_FILTER = 22, 38, 2
_SOCKET_CALLS = {0xC000003E: 41, 0xC00000B7: 198}
"""The number of socket(2) by architecture: x86-64 and AArch64."""
_LOAD, _JUMP_IF_EQUAL, _RETURN = 0x20, 0x15, 0x06
_CALL_OFFSET, _ARCHITECTURE_OFFSET = 0, 4
_ALLOW, _FAIL = 0x7FFF0000, 0x00050000

_CREATE_RULESET, _ADD_RULE, _RESTRICT_SELF = 444, 445, 446
_RULE_PATH_BENEATH = 1
_EXECUTE, _READ_FILE, _READ_FOLDER = 1, 4, 8
_ALL_ACCESS = (1 << 13) - 1
"""The rights of Landlock's first version, which every later one knows."""


class Hidden(Flag):
    """What a sandbox hides from a program."""

    NOTHING = 0
    NETWORK = auto()
    FILES = auto()


@cache
def available() -> Hidden:
    """What this system can hide. It is tried out, because a kernel or a container may lack either part."""
    found = Hidden.NOTHING
    folder = Path(tempfile.gettempdir())
    for part in (Hidden.NETWORK, Hidden.FILES) if sys.platform == "linux" else ():
        with suppress(OSError):
            if confined(part, [folder], partial(_is_hidden, part, folder)):
                found |= part
    return found


def confined[T](hidden: Hidden, visible: Sequence[Path], start: Callable[[], T]) -> T:
    """Call a function in a sandbox, in which the processes that it starts remain. Raises OSError.

    visible: the files and folders that stay readable. None is writable.
    """

    def in_thread() -> T:
        _call("prctl", _PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)
        if Hidden.NETWORK in hidden:
            _hide_network()
        if Hidden.FILES in hidden:
            _hide_files([*visible, *map(Path, _LIBRARIES)])
        return start()

    if not hidden:
        return start()
    with ThreadPoolExecutor(1) as thread:
        return thread.submit(in_thread).result()


def _is_hidden(part: Hidden, visible: Path) -> bool:
    """Whether a part works. Raises OSError if the visible folder is hidden too, as on some shared file systems."""
    os.scandir(visible).close()
    try:
        (socket.socket() if part is Hidden.NETWORK else os.scandir("/")).close()
    except PermissionError:
        return True
    return False


def _hide_network() -> None:
    """Make socket(2) fail. This also covers the loopback address, DNS and Unix sockets."""
    instructions: list[tuple[int, int, int, int]] = []
    for architecture, call in _SOCKET_CALLS.items():
        instructions += [
            (_LOAD, 0, 0, _ARCHITECTURE_OFFSET),
            (_JUMP_IF_EQUAL, 0, 3, architecture),
            (_LOAD, 0, 0, _CALL_OFFSET),
            (_JUMP_IF_EQUAL, 0, 1, call),
            (_RETURN, 0, 0, _FAIL | errno.EACCES),
        ]
    instructions.append((_RETURN, 0, 0, _ALLOW))
    code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *each) for each in instructions))
    program = struct.pack("HP", len(instructions), ctypes.addressof(code))
    _call("prctl", _PR_SET_SECCOMP, _SECCOMP_MODE_FILTER, program, 0, 0)


def _hide_files(visible: Sequence[Path]) -> None:
    handled = struct.pack("Q", _ALL_ACCESS)
    rules = _call("syscall", _CREATE_RULESET, handled, len(handled), 0)
    try:
        for path in filter(os.path.exists, visible):
            descriptor = os.open(path, getattr(os, "O_PATH", 0))
            try:
                access = _EXECUTE | _READ_FILE | (_READ_FOLDER if path.is_dir() else 0)
                _call("syscall", _ADD_RULE, rules, _RULE_PATH_BENEATH, struct.pack("=Qi", access, descriptor), 0)
            finally:
                os.close(descriptor)
        _call("syscall", _RESTRICT_SELF, rules, 0)
    finally:
        os.close(rules)


def _call(function: str, *arguments: int | bytes) -> int:
    """Call the C library. Raises OSError."""
    library = ctypes.CDLL(None, use_errno=True)
    result: int = library[function](*(each if isinstance(each, bytes) else ctypes.c_long(each) for each in arguments))
    if result < 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return result
