"""Arrays and a header in one file that numpy.load can open. It is written atomically."""

import json
import zipfile
import zlib
from collections.abc import Iterable, Iterator, Mapping, Sequence
from math import prod
from pathlib import Path
from typing import IO, Any

import numpy as np
from numpy.typing import NDArray

from clusterproof.checker.atomic_files import atomic_writer
from clusterproof.checker.search.engines.learned.array_files import ROWS_AT_ONCE, ArrayFile
from clusterproof.checker.search.shared.checkpoints import CheckpointError
from clusterproof.data_classes import frozen

HEADER = "header"
MAX_HEADER_BYTES = 1 << 28

TABLE = "table_"
"""The prefix of the arrays that must be in memory."""

LARGE_BYTES = 1 << 20
"""Smaller arrays are always read into memory."""


def write_archive(path: Path, header: Mapping[str, Any], arrays: Mapping[str, Sequence[NDArray[Any]]]) -> None:
    """Write a header and arrays, each given in consecutive parts. The old file stays until the new one is complete.

    Raises OSError.
    """
    text = np.frombuffer(json.dumps(header).encode(), np.uint8)
    with atomic_writer(path, durable=True) as file, zipfile.ZipFile(file, "w", zipfile.ZIP_STORED) as archive:
        for name, parts in {HEADER: [text], **arrays}.items():
            _write(archive, name, parts)


def _write(archive: zipfile.ZipFile, name: str, parts: Sequence[NDArray[Any]]) -> None:
    shape = (sum(map(len, parts)), *parts[0].shape[1:])
    described = {"descr": np.lib.format.dtype_to_descr(parts[0].dtype), "fortran_order": False, "shape": shape}
    with archive.open(f"{name}.npy", "w", force_zip64=True) as file:
        np.lib.format.write_array_header_1_0(file, described)
        for part in parts:
            if part.size:
                file.write(np.ascontiguousarray(part).data.cast("B"))


@frozen
class Archive:
    """A header and arrays that were read."""

    path: Path
    header: Mapping[str, Any]
    arrays: Mapping[str, NDArray[Any]]

    def array(self, name: str, kinds: Iterable[Any], *shape: int) -> NDArray[Any]:
        """Return an array that has one of these types and this shape; -1 is any length. Raises CheckpointError."""
        found = self.arrays.get(name)
        fits = found is not None and found.ndim == len(shape) and found.dtype in [np.dtype(kind) for kind in kinds]
        if found is None or not fits or any(w not in (-1, n) for w, n in zip(shape, found.shape, strict=True)):
            raise self.error(f"{name} is not what a checkpoint holds")
        return found

    def error(self, what: str) -> CheckpointError:
        """An error about this file."""
        return CheckpointError(f"{self.path}: {what}")


def read_archive(path: Path, overflow: ArrayFile | None = None) -> Archive:
    """Read an archive. With `overflow`, large arrays go to that file instead of memory.

    Raises CheckpointError if the file is incomplete or no checkpoint.
    """
    try:
        with zipfile.ZipFile(path) as archive:
            infos = {info.filename.removesuffix(".npy"): info for info in archive.infolist()}
            if HEADER not in infos or infos[HEADER].file_size > MAX_HEADER_BYTES:
                raise CheckpointError(f"{path}: is not a checkpoint of clusterproof")
            if any(info.compress_type != zipfile.ZIP_STORED for info in infos.values()):
                raise CheckpointError(f"{path}: is not a checkpoint of clusterproof: it is compressed")
            header = json.loads(_array(archive, infos.pop(HEADER), None).tobytes())
            if not isinstance(header, dict):
                raise CheckpointError(f"{path}: is not a checkpoint of clusterproof")
            in_memory = {name for name, info in infos.items() if name.startswith(TABLE) or info.file_size < LARGE_BYTES}
            arrays = {
                name: _array(archive, info, None if name in in_memory else overflow) for name, info in infos.items()
            }
    except FileNotFoundError:
        raise CheckpointError(f"{path}: there is no checkpoint to continue") from None
    except (OSError, ValueError, RuntimeError, MemoryError, RecursionError, zipfile.BadZipFile, zlib.error) as error:
        raise CheckpointError(f"{path}: is not a complete checkpoint: {str(error) or type(error).__name__}") from None
    return Archive(path, header, arrays)


def _array(archive: zipfile.ZipFile, info: zipfile.ZipInfo, overflow: ArrayFile | None) -> NDArray[Any]:
    with archive.open(info) as file:
        found: NDArray[Any]
        found = np.lib.format.read_array(file, allow_pickle=False) if overflow is None else overflow.add(_parts(file))
        if file.read(1):  # reading to the end also compares the checksum
            raise ValueError("more data than an array has")
    return found


def _parts(file: IO[bytes]) -> Iterator[NDArray[Any]]:
    """An array in parts that fit into memory."""
    np.lib.format.read_magic(file)
    (rows, *shape), _, kind = np.lib.format.read_array_header_1_0(file)
    for start in range(0, max(rows, 1), ROWS_AT_ONCE):  # one part at least, which may be empty
        count = min(rows - start, ROWS_AT_ONCE)
        data = file.read(count * kind.itemsize * prod(shape))
        yield np.frombuffer(data, kind).reshape(count, *shape)
