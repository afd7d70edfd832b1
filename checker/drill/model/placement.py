"""A placement decides what Kubernetes leaves open: the order in which pods are scheduled, and ties between nodes."""

from enum import Enum

from clusterproof.data_classes import frozen


class Source(Enum):
    """The source of a placement."""

    REAL = "real"
    WORST = "worst"
    RANDOM = "random"


@frozen
class Placement:
    """One way to decide what Kubernetes leaves open."""

    source: Source
    number: int = 0
    """The seed of a random placement. For the worst placement, 0 prefers the last nodes, and others the first."""

    @property
    def is_first(self) -> bool:
        """Whether it gets every event, and is also struck where no Service loses too many pods."""
        return self.source is not Source.RANDOM and not self.number


WITH_SIZES = Placement(Source.WORST, 2)
"""A worst placement that keeps the sizes of the nodes, even where the others ignore them."""
