"""Builds the units that Helm, Flux and Argo CD deploy, and finds their mistakes."""

from support.kubernetes.builder import Object, read, thing, with_metadata

from clusterproof.checker.k8s.drill.rules.table import ALL_RULES
from clusterproof.checker.k8s.mistakes.changes.comparison import compare
from clusterproof.checker.k8s.mistakes.changes.version import Version
from clusterproof.checker.k8s.mistakes.of_manifests import mistakes_in
from clusterproof.checker.k8s.mistakes.rule import ManifestFacts
from clusterproof.checker.k8s.mistakes.unread import unread_in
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
    """Return what the mistakes with a code do to a check, of one version or of a change."""
    topology = managed_topology()
    if old is not None:
        change = compare(old, new, topology.kubernetes_version, lambda: old)
        facts = ManifestFacts(manifests=change.after, coverage=unread_in(change.after, []), change=change)
        if notes := ALL_RULES[code].notes(facts):  # type: ignore[arg-type]  # these rules need no simulation
            return ", ".join("fails" if each.is_failure else "warns" for each in notes)
    found = mistakes_in(Inputs(applied=(new.manifests,), topology=topology, folders=(new.folders["."],)), Request())
    return ", ".join(each.consequence.value for each in found if each.code == code)
