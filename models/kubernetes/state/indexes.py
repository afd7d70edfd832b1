"""Indexes that a simulation may keep beside the state, so that a step need not look at all pods or all nodes.

A check uses none of them. Tests compare each index with its absence.
"""

from collections.abc import Sequence
from typing import Protocol

from clusterproof.models.kubernetes.decisions.preemption import Candidate
from clusterproof.models.kubernetes.state.names import NodeId, PodId, ServiceId


class SchedulerIndex(Protocol):
    """A cache, like that of upstream's scheduler, that finds nodes for a pending pod."""

    def feasible_nodes(self, p: PodId) -> Sequence[NodeId]:
        """The nodes that pass all filters."""
        ...

    def nodes_to_bind_to(self, p: PodId) -> Sequence[NodeId]:
        """The feasible nodes that the scheduler may choose."""
        ...

    def candidates(self, p: PodId, *, in_progress: bool) -> list[Candidate]:
        """The nodes on which preemption helps. With `in_progress`, only the nominated node matters."""
        ...


class ProxyRepresentatives(Protocol):
    """The nodes whose kube-proxy is simulated. Each other running node has the rules of the first one."""

    def of(self, s: ServiceId) -> Sequence[NodeId]:
        """The nodes that have rules of their own for a Service."""
        ...

    def pods_near(self, n: NodeId, s: ServiceId) -> Sequence[PodId]:
        """The pods of a Service, without those of DaemonSets that belong to other nodes."""
        ...
