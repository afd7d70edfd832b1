"""Renders the Applications of Argo CD.

Source: https://argo-cd.readthedocs.io/en/stable/user-guide/application-specification/
"""

from __future__ import annotations

from collections.abc import Iterator
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any, cast

from clusterproof.checker.inputs.repository.charts import CHART_FILE, RemoteChart, pulled
from clusterproof.checker.inputs.repository.git_sources import checkout, folder_in
from clusterproof.checker.inputs.repository.helm import Release, render_release
from clusterproof.checker.inputs.repository.kustomizations import Kustomizations, kustomization_in
from clusterproof.checker.inputs.repository.kustomize import render_kustomization
from clusterproof.checker.inputs.repository.overlays import overlay
from clusterproof.checker.inputs.repository.units import NotRenderedError, Rendered
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.api.omissions import Reason
from clusterproof.models.kubernetes.manifests.resources import Resource, in_default_namespace, leaves, with_lines_of

APPLICATION = ("argoproj.io", "Application")

_OVERLAY = {name: name for name in ("commonLabels", "namePrefix", "nameSuffix", "namespace", "patches", "replicas")}
_TOOLS = ("directory", "helm", "kustomize", "plugin")


def sources_of(application: Resource) -> list[Resource]:
    """The sources of an Application."""
    return application.items("spec", "sources") or [application.part("spec", "source")]


@frozen
class Argo:
    """Renders Applications."""

    kustomizations: Kustomizations

    def folder(self, source: Resource) -> Path:
        """The folder of a source, which may be a downloaded chart. Raises NotRenderedError."""
        workspace = self.kustomizations.workspace
        if source.text("chart"):
            return pulled(workspace, RemoteChart(*map(source.text, ("repoURL", "chart", "targetRevision"))))
        if source.text("repoURL").startswith("oci://"):
            repository, _, name = source.text("repoURL").rpartition("/")
            return pulled(workspace, RemoteChart(repository, name, source.text("targetRevision")))
        return folder_in(workspace, self.root(source, source.text("path")), source.text("path"))

    def root(self, source: Resource, path: str) -> Path:
        """The root of the source's git repository, against which a path is resolved. Raises NotRenderedError."""
        return checkout(self.kustomizations.workspace, source.text("repoURL"), source.text("targetRevision"), path)

    def render(self, application: Resource, into: Rendered) -> None:
        """Add the objects of an Application. Raises NotRenderedError and ManifestError."""
        namespace = application.text("spec", "destination", "namespace")
        for source in sources_of(application):
            if source.text("ref") and not (source.text("path") or source.text("chart")):
                continue
            try:
                self._render_source(application, source, into)
            except NotRenderedError as error:  # the other sources may be local
                into.omitted.append(error.omission(into.unit, application.source))
        into.resources = [in_default_namespace(each, namespace) for each in into.resources]

    def _render_source(self, application: Resource, source: Resource, into: Rendered) -> None:
        folder, workspace = self.folder(source), self.kustomizations.workspace
        if not folder.is_dir():
            raise NotRenderedError(Reason.FAILED, f"{source.text('path')} is no folder")
        for name in ("", f"-{application.name}", f"-{application.namespace}_{application.name}"):
            if (file := folder / f".argocd-source{name}.yaml").is_file():
                source = _overridden(source, workspace.document(workspace.inside(file)))
        if "plugin" in source.keys():  # noqa: SIM118  (no dict)
            raise NotRenderedError(Reason.PLUGIN, f"the plugin {source.text('plugin', 'name')}".strip())
        is_kustomized = source.keys("kustomize") or (kustomization_in(folder) and not source.keys("helm"))
        if (folder / CHART_FILE).is_file() and (source.text("chart") or not is_kustomized):
            into.folders.add(folder)
            return render_release(workspace, self._release(application, source, folder), into)
        resources = ["."] if kustomization_in(folder) else [*self._files(folder, source.part("directory"))]
        top = overlay(self.kustomizations, folder, resources, source.part("kustomize"), _OVERLAY)
        return render_kustomization(workspace, top, into)

    def _files(self, folder: Path, settings: Resource) -> Iterator[str]:
        """The manifests of a plain folder."""
        for file in sorted(folder.rglob("*") if settings.value("recurse") is True else folder.iterdir()):
            name = file.relative_to(folder).as_posix()
            if _matches(name, settings.text("include") or "*") and not _matches(name, settings.text("exclude")):
                if file.suffix == ".jsonnet":
                    raise NotRenderedError(Reason.PLUGIN, "Jsonnet")
                if self.kustomizations.is_manifest(file):
                    yield name

    def _release(self, application: Resource, source: Resource, chart: Path) -> Release:
        helm = source.part("helm")
        inline = [helm.part("valuesObject")] if helm.keys("valuesObject") else helm.embedded("values")
        options = (
            f"--set{'-string' if each.value('forceString') else ''}={each.text('name')}={_escaped(each.text('value'))}"
            for each in helm.items("parameters")
        )
        files = (
            f"--set-file={each.text('name')}={_escaped(str(self._file(application, source, chart, each.text('path'))))}"
            for each in helm.items("fileParameters")
        )
        return Release(
            chart=chart,
            name=helm.text("releaseName") or application.name,
            namespace=helm.text("namespace") or application.text("spec", "destination", "namespace"),
            values=(*self._values_files(application, source, chart), *inline),
            options=(*options, *files),
            declared=application.source,
        )

    def _values_files(self, application: Resource, source: Resource, chart: Path) -> Iterator[Resource]:
        for text in (each.text() for each in source.items("helm", "valueFiles")):
            file = self._file(application, source, chart, text)
            if file.is_file():
                yield self.kustomizations.workspace.document(file)
            elif source.value("helm", "ignoreMissingValueFiles") is not True:
                raise NotRenderedError(Reason.FAILED, f"there is no file {text}")

    def _file(self, application: Resource, source: Resource, chart: Path, text: str) -> Path:
        """The file at a path that is relative to the chart, to its repository (`/`) or to another source (`$ref`)."""
        references = {f"${each.text('ref')}": each for each in sources_of(application)}
        first, _, rest = text.partition("/")
        if "://" in text:
            raise NotRenderedError(Reason.FAILED, f"{text}: values are not downloaded")
        if first in references:
            file = self.root(references[first], rest) / rest
        else:
            file = self.root(source, source.text("path")) / rest if text.startswith("/") else chart / text
        return self.kustomizations.workspace.inside(file) if file.exists() else file


def _overridden(source: Resource, overrides: Resource) -> Resource:
    """A source with the overrides from an `.argocd-source` file. They cannot change its repository or path.

    Source: https://argo-cd.readthedocs.io/en/stable/user-guide/parameters/#store-overrides-in-git
    """
    patch = {key: overrides.value(key) for key in overrides.keys() if key in _TOOLS}  # noqa: SIM118  (no dict)
    node = Resource.of_value(merged(source.value(), patch), source.source).node
    places = {path: Source(overrides.file, line) for path, _, line in leaves(overrides.node)}
    return Resource(with_lines_of(node, source.node, source.node.line), source.file, {**source.setters, **places})


def merged(below: Any, above: Any) -> Any:
    """Mappings are merged, null removes a key that is there, and all else is replaced."""
    if not (isinstance(below, dict) and isinstance(above, dict)):
        return above
    first, second = cast("dict[str, Any]", below), cast("dict[str, Any]", above)
    both = {**first, **{key: merged(first.get(key), each) for key, each in second.items()}}
    return {key: each for key, each in both.items() if each is not None or key not in first or key not in second}


def _matches(name: str, pattern: str) -> bool:
    """Whether a path matches `*.yaml`, or one of `{a.yaml,b/*}`."""
    return any(fnmatchcase(name, each.strip()) for each in pattern.strip("{}").split(",") if each)


def _escaped(value: str) -> str:
    """Helm splits `--set` at commas, except in a list."""
    return value if value.startswith("{") else value.replace("\\,", ",").replace(",", "\\,")
