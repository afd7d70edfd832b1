"""Writes files atomically: if the disk is full, or the process is killed, the previous content stays."""

import os
import shutil
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import BinaryIO


def cache_folder() -> Path:
    """The folder for what later runs of this user may reuse. It need not exist."""
    return Path(os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache")) / "clusterproof"  # noqa: PTH111 (never raises)


def write_atomically(path: Path, text: str, *, is_private: bool = False) -> None:
    """Write a text file atomically, and create its folders. Raises OSError with the name of the file."""
    write_together({path: text}, is_private=is_private)


def write_together(texts: Mapping[Path, str], *, is_private: bool = False) -> None:
    """Write text files that belong together: all are written before the first one replaces its predecessor.

    They appear in the given order. Raises OSError with the name of the file.
    """
    with ExitStack() as stack:
        for path, text in reversed([*texts.items()]):
            with _named(path):
                if path.exists() and not path.is_file():  # a device or a pipe cannot be replaced
                    path.write_bytes(encoded(text))
                    continue
                path.parent.mkdir(parents=True, exist_ok=True)
                # Hidden, so that nothing reads what a killed process leaves; several runs may share a folder.
                name = f".{os.urandom(6).hex()}.partial"
                file = stack.enter_context(atomic_writer(path, partial_name=name, is_private=is_private))
                file.write(encoded(text))
                file.flush()


def encoded(text: str) -> bytes:
    r"""Text as UTF-8. The bytes of a file name that is not UTF-8 become escapes such as \udce9, as in JSON."""
    return text.encode(errors="backslashreplace")


@contextmanager
def atomic_writer(
    path: Path, *, durable: bool = False, partial_name: str = "", is_private: bool = False
) -> Iterator[BinaryIO]:
    """Open a temporary file that replaces `path` when it is complete, with the same permissions.

    durable: whether to sync it to the disk first.
    partial_name: the name of the temporary file.
    is_private: whether only the owner may read it, from its first byte on.

    Raises OSError with the name of the file.
    """
    target = Path(os.path.realpath(path))  # replace the target of a link, not the link
    partial = target.with_name(partial_name or f"{target.name}.partial")
    with _named(path):
        try:
            partial.touch(0o600 if is_private else 0o666)
            with partial.open("wb") as file:
                if not is_private:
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
    """Put the file's name into an OSError: that of a full disk has none, and users do not know the temporary one."""
    try:
        yield
    except OSError as error:
        if error.filename is None or str(error.filename).endswith(".partial"):
            error.filename, error.filename2 = str(path), None
        raise
