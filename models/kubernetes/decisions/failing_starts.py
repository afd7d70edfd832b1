"""Why the containers of a pod never start, as far as its spec shows it. Checks and drills share these rules."""

from collections.abc import Mapping
from math import ceil
from typing import Any

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import PodSpec
from clusterproof.models.kubernetes.decisions.probes import seconds_until_failure

STARTUP_SECONDS = 10
"""How long after their start containers listen by default."""


@frozen(kw_only=True)
class EarlyKill:
    """A probe that kills its container before the application listens, after each start."""

    probe: str
    """startupProbe or livenessProbe."""
    allowed_seconds: int
    needed_seconds: int
    threshold: int
    """The failureThreshold with which a startup probe waits twice as long as needed. Other probes begin after it."""


def early_kill(spec: PodSpec, startup_seconds: int | None) -> EarlyKill | None:
    """The probe that a pod never survives; None if there is none, or if the startup time is unknown.

    startup_seconds: the time until containers listen, unless the spec has its own.
    Source: pkg/kubelet/prober/worker.go (doProbe), computePodActions
    """
    needed = startup_seconds if spec.startup_seconds is None else spec.startup_seconds
    for container in spec.containers:
        probe = container.startup_probe or container.liveness_probe
        if probe is None or needed is None:
            continue
        allowed = seconds_until_failure(probe, delayed=True, refused=True) - probe.timeout_seconds
        if allowed < needed:
            return EarlyKill(
                probe="startupProbe" if container.startup_probe is not None else "livenessProbe",
                allowed_seconds=allowed,
                needed_seconds=needed,
                threshold=ceil(max(2 * needed - probe.initial_delay_seconds, 0) / probe.period_seconds) + 1,
            )
    return None


def verify_run_as_non_root(written: Mapping[str, Any]) -> str:
    """The first container with runAsUser 0 under runAsNonRoot, in a spec as its manifest has it; or "".

    The user of an image is unknown. Source: pkg/kubelet/kuberuntime/security_context_others.go (verifyRunAsNonRoot)
    """
    for container in (*written.get("initContainers", ()), *written.get("containers", ())):
        effective = {**_security_context(written), **_security_context(container)}
        if effective.get("runAsNonRoot") is True and effective.get("runAsUser") == 0:
            return str(container["name"])
    return ""


def _security_context(owner: Mapping[str, Any]) -> Mapping[str, Any]:
    context: Any = owner.get("securityContext")
    return owner["securityContext"] if isinstance(context, dict) else {}
