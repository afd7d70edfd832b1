"""On which nodes a pod may run: the scheduler's filters in order, and its message if none fits.

Scores (scoring.py) decide among the feasible nodes, and ties are broken at random. Unless the scope says otherwise, the
model may choose any feasible node.

Source: pkg/scheduler/schedule_one.go, https://kubernetes.io/docs/concepts/scheduling-eviction/kube-scheduler/
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from types import SimpleNamespace
from typing import NoReturn, cast

from clusterproof.models.kubernetes.api import NodeSpec, PodSpec, Taint
from clusterproof.models.kubernetes.api.selectors import matches
from clusterproof.models.kubernetes.decisions.last_call import cache_last_call
from clusterproof.models.kubernetes.decisions.scheduling.inter_pod_affinity import (
    AFFINITY,
    inter_pod_affinity,
    term_matches,
)
from clusterproof.models.kubernetes.decisions.scheduling.node_affinity import (
    node_affinity,
)
from clusterproof.models.kubernetes.decisions.scheduling.node_name import node_name
from clusterproof.models.kubernetes.decisions.scheduling.node_ports import node_ports, ports_conflict
from clusterproof.models.kubernetes.decisions.scheduling.node_resources_fit import (
    capacity_of,
    fits_request,
    node_resources_fit,
)
from clusterproof.models.kubernetes.decisions.scheduling.node_unschedulable import node_unschedulable
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import (
    LABEL_MISSING,
    constraint_selector,
    hard_constraints,
    pod_topology_spread,
)
from clusterproof.models.kubernetes.decisions.scheduling.refusal import Refusal
from clusterproof.models.kubernetes.decisions.scheduling.scheduling_gates import scheduling_gates
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import Filter, NodeInfo, PlacedPod
from clusterproof.models.kubernetes.decisions.scheduling.taint_toleration import taint_toleration
from clusterproof.models.kubernetes.decisions.scheduling.volume_binding import volume_binding

FILTERS: tuple[Filter, ...] = (
    scheduling_gates,
    node_unschedulable,
    node_name,
    taint_toleration,
    node_affinity,
    node_ports,
    node_resources_fit,
    volume_binding,
    pod_topology_spread,
    inter_pod_affinity,
)
"""The default filters in their default order; limits of volumes per node are not modelled.

Source: pkg/scheduler/apis/config/v1/default_plugins.go
"""
NODE_FILTERS: tuple[Filter, ...] = FILTERS[: FILTERS.index(node_ports)]
"""The filters that look neither at other pods nor at resources."""
NODE_FIELDS = ("scheduling_gates", "node_name", "tolerations", "node_selector", "required_node_affinity")
"""All that they read of a pod."""


class _NodeRules(SimpleNamespace):
    """Some fields of a spec. A default for the others would let a filter accept every node, unnoticed."""

    def __getattr__(self, name: str) -> NoReturn:
        if name.startswith("__"):
            raise AttributeError(name)
        raise AssertionError(f"a filter in NODE_FILTERS reads PodSpec.{name}; add it to NODE_FIELDS")


def node_rules(spec: PodSpec) -> PodSpec:
    """A spec with only the `NODE_FIELDS`. Reading another field raises AssertionError.

    A cache has to use it both as its key and as the input of the filters, so that the two cannot differ.
    """
    return cast("PodSpec", _NodeRules(**{name: getattr(spec, name) for name in NODE_FIELDS}))


def passes_node_filters(rules: PodSpec, node: NodeSpec) -> bool:
    """Whether the `NODE_FILTERS` accept a node with its own taints. rules: as `node_rules` returns them."""
    incoming, bare = PlacedPod(spec=rules), NodeInfo(spec=node)
    return all(each(incoming, bare, ()) is None for each in NODE_FILTERS)


def feasible(pod: PlacedPod, node: NodeInfo, all_nodes: Sequence[NodeInfo]) -> Refusal | None:
    """The reason of the first filter that refuses this node for the pod; None if the pod fits.

    Source: pkg/scheduler/framework/runtime/framework.go, RunFilterPlugins
    """
    for each in FILTERS:
        reason = each(pod, node, all_nodes)
        if reason is not None:
            return reason
    return None


@cache_last_call
def find_nodes_that_fit(pod: PlacedPod, all_nodes: Sequence[NodeInfo]) -> list[str]:
    """The names of the nodes that the pod can go to, in the given order.

    Source: schedule_one.go, findNodesThatFitPod (which samples only from 100 nodes on)
    """
    return [node.spec.name for node in all_nodes if feasible(pod, node, all_nodes) is None]


def explain(pod: PlacedPod, all_nodes: Sequence[NodeInfo]) -> dict[str, Refusal]:
    """The reason for every node that refuses the pod."""
    reasons = {node.spec.name: feasible(pod, node, all_nodes) for node in all_nodes}
    return {name: reason for name, reason in reasons.items() if reason is not None}


def fit_error(reasons: Mapping[str, Refusal], node_count: int) -> str:
    """The message of the event for a pod that fits nowhere, from the reasons that `explain` returns.

    The sentence about preemption, which upstream appends, is left out.
    Source: pkg/scheduler/framework/types.go, FitError.Error
    """
    counts = Counter(part for reason in reasons.values() for part in reason.parts)
    histogram = sorted(f"{count} {reason}" for reason, count in counts.items())
    message = f"0/{node_count} nodes are available:"
    return f"{message} {', '.join(histogram)}." if histogram else message


def status_code(reason: Refusal | None) -> str:
    """Upstream's code for a filter's answer: Success, Unschedulable or UnschedulableAndUnresolvable.

    The last means that removing other pods would not help, so preemption is not tried there.
    """
    if reason is None:
        return "Success"
    return "UnschedulableAndUnresolvable" if reason.is_unresolvable else "Unschedulable"


def static_feasible(pod: PodSpec, node: NodeSpec, lasting_taints: Sequence[Taint] | None = None) -> str | None:
    """The reason why the pod can never run on this node, regardless of other pods; None if there is none.

    It checks only the node's name, labels, size and lasting taints. If it refuses a node, `feasible` does so in every
    state that has these taints.

    lasting_taints: by default the taints of the node's spec. Pass fewer if somebody may remove one.
    """
    incoming = PlacedPod(spec=pod)
    bare = NodeInfo(spec=node, taints=node.taints if lasting_taints is None else tuple(lasting_taints))
    for each in (*NODE_FILTERS, node_resources_fit):
        reason = each(incoming, bare, (bare,))
        if reason is not None:
            return reason
    if any(each.topology_key not in node.labels for each in hard_constraints(pod)):
        return LABEL_MISSING
    if any(term.topology_key not in node.labels for term in pod.required_pod_affinity):
        return AFFINITY
    return None


def needed_labels(pod: PodSpec) -> set[str]:
    """The labels without which `static_feasible` refuses a node, whatever their values are."""
    spread = {each.topology_key for each in hard_constraints(pod)}
    return spread | {term.topology_key for term in pod.required_pod_affinity}


def may_run_on(pod: PodSpec, node: NodeSpec) -> bool:
    """Whether a node could ever run a pod, which names it or is placed by the scheduler."""
    return pod.node_name == node.name or static_feasible(pod, node) is None


def depends_on_pods(pod: PlacedPod, nodes: Sequence[NodeSpec], others: Sequence[tuple[PlacedPod, int]]) -> bool:
    """Whether other pods can ever change where this pod may go.

    If not, the pod fits a node exactly when it fits that node empty. True is the cautious answer.

    others: each kind of other pod, including the pod's own siblings, with how many can exist at once.
    """
    population = [(other, count) for other, count in others if count > 0]
    if not population:
        return False
    if pod.spec.required_pod_affinity or pod.spec.required_pod_anti_affinity or hard_constraints(pod.spec):
        return True
    for other, _ in population:
        if ports_conflict(pod.spec, other.spec):
            return True
        if any(term_matches(other, term, pod) for term in other.spec.required_pod_anti_affinity):
            return True
    everyone = [other.spec for other, count in population for _ in range(count)]
    sizes = {frozenset(capacity_of(node).items()): capacity_of(node) for node in nodes if may_run_on(pod.spec, node)}
    return any(_capacity_can_run_out(pod.spec, size, everyone) for size in sizes.values())


def is_constrained_by(pod: PlacedPod, other: PlacedPod) -> bool:
    """Whether the other pod, on its node, can influence where this pod may run, apart from its resources.

    `related_pods.py` has an index for each of these rules.
    """
    terms = (*pod.spec.required_pod_affinity, *pod.spec.required_pod_anti_affinity)
    return (
        ports_conflict(pod.spec, other.spec)
        or any(term_matches(pod, term, other) for term in terms)
        or any(term_matches(other, term, pod) for term in other.spec.required_pod_anti_affinity)
        or any(
            pod.namespace == other.namespace and matches(constraint_selector(each, pod.labels), other.labels)
            for each in hard_constraints(pod.spec)
        )
    )


def _capacity_can_run_out(pod: PodSpec, allocatable: Mapping[str, int], everyone: Sequence[PodSpec]) -> bool:
    """Whether the pod fits a node of this size while it is empty, but not with all other pods on it."""
    return not fits_request(pod, allocatable, ()) and bool(fits_request(pod, allocatable, everyone))
