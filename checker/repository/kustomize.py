"""Builds a kustomization with the user's kustomize.

kustomize runs on a copy of the files that the kustomization needs. In the copy, remote bases and plugins are taken out,
charts are rendered already, and kustomize is asked to say from which file each object comes.

Flux lets a kustomization load files from outside its folder. The copy has these files inside the folder instead. So
kustomize keeps its own load restrictions, and refuses any path that has not passed the border.

Environments share most of their builds. So the copy is first only planned, and written if no equal one was built.
"""

import json
import os
import re
import shutil
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import Any

from attrs import Factory, evolve, field

from clusterproof.checker.repository.helm.helm import Release, render_release, values_in
from clusterproof.checker.repository.helm.remote_charts import RemoteChart, pulled
from clusterproof.checker.repository.kustomizations import (
    INCLUDES,
    NAMES,
    PLUGINS,
    Kustomization,
    Kustomizations,
    kustomization_in,
    with_paths,
)
from clusterproof.checker.repository.kustomize_origins import Origins
from clusterproof.checker.repository.kustomize_yaml import Difference, differences
from clusterproof.checker.repository.memo import digest_of_files
from clusterproof.checker.repository.units import BASE, CHART, NotRenderedError, Rendered, Unit
from clusterproof.checker.repository.workspace import Workspace
from clusterproof.data_classes import define
from clusterproof.models.kubernetes.api.omissions import Omission, Reason
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.resources import Resource
from clusterproof.paths import relative_path

KUSTOMIZE = (("kustomize", "build"), ("kubectl", "kustomize"))

_GENERATORS = ("configMapGenerator", "secretGenerator")
_LISTING = {"apiVersion", "kind", "metadata", "resources", "bases"}
_WITHOUT_EFFECT = {*_LISTING, *_GENERATORS, "commonAnnotations", "generatorOptions", "images"}
"""The fields that hardly matter to the model, which assumes that a missing ConfigMap or Secret exists."""
_MALFORMED = re.compile(r"already registered id|missing (kind|metadata)|invalid Kustomization|MalformedYAML")
"""The errors of kustomize that no missing base can cause."""
_REFUSED_KEY = re.compile(r"already defined at line|duplicate merge key|unsupported type: map")
_NO_FOLDER = re.compile(r"': (?:must build at directory|got file ).*")
"""After a file has failed, kustomize tries it as a folder, and ends its message with that."""
_FIRST = {"StorageClass": 0, "PersistentVolume": 1}
"""kustomize, Flux and Argo CD apply these before claims, by name. Source: kustomize, kyaml/resid/gvk.go (orderFirst)"""
_MOVED = ".clusterproof"
_LOCAL_CONFIG = "config.kubernetes.io/local-config"


def render_kustomization(workspace: Workspace, top: Kustomization, into: Rendered, *, always: bool = False) -> None:
    """Add the objects of a kustomization. Raises NotRenderedError and ManifestError.

    One that only lists files needs no program, unless always is true.
    """
    tree = top.tree()
    for each in tree:
        into.files.update(each.files.values(), (each.folder / name for name in NAMES))
    for each in tree:
        if each.broken is not None:
            raise each.broken
    into.folders |= {each.folder for each in tree} | {file.parent for each in tree for file in each.manifests}
    if not always and _only(tree, _LISTING) and not _needs_kustomize(workspace, tree, into.unit):
        return _read_without_kustomize(workspace, tree, into)
    try:
        command = workspace.command(*KUSTOMIZE)
    except NotRenderedError:
        if always or not _only(tree, _WITHOUT_EFFECT):
            raise
        return _read_without_kustomize(workspace, tree, into)
    into.resources += _Build(workspace, command, into).run(top)
    return None


def post_rendered(workspace: Workspace, settings: Resource, into: Rendered) -> None:
    """Apply the patches and images of a post-renderer of Flux to the objects. Raises NotRenderedError."""
    fields: dict[str, Any] = {key: settings.value(key) or [] for key in ("images", "patches")}
    fields["patches"] += ({"patch": json.dumps(each.value())} for each in settings.items("patchesStrategicMerge"))
    for each in settings.items("patchesJson6902"):
        fields["patches"].append({"patch": json.dumps(each.value("patch")), "target": each.value("target")})
    top = Kustomization(workspace.root, Resource.of_value(fields, settings.source), parts=(settings,))
    Kustomizations(workspace).follow(top)
    if into.resources:
        into.resources = _Build(workspace, workspace.command(*KUSTOMIZE), into, given=into.resources).run(top)


def _only(tree: list[Kustomization], fields: set[str]) -> bool:
    """Whether the kustomizations have only these fields, and everything that they include is there."""
    for each in tree:
        included = (item.text() for key in INCLUDES for item in each.written.items(key))
        if not fields.issuperset(each.written.keys()) or not {*each.files, *each.below}.issuperset(included):
            return False
    return True


def _needs_kustomize(workspace: Workspace, tree: list[Kustomization], unit: Unit) -> bool:
    """Whether kustomize has to be asked about mere lists of files.

    It refuses what is repeated, nameless or empty, and it reads some YAML and some annotations differently.
    """
    if unit.applied_by == "argocd" and not kustomization_in(tree[0].folder):  # it reads a plain folder itself
        return False
    if any(not each.written.keys() or each.written.text("resources") for each in tree):
        return True
    try:
        objects = [one for each in tree for file in each.manifests for one in workspace.resources(file) if one.keys()]
    except ManifestError:  # it is reported with its line
        return False
    names = {(each.group, each.kind, each.namespace, each.name) for each in objects if each.kind and each.name}
    folders = [
        item for each in tree for key in INCLUDES for item in each.written.items(key) if item.text() in each.below
    ]
    if len(names) < len(objects) or len(folders) >= len(tree) or any(map(_has_changed_annotations, objects)):
        return True
    return any(_differences_in(workspace, file) for each in tree for file in each.manifests)


def _has_changed_annotations(resource: Resource) -> bool:
    """kustomize turns each annotation of an object into text, and drops an object that is marked as local."""
    annotations = resource.part("metadata", "annotations")
    return any(key == _LOCAL_CONFIG or not isinstance(annotations.value(key), str) for key in annotations.keys())  # noqa: SIM118


def _differences_in(workspace: Workspace, file: Path) -> list[Difference]:
    text = workspace.text(file)
    return workspace.settings.memo.once(("differences", text), lambda: differences(text))


def _read_without_kustomize(workspace: Workspace, tree: list[Kustomization], into: Rendered) -> None:
    for file in dict.fromkeys(file for each in tree for file in each.manifests):
        try:
            into.resources += workspace.resources(file)
        except ManifestError as error:
            into.errors.append(error)
    if any(each.kind == "PersistentVolume" for each in into.resources):  # the order decides which one a claim gets
        into.resources.sort(key=lambda e: (_FIRST[e.kind], e.name) if e.kind in _FIRST else (len(_FIRST), ""))


@define
class _Build:
    """One call of kustomize."""

    workspace: Workspace
    command: list[str]
    into: Rendered
    given: list[Resource] = Factory(list)
    """Further objects of the top kustomization."""
    plugins: dict[Path, list[Resource] | None] = Factory(dict)
    """The plugins that kustomizations make, by folder; None while they are being built."""
    copy: dict[Path, Path | str] = field(init=False, factory=dict)
    """The files of the copy in the order in which they are written, each with its original or its text."""
    made: dict[Path, list[Resource]] = field(init=False, factory=dict)
    """The objects that are in no file, such as those of charts, by their generated file."""
    generators: dict[Kustomization, list[Resource]] = field(init=False, factory=dict)
    """The generators that describe a chart."""
    moved: dict[Path, Path] = field(init=False, factory=dict)
    """The original of each file that has another place in the copy."""

    def run(self, top: Kustomization, *, keeps_local: bool = False) -> list[Resource]:
        """The objects. keeps_local: whether to include those that are marked as not meant for a cluster."""
        before, tree = len(self.into.omitted), top.tree()
        copies = {each: self._fields(each, top) for each in tree}
        copies[top]["resources"] += self._generated(top.folder / "clusterproof-given.yaml", self.given)
        copies[top]["buildMetadata"] = ["originAnnotations"]
        if keeps_local:
            copies[top]["commonAnnotations"] = {_LOCAL_CONFIG: "false"}
        for each, fields in copies.items():  # last, so that no file of the repository can take their place
            self._write(each.folder / NAMES[0], json.dumps(fields, ensure_ascii=False))
        inputs, self.workspace.ran_programs = self._digest(top), True
        try:
            text = self.workspace.settings.memo.once(inputs, partial(self._printed, top))
        except NotRenderedError as error:
            taken_out = self.into.omitted[before:]
            del self.into.omitted[before:]
            raise self._failure(error.detail, tree, taken_out) from None
        if namespace := copies[top].get("namespace"):  # it replaces the namespace of every object
            missing = self.into.omitted[before:]
            self.into.omitted[before:] = [evolve(each, destinations=frozenset([str(namespace)])) for each in missing]
        origins = Origins(self.workspace, top, self.made, self.moved)
        return origins.all_placed(self.workspace.parsed(text, top.written.file), inputs)

    def _digest(self, top: Kustomization) -> str:
        """A checksum of all that kustomize gets. It is the same for another checkout of the same files."""
        contents = ((path, e.encode() if isinstance(e, str) else e.read_bytes()) for path, e in self.copy.items())
        return digest_of_files(self.command, ((relative_path(path, top.folder), each) for path, each in contents))

    def _printed(self, top: Kustomization) -> str:
        """Write the copy, and return what kustomize prints for it. Raises NotRenderedError."""
        scratch = self.workspace.new_folder()  # it stands for the root of the file system

        def in_copy(path: Path) -> Path:
            return scratch / path.relative_to(path.anchor)

        for path, content in self.copy.items():
            in_copy(path).parent.mkdir(parents=True, exist_ok=True)
            if isinstance(content, str):
                in_copy(path).write_text(content, encoding="utf-8")
            else:
                shutil.copyfile(content, in_copy(path))
        downloads = self.workspace.settings.fetch and any(each.remote for each in top.tree())
        folder = in_copy(Path(os.path.normpath(top.folder)))
        return self.workspace.run([*self.command, str(folder)], scratch, network=downloads)

    def _failure(self, message: str, tree: list[Kustomization], taken_out: list[Omission]) -> NotRenderedError:
        """Why kustomize has failed. Raises ManifestError for a mistake whose line is known."""
        for file in (file for each in tree for file in each.manifests):
            self.workspace.resources(file)
            for each in _differences_in(self.workspace, file) if _REFUSED_KEY.search(message) else ():
                if each.refusal:  # kustomize does not name the file
                    raise ManifestError(self.workspace.shown(file), each.line, each.word, each.refusal)
        if taken_out and not _MALFORMED.search(message):  # most likely a patch misses its object
            return NotRenderedError(taken_out[0].reason, taken_out[0].detail)
        is_download = self.workspace.settings.fetch and any(url in message for each in tree for url in each.remote)
        reason = Reason.DOWNLOAD if is_download else Reason.FAILED
        return NotRenderedError(reason, self.workspace.secrets.masked(self._last_cause(message)))

    def _write(self, path: Path, content: Path | str) -> None:
        """Add a file to the copy. It comes last, because some file systems take two spellings for one name."""
        path = Path(os.path.normpath(path))
        self.copy.pop(path, None)
        self.copy[path] = content

    def _generated(self, file: Path, resources: list[Resource]) -> list[str]:
        """Write objects to a file of the copy, and return its name; nothing if there are none."""
        if resources:
            self.made[file] = resources
            self.workspace.secrets.learn(resources)
            self._write(file, "".join(f"---\n{json.dumps(each.value(), ensure_ascii=False)}\n" for each in resources))
        return [file.name] if resources else []

    def _copied(self, kustomization: Kustomization, text: str) -> str:
        """Copy what a path names, and return the path that it has in the copy."""
        if text in kustomization.remote and not self.workspace.settings.fetch:  # it would change the other objects
            raise NotRenderedError(Reason.REMOTE, text)
        if text in kustomization.below:
            return relative_path(kustomization.below[text].folder, kustomization.folder)
        if (file := kustomization.files.get(text)) is None:
            return text
        if Path(text).is_absolute() or ".." in Path(text).parts or Path(text).name in NAMES:
            text = f"{_MOVED}/{len(self.moved)}/{Path(text).name}"
            self.moved[kustomization.folder / text] = file
        self._write(kustomization.folder / text, file)
        return text

    def _fields(self, kustomization: Kustomization, top: Kustomization) -> dict[str, Any]:
        """A kustomization as the copy has it. Copies the files that it names."""
        if kustomization.broken is not None:
            raise kustomization.broken
        _learn_secrets(self.workspace, kustomization)
        value = kustomization.written.value()
        fields: dict[str, Any] = value if isinstance(value, dict) else {}
        for key in (*INCLUDES, *PLUGINS):
            fields[key] = [each for item in kustomization.entries(key) for each in self._kept(kustomization, key, item)]
        for key in (key for key in _GENERATORS if kustomization.written.items(key)):
            fields[key] = [
                each.value()
                for each in kustomization.written.items(key)
                if self._is_generated(kustomization, key, each)
            ]
        if not self.workspace.settings.fetch and any(map(_has_remote_parts, kustomization.tree())):
            fields["patchesStrategicMerge"], fields["patches"] = [], [*self._optional_patches(kustomization)]
            counts = map(_optional_replicas, kustomization.written.items("replicas"))
            fields["replicas"], fields["patchesJson6902"] = [], [*(fields.get("patchesJson6902") or ()), *counts]
        fields = {k: v for k, v in fields.items() if (v != [] or k == "resources") and not k.lower().startswith("helm")}
        copied: dict[str, Any] = with_paths(fields, partial(self._copied, kustomization))
        copied["resources"] += self._charts(kustomization, top)
        return copied

    def _is_generated(self, kustomization: Kustomization, key: str, generator: Resource) -> bool:
        """Whether to generate a ConfigMap or Secret: if its files are there, or if it changes another one.

        Files with passwords, such as .env, are seldom in git, and dashboards often come from a URL.
        """
        if generator.text("behavior") in ("merge", "replace"):
            return True
        named = (each.text().split("=", 1)[-1] for each in (*generator.items("envs"), *generator.items("files")))
        there = (*kustomization.files, *(kustomization.remote if self.workspace.settings.fetch else ()))
        missing = [each for each in named if each not in there]
        for file in missing[:1]:
            why = f"{file} {'is not downloaded without --fetch' if file in kustomization.remote else 'does not'}"
            name = generator.text("name")
            self.into.warnings.append(f"{generator.source}: the generated {name} is assumed to exist, although {why}.")
            is_private = generator.items("envs") or key == "secretGenerator"
            if file not in kustomization.remote and not (is_private and self.into.unit.applied_by == "kubectl"):
                error = NotRenderedError(Reason.FAILED, f"there is no file {file} for the generated {name}")
                self.into.bypassed.append(error.omission(self.into.unit, generator.source))
        return not missing

    def _optional_patches(self, kustomization: Kustomization) -> Iterator[object]:
        """The patches, each with a target, so that kustomize accepts a patch for an object of a missing base."""
        for key in ("patchesStrategicMerge", "patches"):
            for entry in kustomization.written.items(key):
                patches = [] if entry.keys("target") else kustomization.documents_in(entry, self.workspace)
                if not patches:
                    yield entry.value() if entry.keys() else {"path": entry.text()}
                for patch in patches:
                    target = {"kind": patch.kind, "name": patch.name, "namespace": patch.namespace}
                    yield {"patch": json.dumps(patch.value(), ensure_ascii=False), "target": target}

    def _kept(self, kustomization: Kustomization, key: str, item: Resource) -> list[str]:
        """What stands for an included item in the copy."""
        text = item.text()
        if text in kustomization.remote:
            if self.workspace.settings.fetch or key not in INCLUDES[:2]:
                return [text]
            omission = Omission(kind=BASE, name=text, reason=Reason.REMOTE, detail=text, source=item.source)
            self.into.omitted.append(omission)
            return []
        if key in PLUGINS and text:
            return [*self._inline_plugins(kustomization, key, item)]
        if text and text not in kustomization.files and text not in kustomization.below:
            raise self._missing(kustomization, item)
        return [text] if text else []

    def _missing(self, kustomization: Kustomization, item: Resource) -> NotRenderedError:
        path = self.workspace.shown(Path(os.path.normpath(kustomization.folder / item.text())))
        return NotRenderedError(Reason.FAILED, f"{item.source}: there is no file or kustomization {path}")

    def _inline_plugins(self, kustomization: Kustomization, key: str, item: Resource) -> Iterator[str]:
        """The built-in plugins of an item, as text. So kustomize gets no plugin whose paths have not been checked."""
        if item.text() in kustomization.below:
            plugins = self._plugins_of(kustomization.below[item.text()])
        elif item.text() in kustomization.files:
            plugins = self.workspace.resources(kustomization.files[item.text()])
        else:
            plugins = item.embedded()
            if not any(each.keys() for each in plugins):
                raise self._missing(kustomization, item)
        for plugin in (each for each in plugins if each.keys()):
            if plugin.text("apiVersion") != "builtin":
                self._without_plugin(key, plugin)
                continue
            if plugin.kind == "HelmChartInflationGenerator":
                self.generators.setdefault(kustomization, []).append(plugin)
                continue
            Kustomizations(self.workspace).follow_plugin(kustomization, plugin)
            if kustomization.broken is not None:
                raise kustomization.broken
            if plugin.kind == "SecretGenerator":
                _learn_generator(self.workspace, kustomization, plugin)
            yield json.dumps(with_paths(plugin.value(), partial(self._copied, kustomization)), ensure_ascii=False)

    def _plugins_of(self, maker: Kustomization) -> list[Resource]:
        """The plugins that a kustomization makes. It is built first, because its patches can change their paths."""
        if maker.folder not in self.plugins:
            self.plugins[maker.folder] = None
            build = _Build(self.workspace, self.command, self.into, plugins=self.plugins)
            self.plugins[maker.folder] = build.run(maker, keeps_local=True)
        if (found := self.plugins[maker.folder]) is None:
            raise NotRenderedError(Reason.FAILED, f"{maker.written.file} includes itself")
        return found

    def _without_plugin(self, key: str, plugin: Resource) -> None:
        """Report a removed plugin. A validator changes nothing, and ksops only decrypts Secrets: both are ignored."""
        if key == "transformers":
            raise NotRenderedError(Reason.PLUGIN, plugin.kind)
        if key == "generators" and plugin.kind.lower() != "ksops":
            name = plugin.name or plugin.kind
            omission = Omission(kind="generator", name=name, reason=Reason.PLUGIN, source=plugin.source)
            self.into.omitted.append(evolve(omission, detail=plugin.kind))

    def _charts(self, kustomization: Kustomization, top: Kustomization) -> list[str]:
        """Render its charts, and return the names of the files with their objects."""
        names: list[str] = []
        if kustomization.written.items("helmChartInflationGenerator"):
            raise NotRenderedError(Reason.PLUGIN, "the deprecated field helmChartInflationGenerator")
        charts = (*kustomization.written.items("helmCharts"), *self.generators.get(kustomization, ()))
        for number, chart in enumerate(charts):
            rendered = Rendered(Unit(CHART, chart.text("name")))
            try:
                render_release(
                    self.workspace, _release_of(self.workspace, kustomization, chart, top.capabilities), rendered
                )
            except NotRenderedError as error:
                rendered.omitted.append(error.omission(rendered.unit, chart.source))
            self.into.omitted += rendered.omitted
            self.into.errors += rendered.errors
            self.into.folders |= rendered.folders
            self.into.warnings += rendered.warnings
            self.into.files |= rendered.files
            self.into.silent |= rendered.silent
            self.into.releases += rendered.releases
            names += self._generated(kustomization.folder / f"clusterproof-chart-{number}.yaml", rendered.resources)
        return names

    def _last_cause(self, message: str) -> str:
        """The innermost cause of an error, with the user's paths. kustomize repeats it for each enclosing folder."""
        program, _, said = message.partition(": ")
        cause, is_file = _NO_FOLDER.subn("", said.rpartition("accumulating resources: ")[2])
        if is_file:  # the object that kustomize prints may be a Secret without its kind
            cause = cause.removeprefix("accumulation err='").partition(" in object ")[0]
        else:
            cause = cause.rpartition("': ")[2]
        for copy, file in self.moved.items():
            cause = cause.replace(str(copy), str(file)).replace("/".join(copy.parts[-3:]), str(file))
        return f"{program}: {cause.replace(f'{self.workspace.root}/', '')}"


def _has_remote_parts(kustomization: Kustomization) -> bool:
    return bool(kustomization.remote or kustomization.written.items("helmCharts"))


def _optional_replicas(entry: Resource) -> object:
    """An entry of `replicas` as a patch that is applied at the same point, and whose workload may be missing."""
    patch = [{"op": "add", "path": "/spec/replicas", "value": entry.value("count") or 0}]
    target = {"kind": "Deployment|ReplicaSet|ReplicationController|StatefulSet", "name": re.escape(entry.text("name"))}
    return {"patch": json.dumps(patch), "target": target}


# ---------------------------------------------------------------- charts
# Source: https://kubectl.docs.kubernetes.io/references/kustomize/builtins/#_helmchartinflationgenerator_
def _release_of(workspace: Workspace, kustomization: Kustomization, chart: Resource, capabilities: Resource) -> Release:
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
            raise NotRenderedError(Reason.NEVER_FETCHED, text)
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


# ---------------------------------------------------------------- Secrets
# These values have to be known, because kustomize quotes its input in errors.
def _learn_secrets(workspace: Workspace, kustomization: Kustomization) -> None:
    """Remember the values in the generators and patches of a kustomization."""
    for generator in kustomization.written.items("secretGenerator"):
        _learn_generator(workspace, kustomization, generator)
    for key in ("patches", "patchesJson6902", "patchesStrategicMerge"):
        for entry in kustomization.written.items(key):
            patches = kustomization.documents_in(entry, workspace)
            workspace.secrets.learn(patches)
            for operation in (each for patch in patches for each in patch.items()):
                if (
                    operation.text("path").startswith(("/data", "/stringData"))
                    and entry.text("target", "kind") == "Secret"
                ):
                    workspace.secrets.add_all(operation.part("value"))


def _learn_generator(workspace: Workspace, kustomization: Kustomization, generator: Resource) -> None:
    """Remember the values of a generator of Secrets. A line without `=` is a mistake, and counts as a value."""

    def text_of(entry: Resource) -> str:
        file = kustomization.files.get(entry.text().split("=", 1)[-1])
        return workspace.text_or_nothing(file) if file else ""

    lines = [each.text() for each in generator.items("literals")]
    lines += (line for each in (*generator.items("envs"), generator.part("env")) for line in text_of(each).splitlines())
    for line in lines:
        workspace.secrets.add(line)
        workspace.secrets.add(line.partition("=")[2].strip("'\""))
    for each in generator.items("files"):
        workspace.secrets.add(text_of(each))
