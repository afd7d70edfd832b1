"""What Flux takes from a folder without a kustomization: each YAML file that its source does not leave out.

Sources: https://fluxcd.io/flux/components/source/gitrepositories/#excluding-files and fluxcd/pkg, sourceignore
"""

import os
from collections.abc import Iterator
from functools import cached_property
from pathlib import Path

from attrs import field

from clusterproof.checker.repository.globs import is_ignored
from clusterproof.checker.repository.isolation.border import GIT, git_ignores
from clusterproof.checker.repository.kustomizations import Kustomizations, scanned
from clusterproof.checker.repository.units import Rendered
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.resources import Resource

IGNORE_FILE = ".sourceignore"

_OF_OTHER_TOOLS = (
    *(".github/", ".circleci/", ".travis.yml", ".gitlab-ci.yml", "appveyor.yml", ".drone.yml", "cloudbuild.yaml"),
    *("codeship-services.yml", "codeship-steps.yml", ".goreleaser.yml", ".sops.yaml", ".flux.yaml"),
)
"""The YAML that a source leaves out unless it has a rule of its own. Source: SourceIgnoreFilter"""


@frozen(kw_only=True, eq=False)
class PlainFolder:
    """The folder of a Kustomization of Flux."""

    kustomizations: Kustomizations
    folder: Path
    root: Path
    """That of its source."""
    source: Resource | None
    """None if it is not in the files."""
    _rules: dict[Path, list[tuple[Path, str]]] = field(init=False, factory=dict)

    def resources(self, into: Rendered) -> list[str]:
        """Those of the kustomization that Flux writes. into: gets each file that Flux cannot decode."""
        found: list[str] = []
        for path in scanned(self.folder, self._is_left_out):
            if path.is_dir() or self.kustomizations.is_manifest(path):
                found.append(path.relative_to(self.folder).as_posix())
            elif (refused := next(self._refusals(path, into.unit.name), None)) and self._reaches_flux(path):
                into.files.add(path)
                if self.source is not None and self.source.kind == "GitRepository":
                    into.errors.append(refused)
                else:
                    into.warnings.append(f"{refused}. Its source may leave it out already.")
        return found

    def _refusals(self, file: Path, name: str) -> Iterator[ManifestError]:
        """Source: kubernetes-sigs/kustomize, api/resource/factory.go (dropBadNodes)"""
        for each in self.kustomizations.workspace.resources(file):
            if each.value() not in (None, {}, []) and not each.kind.endswith("List"):
                advice = f"move this file, or add it to {IGNORE_FILE}"
                message = f"is missing, so Flux applies nothing of the Kustomization {name}; {advice}"
                yield ManifestError(each.file, each.node.line, "metadata.name" if each.kind else "kind", message)

    def _reaches_flux(self, file: Path) -> bool:
        """A source has no links, by default no submodules, and nothing that is only on the user's machine."""
        is_in_submodule = any(os.path.lexists(each / GIT) for each in file.parents if self.root in each.parents)
        is_local = self.kustomizations.workspace.excludes(file) or git_ignores(file.parent, file.name)
        return not (file.is_symlink() or is_in_submodule or is_local)

    def _is_left_out(self, path: Path) -> bool:
        """Rules apply only to files, because a later rule can bring back a file of any folder."""
        if path.name == GIT or (path.name.startswith(".") and git_ignores(path.parent, path.name)):
            return True
        rules = [*self._rules_for(path.parent), *self._last_rules] or [(self.root, e) for e in _OF_OTHER_TOOLS]
        return path.is_file() and is_ignored(path, rules)

    def _rules_for(self, folder: Path) -> list[tuple[Path, str]]:
        """The rules of the files in a folder and above it, the outermost first."""
        if folder not in self._rules:
            above = [] if folder == self.root else self._rules_for(folder.parent)
            text = self.kustomizations.workspace.text_or_nothing(folder / IGNORE_FILE)
            self._rules[folder] = [*above, *_rules_in(text, folder)]
        return self._rules[folder]

    @cached_property
    def _last_rules(self) -> list[tuple[Path, str]]:
        return _rules_in(self.source.text("spec", "ignore") if self.source else "", self.root)


def _rules_in(text: str, folder: Path) -> list[tuple[Path, str]]:
    return [(folder, line.strip()) for line in text.splitlines() if line.strip() and not line.startswith("#")]
