"""Names the assumptions without which a claim would get another volume, or none."""

from collections.abc import Iterator

from clusterproof.checker.k8s.cluster.assumed_storage import bindings_of
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.decisions.claim_binding import Binder, Premise
from clusterproof.models.kubernetes.setup.workloads import full_name, workloads_of
from clusterproof.notices import Notice, ShortForm

_SENTENCES = {
    Premise.NO_DEFAULT_CLASS: (
        "The cluster is assumed to have no default StorageClass, so that a claim of {names} gets a PersistentVolume "
        'without a class. To get that volume in every cluster, give the claim storageClassName: "".'
    ),
    Premise.DEFAULT_CLASS_FITS: (
        "A claim of {names} names no class, so the default StorageClass is assumed to be that of its PersistentVolume. "
        "To get that volume in every cluster, give the claim the same storageClassName."
    ),
    Premise.CLASS_PROVISIONS: (
        "A claim of {names} fits no PersistentVolume of its class, so that class is assumed to provision a new one. "
        "If it does not, add the StorageClass with the provisioner kubernetes.io/no-provisioner."
    ),
    Premise.VOLUME_IS_SUPPLIED: (
        "The PersistentVolume that a claim of {names} names or selects is in no manifest, and is assumed to exist."
    ),
}
_SHORT_FORMS = {
    Premise.NO_DEFAULT_CLASS: "no default StorageClass for {names}",
    Premise.DEFAULT_CLASS_FITS: "the volume's class as the default for {names}",
    Premise.CLASS_PROVISIONS: "a new volume for {names}, whose claim fits no PersistentVolume",
    Premise.VOLUME_IS_SUPPLIED: "an existing PersistentVolume for {names}",
}


def premises_of_claims(manifests: api.Manifests) -> Iterator[Notice]:
    """The assumptions about the claims of each workload."""
    binder = Binder([manifests])
    for workload in workloads_of(manifests):
        name, found = full_name(workload), {each.premise for each in bindings_of(workload, manifests, binder)}
        for premise in (each for each in Premise if each in found):
            yield Notice(_SENTENCES[premise].format(names=name), ShortForm(_SHORT_FORMS[premise], (name,)))
