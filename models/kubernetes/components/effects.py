"""What a fault or a command does to a cluster, in the terms of the arguments that make proofs smaller.

Each value is a promise on which proofs rest. The defaults promise nothing, so they are right for any fault.
"""

from enum import Enum, auto

from clusterproof.data_classes import frozen


class Reach(Enum):
    """All that is disturbed if it happens once."""

    UNKNOWN = auto()
    """None of the others describes it."""
    NOTHING = auto()
    CONTROL_PLANE = auto()
    """The control plane stops for a while."""
    ONE_CONTAINER = auto()
    """One container exits, and restarts in its pod."""
    ONE_WORKLOAD = auto()
    """The pods of one workload are replaced by its update strategy."""
    ONE_WORKER = auto()
    """The scheduler loses one worker, whose pods may be replaced elsewhere."""
    ONE_ZONE = auto()
    """All nodes of one zone are unreachable forever. No argument covers that, so it is only simulated."""
    ALL_PODS = auto()
    """All pods vanish at once, and all nodes stay."""


class Absence(Enum):
    """How a worker is away."""

    DRAINED = auto()
    """Its pods are evicted within their budgets. It returns only after they are gone."""
    FOR_A_WHILE = auto()
    """It is unreachable, and may return while its old pods are still terminating."""
    FOREVER = auto()
    """It is unreachable, and its kubelet never confirms the end of a pod."""


@frozen
class Effects:
    """The effects of one fault or command."""

    reach: Reach = Reach.UNKNOWN
    absence: Absence | None = None
    keeps_pods: bool = False
    """Whether Deployments keep their pods, at most with restarted containers."""

    def __attrs_post_init__(self) -> None:
        if self.takes_a_worker != (self.absence is not None):
            raise ValueError("Reach.ONE_WORKER needs an Absence, and no other reach has one")

    @property
    def is_known(self) -> bool:
        """Whether its reach is declared. Otherwise, only a search of the whole cluster on its real nodes covers it."""
        return self.reach is not Reach.UNKNOWN

    @property
    def takes_a_worker(self) -> bool:
        """Whether exactly one worker is away."""
        return self.reach is Reach.ONE_WORKER

    @property
    def drains(self) -> bool:
        """Whether budgets and webhooks can hold it up, and so keep its worker away."""
        return self.absence is Absence.DRAINED

    @property
    def fails_a_worker(self) -> bool:
        """Whether exactly one worker becomes unreachable, for a while or forever."""
        return self.takes_a_worker and not self.drains

    @property
    def loses_a_worker(self) -> bool:
        """Whether exactly one worker never returns."""
        return self.absence is Absence.FOREVER

    @property
    def loses_a_zone(self) -> bool:
        """Whether all nodes of one zone never return."""
        return self.reach is Reach.ONE_ZONE

    @property
    def rolls_out(self) -> bool:
        """Whether it updates one workload, and spares all others."""
        return self.reach is Reach.ONE_WORKLOAD

    @property
    def stops_the_control_plane(self) -> bool:
        """Whether it stops the control plane, and nothing else."""
        return self.reach is Reach.CONTROL_PLANE

    @property
    def frees_old_places(self) -> bool:
        """Whether a replaced pod's place becomes free again, while the pods that it has spared stay in theirs."""
        return self.rolls_out or (self.takes_a_worker and not self.loses_a_worker)

    @property
    def may_need_a_spare_worker(self) -> bool:
        """Whether recovery may depend on a place that no pod had before."""
        return self.rolls_out or self.drains or self.loses_a_worker or self.loses_a_zone or not self.is_known
