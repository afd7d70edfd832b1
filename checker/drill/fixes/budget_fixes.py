"""Fixes of PodDisruptionBudgets."""

from __future__ import annotations

from typing import Any

import attrs

from clusterproof.checker.drill.fixes.fix import Fix, head_of, object_fix
from clusterproof.checker.drill.fixes.replica_fixes import second_pod
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.plan.selecting import selects
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.explain import catalogue
from clusterproof.models.kubernetes.setup.constants.documents import name_of
from clusterproof.models.kubernetes.setup.workloads import Workload, replicas_of, selector_of


def one_budget(application: Application, workload: Workload) -> Fix | None:
    """Delete all budgets of a workload except the one that selects the most workloads."""
    budgets = _budgets_of(application, workload)
    if len(budgets) < 2:
        return None
    kept = max(budgets, key=lambda budget: sum(selects(budget, each) for each in application.workloads))
    deleted = [each.metadata for each in budgets if each is not kept]
    found = object_fix(*({**_head(each.name, each.namespace), "$patch": "delete"} for each in deleted))
    names = " and ".join(f"PodDisruptionBudget/{each.name}" for each in deleted)
    return attrs.evolve(found, what_to_do=f"delete {names}")


def one_at_a_time(application: Application, workload: Workload) -> Fix | None:
    """Add a budget that lets one pod go at a time, or change the existing budget to do so."""
    budgets = _budgets_of(application, workload)
    if isinstance(workload, api.DaemonSet | api.Pod) or len(budgets) > 1:
        return None
    return _changed_budget(application, workload, budgets[0]) if budgets else _new_budget(application, workload)


def _new_budget(application: Application, workload: Workload) -> Fix | None:
    if replicas_of(workload) == 1:  # a drain has to take the only pod
        return None
    name, namespace = workload.metadata.name, workload.metadata.namespace
    if name_of(workload) in application.budget_names:  # that one selects other pods, or none
        name = f"{name}-one-at-a-time"
    spec = catalogue.one_at_a_time(selector_of(workload), application.job_labels.get(namespace, ()), is_new=True)
    budget = {**_head(name, namespace), "spec": spec}
    return Fix(resources=(budget,), shown=budget, what_to_do="add a PodDisruptionBudget that lets one pod go at a time")


def _changed_budget(application: Application, workload: Workload, old: api.PodDisruptionBudget) -> Fix | None:
    jobs = application.job_labels.get(old.metadata.namespace, ())
    has_jobs = catalogue.selects_jobs(old.selector, jobs)
    if old.max_unavailable == 1 and not has_jobs:
        return None
    second = second_pod(application, workload)
    may_grow = second is not None and not second.question
    if old.min_available == 1 and may_grow:
        return None  # with a second pod the budget can stay
    spec = {} if old.min_available is None else {"minAvailable": None}
    spec |= catalogue.one_at_a_time(old.selector, jobs, is_new=False)
    found = object_fix({**_head(old.metadata.name, old.metadata.namespace), "spec": spec})
    if replicas_of(workload) == 1 and not may_grow:
        found = attrs.evolve(found, question="may its only pod stop during a drain?")
    if has_jobs:
        return attrs.evolve(found, what_to_do="let one pod go at a time, and leave out the pods of Jobs")
    return found if old.max_unavailable is None else attrs.evolve(found, what_to_do="let one pod go at a time")


def _budgets_of(application: Application, workload: Workload) -> list[api.PodDisruptionBudget]:
    return [each for each in application.manifests.pod_disruption_budgets if selects(each, workload)]


def _head(name: str, namespace: str) -> dict[str, Any]:
    return head_of("policy/v1", "PodDisruptionBudget", name, namespace)
