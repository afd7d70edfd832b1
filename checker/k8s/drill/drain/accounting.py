"""Writes down what the evictions have done: a record for each pod, and the Services that lost all their pods."""

from collections.abc import Iterator

import attrs

from clusterproof.checker.k8s.cluster.present.budgets import LiveBudget
from clusterproof.checker.k8s.cluster.present.factors import (
    Condition,
    Factor,
    Obstacle,
    conditions_among,
    obstacles_among,
)
from clusterproof.checker.k8s.cluster.present.health import why_unready
from clusterproof.checker.k8s.cluster.present.new_pods import injected_labels
from clusterproof.checker.k8s.cluster.present.snapshot import LivePod
from clusterproof.checker.k8s.drill.drain import stopping
from clusterproof.checker.k8s.drill.drain.evictions import Evictions
from clusterproof.checker.k8s.drill.drain.records import Hang, Outage, PodRecord, Treatment
from clusterproof.checker.k8s.drill.model.outcome import FOREVER
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.decisions.scheduling.inter_pod_affinity import term_matches
from clusterproof.wording import series

NEVER_ASSUMED = (Condition.POLICY, Condition.VOLUME)
"""These doubts about a replacement are conditions even if nothing waits for it."""


def record_of(run: Evictions, pod: LivePod) -> PodRecord:
    """The record of a pod on a drained node."""
    cluster = run.cluster
    status = pod.status
    treatment, why = stopping.treatment_of(cluster, status)
    factors = [why] if why else []
    budgets = tuple(each.ref for each in run.budgets[pod])
    record = PodRecord(pod=pod.ref, node=status.node, workload=pod.workload, kubectl=treatment, budgets=budgets)
    if treatment is not Treatment.EVICTS:
        return attrs.evolve(record, hang=_hang(run, pod, factors), conditions=conditions_among(factors))
    if pod not in run.turns:
        factors.append(run.refusals[pod])
    factors += conditions_among(run.admission_of(pod))
    factors += stopping.after_eviction(cluster, pod)
    factors += _budget_conditions(run, pod)
    job = [*stopping.job_outcome(cluster, pod, run.leaving)] if pod in run.turns else []
    attempt = run.attempts.get(pod)
    for victim in attempt.victims if attempt else ():
        preempted = (each for other in run.attempts.values() for each in other.victims)
        job += stopping.job_outcome(cluster, victim, [*run.leaving, *preempted])
    doubts = attempt.doubts if attempt and not attempt.result.obstacle else ()
    possible_conditions = (each for each in doubts if each.kind is not Condition.GATE)
    factors += (each for each in possible_conditions if each.kind in NEVER_ASSUMED or _is_awaited(run, pod))
    return attrs.evolve(
        record,
        eviction=int(run.first_answers[pod]),
        turn=run.turns.get(pod, 0),
        stop_seconds=stopping.stop_seconds(cluster, status),
        hang=_hang(run, pod, factors),
        replacement=attempt.result if attempt else None,
        loses_empty_dir=status.is_active and status.spec.has_empty_dir,
        interrupts_job=stopping.is_running_job(pod) and pod in run.turns,
        job_failure=next(iter(obstacles_among(job)), None),
        conditions=conditions_among((*factors, *job)),
        assumptions=tuple(each for each in doubts if each not in factors),
    )


def awaited_workloads(run: Evictions) -> tuple[Ref, ...]:
    """The workloads without whose new pods the drain never ends, or a Service is left without a pod."""
    gone = {*run.turns, *run.attempts}
    last_pods = {pod for pods in run.endpoints.values() if gone.issuperset(pods) for pod in pods}
    replaced = (pod for pod, attempt in run.attempts.items() if not attempt.result.obstacle)
    return tuple(sorted(run.awaited.union(pod.workload for pod in replaced if pod in last_pods)))


def _makes_kubectl_wait(run: Evictions, budget: LiveBudget) -> bool:
    return any(budget in run.budgets[each] for each in run.refusals)


def _is_awaited(run: Evictions, pod: LivePod) -> bool:
    """Whether something waits for the replacement of a pod, or for another one that has to run beside it."""
    dependents = [pod]
    for needed in dependents:  # the list grows
        new = run.attempts[needed].new
        for other, attempt in run.attempts.items():
            terms = attempt.new.spec.required_pod_affinity
            if other not in dependents and any(term_matches(attempt.new, term, new) for term in terms):
                dependents.append(other)
    return any(_is_awaited_directly(run, each) for each in dependents)


def _is_awaited_directly(run: Evictions, pod: LivePod) -> bool:
    """Whether the drain or the end of an outage waits for the replacement of a pod."""
    if any(_makes_kubectl_wait(run, each) for each in run.budgets.get(pod, ())):
        return True
    if any(pod in run.endpoints[service] for service in run.emptied):
        return True
    staying = (each for each in run.cluster.siblings(pod) if each.placed.node == each.status.node)
    return pod.workload in run.cluster.workloads and pod.is_healthy and not any(each.is_healthy for each in staying)


def _budget_conditions(run: Evictions, pod: LivePod) -> Iterator[Factor]:
    """What is unknown about the budgets of a pod, and about the pods with which they recover."""
    for budget in run.budgets[pod]:
        if budget.is_guessed:
            yield Factor(Condition.BUDGET_STATUS, budget.ref)
        if not _makes_kubectl_wait(run, budget):
            continue
        for other in run.recovered:
            if budget.selects(other.status.namespace, other.status.labels):
                yield Factor(Condition.RECOVERS, other.ref)
        if pod in run.attempts:
            new = run.attempts[pod].new
            injected = injected_labels(run.cluster, pod, new)
            certain = {key: value for key, value in new.labels.items() if key not in injected}
            if budget.selects(new.namespace, new.labels) and not budget.selects(new.namespace, certain):
                yield Factor(Condition.LABELS, pod.workload, series(sorted(injected)))


def _hang(run: Evictions, pod: LivePod, factors: list[Factor]) -> Hang | None:
    obstacles = obstacles_among(factors)
    if not obstacles:
        return None
    if certain := [each for each in obstacles if each.kind is not Obstacle.BUDGET]:
        return Hang(obstacle=certain[0])
    (budget,) = run.budgets[pod]
    found = [*_why_short(run, budget), *(Factor(Condition.OPERATOR, budget.ref, each) for each in budget.operators())]
    return Hang(obstacle=obstacles[0], repairs=obstacles_among(found), unless=conditions_among(found))


def _why_short(run: Evictions, budget: LiveBudget) -> Iterator[Factor]:
    """Why a budget lacks healthy pods in the end, and who may supply them."""
    for pod in budget.pods():
        if not pod.is_healthy and not pod.status.has_ended and pod.placed.node == pod.status.node:
            why = why_unready(pod.status, run.cluster.present.dead_nodes)
            yield Factor(Obstacle.UNREADY, pod.ref, f" ({why})" if why else "")
    for pod, attempt in run.attempts.items():
        obstacle = attempt.result.obstacle
        if not budget.selects(pod.status.namespace, pod.status.labels):
            continue
        if not budget.selects(pod.status.namespace, attempt.new.labels):
            yield Factor(Obstacle.LACKS_LABELS, pod.workload)
        elif obstacle is not None:
            yield Factor(Obstacle.UNREPLACED, pod.ref)
            if obstacle.kind is Obstacle.UNSCHEDULABLE and (autoscaler := run.placer.autoscaler_for(attempt.new)):
                yield autoscaler


def outages_of(run: Evictions) -> Iterator[Outage]:
    """The Services that lose all their ready pods, and the workloads without a Service that lose them for good."""
    cluster = run.cluster
    lost = {pod for pod, attempt in run.attempts.items() if attempt.result.obstacle and pod.is_healthy}
    for service in sorted(run.emptied):
        pods = run.endpoints[service]
        stays_down = lost.issuperset(pods) and not cluster.endpoints(cluster.services[service])
        yield Outage(
            name=str(service),
            seconds=FOREVER if stays_down else None,
            objects=tuple(dict.fromkeys(str(each.workload) for each in pods)),
            pods=tuple(each.ref for each in pods),
        )
    unserved = lost.difference(*run.endpoints.values())
    for workload, own in grouped((each.workload, each) for each in run.attempts if each in unserved).items():
        if workload.kind != "Job" and not any(each.is_healthy for each in cluster.siblings(own[0])):
            name = str(workload)
            yield Outage(name=name, seconds=FOREVER, objects=(name,), pods=tuple(each.ref for each in own))
