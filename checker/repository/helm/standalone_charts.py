"""Renders a chart that no HelmRelease or Application names, with the values that a source gives it."""

import re
from pathlib import Path

from clusterproof.checker.repository.helm.charts import CHART_FILE
from clusterproof.checker.repository.helm.helm import Release, render_release, values_in
from clusterproof.checker.repository.helm.remote_charts import RemoteChart
from clusterproof.checker.repository.sources import DeclaredSource
from clusterproof.checker.repository.units import Rendered
from clusterproof.checker.repository.workspace import Workspace

MAX_RELEASE_NAME = 53


def render_chart(workspace: Workspace, source: DeclaredSource, into: Rendered) -> None:
    """Add the objects of a chart. Raises NotRenderedError and ManifestError."""
    folder = workspace.folder / source.text
    files = [workspace.folder / each for each in source.values]
    typed = [Path(each).resolve() for each in workspace.settings.values]
    inline = [source.inline_values] if source.inline_values else []
    release = Release(
        chart=RemoteChart(source.repository, source.text, source.version) if source.repository else folder,
        name=source.release or (_valid(source.text) if source.repository else release_name(workspace, folder)),
        namespace=source.namespace or workspace.settings.namespace,
        values=[*(each for file in files for each in values_in(workspace, file)), *inline],
        options=[f"--set={each}" for each in source.assignments],
        declared=source.place,
        is_standalone=True,
    )
    render_release(workspace, release, into)
    into.values = [*map(workspace.shown, (*files, *typed))]
    own = {each.resolve() for each in (*files, *typed)} - {(folder / "values.yaml").resolve()}
    into.has_default_values = not (own or inline or source.assignments)


def release_name(workspace: Workspace, chart: Path) -> str:
    """The name of a release that has none: that of its chart. Raises ManifestError."""
    return _valid(workspace.document(chart / CHART_FILE).text("name") or chart.name)


def _valid(name: str) -> str:
    return re.sub(r"[^a-z0-9]+", "-", name.lower())[:MAX_RELEASE_NAME].strip("-") or "release"
