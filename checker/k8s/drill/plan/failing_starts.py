"""Workloads whose pods never start, for reasons that the manifests show and the simulation does not."""

from collections.abc import Iterator

from clusterproof.checker.k8s.cluster.facts.applications import Application
from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import Purpose
from clusterproof.checker.k8s.drill.model.story import Cut, Reason, Why
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.decisions.failing_starts import early_kill
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, template_of, workloads_of


def failing_starts(application: Application, startup_seconds: int | None) -> Iterator[Cut]:
    """A cut for each such workload. startup_seconds: None if unknown."""
    for workload in application.workloads:
        if why := _why_never_started(workload, startup_seconds):
            yield Cut(full_name(workload), Purpose.START, why)
    for workload in workloads_of(application.as_written):
        for each in template_of(workload).spec.refusals[:1]:
            if each.by.kind == "LimitRange":
                why = Reason(Why.OUTSIDE_LIMIT_RANGE, (each.by,), data=(each.why,), source=each.source)
            else:
                why = Reason(Why.INVALID_PODS, (Ref.to(workload), each.by), data=(each.why,), source=workload.source)
            yield Cut(full_name(workload), Purpose.START, why)


def _why_never_started(workload: Workload, startup_seconds: int | None) -> Reason | None:
    spec = template_of(workload).spec
    if spec.forbidden_root:
        return Reason(Why.FORBIDDEN_ROOT, (Ref.to(workload),), data=(spec.forbidden_root,), source=workload.source)
    if kill := early_kill(spec, startup_seconds):
        data = kill.probe, kill.allowed_seconds, kill.needed_seconds, kill.threshold
        return Reason(Why.KILLED_WHILE_STARTING, (Ref.to(workload),), data=data, source=workload.source)
    return None
