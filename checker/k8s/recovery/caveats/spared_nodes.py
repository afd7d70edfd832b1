"""The nodes whose loss no search covers: those that the control plane needs, and the only node of a cluster."""

from collections.abc import Iterator

from clusterproof.checker.k8s.cluster.nodes.shared_servers import needed_workers, shared_servers
from clusterproof.checker.k8s.recovery.plan import EventPlan
from clusterproof.checker.k8s.recovery.questions import Question
from clusterproof.checker.results.cell import WORKER_LOST
from clusterproof.checker.results.limit_kinds import LimitKind
from clusterproof.limits import Limit
from clusterproof.wording import dashed, series


def has_one_node(plan: EventPlan) -> bool:
    """Whether the user has described a cluster of one node."""
    return plan.has_described_nodes and len(plan.whole.inputs.topology.nodes) == 1


def named_only_node(plan: EventPlan) -> str:
    """The only node that is up, if the user asks for its loss by name, and not just for all events; else empty."""
    whole = plan.whole
    up = [each.name for each in whole.inputs.topology.nodes if each.name not in whole.present.dead_nodes]
    is_given = plan.has_described_nodes or "workers" in whole.request.settings
    is_named = plan.additions.named_disruptions or WORKER_LOST in map(dashed, plan.request.events)
    return up[0] if is_given and is_named and len(up) == 1 else ""


def loses_the_only_node(plan: EventPlan, question: Question) -> bool:
    """Whether the answer is no without any search. Named properties and faults still need one."""
    is_plain = plan.additions.is_plain and not plan.additions.named_disruptions
    return has_one_node(plan) and question.effects.fails_a_worker and is_plain


def spared_node_limits(plan: EventPlan, question: Question) -> Iterator[Limit]:
    """The limit that all cells of a question share."""
    if not question.effects.fails_a_worker:
        return
    topology = plan.whole.described.topology
    nodes = topology.nodes
    needed = [*(each for each in shared_servers(nodes) if not each.can_be_lost), *needed_workers(topology)]
    if loses_the_only_node(plan, question):
        yield Limit(LimitKind.ONLY_NODE, nodes[0].name, "worker" if nodes[0].can_be_lost else "node")
    elif needed:
        yield Limit(LimitKind.CONTROL_PLANE_NODE, series([each.name for each in needed], "or"))


def input_limits(plan: EventPlan) -> tuple[Limit, ...]:
    """The limits that hold for the whole input, whichever verdicts the cells get."""
    questions = dict.fromkeys(each for group in plan.groups for each in group.questions)
    of_nodes = (limit for each in questions for limit in spared_node_limits(plan, each))
    return (*dict.fromkeys(of_nodes), *plan.whole.facts.of_version())
