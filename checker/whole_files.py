"""Writes files completely or not at all: if the disk is full, or the process is killed, the previous content stays."""

from __future__ import annotations

import os
import shutil
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import BinaryIO


def write_whole(path: Path, text: str) -> None:
    """Write a text file, and make its folders. Raises OSError with the name of the file."""
    write_together({path: text})


def write_together(texts: Mapping[Path, str]) -> None:
    """Write text files that belong together: the disk has taken all of them before the first one appears.

    They appear in their order. Raises OSError with the name of the file.
    """
    with ExitStack() as stack:
        for path, text in reversed([*texts.items()]):
            with _named(path):
                if path.exists() and not path.is_file():  # a device or a pipe cannot be replaced
                    path.write_bytes(encoded(text))
                    continue
                path.parent.mkdir(parents=True, exist_ok=True)
                # Hidden, so that nothing reads what a killed process leaves; several runs may share a folder.
                file = stack.enter_context(replacing(path, partial_name=f".{os.urandom(6).hex()}.partial"))
                file.write(encoded(text))
                file.flush()


def encoded(text: str) -> bytes:
    r"""Text as UTF-8. The bytes of a file name that is not UTF-8 become escapes such as \udce9, as in JSON."""
    return text.encode(errors="backslashreplace")


@contextmanager
def replacing(path: Path, *, durable: bool = False, partial_name: str = "") -> Iterator[BinaryIO]:
    """Write a file. It replaces the previous one when it is complete, and keeps its permissions.

    durable: and when it is on the disk. partial_name: its name until then. Raises OSError with the name of the file.
    """
    target = Path(os.path.realpath(path))  # replace the target of a link, not the link
    partial = target.with_name(partial_name or f"{target.name}.partial")
    with _named(path):
        try:
            with partial.open("wb") as file:
                with suppress(OSError):
                    shutil.copymode(target, partial)
                yield file
                file.flush()
                if durable:
                    os.fsync(file.fileno())
            partial.replace(target)
        except BaseException:
            with suppress(OSError):
                partial.unlink()
            raise
    if durable and hasattr(os, "O_DIRECTORY"):
        folder = os.open(target.parent, os.O_RDONLY)
        try:
            os.fsync(folder)
        finally:
            os.close(folder)


@contextmanager
def _named(path: Path) -> Iterator[None]:
    """Add the name of the file to an OSError: that of a full disk has none, and users do not know the partial one."""
    try:
        yield
    except OSError as error:
        if error.filename is None or str(error.filename).endswith(".partial"):
            error.filename, error.filename2 = str(path), None
        raise
