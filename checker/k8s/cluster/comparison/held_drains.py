"""Finds what holds up a drain now, although no search would show it: a budget, or a pod that never goes away.

`drain-is-not-blocked` is REFUTED if a budget can never allow an eviction, whoever owns its pods. It is UNDETERMINED if
the budget may still do so, as with a running Job, or an operator that may relax it.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

import attrs

from clusterproof.checker.k8s.cluster.nodes.workers import workers_of
from clusterproof.checker.k8s.cluster.present.admission import admission
from clusterproof.checker.k8s.cluster.present.budgets import LiveBudget
from clusterproof.checker.k8s.cluster.present.factors import obstacles_among
from clusterproof.checker.k8s.cluster.present.health import is_overdue
from clusterproof.checker.k8s.cluster.present.snapshot import LivePod, Snapshot
from clusterproof.checker.results.contradiction import Contradiction
from clusterproof.checker.results.evidence import Kind
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.decisions.eviction import BudgetView, Handling, evict
from clusterproof.models.kubernetes.decisions.webhooks import EVICT
from clusterproof.models.kubernetes.setup.selected_pods import selects
from clusterproof.models.kubernetes.setup.workloads import full_name, workloads_of
from clusterproof.wording import some_of

BUDGET_CODES = ("budget-blocks-now", "eviction-refused")


@frozen(kw_only=True, eq=False)
class BudgetsNow:
    """What the budgets of a running cluster do to a drain, once the starting pods are ready."""

    holding: Sequence[Contradiction] = ()
    relaxable: frozenset[str] = frozenset()
    """The budgets that allow no eviction until an operator relaxes them. No run may refute anything by them."""
    waiting: Mapping[str, Mapping[str, Sequence[str]]] = attrs.Factory(dict)
    """The budgets that make the drain of some node wait for new pods, each with their workloads by node."""


def budgets_now(cluster: Snapshot, rows: Collection[str]) -> BudgetsNow:
    """Ask each budget about its pods, whoever owns them. This changes the snapshot. rows: the searched workloads."""
    budgets = {LiveBudget(each, cluster): each for each in cluster.manifests.pod_disruption_budgets}
    for pod in filter(cluster.may_recover, cluster.all_pods()):
        pod.is_healthy = True
    evicted = set(_evicted(cluster))
    selected = {budget: [each for each in budget.pods() if each in evicted] for budget in budgets}
    views = {budget: budget.view() for budget in budgets}
    of_pod = grouped((pod, views[budget]) for budget, pods in selected.items() for pod in pods)
    holding, relaxable, waiting = list[Contradiction](), set[str](), dict[str, dict[str, list[str]]]()
    for budget, pods in selected.items():
        if held := [each for each in pods if _is_refused(each, of_pod[each])]:
            overlaps = any(len(of_pod[each]) > 1 for each in held)
            is_searched = all(_is_in_a_search(each, budgets[budget], cluster, rows) for each in budget.pods())
            holding += _holding(budget, held, cluster, overlaps=overlaps, is_searched=is_searched)
            if any(budget.operators()):
                relaxable.add(str(budget.ref))
        elif awaited := _awaited(pods, views[budget].disruptions_allowed):
            waiting[str(budget.ref)] = awaited
        elif not budget.pods():
            holding += _over_unlisted_pods(budgets[budget], cluster, rows)
    return BudgetsNow(holding=holding, relaxable=frozenset(relaxable), waiting=waiting)


def _evicted(cluster: Snapshot) -> Iterator[LivePod]:
    """The pods that the drain of some worker evicts. Source: kubectl/pkg/drain/filters.go"""
    nodes = cluster.topology.nodes
    spared = {"", *(each.name for each in nodes)}.difference(workers_of(nodes))
    for pod in cluster.all_pods():
        is_daemon = pod.status.controller is not None and pod.status.controller[0] in ("DaemonSet", "Node")
        if not (pod.status.node in spared or pod.status.is_mirror or is_daemon):
            yield pod


def _is_refused(pod: LivePod, budgets: Sequence[BudgetView]) -> bool:
    phase = "Running" if pod.is_healthy else pod.status.phase
    return evict(phase, pod.is_healthy, pod.status.is_terminating, budgets).outcome is Handling.REFUSE


def _is_in_a_search(pod: LivePod, budget: api.PodDisruptionBudget, cluster: Snapshot, rows: Collection[str]) -> bool:
    """A budget may select a label that only some running pods have, such as that of a leader."""
    own = (each for each in workloads_of(cluster.manifests) if Ref.to(each) == pod.workload)
    return str(pod.workload) in rows and any(selects(budget, each) for each in own)


def _holding(
    budget: LiveBudget, held: Sequence[LivePod], cluster: Snapshot, *, overlaps: bool, is_searched: bool
) -> Iterator[Contradiction]:
    """overlaps: whether one of the held pods has another budget, too."""
    operator, is_by_design = next(budget.operators(), ""), overlaps or budget.needs_every_pod()
    if is_searched and is_by_design and not (operator or budget.has_failed):
        return  # the search finds this itself, with a trace and a fix
    lacking = [real for real in map(cluster.real, budget.pods()) if real and real.missing]
    if not (is_by_design or budget.has_failed) and lacking and all(each.is_catching_up for each in lacking):
        return
    why = f"the pod {held[0].status.name} has several PodDisruptionBudgets" if overlaps else budget.refusal()
    nodes = some_of(dict.fromkeys(each.status.node for each in held))
    text = f"{budget.ref} allows no eviction ({why}). That holds up the drain of {nodes}"
    unready = [each.status.name for each in budget.pods() if each.status.is_active and not each.is_healthy]
    if unready and not is_by_design:
        text += f" while the pod {unready[0]} is not ready"
    if operator:
        text += f", unless the operator of {operator} relaxes the PodDisruptionBudget"
    is_lasting = (is_by_design or budget.has_failed) and any(each.status.runs_permanently for each in held)
    is_certain = is_lasting and not (operator or budget.is_guessed)
    yield Contradiction(
        codes=BUDGET_CODES,
        about=str(budget.ref),
        text=f"{text}.",
        workloads=tuple(dict.fromkeys(str(each.workload) for each in held)),
        only_drains=True,
        nodes=frozenset(each.status.node for each in held),
        own_evidence=Kind.COUNTEREXAMPLE if is_certain else Kind.GAP,
    )


def _awaited(pods: Sequence[LivePod], allowed: int) -> dict[str, list[str]]:
    """The workloads on the nodes that have more pods of a budget than may leave at once."""
    on_node = grouped((each.status.node, str(each.workload)) for each in pods if each.is_healthy)
    return {node: names for node, names in on_node.items() if len(names) > allowed}


def _over_unlisted_pods(
    budget: api.PodDisruptionBudget, cluster: Snapshot, rows: Collection[str]
) -> Iterator[Contradiction]:
    """Only the status shows such a budget's pods, unless their workload is searched."""
    ref = Ref.to(budget)
    status = cluster.status.budgets.get((ref.namespace, ref.name))
    searched = (each for each in workloads_of(cluster.manifests) if full_name(each) in rows)
    if status and status.blocks and not any(selects(budget, each) for each in searched):
        yield open_drain(BUDGET_CODES, str(ref), f"{ref} allows no eviction, and the dump does not list its pods.")


def pods_that_stay(cluster: Snapshot, rows: Collection[str]) -> Iterator[Contradiction]:
    """kubectl waits until an evicted pod is gone. The cells of the searched workloads say so for their own pods."""
    present = cluster.present
    others = (each.status for each in _evicted(cluster) if str(each.workload) not in rows or not cluster.real(each))
    for node, pods in grouped((each.node, each) for each in others).items():
        is_dead = node in present.dead_nodes
        if stuck := [e.name for e in pods if (is_dead and not e.has_ended) or is_overdue(e, present.taken)]:
            why = "no kubelet stops" if is_dead else "nothing has removed the terminating pod"
            text = f"A drain of Node/{node} may never finish, because {why} {stuck[0]}."
            yield open_drain(
                ("node-problem" if is_dead else "pods-not-ready", "unhealthy-pods"), f"Node/{node}", text, [node]
            )


def refused_evictions(cluster: Snapshot, rows: Collection[str]) -> Iterator[Contradiction]:
    """A webhook that is down also holds up the pods that no search evicts."""
    others = grouped((e.status.namespace, e.status.node) for e in _evicted(cluster) if str(e.workload) not in rows)
    for namespace, nodes in others.items():
        for each in obstacles_among(admission(cluster, EVICT, namespace, {})):
            yield open_drain(("eviction-refused",), str(each.about), f"In the namespace {namespace}, {each}.", nodes)


def waiting_budget(budget: str, nodes: Iterable[str]) -> Contradiction:
    """The contradiction for a budget that waits for a new pod which no search has."""
    text = (
        f"{budget} makes the drain of a node with several of its pods wait for a new pod. "
        "That pod may not run on any other node."
    )
    return open_drain(BUDGET_CODES, budget, text, nodes)


def open_drain(codes: tuple[str, ...], about: str, text: str, nodes: Iterable[str] = ()) -> Contradiction:
    """The contradiction for something that may hold up a drain, and that no cell stands for."""
    return Contradiction(
        codes=codes, about=about, text=text, only_drains=True, nodes=frozenset(nodes), own_evidence=Kind.GAP
    )
