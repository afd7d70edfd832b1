"""Checkpoints, from which another process can resume a long check: a folder with one file per search.

`check.json` identifies the check by its versions and by a hash of everything that influences the result. A process that
resumes repeats the work in the same order, but reads the result of each finished search.
"""

import hashlib
import json
import platform
from collections.abc import Mapping
from functools import cache
from pathlib import Path
from typing import Any

from attrs import field

import clusterproof
from clusterproof.checker.atomic_files import atomic_writer
from clusterproof.data_classes import define, frozen

FORMAT = 3
CHECK_FILE = "check.json"


class CheckpointError(Exception):
    """A checkpoint cannot be used; the text is one line with the file."""


@frozen(kw_only=True)
class Checkpoints:
    """The user's settings for checkpoints."""

    directory: Path
    every_seconds: float = 60.0
    """The shortest time between two checkpoints; 0 for one after every level."""
    resume: bool = False
    """Whether to continue from existing checkpoints."""

    @property
    def check_file(self) -> Path:
        """The file that identifies the check."""
        return self.directory / CHECK_FILE


@define(eq=False)
class CheckpointDirectory:
    """The checkpoint folder of the current check."""

    wanted: Checkpoints
    check: str
    """The hash of everything that influences the result, except the bounds."""
    begun: int = field(init=False, default=0)
    """The number of searches so far."""

    @classmethod
    def opened(cls, wanted: Checkpoints, check: str) -> CheckpointDirectory:
        """The directory, ready for the first exploration.

        Raises CheckpointError if the checkpoint is missing, belongs to another check, or exists already; and OSError.
        """
        path, identity = wanted.check_file, {**_versions(), "check": check}
        if wanted.resume:
            _refuse_others(path, _read(path), identity)
            return cls(wanted, check)
        if path.exists():
            raise CheckpointError(f"{path}: already exists; continue it with --resume {wanted.directory}, or remove it")
        wanted.directory.mkdir(parents=True, exist_ok=True)
        with atomic_writer(path, durable=True) as file:
            file.write(json.dumps(identity).encode())
        return cls(wanted, check)

    def next_exploration(self) -> Path:
        """The file for the next search."""
        self.begun += 1
        return self.wanted.directory / f"exploration-{self.begun}.npz"


def _versions() -> dict[str, object]:
    from clusterproof.checker.version import installed_version  # noqa: PLC0415  (few runs need it)

    own = installed_version() or "not installed"
    python = ".".join(platform.python_version_tuple()[:2])
    return {"format": FORMAT, "clusterproof": own, "code": _own_code(), "python": python}


@cache
def _own_code() -> str:
    """A hash of the language and the engines, which may change without a new version. Models have their own hash."""
    whole = hashlib.sha256()
    for package in (Path(clusterproof.__file__).parent, Path(__file__).parents[2]):
        for file in sorted(package.rglob("*.py")):
            whole.update(f"{file.relative_to(package)} ".encode())
            whole.update(file.read_bytes())
    return whole.hexdigest()


def _read(path: Path) -> Mapping[str, Any]:
    try:
        found = json.loads(path.read_bytes())
    except FileNotFoundError:
        raise CheckpointError(f"{path}: there is no checkpoint to continue") from None
    except (OSError, ValueError, RecursionError) as error:
        problem = " ".join(str(error).split())
        raise CheckpointError(f"{path}: is not a complete checkpoint: {problem}") from None
    if not isinstance(found, dict):
        raise CheckpointError(f"{path}: is not a checkpoint of clusterproof")
    return found


def _refuse_others(path: Path, found: Mapping[str, Any], expected: Mapping[str, object]) -> None:
    """Raise CheckpointError if the checkpoint belongs to another check."""
    if "check" not in found:
        raise CheckpointError(f"{path}: is not a checkpoint of clusterproof")
    for what, here in expected.items():
        there = found.get(what)
        if there != here and what == "check":
            raise CheckpointError(f"{path}: belongs to another model, other properties or other options")
        if there != here:
            raise CheckpointError(f"{path}: was written by {what} {there!s:.40}, and this is {what} {here}")
