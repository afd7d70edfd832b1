"""Renders a chart that no HelmRelease or Application names, so that its values have to be chosen."""

from __future__ import annotations

import re
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from clusterproof.checker.inputs.repository.charts import CHART_FILE
from clusterproof.checker.inputs.repository.git_sources import own_names
from clusterproof.checker.inputs.repository.helm import Release, render_release, values_in
from clusterproof.checker.inputs.repository.units import NotRenderedError, Rendered
from clusterproof.checker.inputs.repository.workspace import Workspace
from clusterproof.models.kubernetes.api.omissions import Reason
from clusterproof.models.kubernetes.manifests.errors import ManifestError

MAX_ATTEMPTS = 3
"""How many example values files are tried if a chart does not render with its defaults."""


def render_chart(
    workspace: Workspace, chart: Path, of_environment: Sequence[Path], into: Rendered, *, own_namespace: bool
) -> None:
    """Add the objects of a chart with the user's values, or the environment's values, or its defaults.

    Raises NotRenderedError and ManifestError.

    own_namespace: whether to use a namespace named after the chart, which keeps it apart from other units.
    """
    written = workspace.document(chart / CHART_FILE)
    name = re.sub(r"[^a-z0-9]+", "-", (written.text("name") or chart.name).lower())[:53].strip("-") or "release"

    def render(files: Sequence[Path], examples: Sequence[Path] = ()) -> None:
        release = Release(
            chart=chart,
            name=name,
            namespace=workspace.settings.namespace or (name if own_namespace else ""),
            values=[each for file in files for each in values_in(workspace, file)],
            examples=[*map(workspace.document, examples)],
            declared=written.source,
        )
        render_release(workspace, release, into)
        into.values = [*map(workspace.shown, (*examples, *files))]
        into.project = name if name in own_names(workspace) else ""
        into.placeholders = workspace.shown(chart / "values.yaml") if own_namespace and not files else ""

    given = [Path(each).resolve() for each in workspace.settings.values]
    try:
        return render([*(of_environment if workspace.settings.environment or not given else ()), *given])
    except NotRenderedError as error:
        if error.reason is not Reason.FAILED or given:
            raise
        failed = NotRenderedError(Reason.VALUES, error.detail)
    examples = [*sorted(chart.glob("*values*.y*ml")), *sorted(chart.glob("ci/*.y*ml"))]
    for file in [each for each in examples if each.stem != "values"][:MAX_ATTEMPTS] if not of_environment else ():
        with suppress(NotRenderedError, ManifestError):
            return render((), [file])
    raise failed
