"""What stops a pod from leaving or from being replaced, and what cannot be judged."""

from collections.abc import Iterable
from enum import Enum, unique

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.refs import Ref


@unique
class Obstacle(Enum):
    """A fact that stands in the way, with its words."""

    # Why a pod does not leave
    NO_CONTROLLER = "kubectl refuses a pod without a controller; --force deletes it for good"
    NO_DAEMON_SET = "kubectl refuses a pod whose owner {about} does not exist; --force deletes it"
    BUDGET = "{about} allows no eviction ({detail})"
    SEVERAL_BUDGETS = "the API server evicts no pod that has several PodDisruptionBudgets ({detail}); keep one"
    WEBHOOK_DOWN = "{about} refuses {detail}"
    OVERDUE = "it is still Terminating long after its grace period{detail}"
    NODE_DOWN = "{about} is NotReady, so no kubelet stops it"
    SIMULATED = "in the simulation, {detail}"
    # Why a budget does not recover
    UNREADY = "{about} is not ready{detail}"
    UNREPLACED = "{about} gets no replacement"
    LACKS_LABELS = "new pods of {about} lack the labels that the PodDisruptionBudget selects"
    # Why a replacement does not run
    MISSING = "{about} does not exist"
    MISSING_KEY = "{about} has no key {detail}"
    TERMINATING = "{about} is being deleted"
    LOST = "{about} has lost its volume"
    REFUSED = "{about} refuses it: {detail}"
    INVALID = "the API server refuses it: {detail}"
    UNSCHEDULABLE = "{detail}"
    OUT_OF_ORDER = "its StatefulSet first waits for {about}"
    FAILING_NOW = "pods of {about} fail to start now"
    # What is lost
    JOB_FAILS = "{about} fails for good: {detail}"


@unique
class Condition(Enum):
    """Something that cannot be judged, with the words that follow "if" or "unless"."""

    POLICY = "{about} allows {detail}"
    WEBHOOK = "{about} admits {detail}"
    FINALIZER = "a controller removes the finalizer {about.name}"
    GRACE_PERIOD = "{about} stops early, or you can wait for its grace period of {detail}"
    BUDGET_STATUS = "the status of {about}, which is missing or outdated, allows the eviction"
    JOB_RETRIES = "{about}, which was not read, has a retry left"
    VOLUME = "another node can use the volume of {about}, which {detail}"
    EXISTS = "{about}, which was not read, exists"
    ADMITS = "{about} admits the new pod ({detail})"
    OWNER = "{about}, which is not simulated, makes a new pod that runs"
    NEW_POD_STARTS = "a new pod of {about} becomes ready ({detail})"
    GATE = "new pods of {about} {detail}"
    RECOVERS = "{about} becomes ready, or is replaced"
    LABELS = "something adds the label {detail} to new pods of {about}"
    TOLERATION = "something adds a toleration of {detail} to new pods of {about}"
    # What may end a hang
    AUTOSCALER = "{about.name} adds a node"
    OPERATOR = "the operator of {detail} relaxes {about}"
    # What is unknown about the whole cluster
    UNREAD = "no unread {about.name} stands in the way ({detail})"
    RUNS = "{about.name} runs, although it has stopped renewing its Lease"
    UNLISTED_PODS = "the pods of {about} that the dump lacks are on other nodes"
    DAMAGED = "{detail}, which cannot be read, does not matter"
    NOT_SIMULATED = "{about}, which could not be simulated, keeps answering"


@frozen
class Factor:
    """An obstacle or a condition, with the object that it is about."""

    kind: Obstacle | Condition
    about: Ref
    detail: str = ""

    def __str__(self) -> str:
        return str(self.kind.value).format(about=self.about, detail=self.detail)


def obstacles_among(factors: Iterable[Factor]) -> tuple[Factor, ...]:
    """The different obstacles, in order."""
    return tuple(dict.fromkeys(each for each in factors if isinstance(each.kind, Obstacle)))


def conditions_among(factors: Iterable[Factor]) -> tuple[Factor, ...]:
    """The different conditions, in order."""
    return tuple(dict.fromkeys(each for each in factors if isinstance(each.kind, Condition)))


def unread(kind: str, why: str) -> Factor:
    """The condition for a kind that was not listed in full."""
    return Factor(Condition.UNREAD, Ref("Kind", kind), why)
