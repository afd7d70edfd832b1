"""Tells claims, volumes and classes when they reach the cluster, because that decides which of them are bound."""

from attrs import evolve

from clusterproof.models.kubernetes.api import Manifests, StatefulSet
from clusterproof.models.kubernetes.api.refs import Ref

_KINDS = "PersistentVolumeClaim", "PersistentVolume", "StorageClass", "StatefulSet"


def with_arrivals(manifests: Manifests) -> Manifests:
    """The manifests with the fields `arrival` and `is_stored`. The volumes and classes of a dump are there already."""
    if not manifests.persistent_volumes:
        return manifests
    written = [each for each in manifests.written if each.kind in _KINDS]
    stored = {Ref.to(each) for each in written if each.is_stored}
    places = {Ref.to(each): number for number, each in enumerate(written, 1)}
    places |= {ref: 0 for ref in stored if ref.kind in ("PersistentVolume", "StorageClass")}

    def with_templates(one: StatefulSet) -> StatefulSet:
        templates = (evolve(each, arrival=places[Ref.to(one)]) for each in one.volume_claim_templates)
        return evolve(one, volume_claim_templates=tuple(templates))

    claims, volumes = manifests.persistent_volume_claims, manifests.persistent_volumes
    return evolve(
        manifests,
        persistent_volume_claims=tuple(
            evolve(e, arrival=places[Ref.to(e)], is_stored=Ref.to(e) in stored) for e in claims
        ),
        persistent_volumes=tuple(evolve(e, arrival=places[Ref.to(e)], is_stored=Ref.to(e) in stored) for e in volumes),
        storage_classes=tuple(evolve(each, arrival=places[Ref.to(each)]) for each in manifests.storage_classes),
        stateful_sets=tuple(map(with_templates, manifests.stateful_sets)),
    )
