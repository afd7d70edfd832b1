"""Rules on what awaits the pods of a running cluster when they have to go, besides what the rows show."""

from collections.abc import Iterator, Sequence

from clusterproof.checker.k8s.cluster.present.factors import Condition
from clusterproof.checker.k8s.drill.drain.records import PodRecord
from clusterproof.checker.k8s.drill.model.outcome import Outcome, ServiceResult
from clusterproof.checker.k8s.drill.model.story import Why
from clusterproof.checker.k8s.drill.rules.facts import Facts
from clusterproof.checker.k8s.drill.rules.present import first_sentence
from clusterproof.checker.k8s.mistakes.notes import Note, note_on
from clusterproof.checker.k8s.mistakes.rule import error, unchecked, warning
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.selectors import matches
from clusterproof.models.kubernetes.api.status import PodStatus
from clusterproof.models.kubernetes.decisions.eviction import BudgetView, Handling, evict
from clusterproof.models.kubernetes.explain.budget_refusals import why_no_eviction


@error("The drain does not end", "The drain of {nodes} does not end: {why}.", comes_first=True)
def drain_blocked(facts: Facts) -> Iterator[Note]:
    """No row shows it, and the user has asked about this very drain."""
    stuck = {name for row, outcome in _drain_outcomes(facts) if outcome.stuck for name in row.workloads}
    found = [(each, node) for drain in facts.drains for each in drain.cordon for node in drain.nodes]
    found += ((pod.hang.obstacle, pod.node) for pod in _records(facts) if pod.hang and str(pod.workload) not in stuck)
    for factor, nodes in grouped(found).items():
        why = f"for {factor.about}, {factor}" if factor.about.kind == "Pod" else str(factor)
        yield note_on(factor.about, nodes=tuple(dict.fromkeys(nodes)), why=why)


def _records(facts: Facts) -> Iterator[PodRecord]:
    return (pod for drain in facts.drains for pod in drain.pods)


def _drain_outcomes(facts: Facts) -> Iterator[tuple[ServiceResult, Outcome]]:
    return ((row, row.outcomes["drain"]) for row in facts.rows.values() if "drain" in row.outcomes)


@warning(
    "A PodDisruptionBudget allows no eviction right now",
    {
        "": "PodDisruptionBudget {0} allows no eviction now ({healthy} of {expected:#pod} healthy, {needed} needed)."
        "[[ A drain of {nodes} waits.]]",
        "failure": "PodDisruptionBudget {0} allows no eviction now: {failure}.[[ A drain of {nodes} waits.]]",
    },
    comes_first=True,
)
def budget_blocks_now(facts: Facts) -> Iterator[Note]:
    """As its status says."""
    failing = {note.objects for note in drain_blocked.find(facts)}
    return (note for note in _blocking_budgets(facts, _drained(facts)) if note.objects not in failing)


def _drained(facts: Facts) -> list[PodStatus]:
    """The pods that kubectl evicts from the nodes in question. Source: kubectl/pkg/drain/filters.go"""
    present = facts.present
    pods = (each for each in present.status.pods if present.is_asked_about(each.node))
    return [
        each
        for each in (pods if present.is_exact else ())
        if each.node and each.workload[0] != "Node" and (each.workload[0] != "DaemonSet" or each.has_ended)
    ]


def _blocking_budgets(facts: Facts, pods: Sequence[PodStatus]) -> Iterator[Note]:
    """A note for each budget that would now refuse the eviction of one of these pods."""
    for budget in facts.manifests.pod_disruption_budgets:
        namespace = budget.metadata.namespace
        status = facts.present.status.budgets.get((namespace, budget.metadata.name))
        if status is None or not status.blocks:
            continue
        view = BudgetView(
            current_healthy=status.healthy,
            desired_healthy=status.needed,
            unhealthy_pod_eviction_policy=budget.unhealthy_pod_eviction_policy,
        )
        own = (each for each in pods if each.namespace == namespace and matches(budget.selector, each.labels))
        kept = (e for e in own if evict(e.phase, e.is_ready, e.is_terminating, [view]).outcome is Handling.REFUSE)
        if nodes := tuple(sorted({each.node for each in kept})):
            failure = first_sentence(status.failure)
            if not (failure or status.expected):  # the counts would explain nothing
                failure = "it " + why_no_eviction(budget, healthy=status.healthy, needed=status.needed, expected=0)
            yield note_on(
                Ref.to(budget),
                case="failure" if failure else "",
                healthy=status.healthy,
                expected=status.expected,
                needed=status.needed,
                failure=failure,
                nodes=nodes,
            )


@warning(
    "A drain waits for a finalizer",
    "The drain of {nodes} waits until {finalizers} {finalizers:is|are} removed from {0}.",
    comes_first=True,
)
def foreign_finalizer(facts: Facts) -> Iterator[Note]:
    """Whether its controller does that is unknown."""
    for record in _records(facts):
        if finalizers := tuple(each.about.name for each in record.conditions if each.kind is Condition.FINALIZER):
            yield note_on(record.pod, nodes=(record.node,), finalizers=finalizers)


@unchecked("what the drain depends on", "Whether {condition}.")
def drain_condition(facts: Facts) -> Iterator[Note]:
    """With `--drain`, the exit code is 3 until the user accepts it."""
    for factor in dict.fromkeys(each for drain in facts.drains for each in drain.conditions):
        if factor.kind is not Condition.FINALIZER:
            yield note_on(factor.about, condition=str(factor))


@error("A drain makes a Job fail", "{why}.", "Wait until it has finished.", comes_first=True)
def job_fails(facts: Facts) -> Iterator[Note]:
    """An evicted pod counts as a failed one."""
    factors = dict.fromkeys(each for drain in facts.drains for each in drain.failed_jobs)
    return (note_on(each.about, why=str(each)) for each in factors)


@error(
    "A drain evicts all pods of a Service, and they are not in the table",
    "The drain evicts every ready pod of {0}, and nothing shows that one returns.",
    comes_first=True,
)
def last_pods_drained(facts: Facts) -> Iterator[Note]:
    """Its pods belong to a Job, have a label that their template lacks, or get no replacement."""
    shown = {row.name for row, outcome in _drain_outcomes(facts) if row.broken or outcome.is_outage}
    for drain in facts.drains if facts.present.named_nodes else ():
        yield from (
            note_on(each.name) for each in drain.outages if each.name not in shown and each not in drain.accepted
        )


@warning(
    "A pod runs, but its replacement could not start",
    "{0} {0:runs|run}, but {0:its replacement|their replacements} could not start: {why}.",
    comes_first=True,
)
def replacement_fails(facts: Facts) -> Iterator[Note]:
    """It is the outage that waits for the next restart. Assumed nodes cannot show that a pod fits on none."""
    failing = facts.failing_replacements.items()
    return (
        note_on(name, why=why) for name, why in failing if facts.cluster.labels_known or why.kind is not Why.NO_NODE
    )
