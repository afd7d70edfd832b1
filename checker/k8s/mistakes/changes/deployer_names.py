"""The names that Flux and Argo CD cannot resolve after a change: dependencies, sources and namespaces.

Source: fluxcd/kustomize-controller (checkDependencies)
"""

from collections.abc import Collection, Iterator

from clusterproof.checker.k8s.mistakes.changes.comparison import Change
from clusterproof.checker.k8s.mistakes.changes.deployers import SOURCE_FIELDS
from clusterproof.checker.k8s.mistakes.changes.lost_names import LostName
from clusterproof.checker.k8s.mistakes.changes.version import Version
from clusterproof.checker.repository.gitops.flux import artifacts_of
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.api.omissions import Reason
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.manifests.kinds import CLUSTER_SCOPED

_BOOTSTRAPPED = "flux-system"
"""The name of the objects that Flux makes for itself, with or without files."""
_BUILT_IN_NAMESPACES = ("default", "kube-node-lease", "kube-public", "kube-system")


def lost_by_deployers(change: Change) -> Iterator[LostName]:
    """A cluster is read without these objects, so nothing is known to be new beside it."""
    if not (change.old.is_cluster or change.old.is_unreadable):
        yield from _references(change)
        yield from _namespaces(change)


def _references(change: Change) -> Iterator[LostName]:
    """What was not in the files before either is taken to be created elsewhere."""
    elsewhere = {lost for _, lost, _, _ in _unresolved(change.old)}
    for user, lost, field, source in _unresolved(change.new):
        if lost in elsewhere or lost in change.uncompared or lost in change.lifecycle.hidden:
            continue
        if lost in change.old.objects or lost in change.old.deployers:
            is_certain = lost in change.deleted or lost in change.lifecycle.deleted
            case = "flux" if is_certain else "stays"
        else:
            is_certain = _has_all(change.new, lost.kind) and all(each.kind != lost.kind for each in elsewhere)
            case = "flux" if is_certain else "flux-elsewhere"
        yield LostName(user, lost, case, source, evidence=field, is_certain=is_certain)


def _unresolved(version: Version) -> Iterator[tuple[Ref, Ref, str, Source]]:
    """Each deployer with an object that it names and the files lack, the field, and its place."""
    resources = [each for unit in version.units.values() for each in unit.resources]
    resources += (each.written for each in version.deployers.values())
    there = {(each.kind, each.namespace, each.name) for each in resources}
    there.update(artifact for each in resources for artifact in artifacts_of(each))
    anywhere = {(kind, "", name) for kind, _, name in there}
    for user, deployer in version.deployers.items():
        spec = deployer.written.part("spec")
        references = [("dependsOn", each) for each in spec.items("dependsOn")]
        references += ((path[-1], spec.part(*path)) for path in SOURCE_FIELDS)
        for field, reference in references if deployer.rendered else ():
            kind = reference.kind or user.kind
            name = reference.text("name")
            namespace = reference.text("namespace") or deployer.written.namespace
            is_there = (kind, namespace, name) in (there if namespace else anywhere) or (kind, "", name) in there
            if not is_there and name not in ("", _BOOTSTRAPPED) and "${" not in name + namespace:
                yield user, Ref(kind, name, namespace or "default"), field, reference.place(("name",))


def _has_all(version: Version, kind: str) -> bool:
    """Whether the files keep objects of a kind, and nothing that was not read is likely to have further ones."""
    is_whole = all(each.is_repository for each in version.folders.values())
    gaps = (each for each in version.gaps.values() if each.reason not in (Reason.FIELD, Reason.TOOL))
    has_some = any(ref.kind == kind for ref in (*version.objects, *version.deployers))
    return is_whole and has_some and all(each.kind == "HelmRelease" for each in gaps)


def _namespaces(change: Change) -> Iterator[LostName]:
    """One question for each new namespace that nothing creates. Somebody may have done so by hand."""
    known = {*_BUILT_IN_NAMESPACES, *_created(change.new), *_created(change.old)}
    known.update(ref.namespace for ref in (*change.old.objects, *change.old.deployers))
    known.update(namespace for namespace, _, _ in _users(change.old))
    for namespace, user, source in _users(change.new):
        if namespace and namespace not in known and "${" not in namespace and user not in change.uncompared:
            known.add(namespace)
            yield LostName(user, Ref("Namespace", namespace), "namespace", source, is_certain=False)


def _users(version: Version) -> Iterator[tuple[str, Ref, Source]]:
    """What Flux and Argo CD put into each namespace."""
    for ref, delivery in version.objects.items():
        if delivery.deployer.kind and ref.kind not in CLUSTER_SCOPED:
            yield ref.namespace, ref, delivery.written.source
    for ref, each in version.deployers.items():
        if ref.kind == "HelmRelease":
            yield ref.namespace, ref, each.written.source
            yield each.written.text("spec", "targetNamespace"), ref, each.written.source


def _created(version: Version) -> Collection[str]:
    found = {each.name for unit in version.units.values() for each in unit.resources if each.kind == "Namespace"}
    for spec in (each.written.part("spec") for each in version.deployers.values()):
        if spec.value("install", "createNamespace") is True:
            found.add(spec.text("targetNamespace"))
        if any(each.text() == "CreateNamespace=true" for each in spec.items("syncPolicy", "syncOptions")):
            found.add(spec.text("destination", "namespace"))
    return found
