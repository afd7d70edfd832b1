"""Workloads whose pods never start, for reasons that the manifests show and the simulation does not."""

from collections.abc import Iterator
from itertools import product
from math import ceil

from clusterproof.checker.drill.model.story import Cut, Reason, Why
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.inputs.clusters.dependencies.dependency import Purpose
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.decisions.limit_range import pod_validate_limits
from clusterproof.models.kubernetes.decisions.probes import seconds_until_failure
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, template_of, workloads_of


def failing_starts(application: Application, startup_seconds: int | None) -> Iterator[Cut]:
    """A cut for each such workload. startup_seconds: None if unknown."""
    for workload in application.workloads:
        if why := _killed_while_starting(workload, startup_seconds):
            yield Cut(full_name(workload), Purpose.START, why)
    for by, workload in product(application.as_written.limit_ranges, workloads_of(application.as_written)):
        is_near = by.metadata.namespace == workload.metadata.namespace
        if is_near and (refusals := pod_validate_limits(template_of(workload).spec, by.items)):
            why = Reason(Why.OUTSIDE_LIMIT_RANGE, (Ref.to(by),), data=refusals[:1], source=by.source)
            yield Cut(full_name(workload), Purpose.START, why)


def _killed_while_starting(workload: Workload, startup_seconds: int | None) -> Reason | None:
    """The reason why a workload never starts; None if it starts, or if its startup time is unknown.

    startup_seconds: the time until containers listen, unless the workload has its own.
    """
    spec = template_of(workload).spec
    needed = startup_seconds if spec.startup_seconds is None else spec.startup_seconds
    for container in spec.containers:
        kind = "startupProbe" if container.startup_probe is not None else "livenessProbe"
        probe = container.startup_probe or container.liveness_probe
        if probe is None or needed is None:
            continue
        allowed = seconds_until_failure(probe, delayed=True) - probe.timeout_seconds  # connections are refused at once
        if allowed < needed:
            # With this threshold, a startup probe waits twice as long as needed. Other probes begin after it.
            threshold = ceil(max(2 * needed - probe.initial_delay_seconds, 0) / probe.period_seconds) + 1
            data = kind, allowed, needed, threshold
            return Reason(Why.KILLED_WHILE_STARTING, (Ref.to(workload),), data=data, source=workload.source)
    return None
