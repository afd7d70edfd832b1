"""The cells of a pod that the API server calculates.

Source: pkg/printers/internalversion/printers.go (printPod)
"""

from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime
from typing import Any

from clusterproof.data_classes import define
from clusterproof.models.kubernetes.api.rest.values import value_at
from clusterproof.models.kubernetes.kubectl.printers.durations import translate_timestamp_since
from clusterproof.models.kubernetes.kubectl.printers.labels import NONE
from clusterproof.models.kubernetes.kubectl.printers.table import ApiObject, Options

NODE_UNREACHABLE_POD_REASON = "NodeLost"
SCHEDULING_GATED = "SchedulingGated"
TERMINAL_PHASES = ("Succeeded", "Failed")

Status = Mapping[str, Any]
"""An entry of containerStatuses."""


@define
class _Restarts:
    """How often containers were restarted, and when one ended last."""

    count: int = 0
    last: str = ""

    def add(self, status: Status) -> None:
        self.count += status.get("restartCount") or 0
        ended = (status.get("lastState") or {}).get("terminated") or {}
        finished = ended.get("finishedAt") or ""
        if finished and (not self.last or datetime.fromisoformat(self.last) < datetime.fromisoformat(finished)):
            self.last = finished

    def text(self, now: datetime) -> str:
        if self.count and self.last:
            return f"{self.count} ({translate_timestamp_since(self.last, now)} ago)"
        return str(self.count)


@define
class _Summary:
    """The cells READY, STATUS and RESTARTS, while the containers are examined one after the other."""

    reason: str
    ready: int
    restarts: _Restarts


def ready(pod: ApiObject, _: Options) -> str:
    """The ready containers of all, including sidecars."""
    sidecars = sum(map(_is_restartable, pod["spec"].get("initContainers") or ()))
    return f"{_summarise(pod).ready}/{len(pod['spec'].get('containers') or ()) + sidecars}"


def reason(pod: ApiObject, _: Options) -> str:
    """The column STATUS."""
    return _summarise(pod).reason


def restarts(pod: ApiObject, options: Options) -> str:
    """How often the containers were restarted, and when last."""
    return _summarise(pod).restarts.text(options.now)


def address(pod: ApiObject, _: Options) -> str:
    """The first address."""
    addresses = value_at(pod, "status.podIPs") or [{}]
    return addresses[0].get("ip") or NONE


def readiness_gates(pod: ApiObject, _: Options) -> str:
    """The open readiness gates of all."""
    gates, conditions = pod["spec"].get("readinessGates") or (), value_at(pod, "status.conditions") or ()
    return f"{sum(_has_condition(conditions, each['conditionType']) for each in gates)}/{len(gates)}" if gates else NONE


def _summarise(pod: ApiObject) -> _Summary:
    """READY, STATUS and RESTARTS of a pod.

    STATUS is the phase, its reason or SchedulingGated; while init containers run, the state of the first unfinished
    one; otherwise that of the first container that does not simply run; and with the highest priority Terminating.
    """
    status = pod.get("status") or {}
    text = status.get("reason") or status.get("phase") or ""
    conditions = status.get("conditions") or ()
    if any(c.get("type") == "PodScheduled" and c.get("reason") == SCHEDULING_GATED for c in conditions):
        text = SCHEDULING_GATED
    summary = _Summary(text, 0, _Restarts())
    of_sidecars = _Restarts()
    initializing = _look_at_init_containers(pod, summary, of_sidecars)
    if not initializing or _has_condition(conditions, "Initialized"):
        summary.restarts = of_sidecars
        _look_at_containers(status.get("containerStatuses") or (), conditions, summary)
    if pod["metadata"].get("deletionTimestamp"):
        if status.get("reason") == NODE_UNREACHABLE_POD_REASON:
            summary.reason = "Unknown"
        elif status.get("phase") not in TERMINAL_PHASES:
            summary.reason = "Terminating"
    return summary


def _look_at_init_containers(pod: ApiObject, summary: _Summary, of_sidecars: _Restarts) -> bool:
    """Whether the pod is still being initialized. The first unfinished init container gives the reason."""
    init_containers = pod["spec"].get("initContainers") or ()
    restartable = {each.get("name", "") for each in init_containers if _is_restartable(each)}
    for number, container in enumerate((pod.get("status") or {}).get("initContainerStatuses") or ()):
        summary.restarts.add(container)
        is_sidecar = container.get("name", "") in restartable
        if is_sidecar:
            of_sidecars.add(container)
        state = container.get("state") or {}
        terminated, waiting = state.get("terminated"), state.get("waiting")
        if terminated is not None and not terminated.get("exitCode"):
            continue
        if is_sidecar and container.get("started"):
            summary.ready += bool(container.get("ready"))
            continue
        if terminated is not None:
            summary.reason = f"Init:{_ending(terminated)}"
        elif waiting is not None and waiting.get("reason") not in (None, "", "PodInitializing"):
            summary.reason = f"Init:{waiting['reason']}"
        else:
            summary.reason = f"Init:{number}/{len(init_containers)}"
        return True
    return False


def _look_at_containers(statuses: Sequence[Status], conditions: Iterable[Status], summary: _Summary) -> None:
    """Containers from the last to the first, so that the reason of the first one wins."""
    some_run = False
    for container in reversed(statuses):
        summary.restarts.add(container)
        state = container.get("state") or {}
        terminated, waiting = state.get("terminated"), state.get("waiting")
        if waiting is not None and waiting.get("reason"):
            summary.reason = waiting["reason"]
        elif terminated is not None:
            summary.reason = _ending(terminated)
        elif container.get("ready") and state.get("running") is not None:
            some_run = True
            summary.ready += 1
    if summary.reason == "Completed" and some_run:
        summary.reason = "Running" if _has_condition(conditions, "Ready") else "NotReady"


def _ending(terminated: Status) -> str:
    """How a container ended: its reason, else the signal, else the exit code."""
    if terminated.get("reason"):
        return str(terminated["reason"])
    if terminated.get("signal"):
        return f"Signal:{terminated['signal']}"
    return f"ExitCode:{terminated.get('exitCode') or 0}"


def _is_restartable(container: Status) -> bool:
    """Whether an init container is a sidecar. Source: podutil.IsRestartableInitContainer"""
    return container.get("restartPolicy") == "Always"


def _has_condition(conditions: Iterable[Status], name: str) -> bool:
    return any(c.get("type") == name and c.get("status") == "True" for c in conditions)
