"""Resolves the git URL and path in a Flux or Argo CD object to a folder."""

from __future__ import annotations

import re
from contextlib import suppress
from pathlib import Path

from clusterproof.checker.inputs.repository.isolation.border import remotes_of
from clusterproof.checker.inputs.repository.units import NotRenderedError
from clusterproof.checker.inputs.repository.workspace import Workspace
from clusterproof.models.kubernetes.api.omissions import Reason


def checkout(workspace: Workspace, url: str, revision: str, path: str, *, needs_path: bool = False) -> Path:
    """The root of the repository against which a path is resolved. Raises NotRenderedError.

    The user's own repository is read from the work tree, whichever revision is named.

    url: empty if it is unknown.
    needs_path: whether to treat another branch as a remote repository if the path is not in the work tree.
    """
    local = _local_root(workspace, url, path)
    is_elsewhere = needs_path and url and revision not in ("", "main", "master") and "${" not in path
    if local is not None and not (is_elsewhere and not (local / path.lstrip("/")).exists()):
        return local
    if not url:
        raise NotRenderedError(Reason.FAILED, f"there is no folder {path}")
    if not workspace.settings.fetch or url.startswith("oci://"):
        raise NotRenderedError(Reason.REMOTE, url)
    if (url, revision) not in workspace.downloads:
        git, folder = workspace.command(("git",)), workspace.new_folder()
        wanted = ["--", url, revision or "HEAD"]
        workspace.run([*git, "init"], folder, network=True)
        try:
            workspace.run([*git, "fetch", "--depth=1", *wanted], folder, network=True)
        except NotRenderedError:  # a plain web server has only the whole history
            workspace.run([*git, "fetch", *wanted], folder, network=True)
        workspace.run([*git, "checkout", "FETCH_HEAD"], folder, network=True)
        workspace.downloads[url, revision] = folder
    return workspace.downloads[url, revision]


def folder_in(workspace: Workspace, root: Path, path: str) -> Path:
    """The folder or file at a path of a repository. Raises NotRenderedError and ManifestError."""
    found = workspace.inside(root / path.lstrip("/"))
    with suppress(OSError):
        if found.exists():
            return found
    raise NotRenderedError(Reason.VARIABLE if "${" in path else Reason.FAILED, f"there is no folder {path}")


def _own_names(workspace: Workspace) -> set[str]:
    """The names of the user's repository in lower case, from its remotes or else from its folder."""
    return {*map(_name, remotes_of(workspace.root))} or {workspace.root.name.lower()}


def _local_root(workspace: Workspace, url: str, path: str) -> Path | None:
    """The local root, if a remote has the URL's name, or if there are no remotes and the path exists."""
    is_own = _name(url) in _own_names(workspace)
    if url and not is_own and (remotes_of(workspace.root) or not path.strip("./")):
        return None
    folder = workspace.folder if workspace.folder.is_dir() else workspace.folder.parent
    roots = (workspace.root, folder, *folder.parents) if path.strip("./") else (workspace.root,)
    near = (each for each in roots if each.is_relative_to(workspace.root))
    with suppress(OSError, ValueError):
        return next((each for each in near if (each / path.lstrip("/")).exists()), workspace.root if is_own else None)
    return None


def _name(url: str) -> str:
    """The name of a repository without its owner, which differs in a fork."""
    return re.split(r"[/:]", url.rstrip("/"))[-1].removesuffix(".git").lower()
