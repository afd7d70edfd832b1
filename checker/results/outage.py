"""The few steps that cause an outage. The picture, the terminal and the page for browsers all show this record."""

from enum import Enum

from clusterproof.data_classes import frozen


class PodStatus(Enum):
    """What a pod really does, whatever the API server believes."""

    ABSENT = ""
    PENDING = "Pending"
    STARTING = "starting"
    READY = "ready"
    TERMINATING = "terminating"
    """It is deleted, and may answer until its container stops."""
    STOPPED = "stopped"
    LEFT_RUNNING = "removed, but still runs"
    CRASHED = "crashed"
    NOT_READY = "not ready"
    NODE_DOWN = "node is down"


@frozen(kw_only=True)
class PodCell:
    """One pod at one moment."""

    status: PodStatus = PodStatus.ABSENT
    node: str = ""
    is_hit: bool = False
    """Whether the step of this moment takes it away, or is a component's step that changes it."""
    cause: str = ""
    """What it waits for, or why it stays, if the moment lasts for ever."""


@frozen(kw_only=True)
class Moment:
    """A step, and the pods after it."""

    text: str
    why: str = ""
    """What allows the step, or what follows from it."""
    event: int | None = None
    """The position in `Outage.lanes` of what causes the step; None if it only shows what follows."""
    seconds: int | None
    """The time since the first event; None before it, after a repair, and without a clock."""
    pods: tuple[PodCell, ...]
    ready: int
    is_down: bool
    """Whether requests fail; in a dead end, whether the claim is false."""
    is_in_loop: bool = False
    is_for_ever: bool = False
    """Whether it is the last moment of a run that does not recover by itself."""
    cause: str = ""
    """Why it lasts for ever, apart from the causes of single pods."""
    routed: tuple[str, ...] = ()
    """The pods to which `Outage.routes` lead."""
    unrouted: tuple[str, ...] = ()
    """The ready pods to which they do not lead yet."""


@frozen(kw_only=True)
class Outage:
    """How a Service, an address or a workload goes down, gets into a dead end, or breaks a claim."""

    subject: str
    claim: str = ""
    """What should be or become true; empty in an outage."""
    needed: int
    """The number of pods that it needs."""
    seconds: int | None
    """How long it is down; None if that is not known, or if it stays down."""
    stays_down: bool
    """Whether only a repair ends it."""
    events: tuple[str, ...]
    """The names of the faults and commands, in their order."""
    pods: tuple[str, ...]
    moments: tuple[Moment, ...]
    """The first one is the state before all events."""
    notes: tuple[str, ...] = ()
    """Sentences for the picture, such as the window."""
    is_deadlock: bool = False
    """Whether a pod without a node and its clients hold each other up, which a picture of nodes would not show."""
    components: tuple[str, ...] = ()
    """The user's components that take steps, and the built-in ones that the blame names."""
    blame: tuple[str, ...] = ()
    """With own code, `Why.blame` with the names of these pods."""
    routes: str = ""
    """If an outage of the control plane freezes stale routes, their name, such as "rules on worker-1"."""
    first_lost: int = 0
    """The position in `moments` of the step of `Trace.no_way_back`; 0 without one."""

    @property
    def lanes(self) -> tuple[str, ...]:
        """The headings of the lanes above the pods."""
        return (*self.events, *self.components)
