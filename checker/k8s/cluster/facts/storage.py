"""The claims of workloads, and the disks that only one node at a time can have."""

from collections.abc import Iterable

from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.setup.workloads import Workload, template_of

CLAIM = "PersistentVolumeClaim"


def claims_of(workload: Workload) -> list[Ref]:
    """The PersistentVolumeClaims that its pods share."""
    return [Ref(CLAIM, name, workload.metadata.namespace) for name in template_of(workload).spec.claims]


def disk_users(workloads: Iterable[Workload], manifests: api.Manifests) -> list[list[Workload]]:
    """For each claim that only one node at a time can have, the workloads that use it."""
    users = grouped((claim, each) for each in workloads for claim in dict.fromkeys(claims_of(each)))
    for claim in manifests.persistent_volume_claims:
        if not {"ReadWriteMany", "ReadOnlyMany"}.isdisjoint(claim.access_modes):
            users.pop(Ref.to(claim), None)
    return [*users.values()]
