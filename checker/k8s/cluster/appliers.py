"""How kubectl, Helm, Argo CD and Flux treat an object: when they apply it, and whether they replace it.

Sources: helm/helm (pkg/kube/client.go), argoproj/gitops-engine (pkg/sync/sync_tasks.go, sync_context.go),
fluxcd/pkg (ssa/manager_apply.go), fluxcd/kustomize-controller (reconcile)
"""

from collections.abc import Iterable, Mapping

from attrs import Factory

from clusterproof.checker.repository.deployed import Deployed
from clusterproof.checker.repository.gitops.ignored_fields import ignored_fields
from clusterproof.checker.repository.units import Applier, Rendered, Unit
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.setters import FieldPath
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.manifests.hooks import (
    ARGO_HOOK,
    HELM_HOOK,
    SYNC_OPTIONS,
    SYNC_WAVE,
    Operation,
    Phase,
    Step,
    is_hook,
    step_of,
    words_of,
)
from clusterproof.models.kubernetes.manifests.metadata import name_from
from clusterproof.models.kubernetes.manifests.resources import Resource

ARGO, FLUX = "argocd.argoproj.io/", "kustomize.toolkit.fluxcd.io/"


@frozen(kw_only=True)
class Delivery:
    """The way in which one object reaches the cluster."""

    written: WrittenObject
    unit: Unit | None = None
    deployer: Resource = Factory(lambda: Resource.empty(""))
    """The Application, Kustomization or HelmRelease of the unit."""
    rendered: Rendered | None = None

    @property
    def tool(self) -> Applier:
        """The tool of its unit. In plain files, the annotations and labels of a tool give it away."""
        if self.unit is not None and self.unit.applied_by not in ("kubectl", "unknown"):
            return self.unit.applied_by
        for prefix, tool in ((ARGO, "argocd"), (FLUX, "flux")):
            if any(each.startswith(prefix) for each in self._marks):
                return tool  # type: ignore[return-value]  # both are appliers
        return "helm" if self._marks.get("app.kubernetes.io/managed-by") == "Helm" else "kubectl"

    @property
    def is_hook(self) -> bool:
        """Whether each release creates it anew, so that it is neither updated nor pruned."""
        return is_hook(self._marks)

    @property
    def resource(self) -> Resource:
        """The object in the same form as its deployer."""
        return Resource(self.written.node, self.written.source.file)

    @property
    def is_pruned_last(self) -> bool:
        """Whether it is deleted only when the other objects of its unit are healthy."""
        return "PruneLast=true" in self._options

    @property
    def is_forced(self) -> bool:
        """Whether it is deleted and created again, instead of a refused update."""
        if self.tool == "flux":
            return (
                self.deployer.value("spec", "force") is True or self._marks.get(f"{FLUX}force", "").lower() == "enabled"
            )
        return "Force=true" in self._options

    @property
    def is_updated(self) -> bool:
        """Whether the tool updates it once it exists."""
        is_left = self._marks.get(f"{FLUX}ssa", "").lower() in ("ifnotpresent", "ignore")
        return not (self.is_hook or is_left or self._marks.get(f"{FLUX}reconcile") == "disabled")

    @property
    def may_apply_on_server(self) -> bool:
        """Whether the tool may use server-side apply. Only an Application shows that it does not."""
        is_on_client = self.deployer.kind and self.tool == "argocd" and "ServerSideApply=true" not in self._options
        is_whole = self.is_forced or "Replace=true" in self._options
        return self.is_updated and not (is_on_client or is_whole or self.written.made_by)

    @property
    def may_drop_unknown_fields(self) -> bool:
        """Whether the input shows a tool that may apply it without them. Server-side apply always refuses them.

        Argo CD does not ask the server for strict validation (argoproj/argo-cd#17135). A HelmRelease keeps the method
        of its first installation, which was a client-side apply before Helm 4 (fluxcd/helm-controller#1381).
        """
        if self.tool == "argocd":
            is_on_client = not self._options.isdisjoint({"ServerSideApply=false", "Replace=true"})
            return is_on_client or "ServerSideApply=true" not in self._options
        if self.tool == "flux-helm":
            return self.deployer.text("spec", "upgrade", "serverSideApply") not in ("enabled", "true")
        return self.rendered is not None and self.rendered.skips_validation

    @property
    def may_choose_api_version(self) -> bool:
        """Whether its chart may give it another apiVersion in a cluster, or leave it out."""
        releases = self.rendered.releases if self.rendered else ()
        return any(self.written.api_version in each.traits.asked_versions for each in releases)

    @property
    def is_patched(self) -> bool:
        """Whether it is updated by a client-side patch, which removes all items of a name if one of them leaves."""
        is_whole = not self._options.isdisjoint({"ServerSideApply=true", "Replace=true"})
        return self.is_updated and self.tool != "flux" and not is_whole

    @property
    def expires(self) -> bool:
        """Whether it is a Job with a time to live."""
        return self.written.kind == "Job" and self.written.value("spec.ttlSecondsAfterFinished") is not None

    @property
    def may_be_restored(self) -> bool:
        """Whether its tool may create it again without a release, if somebody deletes it."""
        if self.is_hook:
            return False
        if self.tool == "argocd":
            return not self.deployer.kind or self.deployer.value("spec", "syncPolicy", "automated", "selfHeal") is True
        return self.tool == "flux" or self.deployer.text("spec", "driftDetection", "mode") == "enabled"

    def is_certainly_run_by(self, operation: Operation) -> bool:
        """Whether the input shows that the tool of one of its operations deploys it."""
        if self.deployer.kind:
            return True
        # Single files may belong to several Applications, or to none.
        return self.unit is not None and (operation is Operation.SYNC or self.unit.applied_by == "helm")

    @property
    def wave(self) -> int:
        """Its sync wave in Argo CD. A wave is applied when the earlier ones of its unit are healthy."""
        step = self.step(Operation.SYNC)
        return step.weight if step and self.tool == "argocd" else 0

    def step(self, operation: Operation) -> Step | None:
        """When an operation creates or updates it; None if it does not."""
        step = step_of(self.written.metadata.annotations, operation)
        is_hook_of_helm = step is not None and step.phase is not Phase.MAIN
        return None if is_hook_of_helm and self.deployer.value("spec", operation.value, "disableHooks") else step

    @property
    def operations(self) -> list[Operation]:
        """Those that may follow its hooks and waves. Without a deployer, its annotations show the tool."""
        if self.deployer.kind:
            by_helm, by_argo = self.tool == "flux-helm", self.tool == "argocd"
        else:
            by_helm, by_argo = HELM_HOOK in self._marks, ARGO_HOOK in self._marks or SYNC_WAVE in self._marks
        return [each for each in Operation if (by_argo if each is Operation.SYNC else by_helm)]

    def ignores(self, path: str, changed: Iterable[FieldPath], *, or_may: bool = False) -> bool:
        """Whether Argo CD applies none of the changes in a field. or_may: also count the rules that are not read."""
        ignored = [each for each in ignored_fields(self.deployer, self.resource) if each.is_exact or or_may]
        field = tuple(path.split("."))
        parts = [each for each in changed if each[: len(field)] == field] or [field]
        return all(any(each.contains(part) for each in ignored) for part in parts)

    @property
    def _marks(self) -> Mapping[str, str]:
        return {**self.written.metadata.labels, **self.written.metadata.annotations}

    @property
    def _options(self) -> set[str]:
        """The sync options of Argo CD, from the object and from its Application."""
        common = (each.text() for each in self.deployer.items("spec", "syncPolicy", "syncOptions"))
        return {*common, *words_of(self._marks, SYNC_OPTIONS)}


def deliveries(written: Iterable[WrittenObject], folders: Iterable[Deployed]) -> list[Delivery]:
    """The delivery of each object. folders: the rendered folders that the objects come from."""
    resources = ((r, unit) for each in folders for unit in each.units for r in unit.resources)
    units = {(r.kind, r.namespace, r.name or name_from(r.text("metadata", "generateName"))): u for r, u in resources}
    found: list[Delivery] = []
    for each in written:
        if own := units.get(each.key[1:]) or units.get((each.kind, "", each.metadata.name)):
            found.append(
                Delivery(written=each, unit=own.unit, rendered=own, deployer=own.declared_by or Resource.empty(""))
            )
        else:
            found.append(Delivery(written=each))
    return found
