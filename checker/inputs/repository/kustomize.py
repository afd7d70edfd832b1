"""Builds a kustomization with the user's kustomize.

kustomize runs on a copy of the files that the kustomization needs. In the copy, remote bases and plugins are taken out,
charts are rendered already, and kustomize is asked to say from which file each object comes.
"""

from __future__ import annotations

import json
import os
import re
import shutil
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from attrs import Factory, evolve

from clusterproof.checker.inputs.repository.charts import RemoteChart
from clusterproof.checker.inputs.repository.helm import Release, render_release
from clusterproof.checker.inputs.repository.kustomizations import INCLUDES, NAMES, PLUGINS, Kustomization
from clusterproof.checker.inputs.repository.kustomize_origins import Origins
from clusterproof.checker.inputs.repository.units import CHART, NotRenderedError, Rendered, Unit
from clusterproof.checker.inputs.repository.workspace import Workspace
from clusterproof.data_classes import define
from clusterproof.models.kubernetes.api.omissions import Omission, Reason
from clusterproof.models.kubernetes.manifests.dumps import parse_manifests
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.resources import Resource

KUSTOMIZE = (("kustomize", "build"), ("kubectl", "kustomize"))

_GENERATORS = ("configMapGenerator", "secretGenerator")
_LISTING = {"apiVersion", "kind", "metadata", "resources", "bases"}
_WITHOUT_EFFECT = {*_LISTING, *_GENERATORS, "commonAnnotations", "generatorOptions", "images"}
"""The fields that hardly matter to the model, which assumes that a missing ConfigMap or Secret exists."""


def render_kustomization(workspace: Workspace, top: Kustomization, into: Rendered, *, always: bool = False) -> None:
    """Add the objects of a kustomization. Raises NotRenderedError and ManifestError.

    One that only lists files needs no program, unless always is true.
    """
    tree = top.tree()
    for each in tree:
        if each.broken is not None:
            raise each.broken
        for file in each.files.values():
            if not file.is_relative_to(each.folder):
                workspace.inside(file)
    into.folders |= {each.folder for each in tree} | {file.parent for each in tree for file in each.manifests}
    if not always and _only(tree, _LISTING):
        return _read_without_kustomize(workspace, tree, into)
    try:
        command = workspace.command(*KUSTOMIZE)
    except NotRenderedError:
        if always or not _only(tree, _WITHOUT_EFFECT):
            raise
        return _read_without_kustomize(workspace, tree, into)
    return _Build(workspace, workspace.new_folder(), into).run(command, top)


def _only(tree: list[Kustomization], fields: set[str]) -> bool:
    """Whether the kustomizations have only these fields, and everything that they include is there."""
    for each in tree:
        included = (item.text() for key in INCLUDES for item in each.written.items(key))
        if not fields.issuperset(each.written.keys()) or not {*each.files, *each.below}.issuperset(included):
            return False
    return True


def _read_without_kustomize(workspace: Workspace, tree: list[Kustomization], into: Rendered) -> None:
    for file in dict.fromkeys(file for each in tree for file in each.manifests):
        try:
            into.resources += workspace.resources(file)
        except ManifestError as error:
            into.errors.append(error)


@define
class _Build:
    """One call of kustomize."""

    workspace: Workspace
    scratch: Path
    """The folder that stands for the root of the file system."""
    into: Rendered
    made: dict[Path, list[Resource]] = Factory(dict)
    """The objects of the rendered charts, by their generated file."""

    def run(self, command: list[str], top: Kustomization) -> None:
        before, tree = len(self.into.omitted), top.tree()
        for each in tree:
            self._copy(each, is_top=each is top)
        words = [*command, "--load-restrictor", "LoadRestrictionsNone", str(self._in_copy(top.folder))]
        try:
            text = self.workspace.run(words, self.scratch, network=self.workspace.settings.fetch)
        except NotRenderedError as error:
            taken_out = self.into.omitted[before:]
            if taken_out:  # most likely a patch misses its object
                del self.into.omitted[before:]
                raise NotRenderedError(taken_out[0].reason, taken_out[0].detail) from None
            for file in (file for each in tree for file in each.manifests):
                self.workspace.resources(file)  # knows the line of a mistake
            raise NotRenderedError(error.reason, _last_cause(error.detail, self.workspace)) from None
        origins = Origins(self.workspace, top, self.made)
        self.into.resources += map(origins.placed, parse_manifests(text, top.written.file, self.workspace.allowance))

    def _in_copy(self, path: Path) -> Path:
        return self.scratch / Path(os.path.normpath(path)).relative_to(path.anchor)

    def _copy(self, kustomization: Kustomization, *, is_top: bool) -> None:
        folder = self._in_copy(kustomization.folder)
        folder.mkdir(parents=True, exist_ok=True)
        for text, file in kustomization.files.items():
            copy = self._in_copy(kustomization.folder / text)
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(file, copy)
        value = kustomization.written.value()
        fields: dict[str, Any] = value if isinstance(value, dict) else {}
        for key in (*INCLUDES, *PLUGINS):
            items = kustomization.written.items(key)
            fields[key] = [text for item in items if (text := self._kept(kustomization, key, item))]
        for key in (key for key in _GENERATORS if kustomization.written.items(key)):
            fields[key] = [
                each.value() for each in kustomization.written.items(key) if self._is_generated(kustomization, each)
            ]
        self._refuse_other_remotes(kustomization)
        fields["resources"] += self._charts(kustomization)
        if not self.workspace.settings.fetch and any(map(_has_remote_parts, kustomization.tree())):
            fields["patchesStrategicMerge"], fields["patches"] = [], [*self._optional_patches(kustomization)]
            counts = map(_optional_replicas, kustomization.written.items("replicas"))
            fields["replicas"], fields["patchesJson6902"] = [], [*(fields.get("patchesJson6902") or ()), *counts]
        fields = {k: v for k, v in fields.items() if (v != [] or k == "resources") and not k.startswith("helm")}
        if is_top:
            fields["buildMetadata"] = ["originAnnotations"]
        (folder / NAMES[0]).write_text(json.dumps(fields, ensure_ascii=False), encoding="utf-8")

    def _is_generated(self, kustomization: Kustomization, generator: Resource) -> bool:
        """Whether to generate a ConfigMap or Secret: if its files are there, or if it changes another one.

        Files with passwords, such as .env, are seldom in git.
        """
        if generator.text("behavior") in ("merge", "replace"):
            return True
        named = (each.text().split("=", 1)[-1] for key in ("envs", "files") for each in generator.items(key))
        missing = [each for each in named if each not in (*kustomization.files, *kustomization.remote)]
        if missing:
            name = generator.text("name")
            self.into.warnings.append(
                f"{generator.source}: {name} is assumed to exist, although {missing[0]} does not."
            )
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

    def _kept(self, kustomization: Kustomization, key: str, item: Resource) -> str:
        """The path of an included item in the copy; empty if the item is removed."""
        text = item.text()
        if text in kustomization.below:
            return os.path.relpath(kustomization.below[text].folder, kustomization.folder)
        if text in kustomization.remote and not self.workspace.settings.fetch:
            if key not in INCLUDES[:2]:  # it would change the other objects
                raise NotRenderedError(Reason.REMOTE, text)
            omission = Omission(kind="base", name=text, reason=Reason.REMOTE, detail=text, source=item.source)
            self.into.omitted.append(omission)
            return ""
        for plugin in kustomization.documents_in(item, self.workspace) if key in PLUGINS else ():
            if plugin.kind and plugin.text("apiVersion") != "builtin":
                self._without_plugin(key, plugin)
                return ""
        return text

    def _without_plugin(self, key: str, plugin: Resource) -> None:
        """Report a removed plugin. A validator changes nothing, and ksops only decrypts Secrets: both are ignored."""
        if key == "transformers":
            raise NotRenderedError(Reason.PLUGIN, plugin.kind)
        if key == "generators" and plugin.kind.lower() != "ksops":
            name = plugin.name or plugin.kind
            omission = Omission(kind="generator", name=name, reason=Reason.PLUGIN, source=plugin.source)
            self.into.omitted.append(evolve(omission, detail=plugin.kind))

    def _refuse_other_remotes(self, kustomization: Kustomization) -> None:
        included = {item.text() for key in INCLUDES for item in kustomization.written.items(key)}
        for text in kustomization.remote:
            if text not in included and not self.workspace.settings.fetch:
                raise NotRenderedError(Reason.REMOTE, text)

    def _charts(self, kustomization: Kustomization) -> list[str]:
        """Render its helmCharts, and return the names of the files with their objects."""
        names: list[str] = []
        for number, chart in enumerate(kustomization.written.items("helmCharts")):
            rendered = Rendered(Unit(CHART, chart.text("name")))
            try:
                render_release(self.workspace, self._release(kustomization, chart), rendered)
            except NotRenderedError as error:
                rendered.omitted.append(error.omission(rendered.unit, chart.source))
            self.into.omitted += rendered.omitted
            self.into.errors += rendered.errors
            self.into.folders |= rendered.folders
            if rendered.resources:
                names.append(f"clusterproof-chart-{number}.yaml")
                self.made[kustomization.folder / names[-1]] = rendered.resources
                text = "\n---\n".join(json.dumps(each.value(), ensure_ascii=False) for each in rendered.resources)
                self._in_copy(kustomization.folder / names[-1]).write_text(f"---\n{text}", encoding="utf-8")
        return names

    def _release(self, kustomization: Kustomization, chart: Resource) -> Release:
        """Source: https://kubectl.docs.kubernetes.io/references/kustomize/builtins/#_helmchartinflationgenerator_"""
        name, version = chart.text("name"), chart.text("version")
        home = kustomization.folder / (kustomization.written.text("helmGlobals", "chartHome") or "charts")
        local = next((each for each in (home / f"{name}-{version}" / name, home / name) if each.is_dir()), None)

        def in_file(text: str) -> Resource:
            if "://" in text:
                raise NotRenderedError(Reason.REMOTE, text)
            return self.workspace.document(self.workspace.inside(kustomization.folder / text))

        first = [in_file(chart.text("valuesFile"))] if chart.text("valuesFile") else []
        return Release(
            chart=self.workspace.inside(local) if local else RemoteChart(chart.text("repo"), name, version),
            name=chart.text("releaseName") or "release-name",
            namespace=chart.text("namespace") or kustomization.written.text("namespace"),
            values=(
                *first,
                chart.part("valuesInline"),
                *(in_file(each.text()) for each in chart.items("additionalValuesFiles")),
            ),
            declared=chart.source,
        )


def _has_remote_parts(kustomization: Kustomization) -> bool:
    return bool(kustomization.remote or kustomization.written.items("helmCharts"))


def _optional_replicas(entry: Resource) -> object:
    """An entry of `replicas` as a patch that is applied at the same point, and whose workload may be missing."""
    patch = [{"op": "add", "path": "/spec/replicas", "value": entry.value("count") or 0}]
    target = {"kind": "Deployment|ReplicaSet|ReplicationController|StatefulSet", "name": re.escape(entry.text("name"))}
    return {"patch": json.dumps(patch), "target": target}


def _last_cause(message: str, workspace: Workspace) -> str:
    """The innermost cause of an error, with relative paths. kustomize repeats it for each enclosing kustomization."""
    program, _, said = message.partition(": ")
    cause = said.rpartition("accumulating resources: ")[2].rpartition("': ")[2]
    return f"{program}: {cause.replace(f'{workspace.root}/', '')}"
