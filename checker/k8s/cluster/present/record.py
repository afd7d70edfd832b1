"""The present state of a real cluster, by the full names of its workloads."""

from collections.abc import Iterable, Mapping
from typing import Literal

import attrs
from attrs import Factory

from clusterproof.checker.k8s.cluster.present.successors import Successor
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import PodDisruptionBudget, PodSpec, Taint
from clusterproof.models.kubernetes.api.pods import MemoryUse
from clusterproof.models.kubernetes.api.status import PRESSURE_TAINTS, ClusterStatus, PodStatus
from clusterproof.models.kubernetes.setup.growing_pool import GrowingPool
from clusterproof.models.kubernetes.state.names import NodeId


@frozen(kw_only=True)
class RealWorkload:
    """What a dump shows of one workload."""

    spec: PodSpec
    """The specification that its pods were planned with. If a fix changes their placement, they are placed anew."""
    pods: tuple[PodStatus, ...] = ()
    """The pods that have no replacement, the healthy ones first."""
    all_pods: tuple[PodStatus, ...] = ()
    """Also those that are leaving or have ended."""
    healthy: frozenset[str] = frozenset()
    """The names of the pods that are ready, on nodes that are ready."""
    wanted: int = 0
    missing: int = 0
    """How many fewer healthy pods it has than it wants."""
    broken: frozenset[str] = frozenset()
    """The names of the pods that have a node which is up, are not ready, and are not just starting."""
    unscheduled: frozenset[str] = frozenset()
    """The names of the pods that find no node."""
    overdue: frozenset[str] = frozenset()
    """The names of the pods that are still terminating long after their grace period."""
    is_stranded: bool = False
    """Whether a pod without a replacement is on a node that is down."""
    failing: int = 0
    """How many of the missing pods are broken. Their replacements fail, too."""
    unlisted: int = 0
    """How many more pods its controller counts than the dump lists."""
    is_refused: bool = False
    """Whether its controller cannot create a missing pod."""
    old: frozenset[str] = frozenset()
    """The names of the pods that a rollout of a Deployment has yet to replace."""
    cannot_start: Literal["", "released", "all"] = ""
    """The new pods that would never start: none, those of the next release, or all."""
    startup_seconds: int | None = None
    memory_use: MemoryUse | None = None
    successor: Successor = Factory(Successor)
    is_unchanged: bool = False
    """Whether its template comes from the cluster, and some of these pods were made from that template."""
    is_paused: bool = False
    """Whether it is a paused Deployment that has pods. Its ReplicaSets replace them, whatever its template says."""

    @property
    def nodes(self) -> tuple[str, ...]:
        """The node of each pod that has one."""
        return tuple(each.node for each in self.pods if each.node)

    @property
    def is_catching_up(self) -> bool:
        """Whether some pod is starting or leaving, and none is stuck. Its controller may make further pods then."""
        is_stuck = self.broken or self.unscheduled or self.overdue or self.is_refused
        return not is_stuck and any(each.name not in self.healthy and not each.has_ended for each in self.all_pods)

    @property
    def is_starting(self) -> bool:
        """Whether it is catching up, and nothing shows that a pod would fail."""
        return self.is_catching_up and not (self.is_stranded or self.failing or self.cannot_start)

    @property
    def is_failing(self) -> bool:
        """Whether it is worse off than its manifest says."""
        return bool(self.missing or self.cannot_start or self.broken or self.unscheduled)


@frozen(kw_only=True)
class Present:
    """The state from which the events start. It is empty for manifests alone."""

    status: ClusterStatus = Factory(ClusterStatus)
    """All that was read, of the manifests and of the nodes."""
    workloads: Mapping[str, RealWorkload] = Factory(dict)
    date: int = 0
    """The time at which certificates are judged: now, unless the user sets it."""
    taken: int = 0
    """The time of the state. Ages count up to it."""
    is_dated: bool = False
    """Whether that time is known. Otherwise it is the latest one in a dump, which may have been taken much later."""
    is_exact: bool = False
    """False if the user asks for a healthy cluster: then the state gives only the nodes of the pods."""
    has_placement: bool = False
    """Whether some pod is on a known node."""
    dead_nodes: frozenset[str] = frozenset()
    pools: tuple[GrowingPool, ...] = ()
    """The pools that can grow."""
    blocked_budgets: tuple[PodDisruptionBudget, ...] = ()
    """The budgets that allow no eviction, although the simulated pods would let them."""
    may_run_out_of_memory: bool = False
    only_nodes: frozenset[str] = frozenset()
    """The nodes to which the user limits the events; empty for all."""
    named_nodes: tuple[NodeId, ...] = ()
    """The same in the user's order, if one command drains them all. The workers of a zone take turns."""

    @property
    def is_only_placement(self) -> bool:
        """Whether the question is about one node or zone with the pods that it has now."""
        return self.has_placement and bool(self.only_nodes)

    def lacks(self, kind: str) -> bool:
        """Whether a dump has no object of a kind, so that the cluster may have some. `--live` records what it lists."""
        inventory = self.status.inventory
        return not (inventory.is_recorded or inventory.has_listed(kind))

    def pressure_taints(self, node: str) -> list[Taint]:
        """The taints that a node has for its conditions, apart from those of a node that is down."""
        taints = self.status.nodes[node].taints if node in self.status.nodes else ()
        return [each for each in taints if each.key in PRESSURE_TAINTS.values()]

    def is_asked_about(self, node: str | None) -> bool:
        """Whether the user's limit on the events includes a node."""
        return node in self.only_nodes or not self.only_nodes

    def without_nodes(self) -> Present:
        """The same workloads, for a simulation on other nodes."""
        return attrs.evolve(self, has_placement=False, dead_nodes=frozenset(), may_run_out_of_memory=False)

    def counts_pods(self, workloads: Iterable[str]) -> bool:
        """Whether every single pod of some workloads matters, so that none may be left out of the simulation."""
        is_placed = self.has_placement or bool(self.only_nodes)
        return is_placed or self.may_run_out_of_memory or any(map(self.is_failing, workloads))

    def runs(self, workload: str) -> bool:
        """Whether a workload has a healthy pod, whatever its manifest suggests."""
        return workload in self.workloads and bool(self.workloads[workload].healthy)

    def is_starting(self, workload: str) -> bool:
        """Whether a workload only waits for pods that have just started, in place of missing or of old ones."""
        waits = self.is_failing(workload) or self.has_old_pods(workload)
        return waits and self.workloads[workload].is_starting

    def has_old_pods(self, workload: str) -> bool:
        """Whether a workload has healthy pods that a rollout is about to stop."""
        real = self.workloads.get(workload)
        return self.is_exact and real is not None and not real.old.isdisjoint(real.healthy)

    def is_failing(self, workload: str) -> bool:
        """Whether a workload begins the simulation worse off than its manifest says."""
        return self.is_exact and workload in self.workloads and self.workloads[workload].is_failing


@frozen(kw_only=True)
class Eviction:
    """The fact that a kubelet evicts a pod for lack of memory, in some run."""

    workload: str
    event: str
    node: str
    times: int
    """How often pods of the workload are evicted in that run."""
