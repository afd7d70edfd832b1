"""The decisions of the kubelet's prober: which probe runs now, and after which time it has a result.

Source: pkg/kubelet/prober/worker.go (doProbe)
"""

from collections.abc import Iterable
from math import ceil
from typing import Literal

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Probe

ProbeKind = Literal["startup", "liveness", "readiness"]
PROBE_KINDS: tuple[ProbeKind, ...] = ("startup", "liveness", "readiness")


@frozen(kw_only=True)
class ProbedContainer:
    """A container as a worker of the prober sees it in the pod's status. It waits unless it runs or has terminated."""

    created: bool = True
    """Whether it has a status with an id."""
    running: bool = True
    terminated: bool = False
    started: bool = True
    """Whether its startup probe has succeeded, or it has none."""
    on_hold: bool = False
    """Whether it is being killed because a probe has failed."""
    seconds_since_start: int = 0


@frozen
class ProbeStep:
    """The decision of a worker at one tick."""

    keep_going: bool
    """Whether the worker continues afterwards."""
    asks: bool
    """Whether it probes the container now."""


def do_probe(
    kind: ProbeKind,
    container: ProbedContainer | None,
    *,
    initial_delay_seconds: int = 0,
    phase: str = "Running",
    restart_policy: str = "Always",
    pod_deleting: bool = False,
) -> ProbeStep:
    """The decision of a worker at one tick.

    Only the startup probe runs until it has succeeded, and afterwards only the others. A terminating pod gets only
    readiness probes.

    container: None while the pod has no status.

    Source: worker.go, doProbe
    """
    if container is None:
        return ProbeStep(keep_going=True, asks=False)
    if phase in ("Failed", "Succeeded"):
        return ProbeStep(keep_going=False, asks=False)
    if not container.created or container.on_hold:
        return ProbeStep(keep_going=True, asks=False)
    if not container.running:
        return ProbeStep(keep_going=not container.terminated or restart_policy != "Never", asks=False)
    if pod_deleting and kind != "readiness":
        return ProbeStep(keep_going=False, asks=False)
    waited = container.seconds_since_start >= initial_delay_seconds
    return ProbeStep(keep_going=True, asks=waited and container.started == (kind != "startup"))


def seconds_until_failure(probe: Probe, *, delayed: bool = False, refused: bool = False) -> int:
    """The time from when a container stops answering until its probe reaches the failureThreshold.

    The first attempt comes after one period, or with `delayed` after the initial delay. An attempt that hangs ends
    after the timeout, which delays the next one if it is longer than the period. `refused` attempts come once in each
    period, and only the last one is given its timeout.

    Source: worker.go, run
    """
    first = probe.initial_delay_seconds if delayed else probe.period_seconds
    between = probe.period_seconds if refused else max(probe.period_seconds, probe.timeout_seconds)
    return first + (probe.failure_threshold - 1) * between + probe.timeout_seconds


def seconds_until_success(probe: Probe) -> int:
    """The time from when a container begins to answer until its probe reaches the successThreshold."""
    return probe.success_threshold * probe.period_seconds


def first_success_seconds(probes: Iterable[Probe], startup_seconds: int = 0) -> int:
    """The time from the start of some containers until all their probes have succeeded; 0 without probes.

    startup_seconds: how long after its start a container begins to answer. The first attempt after that succeeds.
    """
    return max((_first_success_seconds(probe, startup_seconds) for probe in probes), default=0)


def _first_success_seconds(probe: Probe, startup_seconds: int) -> int:
    unanswered = ceil(max(startup_seconds - probe.initial_delay_seconds, 0) / probe.period_seconds)
    return probe.initial_delay_seconds + (unanswered + probe.success_threshold - 1) * probe.period_seconds


def first_failure_seconds(probes: Iterable[Probe], *, delayed: bool = False, refused: bool = False) -> int:
    """The time from when some containers stop answering until the first probe fails. There must be a probe."""
    return min(seconds_until_failure(probe, delayed=delayed, refused=refused) for probe in probes)
