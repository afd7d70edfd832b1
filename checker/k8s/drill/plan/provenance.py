"""Where each workload comes from, and why it counts as deployed."""

from collections.abc import Sequence

from clusterproof.checker.repository.deployed import Deployed
from clusterproof.checker.repository.units import Rendered
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.setup.workloads import workloads_of


def units_of_workloads(manifests: Manifests, folders: Sequence[Deployed]) -> dict[str, Rendered]:
    """The unit of each workload by its full name. One in a file that the user has named has none."""
    units = (unit for folder in folders for unit in folder.units)
    written = grouped(((each.kind, each.name), (each, unit)) for unit in units for each in unit.resources)
    found = {}
    for workload in workloads_of(manifests):
        own = Ref.to(workload)
        ref = Ref.to(manifests.made.get((own.kind, own.namespace, own.name), workload))
        for resource, unit in written.get((ref.kind, ref.name), ()):
            if resource.namespace in (ref.namespace, "") and resource.file == workload.source.file:
                found[str(own)] = unit  # the last one wins, as for kubectl
    return found
