"""Preemption: which pods of lower priority are deleted so that a pod gets a node.

Source: pkg/scheduler/framework/plugins/defaultpreemption/default_preemption.go,
pkg/scheduler/framework/preemption/preemption.go
"""

from collections.abc import Callable, Collection, Mapping, Sequence

from attrs import evolve

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.decisions.scheduler import feasible, status_code
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import NodeInfo, PlacedPod

NEVER = "Never"


@frozen(kw_only=True)
class Budget:
    """A PodDisruptionBudget as preemption sees it."""

    disruptions_allowed: int
    covers: Callable[[PlacedPod], bool]
    """Tells whether it selects a pod."""
    disrupted: Collection[str] = ()
    """The names of the pods that have been charged to it already."""


@frozen(kw_only=True)
class Candidate:
    """A node on which preemption helps."""

    node: str
    victims: tuple[str, ...]
    """The names of the pods to delete."""
    violations: int = 0
    """How many of the victims violate a budget."""


def pod_eligible_to_preempt_others(
    pod: PlacedPod, *, policy: str, nominated: NodeInfo | None = None, unresolvable: bool = False
) -> bool:
    """Whether a pod that fits nowhere may look for victims now.

    nominated: its nominated node, on which pods of lower priority may still be terminating.
    unresolvable: whether that node refuses it for a reason that preemption cannot fix, so that it need not wait.

    Source: default_preemption.go, PodEligibleToPreemptOthers
    """
    if policy == NEVER:
        return False
    if nominated is None or unresolvable:
        return True
    return not any(other.terminating and other.spec.priority < pod.spec.priority for other in nominated.pods)


def select_victims_on_node(
    pod: PlacedPod, node: NodeInfo, all_nodes: Sequence[NodeInfo], names: Sequence[str], budgets: Sequence[Budget] = ()
) -> Candidate | None:
    """A minimal set of victims on a node; None if the pod does not fit even without all pods of lower priority.

    names: the names of the node's pods, in order. Among equal priorities, earlier pods are spared first.

    Source: default_preemption.go, SelectVictimsOnNode
    """
    lower = [n for n, other in enumerate(node.pods) if other.spec.priority < pod.spec.priority]
    kept = set(range(len(node.pods))) - set(lower)
    if not lower or not _fits(pod, node, all_nodes, kept):
        return None
    violating = _violating_pods(node.pods, lower, names, budgets)
    victims: list[int] = []
    by_importance = sorted(lower, key=lambda n: (n not in violating, -node.pods[n].spec.priority, n))
    for n in by_importance:  # those that would break a budget are spared first
        if _fits(pod, node, all_nodes, kept | {n}):
            kept.add(n)
        else:
            victims.append(n)
    victims.sort(key=lambda n: (-node.pods[n].spec.priority, n))
    return Candidate(
        node=node.spec.name,
        victims=tuple(names[n] for n in victims),
        violations=sum(n in violating for n in victims),
    )


def find_candidates(
    pod: PlacedPod,
    all_nodes: Sequence[NodeInfo],
    names: Mapping[str, Sequence[str]],
    budgets: Sequence[Budget] = (),
) -> list[Candidate]:
    """The victims on each node on which preemption helps.

    names: the names of the pods on each node.

    Source: preemption.go, findCandidates (which samples only from 100 nodes on)
    """
    resolvable = [node for node in all_nodes if status_code(feasible(pod, node, all_nodes)) == "Unschedulable"]
    found = (select_victims_on_node(pod, node, all_nodes, names[node.spec.name], budgets) for node in resolvable)
    return [each for each in found if each is not None]


def pick_one_node_for_preemption(candidates: Sequence[Candidate], priorities: Mapping[str, int]) -> tuple[str, ...]:
    """The best nodes: fewest budget violations, lowest highest priority, lowest sum of priorities, fewest victims.

    Upstream breaks a tie by the latest start of the most important victim. Start times are not modelled, so all tied
    nodes are returned.

    priorities: the priority of each victim, by name.

    Source: preemption.go, pickOneNodeForPreemption
    """

    def rank(each: Candidate) -> tuple[int, int, int, int]:
        of = [priorities[name] for name in each.victims]
        return each.violations, max(of, default=-(2**31)), sum(priority + 2**31 for priority in of), len(of)

    best = min(map(rank, candidates), default=None)
    return tuple(each.node for each in candidates if rank(each) == best)


def _fits(pod: PlacedPod, node: NodeInfo, all_nodes: Sequence[NodeInfo], kept: Collection[int]) -> bool:
    """Whether the pod fits a node on which only some of its pods are left."""
    left = evolve(node, pods=tuple(other for n, other in enumerate(node.pods) if n in kept))
    return feasible(pod, left, [left if each is node else each for each in all_nodes]) is None


def _violating_pods(
    pods: Sequence[PlacedPod], lower: Sequence[int], names: Sequence[str], budgets: Sequence[Budget]
) -> set[int]:
    """The pods that would violate a budget if all were deleted, the most important ones first.

    Source: default_preemption.go, filterPodsWithPDBViolation
    """
    left = [budget.disruptions_allowed for budget in budgets]
    violating = set()
    for n in sorted(lower, key=lambda n: (-pods[n].spec.priority, n)):
        for number, budget in enumerate(budgets):
            if budget.covers(pods[n]) and names[n] not in budget.disrupted:
                left[number] -= 1
                if left[number] < 0:
                    violating.add(n)
    return violating
