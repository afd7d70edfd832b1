"""The records of which stories and explanations consist. report/story.py fills in their words."""

from enum import Enum, auto, unique
from typing import Any

from attrs import Factory

from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import Dependency, Purpose
from clusterproof.checker.k8s.events.script import Phrase
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.explain.picture import Picture
from clusterproof.system import Diagnosis

EVENT = "event"
"""The kind of a reference to an event."""


@frozen
class Clause:
    """One thing that happens at an instant, to one object or to several."""

    phrase: Phrase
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


@unique
class Why(Enum):
    """The kind of a reason, with its words. A remedy follows "until you"."""

    # Why an event does not end
    BUDGET_BLOCKS = "the PodDisruptionBudget {0} forbids an eviction"
    DRAIN_WAITS = "the pods of {0} never leave their node"
    NO_NODE = "a new pod fits no node"
    PENDING = "a new pod stays Pending"
    PENDING_WITHOUT_NODE = "if you delete the Node, a new pod stays Pending"
    POD_REFUSED = "the API server refuses a new pod"
    KEPT_BY_WEBHOOK = "a webhook keeps a pod on the lost node"
    LOCKED_OUT = "a new pod waits for a lock"
    NOT_MOUNTED = "a new pod never starts"
    FAILING_NOW = "pods of {0} are not ready, and nothing shows that new ones would be"
    # Why a subject does not work before any event
    DIAGNOSED = "its pods do not answer"
    WRONG_SELECTOR = "it selects no pod, because {full[1]} does not have the labels {data[0]}"
    KILLED_WHILE_STARTING = (
        "the {data[0]} of {0} kills the container after {data[1]} seconds, "
        "but it listens only {data[2]} seconds after its start"
    )
    FORBIDDEN_ROOT = "the container {data[0]} of {0} never starts: it has runAsUser: 0 under runAsNonRoot: true"
    OUTSIDE_LIMIT_RANGE = "LimitRange/{0} refuses new pods: {data[0]}"
    INVALID_PODS = "the API server refuses each new pod of {0}: {data[0]}"
    NEEDS_BROKEN = "it needs {0}, which never answers ({evidence})"
    PROXY_BROKEN = "its proxy {0} never answers"
    BLOCKED = "the NetworkPolicy {0} blocks the connection to {1}"
    EXPIRED = "clients refuse the expired certificate in the Secret {0}"
    DELETED = "it needs {0}, which is missing after the change"
    # Why there is no answer
    INTERRUPTED = "the drill was interrupted"
    TOO_LARGE = "it has too many pods to be simulated"
    OUT_OF_NAMES = "a workload needs more pods at once than the model has names for"
    RESTLESS = "the cluster does not converge"
    HELD_UP = "another workload keeps the event from going on"
    EARLIER_STUCK = "the {0} does not end"
    LACKS_PODS = "its pods do not all run where this event was tried"
    # Why an outage does not count
    UNAVOIDABLE = "only an outage that does not end counts for this event"
    SAME_AS = "this counts as the finding of {0}"
    # Why a fix is not confirmed
    UNTRIED_TOGETHER = "The drill was interrupted before it could try this change in the whole cluster."
    NO_GAIN_TOGETHER = "The drill could not confirm that this change helps together with the other changes."
    NO_ANSWER_TOGETHER = (
        "This change may not help in the whole cluster. With all changes together, {0} has no answer ({data[0]})."
    )
    NO_ROOM_TOGETHER = "This change may need more capacity. With all changes together, some pods of {0} do not run."
    WORSE_TOGETHER = "This change may need more capacity. With all changes together, {0} gets worse ({data[0]})."

    # What ended an outage when it was tried
    ACT = "act"
    """Nothing did, or nothing was tried."""
    ROLL_BACK = "roll back"
    ROLL_BACK_AND_DELETE = "roll back and delete its broken pods"
    REPAIR_RELEASE = "repair the release"
    DELETE_NODE = "delete the Node"
    CREATE_POD = "create the pod again"
    DELETE_WEBHOOK = "delete the webhook configurations"
    RETURN_WORKER = "bring the node back"
    RETURN_WORKERS = "bring the nodes back"
    DELETE_PODS = "delete the pods that are not ready"


class Premise(Enum):
    """Something that the drill assumes, and without which a reason may be false. Its sentence has to say so."""

    DISK = auto()
    """A volume of an unknown kind is a network disk in one zone."""
    SIZE = auto()
    """The load of the nodes does not spread pods, because their size is unknown."""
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


@frozen
class Cut:
    """What certainly never works: a policy blocks a connection, an object is gone, or a probe kills every start."""

    client: str
    """The full name of the workload, or the address."""
    purpose: Purpose
    why: Reason
    service: str = ""
    """For an address, the one Service that it cannot reach; empty for all."""


@frozen
class Defect:
    """A problem that a subject has in the deployed cluster, before any event."""

    is_down: bool
    """Whether it does not answer at all. Otherwise only some of its pods do not run."""
    why: Reason
