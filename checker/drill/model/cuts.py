"""The needs that certainly cannot be met: a policy blocks the connection, or a change has deleted the object."""

from __future__ import annotations

from clusterproof.checker.drill.model.story import Reason
from clusterproof.checker.inputs.clusters.dependencies.dependency import Purpose
from clusterproof.data_classes import frozen


@frozen
class Cut:
    """A workload or an address lacks something permanently."""

    client: str
    """The full name of the workload, or the address."""
    needed: str
    """The full name of the Service or the other object."""
    purpose: Purpose
    why: Reason
