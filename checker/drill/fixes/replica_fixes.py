"""Fixes of the number of pods."""

from __future__ import annotations

from typing import Any

import attrs

from clusterproof.checker.drill.fixes.fix import Fix, head_of, object_fix, spec_fix
from clusterproof.checker.drill.fixes.quota_fixes import raised_quotas
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.plan.second_pods import ANNOTATION, Twice, may_run_twice
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name

TWO_PODS = "run two pods"


def second_pod(application: Application, workload: Workload) -> Fix | None:
    """Run two pods instead of one, and raise full ResourceQuotas for it. Without evidence, this is a question."""
    evidence = may_run_twice(application, workload)
    if not isinstance(workload, api.Deployment) or workload.replicas != 1 or evidence.is_against:
        return None
    found = _two_pods(application, workload)
    if quotas := raised_quotas(application, workload, added=1):
        what_to_do = f"{found.what_to_do}, and raise ResourceQuota/{quotas[0]['metadata']['name']} for it"
        found = attrs.evolve(found, patches=(*found.patches, *quotas), what_to_do=what_to_do)
    if evidence.answer is Twice.YES:
        return attrs.evolve(found, evidence=evidence.reason)
    return attrs.evolve(
        found,
        question="may two pods run at the same time? Nothing in the manifests says so.",
        what_to_do='say so with --twice or this annotation, and drill again for the fix (if not: --once or "false")',
        shown={"metadata": {"annotations": {ANNOTATION: "true"}}},
    )


def _two_pods(application: Application, workload: api.Deployment) -> Fix:
    """Run two pods instead of one, through the autoscaler if there is one."""
    scaler = application.scalers.get(full_name(workload))
    if scaler is None:
        return attrs.evolve(spec_fix(workload, {"replicas": 2}), what_to_do=TWO_PODS)
    head = head_of(scaler.api_version, scaler.kind, scaler.name, workload.metadata.namespace)
    spec = {scaler.field: 2} | ({} if scaler.may_grow else {scaler.field.replace("min", "max"): 2})
    found = object_fix({**head, "spec": spec})
    return attrs.evolve(found, what_to_do="let the autoscaler keep two pods at quiet times")


def more_instances(application: Application, workload: Workload) -> Fix | None:
    """Ask the operator for enough pods to lose one, if the table of kinds says that more pods are safe."""
    maker = application.makers.get(full_name(workload))
    if maker is None or full_name(workload) in application.only_once:
        return None
    if not isinstance(workload, api.Deployment | api.StatefulSet) or workload.replicas >= maker.safe_replicas:
        return None
    fields: Any = maker.safe_replicas
    for name in reversed(maker.replicas_field.split(".")):
        fields = {name: fields}
    head = head_of(maker.api_version, maker.kind, maker.metadata.name, maker.metadata.namespace)
    return object_fix({**head, **fields})
