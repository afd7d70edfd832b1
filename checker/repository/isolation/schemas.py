"""Decides whether Helm may validate a chart's values. It loads each file or URL that a schema refers to.

So the values of a chart with such a schema are not validated. Switching that off needs Helm 3.16.

Source: https://helm.sh/docs/topics/charts/#schema-files
"""

import gzip
import json
import re
import tarfile
import zlib
from pathlib import Path
from typing import IO, Any

SCHEMA, PACKED = "values.schema.json", ".tgz"
MAX_BYTES = 2**27
"""How much of a packed chart is searched."""

_REFERENCES = ("$ref", "$dynamicRef", "$recursiveRef")
_BUILT_IN = re.compile(r"https?://json-schema\.org/(draft-0[467]/|draft/(2019-09|2020-12)/)?schema#?")


def may_load_more(chart: Path) -> bool:
    """Whether a schema of a chart or its subcharts may refer to anything but itself. True if that is unknown."""
    search = _Search()
    try:
        for file in (each for each in chart.rglob("*") if _matters(each.name) and each.is_file()):
            with file.open("rb") as stream:
                search.read(file.name, stream, file.stat().st_size)
    except _ReferenceError, tarfile.TarError, zlib.error, EOFError, OSError, ValueError, RecursionError:
        return True
    return False


class _ReferenceError(Exception):
    """A schema refers to another one, or may do so."""


def _matters(name: str) -> bool:
    return SCHEMA in name or PACKED in name


class _Search:
    def __init__(self) -> None:
        self.size_bytes = 0

    def read(self, name: str, stream: IO[bytes] | None, size_bytes: int) -> None:
        self.size_bytes += size_bytes + tarfile.BLOCKSIZE
        if self.size_bytes > MAX_BYTES:
            raise _ReferenceError
        if stream is not None and SCHEMA in name:
            json.loads(stream.read() or "{}", object_pairs_hook=_check)
        elif stream is not None and PACKED in name:
            # Helm reads all members of a gzip file, but the mode "r|gz" ends after the first.
            with gzip.open(stream) as tar, tarfile.open(fileobj=tar, mode="r|") as archive:
                for member in archive:
                    self.read(member.name, archive.extractfile(member) if member.isfile() else None, member.size)


def _check(pairs: list[tuple[str, Any]]) -> None:
    for key, value in pairs:
        if isinstance(value, str) and key in _REFERENCES and not value.startswith("#"):
            raise _ReferenceError
        if isinstance(value, str) and key == "$schema" and not _BUILT_IN.fullmatch(value):
            raise _ReferenceError
