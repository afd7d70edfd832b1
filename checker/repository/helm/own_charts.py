"""Finds the chart in the repository of which a HelmRelease or an Application installs a published copy.

Nothing says that the two are the same. So the name and the version have to fit, and every report names the assumption.

A placeholder such as 0.0.0 fits any version. If no chart fits, the release stays unread, and a guess leaves out the
local chart too, because its defaults are not what is deployed.
"""

from collections.abc import Iterator
from contextlib import suppress
from functools import partial
from pathlib import Path

from clusterproof.checker.repository.helm.chart_versions import is_in_range, is_one_version, is_placeholder
from clusterproof.checker.repository.helm.charts import CHART_FILE
from clusterproof.checker.repository.helm.remote_charts import RemoteChart, pulled
from clusterproof.checker.repository.units import UNREADABLE, NotRenderedError, Rendered, StandIn
from clusterproof.checker.repository.workspace import Workspace
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.omissions import Reason
from clusterproof.models.kubernetes.manifests.files import files_in, read_text
from clusterproof.models.kubernetes.manifests.resources import Resource
from clusterproof.models.kubernetes.manifests.yaml_tree import parse_documents


@frozen
class _OwnChart:
    """A chart of the repository that could be published."""

    folder: Path
    name: str
    version: str


def stand_in_for(workspace: Workspace, chart: RemoteChart, into: Rendered) -> StandIn | None:
    """The local chart to render in place of a published one; None if not exactly one fits, or that one is fetched.

    chart: its repository is empty if the files do not have its address.
    into: gets the stand-in, and the folders of all charts of that name.
    """
    namesakes = _namesakes(workspace, chart.name.rpartition("/")[2]) if workspace.settings.has_stand_ins else []
    into.namesakes |= {each.folder for each in namesakes}
    wanted = chart.digest or ("" if chart.version == "latest" else chart.version)
    fitting = [each for each in namesakes if is_placeholder(each.version) or is_in_range(each.version, wanted)]
    if len(fitting) != 1:
        return None
    (own,) = fitting
    may_fetch = workspace.settings.fetch and bool(chart.repository)
    if may_fetch and _server_decides(workspace, chart, own):
        return None
    version = ""
    if is_placeholder(own.version):  # labels often have the version, so that a new one replaces the pods
        version = wanted if is_one_version(wanted) else "0.0.0"
    found = StandIn(
        folder=own.folder,
        shown=workspace.shown(own.folder),
        published=f"{own.name} {chart.version}".strip(),
        version=version,
        download_failed=may_fetch,
    )
    into.stand_ins.append(found)
    return found


def _server_decides(workspace: Workspace, chart: RemoteChart, own: _OwnChart) -> bool:
    """Whether the chart is fetched, or is known not to exist. A version that the repository has may be out soon."""
    try:
        pulled(workspace, chart)
    except NotRenderedError as error:
        return error.reason is not Reason.DOWNLOAD and is_placeholder(own.version)
    return True


def _namesakes(workspace: Workspace, name: str) -> list[_OwnChart]:
    """The charts of a name in the folder that is read, or else in its repository, which may have two versions of it."""
    for top in dict.fromkeys((workspace.folder, workspace.root)):
        charts = workspace.settings.memo.once(("own charts", top), partial(_charts_in, workspace, top))
        if found := [each for each in charts if each.name == name and not workspace.excludes(each.folder)]:
            return found
    return []


def _charts_in(workspace: Workspace, top: Path) -> list[_OwnChart]:
    """The charts below a folder. One in the charts/ of another is a part of that one, and often a stranger's."""
    files: list[Path] = []
    with suppress(*UNREADABLE):
        files = [each.parent.resolve() / each.name for each in files_in(top, follows=workspace.border.holds).files]
    folders = [each.parent for each in files if each.name == CHART_FILE and workspace.border.holds(each)]
    vendored = {each / "charts" for each in folders}
    return [chart for each in folders if vendored.isdisjoint(each.parents) for chart in _installable(each)]


def _installable(folder: Path) -> Iterator[_OwnChart]:
    """The chart in a folder, unless it is a library, or a wrapper with the name of the chart that it depends on.

    The files are not read through the workspace, because they are no input of the unit that is being rendered.
    """
    with suppress(*UNREADABLE):
        for node in parse_documents(read_text(folder / CHART_FILE), CHART_FILE)[:1]:
            written = Resource(node, CHART_FILE)
            dependencies = written.items("dependencies")
            if (old := folder / "requirements.yaml").is_file() and not old.is_symlink():
                lists = (Resource(each, old.name) for each in parse_documents(read_text(old), old.name))
                dependencies = [one for each in lists for one in each.items("dependencies")]
            name = written.text("name")
            if written.text("type") != "library" and all(each.text("name") != name for each in dependencies):
                yield _OwnChart(folder, name, written.text("version"))
