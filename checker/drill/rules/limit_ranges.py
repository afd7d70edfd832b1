"""Pods that a LimitRange refuses, so that no new one is ever created."""

from __future__ import annotations

import attrs

from clusterproof.checker.drill.fixes.application_drill import ApplicationResult, never_started
from clusterproof.checker.drill.model.outcome import ServiceResult
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.inputs.clusters.workloads import Workload, full_name, template_of, workloads_of
from clusterproof.models.kubernetes.api.admission import LimitRange
from clusterproof.models.kubernetes.decisions.limit_range import pod_validate_limits
from clusterproof.models.kubernetes.explain.diagnosis.workloads import change
from clusterproof.system import Diagnosis


def with_refused_pods(found: ApplicationResult, application: Application) -> ApplicationResult:
    """Name the LimitRange in the result of an application if it is the reason for missing pods."""
    written = application.as_written
    refusals = {
        full_name(workload): why
        for workload in workloads_of(written)
        for limit_range in written.limit_ranges
        if (why := _refusal(workload, limit_range)) is not None
    }
    if not refusals:
        return found

    def corrected(row: ServiceResult) -> ServiceResult:
        reasons = [refusals[name] for name in row.workloads if name in refusals]
        if len(reasons) == len(row.workloads):
            return never_started(row, reasons[0], "change the LimitRange, or what its containers request")
        return attrs.evolve(row, lacks=reasons[0]) if reasons else row

    return attrs.evolve(
        found,
        rows=tuple(map(corrected, found.rows)),
        fixed_rows=tuple(map(corrected, found.fixed_rows)),
        fixes=tuple(each for each in found.fixes if each.workload not in refusals),
        questions=tuple(each for each in found.questions if each.workload not in refusals),
    )


def _refusal(workload: Workload, limit_range: LimitRange) -> Diagnosis | None:
    """The reason why a LimitRange refuses the pods of a workload; None if it admits them."""
    if limit_range.metadata.namespace != workload.metadata.namespace:
        return None
    reasons = pod_validate_limits(template_of(workload).spec, limit_range.items)
    if not reasons:
        return None
    name = f"LimitRange/{limit_range.metadata.name}"
    text = "change its amounts, or write requests and limits that it allows into the containers"
    return Diagnosis(
        happened=(f"{name} refuses new pods: {reasons[0]}",), change=(change(limit_range.source, name, text),)
    )
