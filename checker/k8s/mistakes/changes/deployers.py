"""Compares the objects of Flux and Argo CD in two versions: what they delete, install again, or leave as it is.

Sources: fluxcd/kustomize-controller (finalizerShouldDeleteResources), fluxcd/helm-controller (ReleaseTargetChanged,
reconcileDelete), argoproj/argo-cd (isPropagationPolicyFinalizer, shouldBeDeleted, RenderTemplateParams)
"""

from collections.abc import Collection, Iterable, Iterator, Mapping
from functools import cached_property

from clusterproof.checker.k8s.cluster.appliers import FLUX
from clusterproof.checker.repository.gitops.flux import release_name_of
from clusterproof.checker.repository.gitops.gitops import is_deployer
from clusterproof.checker.repository.units import Rendered
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.manifests.hooks import SYNC_OPTIONS
from clusterproof.models.kubernetes.manifests.resources import Resource, ref_to

SOURCE_FIELDS = (("sourceRef",), ("chartRef",), ("chart", "spec", "sourceRef"))
_FINALIZER = "resources-finalizer.argocd.argoproj.io"


@frozen(kw_only=True, eq=False)
class GitOpsObject:
    """A Kustomization, HelmRelease, Application or ApplicationSet."""

    written: Resource
    holder: Rendered | None
    """The unit that has it among its objects."""
    rendered: Rendered | None
    """What it deploys."""

    @property
    def parent(self) -> Ref | None:
        """The object that applies it."""
        return ref_to(self.holder.declared_by) if self.holder and self.holder.declared_by else None

    @property
    def inputs(self) -> Iterator[Ref]:
        """The objects from which Flux takes its files and values."""
        spec = self.written.part("spec")
        for each in (*(spec.part(*path) for path in SOURCE_FIELDS), *spec.items("valuesFrom")):
            yield Ref(each.kind, each.text("name"), each.text("namespace") or ref_to(self.written).namespace)

    @property
    def is_suspended(self) -> bool:
        """Whether Flux neither applies nor deletes anything for it."""
        return self.written.value("spec", "suspend") is True


def deployers_in(units: Iterable[Rendered]) -> dict[Ref, GitOpsObject]:
    """The objects of Flux and Argo CD. One that is applied both by hand and by another one belongs to the latter."""
    units = sorted(units, key=lambda each: each.declared_by is not None)
    rendered = {ref_to(each.declared_by): each for each in units if each.declared_by}
    held = [(each, unit) for unit in units for each in unit.resources if is_deployer(each)]
    written = [*((unit.declared_by, None) for unit in units if unit.declared_by), *held]
    return {
        ref_to(each): GitOpsObject(written=each, holder=holder, rendered=rendered.get(ref_to(each)))
        for each, holder in written
    }


def lineage(deployers: Mapping[Ref, GitOpsObject], ref: Ref | None) -> Iterator[GitOpsObject]:
    """A deployer, the one that applies it, and so on. The top one often applies itself."""
    seen: set[Ref] = set()
    while ref is not None and ref in deployers and ref not in seen:
        seen.add(ref)
        yield deployers[ref]
        ref = deployers[ref].parent


@frozen(kw_only=True, eq=False, slots=False)
class Lifecycle:
    """What becomes of the deployers."""

    old: Mapping[Ref, GitOpsObject]
    new: Mapping[Ref, GitOpsObject]
    hidden: Collection[Ref]
    """The old ones that may be in a part of the new version that was not read."""

    def deletes(self, deployer: Ref | None, removed: Resource) -> bool:
        """Whether an object is deleted when it leaves the files.

        If its deployer stays, the new settings for pruning decide. If that leaves too, it has to be deleted itself,
        and to take its objects along. What is applied by hand is assumed to be deleted by hand.
        """
        for each in lineage(self.old, deployer):
            ref = ref_to(each.written)
            if ref in self.new:
                return _prunes(self.new[ref], removed)
            if ref in self.hidden or not self._takes_along(each, removed):
                return False
            removed = each.written
        return True

    @cached_property
    def deleted(self) -> Collection[Ref]:
        """The deployers that are deleted from the cluster."""
        left = (ref for ref in self.old if ref not in self.new and ref not in self.hidden)
        return {ref for ref in left if self.deletes(self.old[ref].parent, self.old[ref].written)}

    @cached_property
    def suspended(self) -> Collection[Ref]:
        """The deployers that apply nothing: they are suspended, or wait for new settings from one that is."""
        found: set[Ref] = set()
        for ref in self.new:
            for each in lineage(self.new, ref):
                if each.is_suspended:
                    found.add(ref)
                earlier = self.old.get(ref_to(each.written))
                if earlier and earlier.written.value("spec") == each.written.value("spec"):
                    break
        return found

    @cached_property
    def resumed(self) -> list[Ref]:
        """The deployers that now apply all that was merged while they were suspended."""
        return [ref for ref, each in self.old.items() if each.is_suspended and ref in self.new.keys() - self.suspended]

    @cached_property
    def reinstalled(self) -> Mapping[Ref, str]:
        """The HelmReleases that Flux uninstalls and installs again, each with the setting that causes it."""
        found: dict[Ref, str] = {}
        for ref, new in self.new.items():
            if ref.kind == "HelmRelease" and ref in self.old and ref not in self.suspended:
                before = _release_target(self.old[ref])
                for setting, value in _release_target(new).items():
                    if value and before.get(setting) not in (None, "", value) and "${" not in value + before[setting]:
                        found.setdefault(ref, setting)
        return found

    @cached_property
    def renamed(self) -> Collection[Ref]:
        """The deleted HelmReleases whose chart a new one installs."""
        added = (each for ref, each in self.new.items() if ref.kind == "HelmRelease" and ref not in self.old)
        charts = {_chart_of(each.written) for each in added if each.written.namespace} - {""}
        return [
            ref
            for ref in sorted(self.deleted)
            if self.old[ref].written.namespace
            and not self.old[ref].is_suspended
            and _chart_of(self.old[ref].written) in charts
        ]

    def uninstalls(self, was: Resource, now: Resource, staying: Resource) -> bool:
        """Whether the old deployer of an object deletes it, although the new version has it, too."""
        if ref_to(was) in self.reinstalled:
            return not _is_kept_by_helm(staying)
        is_respelt = (was.kind, was.name) == (now.kind, now.name) and not (was.namespace and now.namespace)
        has_moved = bool(now.kind) and ref_to(was) in self.deleted and not is_respelt
        return has_moved and self.deletes(ref_to(was), staying)

    def _takes_along(self, deployer: GitOpsObject, own: Resource) -> bool:
        """Whether the deletion of a deployer deletes one of its objects."""
        written = deployer.written
        if written.kind == "ApplicationSet":  # it owns its Applications
            return True
        if written.kind == "Application":
            is_kept = _is_kept_by_helm(own) or not _options(own).isdisjoint({"Delete=false", "Delete=confirm"})
            return self._has_finalizer(deployer) and not is_kept and own.kind != "CustomResourceDefinition"
        policy = written.text("spec", "deletionPolicy")
        if policy in ("", "MirrorPrune"):
            return _prunes(deployer, own)
        return policy != "Orphan" and not deployer.is_suspended and not _is_kept_by_flux(own)

    def _has_finalizer(self, application: GitOpsObject) -> bool:
        """An ApplicationSet adds it to a template without finalizers, unless it is told to preserve resources."""
        if finalizers := application.written.items("metadata", "finalizers"):
            return any(each.text().partition("/")[0] == _FINALIZER for each in finalizers)
        if application.parent is None or application.parent.kind != "ApplicationSet":
            return False
        generator = self.old[application.parent].written
        return generator.value("spec", "syncPolicy", "preserveResourcesOnDeletion") is not True


def is_protected(resource: Resource, *, by_helm: bool) -> bool:
    """Whether an object whose deployer is unknown asks not to be pruned."""
    return (
        (by_helm and _is_kept_by_helm(resource)) or _is_kept_by_flux(resource) or _is_kept_by_argo(_options(resource))
    )


def _prunes(deployer: GitOpsObject, removed: Resource) -> bool:
    spec = deployer.written.part("spec")
    match deployer.written.kind:
        case "HelmRelease":
            return not deployer.is_suspended and not _is_kept_by_helm(removed)
        case "Kustomization":
            return not deployer.is_suspended and spec.value("prune") is True and not _is_kept_by_flux(removed)
        case "ApplicationSet":
            return spec.text("syncPolicy", "applicationsSync") not in ("create-only", "create-update")
        case _:
            options = {*_options(removed), *(each.text() for each in spec.items("syncPolicy", "syncOptions"))}
            return spec.value("syncPolicy", "automated", "prune") is True and not _is_kept_by_argo(options)


def _release_target(release: GitOpsObject) -> dict[str, str]:
    """The settings that identify a release; empty where unknown."""
    spec = release.written.part("spec")
    found = {name: spec.text(name) or release.written.namespace for name in ("targetNamespace", "storageNamespace")}
    found["releaseName"] = release_name_of(release.written)
    if spec.text("upgrade", "chartNameChangeStrategy") in ("", "Reinstall"):
        if release.rendered and release.rendered.releases:
            found["chart"] = release.rendered.releases[0].chart
        elif spec.text("chart", "spec", "sourceRef", "kind") == "HelmRepository":  # otherwise it is a path
            found["chart"] = spec.text("chart", "spec", "chart").rpartition("/")[2]
    return found


def _chart_of(release: Resource) -> str:
    return release.text("spec", "chart", "spec", "chart") or release.text("spec", "chartRef", "name")


def _is_kept_by_helm(resource: Resource) -> bool:
    return resource.text("metadata", "annotations", "helm.sh/resource-policy") == "keep"


def _is_kept_by_flux(resource: Resource) -> bool:
    return any(resource.text("metadata", each, f"{FLUX}prune") == "disabled" for each in ("annotations", "labels"))


def _is_kept_by_argo(options: set[str]) -> bool:
    return not options.isdisjoint({"Prune=false", "Prune=confirm"})


def _options(resource: Resource) -> set[str]:
    return {*map(str.strip, resource.text("metadata", "annotations", SYNC_OPTIONS).split(","))}
