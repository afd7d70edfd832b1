"""Tells the workloads of a repository from Flux's controllers, which `flux bootstrap` writes into it."""

from collections.abc import Iterable

from clusterproof.checker.repository.units import Rendered
from clusterproof.checker.repository.variants import WORKLOADS
from clusterproof.models.kubernetes.manifests.operator_kinds.table import table_of
from clusterproof.models.kubernetes.manifests.resources import Resource

_FLUX_CONTROLLERS = {
    "helm-controller",
    "image-automation-controller",
    "image-reflector-controller",
    "kustomize-controller",
    "notification-controller",
    "source-controller",
    "source-watcher",
}
"""Source: https://fluxcd.io/flux/components/"""


def is_flux_controller(resource: Resource) -> bool:
    """Whether an object is one of the Deployments of Flux. The name alone could be anybody's."""
    if resource.kind != "Deployment" or resource.name not in _FLUX_CONTROLLERS:
        return False
    part_of = resource.text("metadata", "labels", "app.kubernetes.io/part-of")
    return part_of == "flux" or resource.namespace == "flux-system"


def has_own_workloads(units: Iterable[Rendered]) -> bool:
    """Whether some units have a workload that gets verdicts and is not a controller of Flux."""
    objects = [each for unit in units for each in unit.resources if not is_flux_controller(each)]
    return any(map(_runs_permanently, objects)) or not table_of().keys().isdisjoint((e.group, e.kind) for e in objects)


def _runs_permanently(resource: Resource) -> bool:
    if resource.kind == "Pod":
        return resource.text("spec", "restartPolicy") in ("", "Always")
    return resource.kind in (*WORKLOADS, "ReplicaSet")
