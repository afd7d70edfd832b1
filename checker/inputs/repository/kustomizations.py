"""Finds the files and bases that a kustomization includes, without running kustomize.

Source: https://kubectl.docs.kubernetes.io/references/kustomize/kustomization/
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from attrs import Factory, field

from clusterproof.checker.inputs.repository.workspace import Workspace
from clusterproof.data_classes import define
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.files import SUFFIXES
from clusterproof.models.kubernetes.manifests.resources import Resource, leaves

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
                self._known[folder] = Kustomization(folder, self._with_component(file))
            except ManifestError as error:
                self._known[folder] = Kustomization(folder, Resource.empty(error.file), broken=error)
            self.follow(self._known[folder])
        return self._known[folder]

    def _with_component(self, file: Path) -> Resource:
        """A kustomization as it is written, or with the component that is to be tried in it."""
        written, component = self.workspace.document(file), self.workspace.settings.components.get(file.parent)
        if component is None:
            return written
        components = [*(written.value("components") or ()), os.path.relpath(component, file.parent)]
        return Resource.of_value({**written.value(), "components": components}, written.source)

    def follow(self, kustomization: Kustomization) -> None:
        """Resolve the references of a kustomization. Missing files are left for kustomize to report."""
        for key, text in _named(kustomization.written):
            self._add(kustomization, key, text)
        for key in PLUGINS:
            for entry in kustomization.written.items(key):
                for configuration in kustomization.documents_in(entry, self.workspace):
                    for _, text in _named(configuration):
                        self._add(kustomization, "path", text)

    def _add(self, kustomization: Kustomization, key: str, text: str) -> None:
        path = Path(os.path.normpath(kustomization.folder / text))
        if Path(os.path.normpath(text)).parts.count("..") >= len(kustomization.folder.parts):  # it would leave a copy
            message = f"{text} leads above the root of the file system; write a path in the repository"
            kustomization.broken = ManifestError(kustomization.written.file, 1, key, message)
        with suppress(OSError, ValueError, RuntimeError):  # too long or no name at all, or a loop of links
            if path.is_file():
                kustomization.files[text] = path.resolve()
                if key in INCLUDES:
                    kustomization.manifests.append(path.resolve())
            elif path.is_dir() and (file := kustomization_in(path.resolve())):
                kustomization.below[text] = self.of(file)
            elif _REMOTE.match(text):
                kustomization.remote.append(text)

    def listing(self, folder: Path) -> list[str]:
        """The resources of the kustomization that Flux writes for a folder without one.

        Source: https://fluxcd.io/flux/components/kustomize/kustomizations/#generating-a-kustomizationyaml-file
        """
        found: list[str] = []
        for path in sorted(folder.iterdir()):
            if path.name.startswith(".") or (path.is_symlink() and path.is_dir()):
                continue
            if path.is_dir():
                below = [path.name] if kustomization_in(path) else [f"{path.name}/{x}" for x in self.listing(path)]
                found += below
            elif path.suffix != ".json" and self.is_manifest(path):
                found.append(path.name)
        return found

    def is_manifest(self, file: Path) -> bool:
        """Whether Flux and Argo CD take a file of a plain folder."""
        if file.suffix not in SUFFIXES or not file.is_file():
            return False
        try:
            return any(each.kind and each.name for each in self.workspace.resources(file.resolve()))
        except ManifestError:
            return True  # its mistake is reported with the others


def _named(document: Resource) -> Iterator[tuple[str, str]]:
    """The paths that kustomize would load, each with its top-level key. kustomize ignores the case of keys."""
    for path, scalar, _ in leaves(document.node):
        key = "".join(path[-1:]).casefold()
        if key in _PATHS and _DATA.isdisjoint(path) and scalar.value and "\n" not in scalar.text:
            yield path[0], scalar.text.split("=", 1)[-1] if key == "files" else scalar.text
