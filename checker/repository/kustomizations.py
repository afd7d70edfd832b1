"""Finds the files and bases that a kustomization includes, without running kustomize.

Source: https://kubectl.docs.kubernetes.io/references/kustomize/kustomization/
"""

import os
import re
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, cast

from attrs import Factory, evolve, field

from clusterproof.checker.repository.workspace import Workspace
from clusterproof.data_classes import define
from clusterproof.models.kubernetes.api.setters import FieldPath
from clusterproof.models.kubernetes.api.yaml_nodes import MapNode
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.files import SUFFIXES
from clusterproof.models.kubernetes.manifests.resources import Resource, leaves
from clusterproof.paths import relative_path

NAMES = ("kustomization.yaml", "kustomization.yml", "Kustomization")
INCLUDES = ("resources", "bases", "components")
PLUGINS = ("generators", "transformers", "validators")
"""The fields that name configurations of plugins, or kustomizations that make them."""

_PATHS = {*INCLUDES, *PLUGINS, "configurations", "crds", "env", "envs", "files", "path", "paths"} | {
    "patches",
    "patchesstrategicmerge",
    "targetfilepath",
}
"""The keys whose values kustomize loads, in a kustomization or for a built-in plugin; in lower case."""
_DATA = {
    "annotations",
    "valuesInline",
    "commonAnnotations",
    "commonLabels",
    "helmCharts",
    "labels",
    "options",
    "fieldSpecs",
    "metadata",
    "buildMetadata",
}
"""The keys below which `path` or `env` means something else."""
_REMOTE = re.compile(r"[a-z+]+://|git::|[\w.-]+@[\w.-]+:|[\w-]+(\.[\w-]+)+[/:]", re.IGNORECASE)


def kustomization_in(folder: Path) -> Path | None:
    """The kustomization of a folder, if it has one."""
    return next((folder / name for name in NAMES if (folder / name).is_file()), None)


def scanned(folder: Path, is_left_out: Callable[[Path], bool]) -> Iterator[Path]:
    """The YAML files and the folders with a kustomization that Flux lists for a folder without one.

    Source: fluxcd/pkg, kustomize/kustomize_generator.go (scanManifests)
    """
    for path in sorted(folder.iterdir()):
        if path.is_dir():
            if not (path.is_symlink() or is_left_out(path)):
                file = kustomization_in(path)
                yield from [path] if file and not is_left_out(file) else scanned(path, is_left_out)
        elif path.suffix in (".yaml", ".yml") and path.is_file() and not is_left_out(path):
            yield path


@define(eq=False)
class Kustomization:
    """A kustomization with everything that it references."""

    folder: Path
    written: Resource
    manifests: list[Path] = Factory(list)
    """The manifest files that it includes."""
    files: dict[str, Path] = Factory(dict)
    """All files that it needs, by the path as written."""
    below: dict[str, Kustomization] = Factory(dict)
    """The kustomizations that it includes, by the path as written."""
    remote: list[str] = Factory(list)
    """The URLs that it references."""
    broken: ManifestError | None = None
    """The error, if it cannot be read."""
    parts: Sequence[Resource] = ()
    """If Flux or Argo CD has edited it: the original and the edits, each with its own file."""
    capabilities: Resource = Resource.empty("")
    """The `kubeVersion` and `apiVersions` that Argo CD gives to all charts."""

    def entries(self, key: str) -> list[Resource]:
        """The items of one of its lists, each with the file that has it."""
        return [each for part in self.parts or [self.written] for each in part.items(key)]

    @property
    def is_component(self) -> bool:
        """Whether it is a Component, which only other kustomizations use."""
        return self.written.kind == "Component"

    def documents_in(self, entry: Resource, workspace: Workspace) -> list[Resource]:
        """The documents of an entry in one of its lists of patches or plugins; none if they cannot be read."""
        file = self.files.get(entry.text("path") or entry.text())
        try:
            return workspace.resources(file) if file else entry.embedded(*(("patch",) if entry.keys() else ()))
        except ManifestError:
            return []

    def tree(self) -> list[Kustomization]:
        """This kustomization and all that it includes, each once."""
        found: dict[Path, Kustomization] = {self.folder: self}
        pending = [*self.below.values()]
        while pending:
            each = pending.pop()
            if found.setdefault(each.folder, each) is each:
                pending += (one for one in each.below.values() if one.folder not in found)
        return [*found.values()]


@define(eq=False)
class Kustomizations:
    """Reads each kustomization of a workspace once."""

    workspace: Workspace
    _known: dict[Path, Kustomization] = field(init=False, factory=dict)

    def of(self, file: Path) -> Kustomization:
        """The kustomization in a file."""
        folder = file.parent
        if folder not in self._known:
            try:
                self._known[folder] = Kustomization(folder, self.written(file))
            except ManifestError as error:
                self._known[folder] = Kustomization(folder, Resource.empty(error.file), broken=error)
            self.follow(self._known[folder])
        return self._known[folder]

    def written(self, file: Path) -> Resource:
        """A kustomization as it is written, or with the component that is to be tried in it. Raises ManifestError."""
        written, component = self.workspace.document(file), self.workspace.settings.components.get(file.parent)
        if isinstance(node := written.node, MapNode):  # kustomize ignores the case of keys
            known = {each.casefold(): each for each in (*INCLUDES, *PLUGINS)}
            entries = {known.get(key.casefold(), key): each for key, each in node.entries.items()}
            written = evolve(written, node=evolve(node, entries=entries))
        if component is None:
            return written
        components = [*(written.value("components") or ()), relative_path(component, file.parent)]
        return Resource.of_value({**written.value(), "components": components}, written.source)

    def follow(self, kustomization: Kustomization) -> None:
        """Resolve the references of a kustomization. Missing files are left for kustomize to report."""
        for key, text in _named(kustomization.written):
            self._add(kustomization, key, text)
        for key in PLUGINS:
            for entry in kustomization.written.items(key):
                for configuration in kustomization.documents_in(entry, self.workspace):
                    self.follow_plugin(kustomization, configuration)

    def follow_plugin(self, kustomization: Kustomization, configuration: Resource) -> None:
        """Resolve the references of a plugin that a kustomization uses. Only built-in plugins run."""
        for _, text in _named(configuration) if configuration.text("apiVersion") == "builtin" else ():
            self._add(kustomization, "path", text)

    def _add(self, kustomization: Kustomization, key: str, text: str) -> None:
        path = Path(os.path.normpath(kustomization.folder / text))
        with suppress(OSError):  # the name is too long
            if "://" in text or (_REMOTE.match(text) and not os.path.lexists(path)):
                kustomization.remote.append(text)
                return
            if self.workspace.admits_bases and not path.is_symlink() and kustomization_in(path):
                self.workspace.border.admitted.append(path.resolve())
            try:
                path = self.workspace.inside(path)
            except ManifestError as error:
                message = f"{text} {error.message}"
                place = kustomization.written.place((key,))
                kustomization.broken = ManifestError(place.file, place.line, key, message)
                return
            if path.is_file():
                kustomization.files[text] = path
                if key in INCLUDES:
                    kustomization.manifests.append(path)
            elif file := kustomization_in(path):
                kustomization.below[text] = self.of(file)

    def listing(self, folder: Path) -> list[str]:
        """The manifests and the folders with a kustomization below a folder, without the hidden ones."""
        found = scanned(folder, lambda path: path.name.startswith("."))
        return [each.relative_to(folder).as_posix() for each in found if each.is_dir() or self.is_manifest(each)]

    def is_manifest(self, file: Path) -> bool:
        """Whether a file of a plain folder has an object of Kubernetes."""
        if file.suffix not in SUFFIXES or not file.is_file():
            return False
        try:
            return any(each.kind and each.name for each in self.workspace.resources(self.workspace.inside(file)))
        except ManifestError:
            return True  # its mistake is reported with the others


def with_paths(value: Any, change: Callable[[str], str], path: FieldPath = ()) -> Any:
    """A kustomization or a plugin, as plain values, with a change applied to each path that kustomize would load."""
    if isinstance(value, dict):
        return {key: with_paths(each, change, (*path, key)) for key, each in cast("dict[str, Any]", value).items()}
    if isinstance(value, list):
        return [with_paths(each, change, path) for each in value]
    text = _path_in(path, value) if isinstance(value, str) else ""
    return value.removesuffix(text) + change(text) if text else value


def _named(document: Resource) -> Iterator[tuple[str, str]]:
    """The paths that kustomize would load, each with its top-level key."""
    for path, scalar, _ in leaves(document.node):
        if scalar.value and (text := _path_in(path, scalar.text)):
            yield path[0], text


def _path_in(field_path: FieldPath, text: str) -> str:
    """The path in the text of a field; empty if there is none. kustomize ignores the case of keys."""
    key = "".join(field_path[-1:]).casefold()
    if key not in _PATHS or not _DATA.isdisjoint(field_path) or "\n" in text or text.startswith("{"):
        return ""
    return text.split("=", 1)[-1] if key == "files" else text
