"""The releases that a kustomization describes in `helmCharts`, or with the built-in generator.

Source: https://kubectl.docs.kubernetes.io/references/kustomize/builtins/#_helmchartinflationgenerator_
"""

from __future__ import annotations

from pathlib import Path

from clusterproof.checker.inputs.repository.charts import RemoteChart, pulled
from clusterproof.checker.inputs.repository.helm import Release, values_in
from clusterproof.checker.inputs.repository.kustomizations import Kustomization
from clusterproof.checker.inputs.repository.units import NotRenderedError
from clusterproof.checker.inputs.repository.workspace import Workspace
from clusterproof.models.kubernetes.api.omissions import Reason
from clusterproof.models.kubernetes.manifests.resources import Resource


def release_of(workspace: Workspace, kustomization: Kustomization, chart: Resource, capabilities: Resource) -> Release:
    """The release of one entry. Raises NotRenderedError and ManifestError.

    capabilities: a `kubeVersion` and `apiVersions` that replace those of the entry.
    """
    name, version = chart.text("name"), chart.text("version")
    home = kustomization.folder / (
        chart.text("chartHome") or kustomization.written.text("helmGlobals", "chartHome") or "charts"
    )
    places = map(workspace.inside, (home / f"{name}-{version}" / name, home / name))
    folder = next(filter(Path.is_dir, places), None) or pulled(
        workspace, RemoteChart(chart.text("repo"), name, version)
    )

    def in_file(text: str) -> list[Resource]:
        if "://" in text:
            raise NotRenderedError(Reason.REMOTE, text)
        return values_in(workspace, workspace.inside(kustomization.folder / text))

    values = in_file(chart.text("valuesFile")) if chart.text("valuesFile") else []
    if (inline := chart.part("valuesInline")).keys():
        if chart.text("valuesMerge") == "merge":  # the file wins, even if it is the chart's own
            values = [inline, *(values or [workspace.document(folder / "values.yaml")])[:1]]
        else:
            values = [inline] if chart.text("valuesMerge") == "replace" else [*values[:1], inline]
    return Release(
        chart=folder,
        name=chart.text("releaseName") or "release-name",
        namespace=chart.text("namespace") or kustomization.written.text("namespace"),
        values=(*values, *(each for file in chart.items("additionalValuesFiles") for each in in_file(file.text()))),
        options=["--no-hooks"] if chart.value("skipHooks") is True else [],
        kube_version=capabilities.text("kubeVersion") or chart.text("kubeVersion"),
        api_versions=[each.text() for each in capabilities.items("apiVersions") or chart.items("apiVersions")],
        keeps_hooks=True,
        declared=chart.source,
    )
