"""Downloads charts with the user's helm: each index at most once in a run, and each version of a chart only once."""

import json
import re
from functools import partial
from pathlib import Path

from attrs import evolve

from clusterproof.checker.repository.helm.chart_archives import cache_entry, cached, packed_files, store
from clusterproof.checker.repository.helm.chart_versions import is_one_version
from clusterproof.checker.repository.units import NotRenderedError
from clusterproof.checker.repository.workspace import Workspace
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.omissions import Reason

_LOOPBACK = re.compile(r"oci://(127\.0\.0\.1|localhost)[:/]")
_NO_SUCH_VERSION = re.compile(r"not found in \S+ index|: not found$|could not locate a version", re.IGNORECASE)
"""What helm says if the server has answered, and lacks the chart. Trying again would not help."""
_BEFORE_THE_CAUSE = re.compile(r'looks like "\S+" is not a valid chart repository or cannot be reached: ')
"""With these words of helm, a screen has no room for the server's answer."""
_ALIAS = "remote"


@frozen
class RemoteChart:
    """A chart in a repository or registry."""

    repository: str
    name: str
    version: str = ""
    """A version constraint; empty for the latest version."""
    digest: str = ""
    """The checksum by which a release pins it, if it names no version."""

    @property
    def has_index(self) -> bool:
        """Whether it is in a Helm repository that is named by its URL."""
        return self.repository.startswith(("http://", "https://"))

    @property
    def has_alias(self) -> bool:
        """Whether it is in a repository that the user has added to Helm, whose address is not known here."""
        return self.repository.startswith(("@", "alias:"))

    def __str__(self) -> str:
        return f"{self.repository.removesuffix('/')}/{self.name}".removeprefix("/")


def pulled(workspace: Workspace, chart: RemoteChart) -> Path:
    """The folder of a downloaded chart. Raises NotRenderedError, also if the user does not allow fetching."""
    if not (workspace.settings.fetch and chart.repository):
        raise not_fetched(chart)
    return workspace.downloaded(chart, partial(_unpack, workspace, chart))


def not_fetched(chart: RemoteChart) -> NotRenderedError:
    """The error for a chart that was not downloaded."""
    if chart.repository:
        return NotRenderedError(Reason.REMOTE, str(chart))
    return NotRenderedError(Reason.NEVER_FETCHED, f"the chart {chart.name} without a repository")


def _unpack(workspace: Workspace, chart: RemoteChart, folder: Path) -> Path:
    if chart.has_index and not is_one_version(chart.version):
        chart = evolve(chart, version=_newest(workspace, chart))
    entry = None
    if is_one_version(chart.version) and not chart.has_alias:
        entry = cache_entry((chart.repository, chart.name, chart.version), workspace.settings.memo.roots)
    kept = cached(entry) if entry else None
    archive = kept or _download(workspace, chart)
    for path, content in packed_files(archive):
        (folder / path).parent.mkdir(parents=True, exist_ok=True)
        (folder / path).write_bytes(content)
    if entry and not kept:
        store(entry, archive)
    return folder


def _download(workspace: Workspace, chart: RemoteChart) -> bytes:
    if chart.has_index:
        name, options = _in_index(workspace, chart)
        where = [*options, "--", name]
    elif chart.has_alias:
        where = ["--", f"{chart.repository.removeprefix('@').removeprefix('alias:')}/{chart.name}"]
    else:
        address = f"oci://{str(chart).removeprefix('oci://')}"
        where = [*(["--plain-http"] if _LOOPBACK.match(address) else []), "--", address]
    folder = workspace.new_folder()
    try:
        workspace.run([*workspace.command(("helm", "pull")), *_version_option(chart), *where], folder, network=True)
    except NotRenderedError as error:
        if _NO_SUCH_VERSION.search(error.detail):
            raise NotRenderedError(Reason.FAILED, error.detail.replace(" (try 'helm repo update'):", "")) from None
        raise
    return next(filter(Path.is_file, folder.iterdir()), folder).read_bytes()


def _newest(workspace: Workspace, chart: RemoteChart) -> str:
    """The newest version in a range, as helm chooses it."""
    name, options = _in_index(workspace, chart)
    search = [*workspace.command(("helm", "search", "repo")), *options, *_version_option(chart)]
    try:
        printed = workspace.run([*search, "--output=json", "--", chart.name], workspace.new_folder(), network=True)
    except NotRenderedError as error:  # the index is here already, so the range is invalid
        raise NotRenderedError(Reason.FAILED, error.detail) from None
    for each in json.loads(printed):
        if each["name"] == name:
            return str(each["version"])
    raise NotRenderedError(Reason.FAILED, f"helm finds no version {chart.version or '*'} of {chart}")


def _in_index(workspace: Workspace, chart: RemoteChart) -> tuple[str, list[str]]:
    """The name and the options with which helm finds a chart in a fresh index. The user's own files stay as they are.

    If the user has added a repository with this URL, helm uses that entry, and so its login.
    """
    url, memo = chart.repository.rstrip("/"), workspace.settings.memo
    own = memo.once("helm repo list", partial(_added_repositories, workspace)).get(url)

    def options(folder: Path) -> list[str]:
        cache = f"--repository-cache={folder}"
        return [cache] if own else [cache, f"--repository-config={folder / 'repositories.yaml'}"]

    def download(folder: Path) -> Path:
        words = ["update", "--", own] if own else ["add", "--allow-deprecated-repos", "--", _ALIAS, chart.repository]
        try:
            said = workspace.run([*workspace.command(("helm", "repo")), *options(folder), *words], folder, network=True)
        except NotRenderedError as error:
            raise NotRenderedError(error.reason, _BEFORE_THE_CAUSE.sub("", error.detail)) from None
        if "Unable to get an update" in said:  # older versions of helm exit with 0 then
            raise NotRenderedError(Reason.DOWNLOAD, f"`helm repo update {own}` fails")
        return folder

    return f"{own or _ALIAS}/{chart.name}", options(memo.download(("index", url), download))


def _added_repositories(workspace: Workspace) -> dict[str, str]:
    """The names of the user's Helm repositories, by URL."""
    command = [*workspace.command(("helm", "repo", "list")), "--output=json"]
    try:
        added = json.loads(workspace.run(command, workspace.new_folder(), network=True))
    except NotRenderedError, ValueError:  # some versions of helm fail if there are none
        return {}
    return {each["url"].rstrip("/"): each["name"] for each in added}


def _version_option(chart: RemoteChart) -> list[str]:
    return [] if chart.version in ("", "*") else [f"--version={chart.version}"]
