"""The machine code that comes with the package: a shared library for each platform, built by .ci/compile.py.

It needs neither a compiler nor a particular version of Python. The name of each function in it contains a hash of its
source, so an edited function is not found.
"""

import ctypes
import platform
import sys
from functools import cache
from pathlib import Path

LIBRARY = Path(__file__).with_name(f"{sys.platform}-{platform.machine()}.bin")
"""The library for this kind of machine, if there is one. Python would take a file that ends in .so for a module."""


@cache
def library() -> ctypes.CDLL | None:
    """The loaded library, or None if there is none that fits."""
    try:
        return ctypes.CDLL(str(LIBRARY))
    except OSError:
        return None


def address_of(name: str) -> int | None:
    """The address of the function with this name, or None if the library does not have it."""
    try:
        return ctypes.cast(getattr(library(), name), ctypes.c_void_p).value
    except AttributeError:
        return None
