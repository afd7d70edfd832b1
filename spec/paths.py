"""Paths for messages and shared files."""

import os
from pathlib import Path


def relative_path(path: str | Path, start: str | Path = os.curdir) -> str:
    """Like `os.path.relpath`, but a path on another drive of Windows stays whole, because it has no relative form."""
    try:
        return os.path.relpath(path, start)
    except ValueError:
        return os.fspath(path)
