"""Paths relative to the user's repository, independent of the current folder."""

import os
import re
from collections.abc import Sequence
from contextlib import suppress
from functools import cache
from pathlib import Path
from urllib.parse import quote

from clusterproof.checker.render.itf_reading import read_unicode
from clusterproof.checker.results.trace import PACKAGE


def in_repository(file: str, line: int) -> tuple[str, int]:
    """A place with its file relative to the root of the repository; ("", 0) if it is in none of the user's files.

    Links are followed, as GitHub expects.
    """
    if not file or Path(file).is_relative_to(PACKAGE):
        return "", 0
    path = Path(file).resolve()
    root = _root(path.parent)
    is_own = path.is_file() and path.is_relative_to(root)
    return (path.relative_to(root).as_posix(), line) if is_own else ("", 0)


def is_under_git(file: str) -> bool:
    """Whether a file or folder is in a git repository."""
    path = Path(file).resolve()
    return path.exists() and (_root(path) / ".git").exists() and path.is_relative_to(_root(path))


def lines_of(file: str, near: Sequence[Path]) -> list[str]:
    """The lines of a file that `in_repository` has named; none if it cannot be read. near: the inputs."""
    for each in (*near, Path()):
        with suppress(OSError, ValueError):
            return re.split("\r\n?|\n", read_unicode(_root(each.resolve()) / file))
    return []


def as_uri(file: str) -> str:
    """A relative path as a URI. Its name may contain any bytes."""
    return quote(os.fsencode(file))


@cache
def _root(folder: Path) -> Path:
    """The nearest folder with a `.git`, else the current one."""
    return next((each for each in (folder, *folder.parents) if (each / ".git").exists()), Path.cwd())
