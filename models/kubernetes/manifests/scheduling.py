"""The scheduling constraints of a pod: affinity, tolerations and topology spread.

Source: https://kubernetes.io/docs/concepts/scheduling-eviction/assign-pod-node/,
https://kubernetes.io/docs/concepts/scheduling-eviction/taint-and-toleration/,
https://kubernetes.io/docs/concepts/scheduling-eviction/topology-spread-constraints/ and
pkg/apis/core/validation/validation.go (validateAffinity, ValidateTolerations, validateTopologySpreadConstraints)
"""

from collections.abc import Iterator

from clusterproof.models.kubernetes.api import (
    NodeSelectorTerm,
    PodAffinityTerm,
    PodSpec,
    PreferredSchedulingTerm,
    Toleration,
    TopologySpreadConstraint,
    WeightedPodAffinityTerm,
)
from clusterproof.models.kubernetes.api.scheduling import PREFERRED, REQUIRED
from clusterproof.models.kubernetes.decisions.scheduling.node_affinity import is_well_formed
from clusterproof.models.kubernetes.manifests.errors import quoted
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.models.kubernetes.manifests.names import DNS_LABEL, DNS_SUBDOMAIN, LABEL_KEY, LABEL_VALUE
from clusterproof.models.kubernetes.manifests.rules import refuse_repeats
from clusterproof.models.kubernetes.manifests.selectors import NODE_OPERATORS, read_label_selector, read_requirement

EFFECTS = ("NoSchedule", "PreferNoSchedule", "NoExecute")
NODE_POLICIES = ("Honor", "Ignore")
MAX_WEIGHT = 100
_KEY_HINT = "write a node label such as kubernetes.io/hostname"


def read_affinity(spec: Fields) -> PodSpec:
    """A spec with only the affinity of a pod: required terms filter, preferred ones change scores."""
    affinity = spec.fields("affinity")
    if affinity is None:
        return PodSpec()
    node, preferred_node = _read_node_affinity(affinity)
    pod, preferred_pod = _read_pod_affinity(affinity, "podAffinity")
    pod_anti, preferred_pod_anti = _read_pod_affinity(affinity, "podAntiAffinity")
    affinity.close()
    return PodSpec(
        required_node_affinity=node,
        required_pod_affinity=pod,
        required_pod_anti_affinity=pod_anti,
        preferred_node_affinity=preferred_node,
        preferred_pod_affinity=preferred_pod,
        preferred_pod_anti_affinity=preferred_pod_anti,
    )


def _read_node_affinity(
    affinity: Fields,
) -> tuple[tuple[NodeSelectorTerm, ...] | None, tuple[PreferredSchedulingTerm, ...]]:
    """The required terms, None without such an affinity, and the preferred ones."""
    node_affinity = affinity.fields("nodeAffinity")
    if node_affinity is None:
        return None, ()
    terms: tuple[NodeSelectorTerm, ...] | None = None
    required = node_affinity.fields(REQUIRED)
    if required is not None:
        terms = tuple(read_node_selector_term(term) for term in required.items("nodeSelectorTerms"))
        if not terms:
            required.fail("nodeSelectorTerms", "needs at least one term; write one or remove the affinity")
        required.close()
    preferred = tuple(
        PreferredSchedulingTerm(weight=weight, preference=read_node_selector_term(term, preferred=True))
        for weight, term in _preferred(node_affinity, "preference")
    )
    node_affinity.close()
    return terms, preferred


def _preferred(affinity: Fields, name: str) -> Iterator[tuple[int, Fields]]:
    """The preferred terms of an affinity, each with its weight; name: the field that contains each of them."""
    for term in affinity.items(PREFERRED):
        yield term.required_integer("weight", minimum=1, maximum=MAX_WEIGHT), term.fields_or_empty(name)
        term.close()


def read_node_selector_term(term: Fields, *, preferred: bool = False) -> NodeSelectorTerm:
    """One term of a node selector. The API server accepts some that the scheduler cannot parse."""
    items = term.items("matchExpressions")
    read = NodeSelectorTerm(
        match_expressions=tuple(
            read_requirement(item, NODE_OPERATORS, None if preferred else LABEL_VALUE) for item in items
        ),
        match_fields=tuple(
            read_requirement(item, ("In", "NotIn"), DNS_SUBDOMAIN) for item in term.items("matchFields")
        ),
    )
    for item, requirement in zip(items, read.match_expressions, strict=True):
        if not is_well_formed(requirement):
            effect = "the pod is not scheduled while several nodes fit" if preferred else "this term matches no node"
            wanted = "an integer" if requirement.operator in ("Gt", "Lt") else "label values"
            item.warn("values", f"cannot be parsed by the scheduler, so {effect}; write {wanted}")
    for requirement in read.match_fields:
        if requirement.key != "metadata.name" or len(requirement.values) != 1:
            term.fail("matchFields", "only metadata.name with one value is supported; use matchExpressions")
    term.close()
    return read


def _read_pod_affinity(
    affinity: Fields, name: str
) -> tuple[tuple[PodAffinityTerm, ...], tuple[WeightedPodAffinityTerm, ...]]:
    """The required terms, and the preferred ones."""
    fields = affinity.fields(name)
    if fields is None:
        return (), ()
    required = tuple(_read_pod_affinity_term(term) for term in fields.items(REQUIRED))
    preferred = tuple(
        WeightedPodAffinityTerm(weight=weight, pod_affinity_term=_read_pod_affinity_term(term))
        for weight, term in _preferred(fields, "podAffinityTerm")
    )
    fields.close()
    return required, preferred


def _read_pod_affinity_term(term: Fields) -> PodAffinityTerm:
    read = PodAffinityTerm(
        topology_key=LABEL_KEY.required(term, "topologyKey", _KEY_HINT),
        label_selector=read_label_selector(term, "labelSelector"),
        namespaces=tuple(DNS_LABEL.check(term, "namespaces", name) for name in term.texts("namespaces")),
        namespace_selector=read_label_selector(term, "namespaceSelector"),
        match_label_keys=_read_label_keys(term, "matchLabelKeys"),
        mismatch_label_keys=_read_label_keys(term, "mismatchLabelKeys"),
    )
    term.close()
    return read


def _read_label_keys(fields: Fields, name: str) -> tuple[str, ...]:
    """Keys whose values in the pod are added to the labelSelector. Source: validateLabelKeys"""
    return tuple(LABEL_KEY.check(fields, name, key) for key in fields.texts(name))


def read_tolerations(spec: Fields) -> tuple[Toleration, ...]:
    """The tolerations in a pod's manifest, without those that admission adds."""
    return tuple(_read_toleration(fields) for fields in spec.items("tolerations"))


def _read_toleration(fields: Fields) -> Toleration:
    operator = fields.text("operator", "")
    if operator not in ("Gt", "Lt"):
        operator = fields.choice("operator", ("Equal", "Exists"), "Equal")
    elif fields.document.kubernetes_version:  # the cluster of a stored object has accepted it
        gate = "the feature gate TaintTolerationComparisonOperators, which is off by default"
        fields.fail("operator", f"{operator} needs {gate}; write Equal or Exists")
    toleration = Toleration(
        key=LABEL_KEY.optional(fields, "key"),
        operator=operator,
        value=LABEL_VALUE.optional(fields, "value"),
        effect=fields.choice("effect", EFFECTS, ""),
        toleration_seconds=fields.seconds("tolerationSeconds", None),
    )
    if not toleration.key and toleration.operator != "Exists":
        fields.fail("operator", "an empty key tolerates every taint only with operator Exists; write a key or Exists")
    if toleration.operator == "Exists" and toleration.value:
        fields.fail("value", "operator Exists takes no value; remove the value or write operator: Equal")
    if toleration.toleration_seconds is not None and toleration.effect != "NoExecute":
        fields.fail("effect", "tolerationSeconds needs effect: NoExecute; write it or remove tolerationSeconds")
    fields.close()
    return toleration


def read_topology_spread(spec: Fields) -> tuple[TopologySpreadConstraint, ...]:
    """The topology spread constraints of a pod."""
    items = spec.items("topologySpreadConstraints")
    read = tuple(map(_read_constraint, items))
    keys = (f"{each.topology_key} with {each.when_unsatisfiable}" for each in read)
    refuse_repeats(zip(items, keys, strict=True), "topologyKey")
    return read


def _read_constraint(fields: Fields) -> TopologySpreadConstraint:
    when_unsatisfiable = fields.required_choice(
        "whenUnsatisfiable", ("DoNotSchedule", "ScheduleAnyway"), "DoNotSchedule or ScheduleAnyway"
    )
    constraint = TopologySpreadConstraint(
        max_skew=fields.required_integer("maxSkew", minimum=1),
        topology_key=fields.required_text("topologyKey", _KEY_HINT),
        when_unsatisfiable=when_unsatisfiable,
        label_selector=read_label_selector(fields, "labelSelector"),
        min_domains=fields.integer("minDomains", None, minimum=1),
        node_affinity_policy=fields.choice("nodeAffinityPolicy", NODE_POLICIES, "Honor"),
        node_taints_policy=fields.choice("nodeTaintsPolicy", NODE_POLICIES, "Ignore"),
        match_label_keys=_read_label_keys(fields, "matchLabelKeys"),
    )
    if not LABEL_KEY(constraint.topology_key):
        fields.warn("topologyKey", f"is {quoted(constraint.topology_key)}, which no node can have as a label")
    if constraint.min_domains is not None and when_unsatisfiable != "DoNotSchedule":
        fields.fail("minDomains", "needs whenUnsatisfiable: DoNotSchedule; write that or remove minDomains")
    fields.close()
    return constraint
