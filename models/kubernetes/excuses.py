"""The reasons for which a cell reads `may wait`."""

from enum import Enum


class Excuse(Enum):
    """Why a workload may wait for a lost worker."""

    STATEFUL_SET = "a StatefulSet does not replace a pod on a lost node"
    DAEMON_SET = "a DaemonSet's pod belongs to its node"
    KIND = "only Deployments are required to recover without the node"
    CLAIM = "a volume is still in use on that node, or is stored there"
    PIN = "the pods cannot be scheduled on any other node"
    ROLLOUT = "a rollout cannot finish without that node"
    NEED = "the pods depend on another workload that may wait for the node"
    SECOND_WORKER = "more than one worker is away"
    DRAIN = "the drain of a lost node does not finish"
    NEIGHBOUR = "a workload that is checked together with them waits for that node"
    KEPT_APART = "the pods keep apart and have no other place, while at least half of them stay ready"
    NO_OTHER_NODE = "the cluster has no other node"
    UNDECIDED = "the search for a proof that they recover without it did not finish"

    @property
    def is_unavoidable(self) -> bool:
        """Whether enough faults and drains make every workload need it, so that it says nothing about a manifest."""
        return self in (Excuse.SECOND_WORKER, Excuse.DRAIN)

    @property
    def for_a_zone(self) -> str:
        """Its words after the loss of a zone."""
        return ZONE_REASONS.get(self, self.value)

    @property
    def briefly(self) -> str:
        """A usual excuse in fewer words; empty for the others."""
        return _SHORT_REASONS.get(self, "")


ZONE_REASONS = {
    Excuse.CLAIM: "a disk is stored there or is still in use there",
    Excuse.PIN: "no node of another zone is allowed",
    Excuse.NEED: "another workload that may wait is needed",
    Excuse.KIND: "only Deployments are required to recover without the zone",
}
"""The words for the excuses that read differently for a zone."""

_SHORT_REASONS = {
    Excuse.STATEFUL_SET: "StatefulSet",
    Excuse.CLAIM: "volume",
    Excuse.PIN: "no other node is allowed",
    Excuse.NEED: "needs a workload that waits",
    Excuse.KEPT_APART: "anti-affinity; at least half stay ready",
}
