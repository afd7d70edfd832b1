"""The fields of Flux and Argo CD objects that clusterproof understands. Any other field is named as not drilled.

A field is listed if a renderer applies it, or if it cannot change the deployed objects, such as `interval`.

Sources: the API types of fluxcd/kustomize-controller, helm-controller and source-controller, and of argoproj/argo-cd
"""

from collections.abc import Iterator, Mapping

from clusterproof.checker.repository.units import Unit
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.api.omissions import Omission, Reason
from clusterproof.models.kubernetes.manifests.resources import Resource

type Understood = Mapping[str, Understood | None]
"""The fields of a mapping, or of each item of a list. None: everything below the field."""


def _fields(whole: str = "", **nested: Understood) -> Understood:
    return {**dict.fromkeys(whole.split()), **nested}


ARGO_SOURCE = _fields(
    "chart name path plugin ref repoURL tagPrefix targetRevision",
    directory=_fields("exclude include jsonnet recurse"),
    helm=_fields(
        """apiVersions ignoreMissingValueFiles kubeVersion namespace passCredentials releaseName skipCrds
        skipSchemaValidation skipTests valueFiles values valuesObject version""",
        fileParameters=_fields("name path"),
        parameters=_fields("forceString forcestring name value"),  # as Argo CD Image Updater writes it
    ),
    kustomize=_fields(
        """apiVersions commonAnnotations commonAnnotationsEnvsubst commonLabels components forceCommonAnnotations
        forceCommonLabels ignoreMissingComponents images kubeVersion labelIncludeTemplates labelWithoutSelector
        namePrefix nameSuffix namespace patches replicas version"""
    ),
)
"""It is checked apart from its Application, because files in the repository can override it."""

_GENERATORS = {
    "clusters": _fields("selector values"),
    "git": _fields("directories files pathParamPrefix repoURL requeueAfterSeconds revision values"),
    "list": _fields("elements"),
}
_CHART = "chart ignoreMissingValuesFiles interval reconcileStrategy sourceRef suspend valuesFiles verify version"
_SOURCE = "interval provider proxySecretRef secretRef serviceAccountName suspend timeout url verify"
_ACTION = "cleanupOnFail disableWait disableWaitForJobs force serverSideApply timeout"
_RELEASE = f"{_ACTION} crds disableOpenAPIValidation disableSchemaValidation disableTakeOwnership remediation strategy"
_SPECS: Mapping[str, Understood] = {
    "Application": _fields(
        "ignoreDifferences info project revisionHistoryLimit source sources",
        destination=_fields("name namespace server"),
        sourceHydrator=_fields("drySource hydrateTo syncSource"),
        syncPolicy=_fields("automated managedNamespaceMetadata retry syncOptions"),
    ),
    "ApplicationSet": _fields(
        """applyNestedSelectors goTemplate goTemplateOptions ignoreApplicationDifferences preservedFields strategy
        syncPolicy template templatePatch""",
        generators=_fields("", **_GENERATORS, matrix=_fields(generators=_fields("matrix", **_GENERATORS))),
    ),
    "Kustomization": _fields(
        """buildMetadata commonMetadata components decryption deletionPolicy dependsOn force healthCheckExprs
        healthChecks ignore ignoreMissingComponents images interval kubeConfig namePrefix nameSuffix patches path
        prune retryInterval serviceAccountName sourceRef suspend targetNamespace timeout validation wait""",
        postBuild=_fields("substitute substituteStrategy", substituteFrom=_fields("kind name optional")),
    ),
    "HelmRelease": _fields(
        """chartRef commonMetadata dependsOn driftDetection healthCheckExprs interval kubeConfig maxHistory
        persistentClient postRenderStrategy releaseName serviceAccountName storageNamespace suspend targetNamespace test
        timeout uninstall values waitStrategy""",
        chart=_fields("metadata", spec=_fields(_CHART)),
        install=_fields(f"{_RELEASE} createNamespace disableHooks replace skipCRDs"),
        postRenderers=_fields(kustomize=_fields("images patches patchesJson6902 patchesStrategicMerge")),
        rollback=_fields(f"{_ACTION} disableHooks recreate"),
        upgrade=_fields(f"{_RELEASE} chartNameChangeStrategy"),
        valuesFrom=_fields("kind literal name optional targetPath valuesKey"),
    ),
    "HelmChart": _fields(_CHART),
    "GitRepository": _fields(f"{_SOURCE} gitImplementation ignore recurseSubmodules ref sparseCheckout"),
    "OCIRepository": _fields(f"{_SOURCE} certSecretRef ignore insecure layerSelector ref"),
}


def unknown_in_spec(unit: Unit, resource: Resource) -> Iterator[Omission]:
    """An omission of a unit for the fields of an object's `spec` that are not understood, if there are any."""
    if resource.kind in _SPECS:
        prefix = "spec" if resource.kind == unit.kind else f"{resource.kind}/{resource.name} with spec"
        yield from unknown_in(unit, resource.part("spec"), _SPECS[resource.kind], prefix)


def unknown_in(unit: Unit, part: Resource, understood: Understood, prefix: str) -> Iterator[Omission]:
    """An omission of a unit for the fields of a mapping that are not understood. prefix: the path of the mapping."""
    found = dict(_unknown(part, understood, prefix))
    if found:
        first = next(iter(found.values()))
        yield Omission(kind=unit.kind, name=unit.name, reason=Reason.FIELD, detail=", ".join(found), source=first)


def _unknown(part: Resource, understood: Understood, prefix: str) -> Iterator[tuple[str, Source]]:
    """Empty and false fields ask for nothing."""
    for item in part.items() or [part]:
        for name in filter(item.value, item.keys()):
            if name not in understood:
                yield f"{prefix}.{name}", item.place((name,))
            elif (below := understood[name]) is not None:
                yield from _unknown(item.part(name), below, f"{prefix}.{name}")
