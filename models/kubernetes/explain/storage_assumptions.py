"""The assumptions of a check about volumes."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from clusterproof.assumption_kinds import SpecificAssumption
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.setup.constants.storage import claims_given
from clusterproof.models.kubernetes.state.names import VolumeId
from clusterproof.models.kubernetes.state.scope import ClusterScope

NODE_DISK, NETWORK_DISK = VolumeId("local disk"), VolumeId("network disk")


def storage_assumptions(scope: ClusterScope, applied: Sequence[Manifests]) -> Iterator[str]:
    """The assumed places of volumes, and the claims and classes that are assumed to exist."""
    made = {v for claim in scope.claims.values() for v in claim.volumes} & {NODE_DISK, NETWORK_DISK}
    if made == {NODE_DISK}:
        yield "default StorageClass: it makes volumes on the disk of the pod's node, as kind's does"
    elif made == {NETWORK_DISK}:
        yield "default StorageClass: it makes network disks, which one node at a time can attach"
    elif made:
        yield SpecificAssumption(
            "default StorageClass: unknown without --cluster or --nodes, so volumes are local disks of one node, as on "
            "kind, or network disks, which one node at a time can attach"
        )
    given = claims_given(applied, scope.claims)
    yield from (
        SpecificAssumption(f"PersistentVolumeClaim/{claim} is not in the manifests: taken to exist, with ReadWriteOnce")
        for claim in scope.claims
        if claim not in given
    )
    classes = {each.metadata.name for manifests in applied for each in manifests.storage_classes}
    yield from (
        SpecificAssumption(f"StorageClass/{name} is not in the manifests: taken to be like the default one")
        for name in _unique(claim.storage_class for claim in given.values())
        if name not in classes
    )


def _unique(names: Iterable[str | None]) -> list[str]:
    return [name for name in dict.fromkeys(names) if name]
