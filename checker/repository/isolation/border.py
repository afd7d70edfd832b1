"""The one check for the paths that a repository names, including the targets of its links."""

import os
import re
import subprocess
from contextlib import suppress
from pathlib import Path

from attrs import Factory, field

from clusterproof.data_classes import define
from clusterproof.models.kubernetes.manifests.errors import ManifestError

GIT = ".git"
"""This folder counts as outside, because CI keeps its token there."""


class OutsideError(ManifestError):
    """A path leads outside the repository."""


def repository_of(folder: Path) -> Path | None:
    """The root of the git repository that has a folder, if there is one."""
    return next((each for each in (folder, *folder.parents) if (each / GIT).exists()), None)


def remotes_of(root: Path) -> list[str]:
    """The URLs of a repository's remotes. Git is not asked: it may be missing, or refuse another user's folder."""
    folder = root / GIT
    with suppress(OSError, ValueError):
        if folder.is_file():  # a submodule, or a further work tree
            folder = root / folder.read_text().removeprefix("gitdir:").strip()
        if (folder / "commondir").is_file():
            folder /= (folder / "commondir").read_text().strip()
        return re.findall(r"(?m)^\s*url\s*=\s*(\S+)", (folder / "config").read_text(errors="replace"))
    return []


def refuse_links_out(typed: Path) -> None:
    """Raise OutsideError if a path that the user typed passes a link that leads out of the link's repository.

    A pull request can replace any file or folder by such a link. One that git ignores is the user's own, such as the
    results of Bazel and Nix.
    """
    for link in filter(os.path.islink, (*reversed(typed.absolute().parents), typed.absolute())):
        folder = _without_links(link.parent)
        root = repository_of(folder)
        if root is not None and not Border(root).holds(link) and not git_ignores(folder, link.name):
            message = "passes a link to a place outside of the repository; name that place itself"
            raise OutsideError(str(typed), 1, "file", message)


def git_ignores(folder: Path, name: str) -> bool:
    """Whether git ignores a file. It never ignores a committed one."""
    with suppress(OSError):
        words = ["git", "-c", "core.fsmonitor=", "check-ignore", "--quiet", "--", f"./{name}"]
        return subprocess.run(words, cwd=folder, capture_output=True, check=False).returncode == 0
    return False


@define(eq=False)
class Border:
    """The files that may be read."""

    root: Path
    admitted: list[Path] = Factory(list)
    """Further files and folders, without links: those that the user typed, and those that clusterproof made."""
    _targets: dict[Path, Path] = field(init=False, factory=dict)

    def holds(self, path: Path) -> bool:
        """Whether a path may be read. It need not exist."""
        return self._has(self._target(path))

    def inside(self, path: Path, shown: str) -> Path:
        """A path without links. Raises OutsideError, whether or not the path exists. shown: its name for the user."""
        found = self._target(path)
        if self._has(found):
            return found
        what = "is a link to a place" if self._has(Path(os.path.normpath(path))) else "is"
        if (self.root / GIT).exists():
            message = f"{what} outside of the repository, so it is not read; copy it into the repository"
        else:
            message = f"{what} outside of the given folder, so it is not read; run git init in a folder that has both"
        raise OutsideError(shown, 1, "file", message)

    def _target(self, path: Path) -> Path:
        """A path without links, wherever it leads."""
        if path not in self._targets:
            self._targets[path] = _without_links(path)
        return self._targets[path]

    def _has(self, path: Path) -> bool:
        tops = (each for each in (self.root, *self.admitted) if path.is_relative_to(each))
        return any(GIT not in map(str.casefold, path.parts[len(top.parts) :]) for top in tops)


def _without_links(path: Path) -> Path:
    """The target of a path. A path that leads nowhere, such as a loop of links, gives one that is always outside."""
    try:
        found = Path(os.path.realpath(path))
        # At a loop, realpath leaves the remaining links unresolved.
        return found if found == path or found == Path(os.path.realpath(found)) else Path(GIT)
    except OSError, ValueError, RecursionError:  # ValueError: a NUL in the name
        return Path(GIT)
