"""Lets searches run out of memory all the time, so that everything they find goes to temporary files."""

import itertools
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from unittest import mock

from clusterproof.checker.search.engines.learned import array_files
from clusterproof.checker.search.engines.learned.search import archive, overflow
from clusterproof.checker.search.shared import stopping

BOUND = 1 << 40
"""The bound on memory of these searches, in bytes."""


@contextmanager
def little_memory() -> Iterator[list[int]]:
    """Let every second look at the memory find it full; list how many bytes then have to go to files.

    Arrays in files are read three rows at a time.
    """
    moved: list[int] = []
    full = itertools.cycle([2 * BOUND, 0])
    with ExitStack() as stack:
        stack.enter_context(mock.patch.object(stopping, "resident_bytes", side_effect=full))
        stack.enter_context(mock.patch.object(stopping, "MEMORY_EVERY_SECONDS", 0.0))
        stack.enter_context(mock.patch.object(overflow, "check_room", moved.append))
        stack.enter_context(mock.patch.object(array_files, "ROWS_AT_ONCE", 3))
        stack.enter_context(mock.patch.object(archive, "ROWS_AT_ONCE", 3))
        stack.enter_context(mock.patch.object(archive, "LARGE_BYTES", 0))
        yield moved
