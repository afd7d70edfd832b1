"""The filters that depend on all nodes: topology spread and affinity between pods."""

from attrs import evolve

from clusterproof.models.kubernetes.api import (
    LabelSelector,
    NodeSpec,
    PodAffinityTerm,
    PodSpec,
    Taint,
    TopologySpreadConstraint,
)
from clusterproof.models.kubernetes.decisions.scheduling.inter_pod_affinity import inter_pod_affinity, term_matches
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import pod_topology_spread
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import NodeInfo, PlacedPod

WEB = LabelSelector(match_labels={"app": "web"})
AFFINITY = "node(s) didn't match pod affinity rules"
ANTI_AFFINITY = "node(s) didn't match pod anti-affinity rules"
EXISTING = "node(s) didn't satisfy existing pods anti-affinity rules"
SKEWED = "node(s) didn't match pod topology spread constraints"


def web(count: int = 1, **changes: object) -> tuple[PlacedPod, ...]:
    """Return pods with the label app=web."""
    return (evolve(PlacedPod(labels={"app": "web"}), **changes),) * count


def node(name: str, zone: str | None, *pods: PlacedPod) -> NodeInfo:
    """Return a node in a zone, or without the zone label."""
    return NodeInfo(spec=NodeSpec(name=name, labels={} if zone is None else {"zone": zone}), pods=pods)


def spreading(**changes: object) -> PlacedPod:
    """Return a new web pod that spreads over zones."""
    constraint = TopologySpreadConstraint(max_skew=1, topology_key="zone", label_selector=WEB)
    spec = PodSpec(topology_spread_constraints=(evolve(constraint, **changes),))
    return PlacedPod(labels={"app": "web"}, spec=spec)


def spread(pod: PlacedPod, *nodes: NodeInfo) -> list[bool]:
    """Return the nodes that the spread filter accepts."""
    return [pod_topology_spread(pod, each, nodes) is None for each in nodes]


def test_the_fuller_zone_is_refused() -> None:
    """With the new pod, a zone may have at most maxSkew more pods than the emptiest one."""
    assert spread(spreading(), node("a", "1", *web()), node("b", "2")) == [False, True]
    assert spread(spreading(max_skew=2), node("a", "1", *web()), node("b", "2")) == [True, True]


def test_a_zone_is_counted_over_all_its_nodes() -> None:
    """The pods of a zone are counted over all its nodes."""
    assert spread(spreading(), node("a", "1", *web()), node("b", "1"), node("c", "2")) == [False, False, True]


def test_a_node_without_the_key_is_refused_and_not_counted() -> None:
    """A node without the topology key is refused with its own reason, and does not count as an empty zone."""
    unlabelled, full = node("a", None), node("b", "1", *web())

    reason = pod_topology_spread(spreading(), unlabelled, (unlabelled, full))

    assert reason == f"{SKEWED} (missing required label)"
    assert pod_topology_spread(spreading(), full, (unlabelled, full)) is None


def test_terminating_pods_and_other_namespaces_do_not_count() -> None:
    """Terminating pods and pods of other namespaces do not count for the spread."""
    for other in (*web(terminating=True), *web(namespace="elsewhere")):
        assert spread(spreading(), node("a", "1", other), node("b", "2")) == [True, True]


def test_an_empty_selector_counts_nobody() -> None:
    """A constraint with an empty labelSelector counts no pods, so it refuses no node."""
    everything = spreading(label_selector=LabelSelector())

    assert spread(everything, node("a", "1", *web(5)), node("b", "2")) == [True, True]


def test_schedule_anyway_does_not_filter() -> None:
    """A constraint with ScheduleAnyway refuses no node."""
    soft = spreading(when_unsatisfiable="ScheduleAnyway")

    assert spread(soft, node("a", "1", *web(5)), node("b", "2")) == [True, True]


def test_a_pod_that_does_not_match_its_own_selector_adds_nothing() -> None:
    """The new pod counts for the skew only if it matches its own selector."""
    stranger = evolve(spreading(), labels={"app": "other"})

    assert spread(stranger, node("a", "1", *web()), node("b", "2")) == [True, True]


def test_min_domains_pulls_the_minimum_to_zero() -> None:
    """With fewer zones than minDomains, the emptiest zone counts as having no pods."""
    pair = node("a", "1", *web()), node("b", "2", *web())

    assert spread(spreading(), *pair) == [True, True]
    assert spread(spreading(min_domains=3), *pair) == [False, False]


def test_inclusion_policies_decide_which_nodes_are_domains() -> None:
    """By default, nodes with untolerated taints count as domains, and nodes
    outside of the pod's node affinity do not.
    """
    full = node("a", "1", *web())
    tainted = evolve(node("b", "2"), taints=(Taint(key="k"),))

    assert spread(spreading(), full, tainted)[0] is False
    assert spread(spreading(node_taints_policy="Honor"), full, tainted)[0] is True
    picky = spreading()
    picky = evolve(picky, spec=evolve(picky.spec, node_selector={"zone": "1"}))
    assert spread(picky, full, node("b", "2"))[0] is True


def test_match_label_keys_narrow_the_selector_to_the_pods_own_revision() -> None:
    """matchLabelKeys excludes pods of other revisions from the count."""
    pod = evolve(spreading(match_label_keys=("rev",)), labels={"app": "web", "rev": "2"})
    old = web(labels={"app": "web", "rev": "1"})

    assert spread(pod, node("a", "1", *old), node("b", "2")) == [True, True]


def with_terms(*, affinity: bool = False, anti: bool = False, **changes: object) -> PlacedPod:
    """Return a web pod with a required term for web pods in its zone."""
    term = (PodAffinityTerm(topology_key="zone", label_selector=WEB),)
    spec = PodSpec(required_pod_affinity=term if affinity else (), required_pod_anti_affinity=term if anti else ())
    return evolve(PlacedPod(labels={"app": "web"}, spec=spec), **changes)


def answers(pod: PlacedPod, *nodes: NodeInfo) -> list[str | None]:
    """Return the answer of the affinity filter for each node."""
    return [inter_pod_affinity(pod, each, nodes) for each in nodes]


def test_affinity_wants_a_match_in_the_domain() -> None:
    """Required affinity accepts every node in the zone of a matching pod, and refuses other zones and nodes without a
    zone.
    """
    nodes = node("a", "1", *web()), node("b", "1"), node("c", "2"), node("d", None)

    assert answers(with_terms(affinity=True), *nodes) == [None, None, AFFINITY, AFFINITY]


def test_the_first_pod_of_a_group_may_go_wherever_the_key_is() -> None:
    """The first pod with an affinity to itself may run on any node with the topology key; affinity to others still
    applies.
    """
    nodes = node("a", "1"), node("b", None)

    assert answers(with_terms(affinity=True), *nodes) == [None, AFFINITY]
    assert answers(with_terms(affinity=True, labels={"app": "db"}), *nodes) == [AFFINITY, AFFINITY]


def test_one_pod_must_match_all_affinity_terms() -> None:
    """One running pod must match all affinity terms; two pods that match one term each are not enough."""
    both = tuple(
        PodAffinityTerm(topology_key="zone", label_selector=LabelSelector(match_labels={key: ""})) for key in "xy"
    )
    pod = PlacedPod(spec=PodSpec(required_pod_affinity=both))
    half, other_half, whole = (PlacedPod(labels=dict.fromkeys(keys, "")) for keys in ("x", "y", "xy"))

    assert answers(pod, node("a", "1", half, other_half)) == [AFFINITY]
    assert answers(pod, node("a", "1", whole)) == [None]


def test_anti_affinity_refuses_the_whole_domain() -> None:
    """Anti-affinity refuses the whole zone of a matching pod, even a terminating one, but no node without a zone."""
    nodes = node("a", "1", *web(terminating=True)), node("b", "1"), node("c", "2"), node("d", None)

    assert answers(with_terms(anti=True), *nodes) == [ANTI_AFFINITY, ANTI_AFFINITY, None, None]


def test_anti_affinity_of_existing_pods_is_symmetric() -> None:
    """The required anti-affinity of running pods also refuses a new pod that has no rules."""
    nodes = node("a", "1", with_terms(anti=True)), node("b", "2")

    assert answers(web()[0], *nodes) == [EXISTING, None]


def test_terms_speak_of_their_namespaces() -> None:
    """A term applies to its own namespace, to the listed ones, or to the selected ones; an empty selector means all."""
    owner, other = web(namespace="one")[0], web(namespace="two")[0]
    own = PodAffinityTerm(topology_key="zone", label_selector=WEB)
    everywhere = evolve(own, namespace_selector=LabelSelector())
    named = LabelSelector(match_labels={"kubernetes.io/metadata.name": "two"})

    assert term_matches(owner, own, owner)
    assert not term_matches(owner, own, other)
    assert term_matches(owner, evolve(own, namespaces=("two",)), other)
    assert not term_matches(owner, evolve(own, namespaces=("two",)), owner)
    assert term_matches(owner, everywhere, other)
    assert term_matches(owner, evolve(own, namespace_selector=named), other)
    assert not term_matches(owner, evolve(own, namespace_selector=named), owner)


def test_a_term_without_selector_matches_no_pod() -> None:
    """A term with a null label selector matches no pod."""
    assert not term_matches(web()[0], PodAffinityTerm(topology_key="zone"), web()[0])


def test_match_and_mismatch_label_keys_compare_with_the_owner() -> None:
    """matchLabelKeys needs the same value as the new pod, and mismatchLabelKeys a different one."""
    owner = web(labels={"app": "web", "rev": "2"})[0]
    same, old = owner, web(labels={"app": "web", "rev": "1"})[0]
    term = PodAffinityTerm(topology_key="zone", label_selector=WEB)

    assert [term_matches(owner, evolve(term, match_label_keys=("rev",)), each) for each in (same, old)] == [True, False]
    mismatch = evolve(term, mismatch_label_keys=("rev",))
    assert [term_matches(owner, mismatch, each) for each in (same, old)] == [False, True]
