"""Scheduling constraints: node selectors, affinity, taints, tolerations and topology spread."""

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.metadata import LabelSelector, Requirement

REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"
PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution"


@frozen(kw_only=True)
class NodeSelectorTerm:
    """A set of requirements on a node's labels and name, which must all be true. An empty term matches no node."""

    match_expressions: tuple[Requirement, ...] = ()
    match_fields: tuple[Requirement, ...] = ()


@frozen(kw_only=True)
class PreferredSchedulingTerm:
    """A preference for the nodes that satisfy a term, with a weight of 1 to 100."""

    weight: int
    preference: NodeSelectorTerm


@frozen(kw_only=True)
class Taint:
    """A taint of a node."""

    key: str
    value: str = ""
    effect: str = "NoSchedule"
    """NoSchedule, PreferNoSchedule or NoExecute."""


@frozen(kw_only=True)
class Toleration:
    """A toleration of taints. An empty key or effect matches all."""

    key: str = ""
    operator: str = "Equal"
    """Equal or Exists; in a dump also Gt or Lt."""
    value: str = ""
    effect: str = ""
    toleration_seconds: int | None = None


@frozen(kw_only=True)
class PodAffinityTerm:
    """A term of inter-pod affinity or anti-affinity."""

    topology_key: str
    label_selector: LabelSelector | None = None
    namespaces: tuple[str, ...] = ()
    """Empty for the pod's own namespace, unless there is a namespace selector."""
    namespace_selector: LabelSelector | None = None
    match_label_keys: tuple[str, ...] = ()
    mismatch_label_keys: tuple[str, ...] = ()


@frozen(kw_only=True)
class WeightedPodAffinityTerm:
    """A preference for or against the domains with matching pods, with a weight of 1 to 100."""

    weight: int
    pod_affinity_term: PodAffinityTerm


@frozen(kw_only=True)
class TopologySpreadConstraint:
    """A limit on how unevenly matching pods are spread over the domains of a topology key."""

    max_skew: int
    topology_key: str
    when_unsatisfiable: str = "DoNotSchedule"
    """DoNotSchedule (a filter) or ScheduleAnyway (a score)."""
    label_selector: LabelSelector | None = None
    min_domains: int | None = None
    node_affinity_policy: str = "Honor"
    node_taints_policy: str = "Ignore"
    match_label_keys: tuple[str, ...] = ()
