"""Renders one kustomization or one file that the user names, and what its Flux and Argo CD objects deploy."""

from contextlib import closing
from pathlib import Path

from clusterproof.checker.repository.deployed import Deployed, deployed_of
from clusterproof.checker.repository.gitops.gitops import UnitTree
from clusterproof.checker.repository.isolation.border import repository_of
from clusterproof.checker.repository.kustomizations import kustomization_in
from clusterproof.checker.repository.kustomize import render_kustomization
from clusterproof.checker.repository.units import FILES, KUSTOMIZATION, Rendered, Unit
from clusterproof.checker.repository.workspace import Settings, Workspace
from clusterproof.models.kubernetes.manifests.errors import ManifestError


def read_kustomization(folder: Path, settings: Settings) -> Deployed:
    """Render one kustomization. Raises NotRenderedError and ManifestError if it cannot be built."""
    with closing(Workspace(folder, settings)) as workspace:
        tree, file = UnitTree.of(workspace), kustomization_in(workspace.folder)
        if file is None:
            raise ManifestError(str(folder), 1, "file", f"has no kustomization.yaml; write -f {folder}")
        workspace.admits_bases = repository_of(workspace.folder) is None
        built = Rendered(Unit(KUSTOMIZATION, str(folder), workspace.folder))
        render_kustomization(workspace, tree.kustomizations.of(file), built, always=True)
        return _alone(tree, built)


def read_deployers(file: Path, settings: Settings) -> Deployed:
    """Read a file, and render everything that its Flux and Argo CD objects deploy. Raises ManifestError."""
    with closing(Workspace(file.parent, settings)) as workspace:
        resources = workspace.resources(workspace.folder / file.name)
        return _alone(UnitTree.of(workspace), Rendered(Unit(FILES, str(file)), resources))


def _alone(tree: UnitTree, unit: Rendered) -> Deployed:
    tree.add(unit)
    tree.follow()
    tree.keep_one_destination()
    return deployed_of(tree, has_requested_environment=False)
