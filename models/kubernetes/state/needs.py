"""The dependencies of pods, Services and quorums, and whether they are available."""

from enum import Enum

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.state.names import PodId, ServiceId


class Presence(Enum):
    """Whether a dependency is available."""

    ASSUMED = "assumed"
    """It has not answered yet, but counts as available, because a running cluster was bootstrapped somehow."""
    THERE = "there"
    AWAY = "away"


@frozen(kw_only=True, eq=False)
class NeededScope:
    """A Service or a quorum that pods need."""

    service: ServiceId | None
    """None for a quorum, whose members reach each other before they are ready."""
    pods: tuple[PodId, ...]
    least: int
    """The number of pods that it needs to be available."""
