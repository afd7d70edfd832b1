"""Finds the folders that Flux or Argo CD deploy to the environments which are not read.

Nothing is rendered for this, because there may be many clusters. So a path that only a patch, a variable or a chart
gives is not found, and its folder counts as one that nothing deploys.
"""

from collections.abc import Iterable, Iterator
from contextlib import closing, suppress
from pathlib import Path

from attrs import Factory, evolve

from clusterproof.checker.repository.gitops.application_sets import APPLICATION_SET, applications_of
from clusterproof.checker.repository.gitops.argo import APPLICATION, Argo, sources_of
from clusterproof.checker.repository.gitops.flux import KUSTOMIZATION, Flux
from clusterproof.checker.repository.gitops.gitops import Key, is_deployer
from clusterproof.checker.repository.helm.charts import CHART_FILE
from clusterproof.checker.repository.kustomizations import Kustomizations, kustomization_in
from clusterproof.checker.repository.units import UNREADABLE, NotRenderedError
from clusterproof.checker.repository.workspace import Workspace
from clusterproof.data_classes import define
from clusterproof.models.kubernetes.manifests.resources import Resource

_SIGNS = ("fluxcd.io/", "argoproj.io/")
"""A file without these has no object that deploys others, and no source of one."""


def folders_deployed_from(files: Iterable[Path], workspace: Workspace) -> set[Path]:
    """The folders to which the objects of Flux and Argo CD in some files lead, also through further such objects."""
    # In a workspace of their own, these files cannot use up the allowance, or change which URL is the repository's.
    with closing(Workspace(workspace.given_path, evolve(workspace.settings, programs=False, fetch=False))) as own:
        walk = _Walk(Kustomizations(own))
        pending = [*files]
        while deployers := walk.new_deployers(pending):
            pending = []
            for each in deployers:
                with suppress(NotRenderedError, *UNREADABLE):  # the check of that environment reports it
                    pending += walk.files_of(each)
        return walk.folders


@define(eq=False)
class _Walk:
    """Follows objects of Flux and Argo CD as they are written."""

    kustomizations: Kustomizations
    folders: set[Path] = Factory(set)
    _read: set[Path] = Factory(set)
    _objects: dict[Key, Resource] = Factory(dict)

    def new_deployers(self, files: Iterable[Path]) -> list[Resource]:
        """The objects that deploy others, in those files that were not read before."""
        workspace, found = self.kustomizations.workspace, list[Resource]()
        for file in (each for each in files if each not in self._read):
            self._read.add(file)
            text = workspace.text_or_nothing(file)
            with suppress(*UNREADABLE):
                found += workspace.resources(file, text) if any(each in text for each in _SIGNS) else ()
        self._objects |= {(each.kind, each.namespace, each.name): each for each in found}
        return [*filter(is_deployer, found)]

    def files_of(self, deployer: Resource) -> Iterator[Path]:
        """The manifests that an object deploys. Raises NotRenderedError and ManifestError."""
        flux, argo = Flux(self.kustomizations, self._lookup), Argo(self.kustomizations)
        if deployer.kind == APPLICATION_SET[1]:
            for each in applications_of(argo, deployer):
                yield from self.files_of(each)
        elif deployer.kind == APPLICATION[1]:
            for source in (each for each in sources_of(deployer) if each.text("path")):
                yield from self._files_in(argo.folder(source), is_deep=source.value("directory", "recurse") is True)
        elif deployer.kind == KUSTOMIZATION[1]:
            yield from self._files_in(flux.folder(deployer), is_deep=True)
        elif chart := flux.chart_folder(deployer):
            self.folders.add(chart)

    def _files_in(self, folder: Path, *, is_deep: bool) -> Iterator[Path]:
        """The manifests of a folder. is_deep: whether a plain folder includes those below it."""
        self.folders.add(folder)
        if file := kustomization_in(folder):
            for each in self.kustomizations.of(file).tree():
                self.folders |= {each.folder, *(one.parent for one in each.manifests)}
                yield from each.manifests
        elif not (folder / CHART_FILE).is_file():
            for path in (folder / each for each in self.kustomizations.listing(folder)):
                if path.is_dir():
                    yield from self._files_in(path, is_deep=True) if is_deep else ()
                elif is_deep or path.parent == folder:
                    self.folders.add(path.parent)
                    yield path

    def _lookup(self, kind: str, namespace: str, name: str) -> Resource | None:
        return self._objects.get((kind, namespace, name)) or self._objects.get((kind, "", name))
