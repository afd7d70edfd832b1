"""Phrases that several commands print."""

import os
from pathlib import Path

from clusterproof.paths import relative_path

ADD_RECOVERY = 'To check that the pods come back, add "recovery" to the properties.'
WITHOUT_RECOVERY = (
    f"Only the properties that you named are checked, so a rollout or a drain that hangs may pass. {ADD_RECOVERY}"
)


def in_files(size_bytes: int) -> list[str]:
    """A line that says how much of a search was in temporary files; none if nothing was.

    >>> in_files(3 * 2**30)
    ['no memory was left, so 3,072 MiB went to temporary files']
    """
    size = f"{max(size_bytes >> 20, 1):,} MiB"
    return [f"no memory was left, so {size} went to temporary files"] if size_bytes else []


def from_here(path: Path) -> str:
    """A path relative to the current directory, unless it is outside it."""
    relative = relative_path(path)
    return str(path.resolve()) if relative.startswith(os.pardir) else relative
