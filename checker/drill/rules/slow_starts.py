"""Containers that the kubelet kills before they are able to answer, so that they never start."""

from __future__ import annotations

from math import ceil

from clusterproof.checker.inputs.clusters.workloads import Workload, full_name, template_of
from clusterproof.models.kubernetes import api as objects
from clusterproof.models.kubernetes.decisions.probes import seconds_until_failure
from clusterproof.models.kubernetes.explain.diagnosis.workloads import change
from clusterproof.system import Diagnosis


def killed_while_starting(workload: Workload, startup_seconds: int | None) -> Diagnosis | None:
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


def _longer_startup_probe(workload: Workload, probe: objects.Probe, kind: str, needed: int) -> str:
    """A startup probe that waits at least twice as long as needed; other probes begin when it has succeeded."""
    threshold = ceil(max(2 * needed - probe.initial_delay_seconds, 0) / probe.period_seconds) + 1
    text = f"failureThreshold: {threshold}"
    if kind == "livenessProbe":
        text = f"add a startupProbe like the livenessProbe, with {text}"
    else:
        text = f"set {text} in the startupProbe"
    return change(workload.source, full_name(workload), text)
