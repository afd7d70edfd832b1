"""Renders the Kustomizations and HelmReleases of Flux.

Sources: https://fluxcd.io/flux/components/kustomize/kustomizations/ and
https://fluxcd.io/flux/components/helm/helmreleases/
"""

from __future__ import annotations

import base64
import binascii
from collections.abc import Callable, Iterator
from pathlib import Path, PurePosixPath

from clusterproof.checker.inputs.repository.charts import RemoteChart, pulled
from clusterproof.checker.inputs.repository.git_sources import checkout, folder_in
from clusterproof.checker.inputs.repository.helm import Release, render_release
from clusterproof.checker.inputs.repository.kustomizations import Kustomizations, kustomization_in
from clusterproof.checker.inputs.repository.kustomize import render_kustomization
from clusterproof.checker.inputs.repository.overlays import overlay
from clusterproof.checker.inputs.repository.units import NotRenderedError, Rendered
from clusterproof.checker.inputs.repository.variables import Variables
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.omissions import Reason
from clusterproof.models.kubernetes.manifests.resources import Resource

KUSTOMIZATION = ("kustomize.toolkit.fluxcd.io", "Kustomization")
HELM_RELEASE = ("helm.toolkit.fluxcd.io", "HelmRelease")

_ARTIFACT = "ExternalArtifact"
_OVERLAY = {name: name for name in ("images", "namePrefix", "nameSuffix", "patches")} | {"namespace": "targetNamespace"}

Lookup = Callable[[str, str, str], Resource | None]
"""Finds a deployed object by kind, namespace and name."""


def artifacts_of(generator: Resource) -> list[tuple[str, str, str]]:
    """The ExternalArtifacts that an ArtifactGenerator makes, each by kind, namespace and name."""
    artifacts = generator.items("spec", "artifacts") if generator.kind == "ArtifactGenerator" else []
    return [(_ARTIFACT, generator.namespace, each.text("name")) for each in artifacts]


@frozen
class Flux:
    """Renders objects of Flux."""

    kustomizations: Kustomizations
    lookup: Lookup

    def is_ready(self, deployer: Resource) -> bool:
        """Whether the ConfigMaps and Secrets that an object reads are known already."""
        references = (*deployer.items("spec", "postBuild", "substituteFrom"), *deployer.items("spec", "valuesFrom"))
        return all(self._referred(deployer, each) for each in references)

    def folder(self, deployer: Resource) -> Path:
        """The folder of a Kustomization. Raises NotRenderedError."""
        return self._in_source(deployer, deployer.part("spec", "sourceRef"), deployer.text("spec", "path"))

    def render_kustomization(self, deployer: Resource, into: Rendered) -> None:
        """Add the objects of a Kustomization. Raises NotRenderedError and ManifestError."""
        folder = self.folder(deployer)
        if not folder.is_dir():
            raise NotRenderedError(Reason.FAILED, f"{deployer.text('spec', 'path')} is no folder")
        resources = ["."] if kustomization_in(folder) else self.kustomizations.listing(folder)
        top = overlay(self.kustomizations, folder, resources, deployer.part("spec"), _OVERLAY)
        render_kustomization(self.kustomizations.workspace, top, into)
        if deployer.value("spec", "postBuild"):
            into.resources = [*map(self._variables(deployer, into).substituted, into.resources)]

    def render_helm_release(self, deployer: Resource, into: Rendered) -> None:
        """Add the objects of a HelmRelease. Raises NotRenderedError and ManifestError."""
        spec, workspace = deployer.part("spec"), self.kustomizations.workspace
        chart, root = self._chart(deployer)
        values = [*self._values_files(spec.part("chart", "spec"), root or chart)]
        options: list[str] = []
        for reference, data in self._data(deployer, spec.items("valuesFrom"), into):
            key = reference.text("valuesKey") or "values.yaml"
            if reference.text("targetPath"):
                options.append(f"--set={reference.text('targetPath')}={data[key].text() if key in data else ''}")
            elif key in data:
                values += data[key].embedded()
        target = spec.text("targetNamespace")
        release = Release(
            chart=chart,
            name=spec.text("releaseName")
            or (f"{target}-{deployer.name}" if target else deployer.name)[:53].rstrip("-"),
            namespace=target or deployer.namespace,
            values=(*values, spec.part("values")),
            options=options,
            declared=deployer.source,
        )
        render_release(workspace, release, into)
        if spec.items("postRenderers"):
            missing = NotRenderedError(Reason.PLUGIN, "a post-renderer")
            into.omitted.append(missing.omission(into.unit, deployer.place(("spec", "postRenderers"))))

    def _values_files(self, spec: Resource, source: Path | RemoteChart) -> Iterator[Resource]:
        """The values files in the source of a chart: a git repository, or the chart itself."""
        workspace = self.kustomizations.workspace
        for name in (each.text() for each in spec.items("valuesFiles")):
            root = pulled(workspace, source) if isinstance(source, RemoteChart) else source
            if (root / name.lstrip("/")).exists() or spec.value("ignoreMissingValuesFiles") is not True:
                yield workspace.document(folder_in(workspace, root, name))

    def _chart(self, deployer: Resource) -> tuple[Path | RemoteChart, Path | None]:
        """The chart of a release, and the root of its git repository if it is in one."""
        spec, reference = deployer.part("spec", "chart", "spec"), deployer.part("spec", "chartRef")
        referred = self._referred(deployer, reference)
        if reference.kind == _ARTIFACT:
            return self._in_source(deployer, reference, ""), None
        if reference.kind == "HelmChart" and referred is not None:
            spec = referred.part("spec")
        elif reference.kind and referred is not None:
            repository, _, name = referred.text("spec", "url").rpartition("/")
            version = referred.text("spec", "ref", "semver") or referred.text("spec", "ref", "tag")
            return RemoteChart(repository, name, version), None
        elif reference.kind:
            raise self._no_source(reference)
        name, reference = spec.text("chart"), spec.part("sourceRef")
        if reference.kind == "HelmRepository":
            index = self._referred(deployer, reference)
            if index is None:
                raise self._no_source(reference)
            return RemoteChart(index.text("spec", "url"), name, spec.text("version")), None
        root = self._root(deployer, reference, name)
        return folder_in(self.kustomizations.workspace, root, name), root

    def _no_source(self, reference: Resource) -> NotRenderedError:
        return NotRenderedError(
            Reason.FAILED, f"needs {reference.kind}/{reference.text('name')}, which is not in these files"
        )

    def _in_source(self, deployer: Resource, reference: Resource, path: str) -> Path:
        generator = self._referred(deployer, reference) if reference.kind == _ARTIFACT else None
        if generator is not None and generator.kind != _ARTIFACT:
            deployer, (reference, path) = generator, _copied_from(generator, reference.text("name"), path)
        return folder_in(self.kustomizations.workspace, self._root(deployer, reference, path), path)

    def _root(self, deployer: Resource, reference: Resource, path: str) -> Path:
        """The root of a source. flux-system is the one that `flux bootstrap` makes of the user's repository."""
        source = None if reference.text("name") == "flux-system" else self._referred(deployer, reference)
        url, ref = (source.text("spec", "url"), source.part("spec", "ref")) if source else ("", reference.part("ref"))
        revision = next(filter(None, map(ref.text, ("commit", "name", "tag", "branch"))), "")
        try:
            return checkout(self.kustomizations.workspace, url, revision, path, needs_path=True)
        except NotRenderedError:
            if source is None and reference.text("name") not in ("", "flux-system") and "${" not in path:
                raise self._no_source(reference) from None
            raise

    def _referred(self, deployer: Resource, reference: Resource) -> Resource | None:
        return self.lookup(reference.kind, reference.text("namespace") or deployer.namespace, reference.text("name"))

    def _variables(self, deployer: Resource, into: Rendered) -> Variables:
        references, written = deployer.items("spec", "postBuild", "substituteFrom"), deployer.part("spec", "postBuild")
        own = {(each.kind, each.name): each for each in into.resources}
        sources = Flux(self.kustomizations, lambda kind, ns, name: own.get((kind, name)) or self.lookup(kind, ns, name))
        found = [data for _, data in sources._data(deployer, references, None)]
        values = {key: text.text() for data in found for key, text in data.items()}
        values |= {key: written.text("substitute", key) for key in written.keys("substitute")}
        return Variables(values, complete=len(found) == len(references))

    def _data(
        self, deployer: Resource, references: list[Resource], into: Rendered | None
    ) -> Iterator[tuple[Resource, dict[str, Resource]]]:
        """The data of the readable ConfigMaps and Secrets. into: gets a warning about the others."""
        for reference in references:
            found = self._referred(deployer, reference)
            if found is not None and not found.keys("sops"):
                yield reference, {**dict(_keys(found, "data")), **dict(_keys(found, "stringData"))}
            elif into is not None and (found is not None or reference.value("optional") is not True):
                name, why = f"{reference.kind}/{reference.text('name')}", "encrypted" if found else "not in these files"
                into.warnings.append(f"{reference.source}: {deployer.name} is drilled without {name}, which is {why}.")


def _copied_from(generator: Resource, artifact: str, path: str) -> tuple[Resource, str]:
    """The source and the path from which an ArtifactGenerator copies a folder. Raises NotRenderedError.

    Source: https://fluxcd.io/flux/components/source/artifactgenerators/
    """
    wanted = PurePosixPath("@artifact", path.lstrip("/"))
    artifacts = (each for each in generator.items("spec", "artifacts") if each.text("name") == artifact)
    copies = [(PurePosixPath(copy.text("to")), copy) for each in artifacts for copy in each.items("copy")]
    copies = [(to, copy) for to, copy in copies if wanted.is_relative_to(to) or to.is_relative_to(wanted)]
    if len(copies) == 1:
        ((to, copy),) = copies
        alias, _, pattern = copy.text("from").removeprefix("@").partition("/")
        source = next((each for each in generator.items("spec", "sources") if each.text("alias") == alias), None)
        if source and wanted.is_relative_to(to) and PurePosixPath(pattern).name == "**" and not copy.items("exclude"):
            return source, str(PurePosixPath(pattern).parent / wanted.relative_to(to))
    raise NotRenderedError(Reason.PLUGIN, f"ArtifactGenerator/{generator.name}")


def _keys(holder: Resource, section: str) -> Iterator[tuple[str, Resource]]:
    for key in holder.keys(section):
        value = holder.part(section, key)
        if (holder.kind, section) == ("Secret", "data"):
            try:
                value = Resource.of_value(base64.b64decode(value.text()).decode(errors="replace"), value.source)
            except (binascii.Error, ValueError):
                continue
        yield key, value
