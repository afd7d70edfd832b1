"""Builds the units that Helm, Flux and Argo CD deploy, and finds their mistakes."""

from support.kubernetes.builder import Object, read, thing, with_metadata

from clusterproof.checker.k8s.mistakes.changes.comparison import compare
from clusterproof.checker.k8s.mistakes.changes.version import Version
from clusterproof.checker.k8s.mistakes.of_change import with_mistakes_of_change
from clusterproof.checker.k8s.mistakes.of_manifests import mistakes_in
from clusterproof.checker.repository.deployed import Deployed
from clusterproof.checker.repository.gitops.ignored_fields import without_ignored_replicas
from clusterproof.checker.repository.units import CHART, FILES, Rendered, Unit
from clusterproof.checker.request.inputs import Inputs
from clusterproof.checker.request.request import Request
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.manifests.managed_cluster import managed_topology
from clusterproof.models.kubernetes.manifests.resources import Resource

ARGO, FLUX = "Application", "HelmRelease"


def hook(manifest: Object, when: str = "pre-install", weight: int = 0) -> Object:
    """Return an object as a hook of Helm."""
    return with_metadata(manifest, annotations={"helm.sh/hook": when, "helm.sh/hook-weight": str(weight)})


def version(kind: str, *units: list[Object], **spec: object) -> Version:
    """Return the units of one folder. spec: that of their deployers."""
    rendered = []
    for number, objects in enumerate(units):
        name = f"unit-{number}"
        deployer, *own = (Resource.of_value(e, Source(name, 1)) for e in (thing(kind, name, spec=spec), *objects))
        rendered.append(Rendered(Unit(kind, name), own, declared_by=None if kind in (CHART, FILES) else deployer))
    manifests = without_ignored_replicas(read(*(each for unit in units for each in unit)), rendered)
    return Version(manifests=manifests, folders={".": Deployed(units=rendered)})


def effect(new: Version, old: Version | None = None, code: str = "created-too-late") -> str:
    """Return what the mistakes with a code do to a check."""
    topology = managed_topology()
    found = mistakes_in(Inputs(applied=(new.manifests,), topology=topology, folders=(new.folders["."],)), Request())
    if old is not None:
        found = with_mistakes_of_change(found, compare(old, new, topology.kubernetes_version, lambda: old), Request())
    return ", ".join(each.consequence.value for each in found if each.code == code)
