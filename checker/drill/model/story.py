"""The records of which stories and explanations consist. Their words are in report/story.py."""

from __future__ import annotations

from enum import Enum, auto
from typing import Any

from attrs import Factory

from clusterproof.checker.inputs.clusters.dependencies.dependency import Dependency
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.explain.picture import Picture
from clusterproof.system import Diagnosis

EVENT = "event"
"""The kind of a reference to an event."""


class Happening(Enum):
    """The kind of a clause in a story."""

    # How the story begins
    AFTER_EVENT = auto()
    NEEDS = auto()
    WHICH_NEEDS = auto()
    THROUGH_PROXY = auto()
    BEFORE = auto()
    # The steps of scripts
    NODE_LOST = auto()
    NODE_REBOOTS = auto()
    NODE_BACK = auto()
    NODE_DRAINED = auto()
    NODE_EXCLUDED = auto()
    NODE_SHUT_DOWN = auto()
    CONTROL_PLANE_STOPS = auto()
    CONTROL_PLANE_BACK = auto()
    REGISTRY_STOPS = auto()
    REGISTRY_BACK = auto()
    IMAGES_BREAK = auto()
    RELEASED = auto()
    RECREATED = auto()
    CHANGE_APPLIED = auto()
    PRUNED = auto()
    SCALED_DOWN = auto()
    CONTAINER_CRASHES = auto()
    POD_LOST = auto()
    POD_FORCED = auto()
    # The reactions of the cluster
    NODE_NOTICED = auto()
    POD_EVICTED = auto()
    POD_OUT_OF_MEMORY = auto()
    POD_PREEMPTS = auto()
    POD_DELETED = auto()
    POD_STOPPED = auto()
    POD_STARTS = auto()
    POD_READY = auto()
    CONTAINER_KILLED = auto()
    CONTAINER_RESTARTS = auto()
    LATE_PROBE = auto()
    NEED_GOES = auto()
    NEED_BACK = auto()
    OTHER_REACTION = auto()
    # The beginning and the end of an outage
    STOPS_ANSWERING = auto()
    ANSWERS_AGAIN = auto()
    SOME_FAIL = auto()
    ALL_ANSWERED = auto()
    QUORUM_LOST = auto()
    QUORUM_BACK = auto()
    STOPS_RUNNING = auto()
    RUNS_AGAIN = auto()
    STANDSTILL = auto()


@frozen
class Clause:
    """One thing that happens at an instant, to one object or to several."""

    kind: Happening
    about: tuple[Ref, ...] = ()
    count: int = 1
    """How often it happens at this instant."""
    evidence: Dependency | None = None


@frozen
class Line:
    """One line of a story, with the seconds since the story began."""

    seconds: int
    clauses: tuple[Clause, ...]


@frozen
class Scene(Line):
    """The cluster at a line of a story."""

    picture: Picture
    struck: bool = False
    """Whether this was a fault."""


class Why(Enum):
    """The kind of a reason."""

    # Why an event does not end
    BUDGET_BLOCKS = auto()
    DRAIN_WAITS = auto()
    NO_NODE = auto()
    PENDING = auto()
    PENDING_WITHOUT_NODE = auto()
    POD_REFUSED = auto()
    NOT_MOUNTED = auto()
    FAILING_NOW = auto()
    # Why a subject does not work before any event
    DIAGNOSED = auto()
    WRONG_SELECTOR = auto()
    KILLED_WHILE_STARTING = auto()
    OUTSIDE_LIMIT_RANGE = auto()
    NEEDS_BROKEN = auto()
    PROXY_BROKEN = auto()
    BLOCKED = auto()
    EXPIRED = auto()
    DELETED = auto()
    # Why there is no answer
    INTERRUPTED = auto()
    TOO_LARGE = auto()
    OUT_OF_NAMES = auto()
    RESTLESS = auto()
    HELD_UP = auto()
    EARLIER_STUCK = auto()
    LACKS_PODS = auto()
    # Why an outage does not count
    UNAVOIDABLE = auto()
    SAME_AS = auto()
    # Why a fix is not confirmed
    UNTRIED_TOGETHER = auto()
    NO_GAIN_TOGETHER = auto()
    NO_ANSWER_TOGETHER = auto()
    WORSE_TOGETHER = auto()

    # What ended an outage when it was tried
    ACT = auto()
    """Nothing did, or nothing was tried."""
    ROLL_BACK = auto()
    ROLL_BACK_AND_DELETE = auto()
    REPAIR_RELEASE = auto()
    DELETE_NODE = auto()
    CREATE_POD = auto()
    DELETE_WEBHOOK = auto()
    RETURN_WORKER = auto()
    RETURN_WORKERS = auto()
    DELETE_PODS = auto()


class Premise(Enum):
    """Something that the drill assumes, and without which a reason may be false. Its sentence has to say so."""

    DISK = auto()
    """A volume that no PersistentVolume describes is a network disk."""
    PORT = auto()
    """A pod that declares no port listens on one."""
    NO_OTHERS = auto()
    """The cluster has no nodes, volumes or pods besides those that were read or assumed."""


@frozen
class Reason:
    """An obstacle, an excuse or a remedy."""

    kind: Why
    about: tuple[Ref, ...] = ()
    quoted: Diagnosis = Factory(Diagnosis)
    """What the model says about it, such as the message of the scheduler. The drill only passes it on."""
    evidence: Dependency | None = None
    placements: tuple[int, int] | None = None
    """In how many of how many placements it holds; None for all."""
    data: tuple[Any, ...] = ()
    """The numbers, labels and events that its words need."""
    source: api.Source | None = None
    """The place of the first object, if that is the one to change."""
    obstacle: Reason | None = None
    """For a remedy, what keeps the cluster from recovering by itself."""
    premise: Premise | None = None


ACT = Reason(Why.ACT)
