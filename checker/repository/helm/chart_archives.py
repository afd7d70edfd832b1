"""Reads packed charts, which are untrusted, and keeps downloaded ones in the user's cache folder.

An entry of the cache is charts/ADDRESS/CONTENT.tgz, where both names are SHA-256 digests. So a repository cannot
choose a path there, nor put a chart under another one's address, and a damaged file is recognised.
"""

import gzip
import hashlib
import io
import json
import os
import tarfile
import zlib
from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from pathlib import Path

from clusterproof.checker.atomic_files import atomic_writer, cache_folder
from clusterproof.checker.repository.units import NotRenderedError
from clusterproof.models.kubernetes.api.omissions import Reason

MAX_BYTES = 100 * 2**20
"""Helm's own limit for an unpacked chart."""


def packed_files(archive: bytes) -> Iterator[tuple[Path, bytes]]:
    """The regular files of a packed chart, without its top folder. Raises NotRenderedError."""
    size = 0
    try:
        with gzip.open(io.BytesIO(archive)) as tar, tarfile.open(fileobj=tar, mode="r|") as opened:
            for member in opened:
                size += member.size + tarfile.BLOCKSIZE
                if size > MAX_BYTES:
                    raise NotRenderedError(Reason.FAILED, f"the chart has more than {MAX_BYTES >> 20} MiB")
                path = Path(member.name.replace("\\", "/").partition("/")[2])
                if path.anchor or ".." in path.parts:
                    raise NotRenderedError(Reason.FAILED, f"the chart has the file {member.name} outside its folder")
                if member.isfile() and path.parts and (stream := opened.extractfile(member)):
                    yield path, stream.read()
    except (tarfile.TarError, gzip.BadGzipFile, zlib.error, EOFError) as error:
        raise NotRenderedError(Reason.DOWNLOAD, f"the chart is no valid archive: {error}") from None


def cache_entry(address: Sequence[str], repositories: Collection[Path]) -> Path | None:
    """The folder for one version of a chart; None if it is inside a repository, where a commit could fill it."""
    charts = cache_folder() / "charts"
    on_the_way = (Path(os.path.realpath(each)) for each in (charts, *charts.absolute().parents))
    if any(each.is_relative_to(root) for each in on_the_way for root in repositories):
        return None
    return charts / _digest(json.dumps(address).encode())


def cached(entry: Path) -> bytes | None:
    """The archive in an entry; None if it is missing or damaged."""
    with suppress(OSError):
        for file in sorted(entry.glob("*.tgz")):
            archive = file.read_bytes()
            if _digest(archive) == file.stem:
                return archive
    return None


def store(entry: Path, archive: bytes) -> None:
    """Write an entry. A cache that is read-only or full only costs another download."""
    with suppress(OSError):
        entry.mkdir(mode=0o700, parents=True, exist_ok=True)  # the chart may be a private one
        with atomic_writer(entry / f"{_digest(archive)}.tgz", partial_name=f".{os.urandom(6).hex()}.partial") as file:
            file.write(archive)


def _digest(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()
