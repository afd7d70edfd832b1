"""What certainly never works: a policy blocks a connection, an object is gone, or a probe kills every start."""

from clusterproof.checker.drill.model.story import Reason
from clusterproof.checker.inputs.clusters.dependencies.dependency import Purpose
from clusterproof.data_classes import frozen


@frozen
class Cut:
    """A workload or an address lacks something permanently."""

    client: str
    """The full name of the workload, or the address."""
    purpose: Purpose
    why: Reason
    service: str = ""
    """For an address, the one Service that it cannot reach; empty for all."""


@frozen
class Defect:
    """A problem that a subject has in the deployed cluster, before any event."""

    is_down: bool
    """Whether it does not answer at all. Otherwise only some of its pods do not run."""
    why: Reason
