"""Arrays in temporary files, for searches that find more than fits into memory."""

import mmap
import os
import tempfile
from collections.abc import Iterable, Iterator
from contextlib import suppress
from errno import ENOSPC
from pathlib import Path
from shutil import disk_usage
from typing import IO, Any
from weakref import WeakSet, finalize

import numpy as np
from attrs import field
from numpy.typing import NDArray

from clusterproof.data_classes import define

FREE_SHARE = 0.15
"""The share of a disk that stays free: Kubernetes evicts the pods of a node with less."""

FIRST_BYTES = 1 << 20
"""The smallest mapping of a file."""

ALIGNED_BYTES = 8
"""The alignment of arrays in a file: machine code reads numbers of up to this size."""

MADV_COLD = 20
"""Lets Linux reclaim these pages first, so that a container does not count them as used."""

ROWS_AT_ONCE = 1 << 20
"""The number of rows of an array in a file that are processed in memory at once."""

MOUNTS = Path("/proc/self/mountinfo")
"""Linux's list of mounted file systems: see proc(5)."""

_mappings: WeakSet[mmap.mmap] = WeakSet()


def folder() -> str:
    """The folder for temporary files: TMPDIR; else /var/tmp, because /tmp may be in memory; else Python's default."""
    large = "/var/tmp"  # noqa: S108  (the files have no names)
    return large if not os.environ.get("TMPDIR") and os.access(large, os.W_OK) else tempfile.gettempdir()


def check_room(more_bytes: int) -> None:
    """Raise OSError unless the folder is on a disk that keeps FREE_SHARE free after `more_bytes`."""
    where = folder()
    usage = disk_usage(where)
    if usage.free - more_bytes < usage.total * FREE_SHARE:
        raise OSError(ENOSPC, f"the disk of {where} is almost full")
    if _is_in_memory(where):
        raise OSError(ENOSPC, f"{where} is in memory, too: set TMPDIR to a folder on a disk")


def _is_in_memory(where: str) -> bool:
    if not MOUNTS.exists():  # Windows lacks os.major, too
        return False
    device = Path(where).stat().st_dev
    number = f" {os.major(device)}:{os.minor(device)} "
    return any(number in line and " - tmpfs " in line for line in MOUNTS.read_text().splitlines())


def is_in_file(array: NDArray[Any]) -> bool:
    """Whether an array of a search is in a file. Only those arrays are read-only."""
    return not array.flags.writeable


def in_parts(rows: NDArray[Any]) -> Iterator[NDArray[Any]]:
    """An array in parts that fit into memory; at least one, which may be empty."""
    return (rows[start : start + ROWS_AT_ONCE] for start in range(0, max(len(rows), 1), ROWS_AT_ONCE))


def release_pages() -> None:
    """Drop the mapped pages of all files from this process. They are read again on demand."""
    for mapping in list(_mappings) if hasattr(mmap, "MADV_DONTNEED") else ():
        with suppress(OSError):  # Linux before 5.4 does not know it
            mapping.madvise(MADV_COLD)
        mapping.madvise(mmap.MADV_DONTNEED)


@define(eq=False)
class ArrayFile:
    """A temporary file with arrays.

    It has no name, so the system removes it with its last array, even if the process is killed.
    """

    size: int = field(init=False, default=0)
    """In bytes."""
    _file: IO[bytes] = field(init=False)
    _mapping: mmap.mmap | None = field(init=False, default=None)

    def __attrs_post_init__(self) -> None:
        self._file = tempfile.TemporaryFile(buffering=0, dir=folder())  # noqa: SIM115  (closed by the finalizer)
        finalize(self, self._file.close)

    def add(self, parts: Iterable[NDArray[Any]]) -> NDArray[Any]:
        """Append arrays, and return them as one mapped array. Raises OSError."""
        start = -(-self.size // ALIGNED_BYTES) * ALIGNED_BYTES
        count, end = 0, start
        for part in parts:
            self.write(part, end)
            count, end = count + len(part), end + part.nbytes
        return self.array(part.dtype, (count, *part.shape[1:]), start)

    def write(self, array: NDArray[Any], start: int) -> None:
        """Write an array at the byte offset `start`. Raises OSError."""
        if array.size:
            self._file.seek(start)
            left = np.ascontiguousarray(array).data.cast("B")
            while left:
                left = left[self._file.write(left) :]
        self.size = max(self.size, start + array.nbytes)

    @classmethod
    def empty(cls, size: int, kind: Any) -> NDArray[Any]:
        """A writable array in a file of its own, whose disk space is allocated. Raises OSError."""
        file, each = cls(), np.dtype(kind).itemsize
        if not size:
            return np.empty(0, kind)
        if hasattr(os, "posix_fallocate"):
            os.posix_fallocate(file._file.fileno(), 0, size * each)
        else:
            for part in in_parts(np.broadcast_to(np.zeros(1, kind), size)):
                file.write(part, file.size)
        mapping = mmap.mmap(file._file.fileno(), size * each)
        _mappings.add(mapping)
        return np.ndarray(size, kind, mapping)

    def array(self, kind: Any, shape: tuple[int, ...], start: int = 0) -> NDArray[Any]:
        """The read-only array at the byte offset `start`. Raises OSError."""
        if self._mapping is None or len(self._mapping) < self.size:
            length = max(FIRST_BYTES, 1 << self.size.bit_length())
            self._file.truncate(length)  # the end takes no room until it is written
            self._mapping = mmap.mmap(self._file.fileno(), length, access=mmap.ACCESS_READ)
            _mappings.add(self._mapping)
        return np.ndarray(shape, kind, self._mapping, start)
