"""Resolves the git URL and path in a Flux or Argo CD object to a folder."""

import re
from contextlib import suppress
from functools import partial
from pathlib import Path
from shlex import quote

from clusterproof.checker.repository.isolation.border import remotes_of
from clusterproof.checker.repository.units import NotRenderedError
from clusterproof.checker.repository.workspace import Workspace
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
    is_artifact = url.startswith("oci://")
    if is_artifact or not workspace.settings.fetch:
        hint = f" (if that is this repository: git remote add upstream {quote(url)})"
        reason = Reason.NEVER_FETCHED if is_artifact else Reason.REMOTE
        raise NotRenderedError(reason, url + hint * bool(not local and _root_with(workspace, path)))
    return workspace.downloaded(("git", url, revision), partial(_clone, workspace, url, revision))


def _clone(workspace: Workspace, url: str, revision: str, folder: Path) -> Path:
    git = workspace.command(("git",))
    wanted = ["--", url, revision or "HEAD"]
    workspace.run([*git, "init"], folder, network=True)
    try:
        workspace.run([*git, "fetch", "--depth=1", *wanted], folder, network=True)
    except NotRenderedError:  # a plain web server has only the whole history
        workspace.run([*git, "fetch", *wanted], folder, network=True)
    workspace.run([*git, "checkout", "FETCH_HEAD"], folder, network=True)
    return folder


def folder_in(workspace: Workspace, root: Path, path: str) -> Path:
    """The folder or file at a path of a repository. Raises NotRenderedError and ManifestError."""
    found = workspace.inside(root / path.lstrip("/"))
    with suppress(OSError):
        if found.exists():
            return found
    raise NotRenderedError(Reason.VARIABLE if "${" in path else Reason.FAILED, f"there is no folder {path}")


def _local_root(workspace: Workspace, url: str, path: str) -> Path | None:
    """The local root, if the URL is known or assumed to be that of the user's repository."""
    remotes, found = remotes_of(workspace.root), _root_with(workspace, path)
    if _name(url) in ({*map(_name, remotes)} or {workspace.root.name.lower()}):
        workspace.own_url = workspace.own_url or url
    elif url and _name(url) != _name(workspace.own_url):
        # A mirror or a renamed fork has another name. A single folder such as `deploy` is in many repositories.
        if found is None or (remotes and (workspace.own_url or len(Path(path.lstrip("/")).parts) < 2)):
            return None
        workspace.own_url = workspace.own_url or url
        workspace.assumed_urls.setdefault(url, path)
    return found or (workspace.root if url or not path.strip("./") else None)


def _root_with(workspace: Workspace, path: str) -> Path | None:
    """The folder of the user's repository in which a path exists, unless the path is only the top."""
    folder = workspace.folder if workspace.folder.is_dir() else workspace.folder.parent
    near = (each for each in (workspace.root, folder, *folder.parents) if each.is_relative_to(workspace.root))
    with suppress(OSError, ValueError):
        return next((each for each in near if path.strip("./") and (each / path.lstrip("/")).exists()), None)
    return None


def _name(url: str) -> str:
    """The name of a repository without its owner, which differs in a fork."""
    return re.split(r"[/:]", url.rstrip("/"))[-1].removesuffix(".git").lower()
