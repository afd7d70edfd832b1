"""What the search for overlaps has found, from which all reports are made."""

from collections.abc import Mapping, Sequence
from enum import Enum, auto

from attrs import Factory

from clusterproof.checker.k8s.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.k8s.overlaps.pairs import Pair
from clusterproof.checker.k8s.overlaps.sweep import Window
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.results.verdict import Verdict
from clusterproof.data_classes import define, frozen
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix

Harm = tuple[str, Pair]
"""A Service or a workload, and two events."""


@frozen(kw_only=True)
class TriedFix:
    """A change that ends some overlaps without more replicas, with its costs."""

    workload: str
    fix: Fix | None
    """None if the change is a newer Kubernetes."""
    cause: str
    cluster: DrilledCluster
    """The cluster with the change."""
    needs_room: bool = False
    """Whether pods need more capacity, at least for a time."""
    may_share_zone: bool = False
    """Whether the loss of a zone becomes worse."""
    needs_workers: int = 0
    """The number of workers below which it does harm; 0 if it needs no more than the workload did."""


@define(kw_only=True)
class Finding:
    """The overlaps that have one cause."""

    subjects: Sequence[str]
    """The Services and workloads that go down. The windows and the trace are those of the first."""
    pairs: Sequence[Pair]
    windows: Sequence[Window]
    fix: TriedFix | None
    trace: Trace | None
    """None if the cluster is too large for a trace."""
    proofs: dict[Pair, Verdict] = Factory(dict)
    """What a check of the fix says about each pair that it has reached."""

    @property
    def seconds(self) -> float:
        """The length of the longest outage."""
        return max(each.outage_seconds for each in self.windows)


class Obstacle(Enum):
    """Why a pair has no answer."""

    TIME = auto()
    INTERRUPTED = auto()
    SIZE = auto()
    LIMIT = auto()
    """A run has reached a limit of the simulator."""
    UNHEALTHY = auto()
    NO_WORKER = auto()
    """No pod is on a node that is drained or fails."""
    FACT = auto()
    """The user has declared something that overlaps do not simulate."""


@define(kw_only=True)
class ApplicationResult:
    """The answers for the replicated Services and workloads of one application."""

    cluster: DrilledCluster | None = None
    """The cluster in which it was simulated."""
    stopped_by: Mapping[str, Sequence[str]] = Factory(dict)
    findings: list[Finding] = Factory(list)
    harmless: list[Harm] = Factory(list)
    needing_pods: list[Harm] = Factory(list)
    """The outages that no fix without more pods prevents."""
    untried: dict[Harm, Obstacle] = Factory(dict)
    races: dict[Harm, Trace] = Factory(dict)
    runs: int = 0
    random_runs: int = 0
