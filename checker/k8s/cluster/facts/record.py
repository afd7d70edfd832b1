"""A fact: something that the manifests say or suggest about one object, and that can turn a yes into a no."""

from enum import Enum, Flag, auto

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.api.refs import Ref


class FactKind(Enum):
    """The kinds of facts. A new one limits the answers of every command until `commands.py` lists it."""

    QUORUM = auto()
    LEADER = auto()
    AUTOSCALER = auto()
    SCALED_OBJECT = auto()
    NO_MINIMUM = auto()
    """A HorizontalPodAutoscaler may remove all pods, by a metric that is not modelled."""
    OPEN_COUNT = auto()
    """A field that nothing reads may set the number of pods."""
    UNDECLARED_PORT = auto()
    SIDECAR_PROBE = auto()
    HOOK = auto()
    """Each release deletes the workload."""
    NEED_OF_REQUESTS = auto()
    NEED_OF_PODS = auto()
    """A probe or the start needs a Service or a quorum."""
    PROGRAM = auto()
    """Another scheduler, or the controller of a readiness gate."""
    GATE = auto()
    """A check of new pods that is not modelled."""
    UNENFORCED_QUOTA = auto()
    """A quota with scopes, or on storage or objects, that the manifests may exceed."""
    UNASKED_ADMISSION = auto()
    """A webhook or a policy that the model does not ask about a request, such as an eviction."""
    DROPPED_WEBHOOK = auto()
    """A webhook that may be away, and that the model does not call for a request that recovery needs."""
    OTHER_OWNER = auto()
    """A workload whose pods a controller outside the model manages. `reach.py` has those with unknown pods."""
    TINY_LIMIT = auto()
    REGISTRY = auto()
    """A Service of the cluster serves its image."""
    MISSING_OBJECT = auto()
    """Its pods need an object that should have come with them, or that is deleted."""


class Stake(Flag):
    """The answers that a fact can change."""

    SERVICES = auto()
    """Whether Services answer at all times."""
    COUNTS = auto()
    """How many pods there are, as a user's property may ask."""
    DRAINS = auto()
    OTHERS = auto()
    ALL = SERVICES | COUNTS | DRAINS | OTHERS


@frozen
class Fact:
    """One fact about an object."""

    kind: FactKind
    about: Ref
    assumed: str
    """What a command assumes if it ignores the fact: the words after "is assumed to"."""
    source: Source | None
    stake: Stake = Stake.ALL
    is_declared: bool = False
    """Whether the user has stated it. Otherwise the fact or its effect is a guess."""
    spare_pods: int = -1
    """The number of pods that can stop before it matters; negative if it matters without any fault."""
    is_cluster_wide: bool = False
    """Whether it limits the answers about all objects. Otherwise it is about a workload or a Service."""
    is_minor: bool = False
    """As in `Limit`."""
    keeps_old_pods: bool = False
    """Whether a gate is about the deletion of pods, as a finalizer is."""

    @property
    def is_about_starts(self) -> bool:
        """Whether it can only keep pods from running. That blocks a drain only if a budget or a webhook needs them."""
        kinds = FactKind.GATE, FactKind.MISSING_OBJECT, FactKind.NEED_OF_PODS, FactKind.REGISTRY
        return self.kind in kinds and not self.keeps_old_pods
