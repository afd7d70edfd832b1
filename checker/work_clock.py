"""The clock of all time limits. It leaves out work that is done once for all runs, such as compiling.

A process shares that time with its children, so their deadlines stay comparable.
"""

import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

_SECONDS, _HAS_BEGUN = 0, 1
_uncounted: Any = [0.0, 0.0]
"""The time that is left out, and whether such work has begun. Once there are children, it is in shared memory."""


def now() -> float:
    """Like `time.monotonic`, but it steps back at the end of an `uncounted` block."""
    return time.monotonic() - float(_uncounted[_SECONDS])


@contextmanager
def uncounted(why: str) -> Iterator[None]:
    """Leave out the time of a block. The first one prints its reason on standard error."""
    if not _uncounted[_HAS_BEGUN]:
        _uncounted[_HAS_BEGUN] = 1
        erased = "\r\x1b[K" if sys.stderr.isatty() else ""  # the line of progress
        sys.stderr.write(f"{erased}clusterproof: {why}\n")
    began = now()
    try:
        yield
    finally:
        # Blocks that overlap in several processes count once.
        _uncounted[_SECONDS] = max(_uncounted[_SECONDS], time.monotonic() - began)


def for_children() -> Any:
    """What a child process passes to `follow`."""
    from multiprocessing.sharedctypes import RawArray  # noqa: PLC0415  (slow to import)

    if isinstance(_uncounted, list):
        follow(RawArray("d", _uncounted))
    return _uncounted


def follow(shared: Any) -> None:
    """Use the clock of the parent process."""
    global _uncounted  # noqa: PLW0603  (a process has one clock)
    _uncounted = shared
