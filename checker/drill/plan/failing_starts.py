"""Workloads whose pods never start, for reasons that the manifests show and the simulation does not."""

from __future__ import annotations

from collections.abc import Iterator
from math import ceil

from clusterproof.checker.drill.model.cuts import Cut
from clusterproof.checker.drill.model.story import Reason, Why
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.inputs.clusters.dependencies.dependency import Purpose
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.admission import LimitRange
from clusterproof.models.kubernetes.decisions.limit_range import pod_validate_limits
from clusterproof.models.kubernetes.decisions.probes import seconds_until_failure
from clusterproof.models.kubernetes.explain.diagnosis.workloads import change
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, template_of, workloads_of
from clusterproof.system import Diagnosis


def failing_starts(application: Application, startup_seconds: int | None) -> Iterator[Cut]:
    """A cut for each such workload. startup_seconds: None if unknown."""
    written = application.as_written
    killed = ((w, _killed_while_starting(w, startup_seconds), Why.ALLOW_SLOW_START) for w in application.workloads)
    refused = ((w, _refused(w, by), Why.CHANGE_LIMITS) for by in written.limit_ranges for w in workloads_of(written))
    for workload, why, remedy in (*killed, *refused):
        if why is not None:
            yield Cut(full_name(workload), Purpose.START, Reason(Why.DIAGNOSED, quoted=why), Reason(remedy))


def _refused(workload: Workload, limit_range: LimitRange) -> Diagnosis | None:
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


def _killed_while_starting(workload: Workload, startup_seconds: int | None) -> Diagnosis | None:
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
            happened = (
                f"the {kind} of {workload.metadata.name} kills the container after {allowed} seconds, "
                f"but it listens only {needed} seconds after its start"
            )
            return Diagnosis(happened=(happened,), change=(_longer_startup_probe(workload, probe, kind, needed),))
    return None


def _longer_startup_probe(workload: Workload, probe: api.Probe, kind: str, needed: int) -> str:
    """A startup probe that waits at least twice as long as needed; other probes begin when it has succeeded."""
    threshold = ceil(max(2 * needed - probe.initial_delay_seconds, 0) / probe.period_seconds) + 1
    text = f"failureThreshold: {threshold}"
    if kind == "livenessProbe":
        text = f"add a startupProbe like the livenessProbe, with {text}"
    else:
        text = f"set {text} in the startupProbe"
    return change(workload.source, full_name(workload), text)
