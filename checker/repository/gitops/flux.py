"""Renders the Kustomizations and HelmReleases of Flux.

Sources: https://fluxcd.io/flux/components/kustomize/kustomizations/ and
https://fluxcd.io/flux/components/helm/helmreleases/
"""

import hashlib
from collections.abc import Callable, Iterable, Iterator
from functools import reduce
from itertools import takewhile
from pathlib import Path, PurePosixPath
from typing import Any

from clusterproof.checker.repository.gitops.flux_folders import PlainFolder
from clusterproof.checker.repository.gitops.git_sources import checkout, folder_in
from clusterproof.checker.repository.gitops.overlays import components_in, overlay
from clusterproof.checker.repository.gitops.variables import Variables
from clusterproof.checker.repository.helm.helm import Release, render_release
from clusterproof.checker.repository.helm.helm_values import (
    Key,
    as_values,
    assignments,
    key_of,
    merged_values,
    set_value,
)
from clusterproof.checker.repository.helm.own_charts import stand_in_for
from clusterproof.checker.repository.helm.remote_charts import RemoteChart, pulled
from clusterproof.checker.repository.helm.standalone_charts import MAX_RELEASE_NAME
from clusterproof.checker.repository.kustomizations import Kustomizations
from clusterproof.checker.repository.kustomize import post_rendered, render_kustomization
from clusterproof.checker.repository.units import NotRenderedError, Rendered
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.omissions import Reason
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.hooks import HELM_HOOK
from clusterproof.models.kubernetes.manifests.resources import Resource, with_metadata
from clusterproof.models.kubernetes.manifests.secret_values import SecretValues, decoded

KUSTOMIZATION = ("kustomize.toolkit.fluxcd.io", "Kustomization")
HELM_RELEASE = ("helm.toolkit.fluxcd.io", "HelmRelease")

_ARTIFACT = "ExternalArtifact"
_EDITS = {name: name for name in ("images", "namePrefix", "nameSuffix", "patches")} | {"namespace": "targetNamespace"}
"""The fields of a Kustomization's spec, by their name in a kustomization."""
_SECRET_MAKERS = ("ExternalSecret", "SealedSecret")

Lookup = Callable[[str, str, str], Resource | None]
"""Finds a deployed object by kind, namespace and name."""

_QUOTES = "'\""
_MISSING = object()


def artifacts_of(generator: Resource) -> list[tuple[str, str, str]]:
    """The ExternalArtifacts that an ArtifactGenerator makes, each by kind, namespace and name."""
    artifacts = generator.items("spec", "artifacts") if generator.kind == "ArtifactGenerator" else []
    return [(_ARTIFACT, generator.namespace, each.text("name")) for each in artifacts]


def release_name_of(helm_release: Resource) -> str:
    """The name that Helm gets. Source: fluxcd/helm-controller, GetReleaseName and release.ShortenName."""
    target = helm_release.text("spec", "targetNamespace")
    name = helm_release.text("spec", "releaseName") or "-".join(filter(None, (target, helm_release.name)))
    if len(name) <= MAX_RELEASE_NAME:
        return name
    suffix = f"-{hashlib.sha256(name.encode()).hexdigest()[:12]}"
    return name[: MAX_RELEASE_NAME - len(suffix)] + suffix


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

    def chart_folder(self, deployer: Resource) -> Path | None:
        """The folder of the chart of a HelmRelease; None for a remote chart. Raises NotRenderedError."""
        chart, _ = self._chart(deployer)
        return None if isinstance(chart, RemoteChart) else chart

    def render_kustomization(self, deployer: Resource, into: Rendered) -> None:
        """Add the objects of a Kustomization. Raises NotRenderedError and ManifestError."""
        folder = self.folder(deployer)
        if not folder.is_dir():
            raise NotRenderedError(Reason.FAILED, f"{deployer.text('spec', 'path')} is no folder")
        spec = deployer.part("spec")
        edits = {name: spec.part(own) for name, own in _EDITS.items()} | {"components": components_in(folder, spec)}
        top = overlay(self.kustomizations, folder, edits, lambda: self._listing(deployer, folder, into))
        render_kustomization(self.kustomizations.workspace, top, into)
        variables = self._variables(deployer, into)
        if variables.values or not variables.complete or spec.text("postBuild", "substituteStrategy") == "Always":
            into.resources = [*map(variables.substituted, into.resources)]
        into.resources = [with_metadata(each, spec.part("commonMetadata")) for each in into.resources]

    def render_helm_release(self, deployer: Resource, into: Rendered) -> None:
        """Add the objects of a HelmRelease. Raises NotRenderedError and ManifestError."""
        spec, workspace = deployer.part("spec"), self.kustomizations.workspace
        chart, root = self._chart(deployer)
        stand_in = stand_in_for(workspace, chart, into) if isinstance(chart, RemoteChart) else None
        if stand_in is not None:
            chart = stand_in.folder
        elif isinstance(chart, RemoteChart) and not chart.repository:
            raise self._no_source(self._chart_spec(deployer).part("sourceRef"))
        referred, target = [*self._values_from(deployer, into)], spec.text("targetNamespace")
        skips_schema = any(spec.value(each, "disableSchemaValidation") is True for each in ("install", "upgrade"))
        flags = {"--no-hooks": spec.value("install", "disableHooks") is True, "--skip-schema-validation": skips_schema}
        release = Release(
            chart=chart,
            name=release_name_of(deployer),
            version=stand_in.version if stand_in else "",
            namespace=target or deployer.namespace,
            defaults=[*self._values_files(self._chart_spec(deployer), root or chart)] or None,
            values=_layers_of(spec.part("values"), referred, workspace.secrets),
            options=[flag for flag, is_set in flags.items() if is_set],
            secrets=sorted({f"Secret/{each.text('name')}" for each, _ in referred if each.kind == "Secret"}),
            declared=deployer.source,
        )
        render_release(workspace, release, into)
        spares_hooks = spec.text("postRenderStrategy") == "nohooks"
        spared = [each for each in into.resources if spares_hooks and each.text("metadata", "annotations", HELM_HOOK)]
        into.resources = [each for each in into.resources if each not in spared]
        for settings in (each.part("kustomize") for each in spec.items("postRenderers") if each.keys("kustomize")):
            post_rendered(workspace, settings, into)
        into.resources = [*(with_metadata(each, spec.part("commonMetadata")) for each in into.resources), *spared]

    def sources(self, deployer: Resource) -> list[Resource]:
        """The objects in the user's files from which a Kustomization or HelmRelease gets its files."""
        spec = deployer.part("spec")
        references = (spec.part("sourceRef"), spec.part("chartRef"), self._chart_spec(deployer).part("sourceRef"))
        return [found for each in references if (found := self._referred(deployer, each)) is not None]

    def _listing(self, deployer: Resource, folder: Path, into: Rendered) -> list[str]:
        """The resources of a folder without a kustomization."""
        reference = deployer.part("spec", "sourceRef")
        root = folder if reference.kind == _ARTIFACT else self._root(deployer, reference, deployer.text("spec", "path"))
        root, source = root if folder.is_relative_to(root) else folder, self._referred(deployer, reference)
        return PlainFolder(kustomizations=self.kustomizations, folder=folder, root=root, source=source).resources(into)

    def _values_from(self, deployer: Resource, into: Rendered) -> Iterator[tuple[Resource, Resource]]:
        """Each entry of `valuesFrom` with the text that it names. into: gets a warning about those that lack one."""
        for reference in deployer.items("spec", "valuesFrom"):
            found, key = self._referred(deployer, reference), reference.text("valuesKey") or "values.yaml"
            name, data = f"{reference.kind}/{reference.text('name')}", self._data(found)
            if data is not None and key in data:
                yield reference, data[key]
            elif (found is not None and data is None) or reference.value("optional") is not True:
                why = "not in the files that were read" if found is None or data is not None else "encrypted"
                name = name if data is None else f"{key} of {name}"
                into.warnings.append(f"{reference.source}: {deployer.name} is rendered without {name}, which is {why}.")

    def _values_files(self, spec: Resource, source: Path | RemoteChart) -> Iterator[Resource]:
        """The values files in the source of a chart: a git repository, or the chart itself."""
        workspace = self.kustomizations.workspace
        for name in (each.text() for each in spec.items("valuesFiles")):
            root = pulled(workspace, source) if isinstance(source, RemoteChart) else source
            if (root / name.lstrip("/")).exists() or spec.value("ignoreMissingValuesFiles") is not True:
                yield as_values(workspace.document(folder_in(workspace, root, name)))

    def _chart_spec(self, deployer: Resource) -> Resource:
        """The spec of a release's HelmChart, which may be an object of its own."""
        reference = deployer.part("spec", "chartRef")
        referred = self._referred(deployer, reference) if reference.kind == "HelmChart" else None
        return deployer.part("spec", "chart", "spec") if referred is None else referred.part("spec")

    def _chart(self, deployer: Resource) -> tuple[Path | RemoteChart, Path | None]:
        """The chart of a release, and the root of its git repository if it is in one.

        A remote chart has no repository if its HelmRepository is not in the files.
        """
        spec, reference = self._chart_spec(deployer), deployer.part("spec", "chartRef")
        referred = self._referred(deployer, reference)
        if reference.kind == _ARTIFACT:
            return self._in_source(deployer, reference, ""), None
        if reference.kind and referred is None:
            raise self._no_source(reference)
        if reference.kind != "HelmChart" and referred is not None:
            repository, _, name = referred.text("spec", "url").rpartition("/")
            version = referred.text("spec", "ref", "semver") or referred.text("spec", "ref", "tag")
            digest = "" if version else referred.text("spec", "ref", "digest")
            return RemoteChart(repository, name, version, digest), None
        name, reference = spec.text("chart"), spec.part("sourceRef")
        if reference.kind == "HelmRepository":
            index = self._referred(deployer, reference)
            return RemoteChart(index.text("spec", "url") if index else "", name, spec.text("version")), None
        root = self._root(deployer, reference, name)
        return folder_in(self.kustomizations.workspace, root, name), root

    def _no_source(self, reference: Resource) -> NotRenderedError:
        detail = f"needs {reference.kind}/{reference.text('name')}, which is not in the files that were read"
        return NotRenderedError(Reason.FAILED, detail, lacks_source=True)

    def _in_source(self, deployer: Resource, reference: Resource, path: str) -> Path:
        generator = self._referred(deployer, reference) if reference.kind == _ARTIFACT else None
        if generator is not None and generator.kind != _ARTIFACT:
            deployer, (reference, path) = generator, _copied_from(generator, reference.text("name"), path)
        return folder_in(self.kustomizations.workspace, self._root(deployer, reference, path), path)

    def _root(self, deployer: Resource, reference: Resource, path: str) -> Path:
        """The root of a source. flux-system is the one that `flux bootstrap` makes of the user's repository."""
        workspace, source = self.kustomizations.workspace, self._referred(deployer, reference)
        if source is not None and source.name == "flux-system":
            workspace.own_url, source = source.text("spec", "url"), None
        url, ref = (source.text("spec", "url"), source.part("spec", "ref")) if source else ("", reference.part("ref"))
        revision = next(filter(None, map(ref.text, ("commit", "name", "tag", "branch"))), "")
        try:
            return checkout(workspace, url, revision, path, needs_path=True)
        except NotRenderedError:
            if source is None and reference.text("name") not in ("", "flux-system") and "${" not in path:
                raise self._no_source(reference) from None
            raise

    def _referred(self, deployer: Resource, reference: Resource) -> Resource | None:
        return self.lookup(reference.kind, reference.text("namespace") or deployer.namespace, reference.text("name"))

    def _variables(self, deployer: Resource, into: Rendered) -> Variables:
        own, written = {(each.kind, each.name): each for each in into.resources}, deployer.part("spec", "postBuild")
        values, confidential, complete = dict[str, str](), set[str](), True
        for reference in written.items("substituteFrom"):
            found = own.get((reference.kind, reference.text("name"))) or self._referred(deployer, reference)
            if (data := self._data(found)) is not None:
                values |= {key: each.text() for key, each in data.items()}
                confidential |= {*data} if reference.kind == "Secret" else set()
            elif found is not None or reference.value("optional") is not True or self._is_made(deployer, reference):
                complete = False
        values |= {key: written.text("substitute", key) for key in written.keys("substitute")}
        values = {key: text.replace("\n", "") for key, text in values.items()}
        return Variables(values, complete, confidential, self.kustomizations.workspace.secrets)

    def _is_made(self, deployer: Resource, reference: Resource) -> bool:
        """Whether a controller makes a Secret that is not in the files."""
        makers = _SECRET_MAKERS if reference.kind == "Secret" else ()
        return any(self.lookup(kind, deployer.namespace, reference.text("name")) for kind in makers)

    def _data(self, holder: Resource | None) -> dict[str, Resource] | None:
        """The data of a ConfigMap or Secret; None if it is missing or encrypted."""
        if holder is None or holder.keys("sops"):
            return None
        self.kustomizations.workspace.secrets.learn([holder])
        return {**dict(_keys(holder, "data")), **dict(_keys(holder, "stringData"))}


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
        if (holder.kind, section) != ("Secret", "data"):
            yield key, value
        elif (text := decoded(value.text())) is not None:
            yield key, Resource.of_value(text, value.source)


# ---------------------------------------------------------------- the values of a HelmRelease
# Source: fluxcd/pkg, chartutil/values.go
def _layers_of(
    inline: Resource, referred: Iterable[tuple[Resource, Resource]], secrets: SecretValues
) -> list[Resource]:
    """The values in rising precedence, each with its place. Raises ManifestError.

    referred: each entry of `valuesFrom` with the text that it names.
    """
    own, result = inline.value() if inline.keys() else {}, dict[str, Any]()
    layers, targets = list[Resource](), list[tuple[Key, Resource]]()
    for reference, text in referred:
        if reference.text("targetPath"):
            # As in Flux, the result shares mappings and lists with the inline values, so a target in those beats them.
            result = merged_values(result, own)
            parts: list[Resource] = []
            for key, value in _assignments(reference, text.text()):
                set_value(result, key, value)
                targets.append((key, text))
                parts.append(Resource.of_value(value, text.source))
        else:
            parts = [each for each in text.embedded()[:1] if as_values(each).keys()]
            result = reduce(merged_values, (each.value() for each in parts), result)
            layers += parts
        for each in parts if reference.kind == "Secret" else ():
            secrets.inject(each)
    layers.append(inline)
    return [*layers, *_differences(merged_values(result, own), layers, targets)]


def _assignments(reference: Resource, text: str) -> list[tuple[Key, object]]:
    path = reference.text("targetPath")
    is_quoted = text[:1] in ("'", '"') and text[-1] == text[0]
    try:
        if reference.value("literal") is True:
            return [(key_of(path), text)]
        return assignments(f"{path}={text.strip(_QUOTES) if is_quoted else text}", as_strings=is_quoted)
    except ValueError as error:
        message = f"Flux cannot set {path}: {error}; add literal: true, or correct the value"
        raise ManifestError(reference.file, reference.node.line, "targetPath", message) from None


def _differences(result: Any, layers: list[Resource], targets: list[tuple[Key, Resource]]) -> Iterator[Resource]:
    """A layer for each target that has an effect on the result. It has whole lists, because Helm merges none."""
    without: Any = reduce(merged_values, (each.value() for each in layers if each.keys()), {})
    for key, text in targets:
        names = [*takewhile(lambda each: isinstance(each, str), key)]
        value = reduce(_below, names, result)
        if value is not _MISSING and repr(value) != repr(reduce(_below, names, without)):
            layer: dict[str, Any] = {}
            set_value(layer, names, value)
            yield Resource.of_value(layer, text.source)


def _below(values: Any, name: str | int) -> Any:
    return values.get(name, _MISSING) if isinstance(values, dict) else _MISSING
