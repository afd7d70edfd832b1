"""The record of each pod, and the verdict that follows from all of them. The values of the enums are those of JSON."""

from collections.abc import Mapping
from enum import Enum

from attrs import Factory

from clusterproof.checker.k8s.cluster.present.factors import Factor
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.refs import Ref


class Treatment(Enum):
    """What `kubectl drain --ignore-daemonsets --delete-emptydir-data` does with a pod."""

    EVICTS = "evicts"
    SKIPS = "skips"
    REFUSES = "refuses"
    UNKNOWN = "unknown"
    """The pod's namespace was not read."""


class DrainVerdict(Enum):
    """Whether the nodes can be drained."""

    YES = "yes"
    YES_IF = "yes-if"
    HANGS_UNLESS = "hangs-unless"
    NO = "no"


@frozen(kw_only=True)
class Replacement:
    """The pod that a controller makes for an evicted one."""

    node: str = ""
    """A node with the scheduler's best score; empty if it gets none."""
    obstacle: Factor | None = None
    """Why it never becomes ready."""
    preempts: tuple[Ref, ...] = ()


@frozen(kw_only=True)
class Hang:
    """Why a pod never leaves its node."""

    obstacle: Factor
    repairs: tuple[Factor, ...] = ()
    """For a budget, why it lacks healthy pods."""
    unless: tuple[Factor, ...] = ()
    """Each of these may end the hang without the user."""


@frozen(kw_only=True)
class PodRecord:
    """What a drain does to one pod."""

    pod: Ref
    node: str
    workload: Ref
    """The pod itself, if it has no controller."""
    kubectl: Treatment
    eviction: int | None = None
    """The HTTP status with which the API server would answer its eviction now; None if kubectl does not ask."""
    budgets: tuple[Ref, ...] = ()
    turn: int = 0
    """Pods with the same turn are evicted together, from 1 on; 0 if it is not evicted."""
    stop_seconds: int = 0
    """How long it may take to stop."""
    hang: Hang | None = None
    replacement: Replacement | None = None
    loses_empty_dir: bool = False
    interrupts_job: bool = False
    job_failure: Factor | None = None
    conditions: tuple[Factor, ...] = ()
    assumptions: tuple[Factor, ...] = ()
    """What is unknown about its replacement, if neither the drain nor a Service waits for that."""


@frozen(kw_only=True)
class Outage:
    """A Service, an address or a workload that works now, and goes down."""

    name: str
    seconds: float | None
    """FOREVER if it stays down; None if the time of its return is unknown."""
    objects: tuple[str, ...]
    """Its workloads, and the Services of an address."""
    pods: tuple[Ref, ...] = ()
    """Its evicted pods."""
    fails_with: tuple[str, ...] = ()
    """The Services that it needs, and that go down."""


@frozen(kw_only=True)
class Drain:
    """What one `kubectl drain` does to a running cluster, if the nodes stay away."""

    nodes: tuple[str, ...]
    pods: tuple[PodRecord, ...]
    outages: tuple[Outage, ...] = ()
    errors: Mapping[str, float] = Factory(dict)
    """The seconds for which some requests fail, for the Services that keep answering."""
    waits_for: tuple[Ref, ...] = ()
    """The workloads whose new pods must become ready. No dump proves that they will, but the verdict assumes it."""
    cordon: tuple[Factor, ...] = ()
    """Why the nodes cannot be cordoned."""
    unknowns: tuple[Factor, ...] = ()
    """The conditions that belong to no single pod."""
    assumed_absent: tuple[str, ...] = ()
    """The kinds that could stop a drain, and of which a dump has none."""
    only_namespace: str = ""
    """The namespace of all pods in a dump, if they share one."""
    seconds: int | None = None
    """How long it takes if containers exit when they are told to; None if that is unknown."""
    accepted: Mapping[Factor | Outage, str] = Factory(dict)
    """The outages, failed Jobs and conditions that the user accepts, with the user's note."""

    @property
    def hangs(self) -> list[Hang]:
        """All that keeps it from ending."""
        return [*(Hang(obstacle=each) for each in self.cordon), *(each.hang for each in self.pods if each.hang)]

    @property
    def failed_jobs(self) -> list[Factor]:
        """Why each Job fails."""
        return [*dict.fromkeys(each.job_failure for each in self.pods if each.job_failure)]

    @property
    def conditions(self) -> list[Factor]:
        """All that has to hold, and cannot be judged."""
        return [*dict.fromkeys((*(each for pod in self.pods for each in pod.conditions), *self.unknowns))]

    @property
    def max_seconds(self) -> int | None:
        """How long it takes at most, if each pod uses its whole grace period."""
        if self.seconds is None:
            return None
        turns = {each.turn for each in self.pods}
        return self.seconds + sum(max(each.stop_seconds for each in self.pods if each.turn == turn) for turn in turns)

    @property
    def verdict(self) -> DrainVerdict:
        """The answer. A hang cannot be accepted."""
        harm = {*self.outages, *self.failed_jobs} - self.accepted.keys()
        if harm or any(not each.unless for each in self.hangs):
            return DrainVerdict.NO
        if self.hangs:
            return DrainVerdict.HANGS_UNLESS
        if set(self.conditions) - self.accepted.keys():
            return DrainVerdict.YES_IF
        return DrainVerdict.YES
