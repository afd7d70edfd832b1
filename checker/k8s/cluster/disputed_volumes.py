"""Keeps a PersistentVolume that is given twice, with different content, from refuting anything.

Its copies usually belong to two installations, and nothing says which of them a workload gets.
"""

from collections.abc import Iterator

import attrs

from clusterproof.checker.k8s.cluster.assumed_storage import storage_of
from clusterproof.checker.request.inputs import Inputs
from clusterproof.limits import Limit
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.storage import PersistentVolume
from clusterproof.models.kubernetes.limit_kinds import ModelLimitKind
from clusterproof.models.kubernetes.manifests.load import load_resources
from clusterproof.models.kubernetes.manifests.resources import Resource
from clusterproof.models.kubernetes.setup.workloads import (
    Workload,
    full_name,
    with_each_workload,
    with_pod_spec,
    workloads_of,
)

VOLUME = "PersistentVolume"


def without_disputed_volumes(inputs: Inputs) -> Inputs:
    """The inputs in which the workloads that may get any copy of such a volume mount no claims, and get no proof."""
    first, *later = inputs.applied
    users = {
        full_name(workload): Ref.to(copy)
        for copy in _disputed_copies(first)
        for workload in workloads_of(first)
        if _may_get(workload, copy, first, inputs.topology)
    }
    if not users:
        return inputs
    limits = (
        Limit(
            ModelLimitKind.UNMODELLED_INPUT, name, f"{volume}, which is given twice", advice="Check one copy at a time."
        )
        for name, volume in users.items()
    )
    changed = with_each_workload(first, lambda each: _without_claims(each) if full_name(each) in users else each)
    return attrs.evolve(inputs, applied=(changed, *later), invented=(*inputs.invented, *limits))


def _disputed_copies(manifests: api.Manifests) -> Iterator[PersistentVolume]:
    """Equal copies are no error, and neither is a manifest that replaces the volume of a dump."""
    names = {each.name for each in manifests.errors if each.kind == VOLUME}
    if not names:
        return
    for used in (each for each in manifests.written if each.kind == VOLUME and each.metadata.name in names):
        for copy in (used, *used.namesakes) if used.namesakes else ():
            yield from load_resources([Resource(copy.node, copy.source.file)], {}, {}).persistent_volumes


def _may_get(workload: Workload, copy: PersistentVolume, manifests: api.Manifests, topology: api.Topology) -> bool:
    """Whether a claim of a workload fits this copy of a volume."""
    return (
        str(Ref.to(copy)) in storage_of(workload, attrs.evolve(manifests, persistent_volumes=(copy,)), topology).volumes
    )


def _without_claims(workload: Workload) -> Workload:
    if isinstance(workload, api.StatefulSet):
        workload = attrs.evolve(workload, volume_claim_templates=())
    return with_pod_spec(workload, claims=())
