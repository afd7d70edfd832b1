"""The statuses of a pod's containers. The model has one state for all application containers, so they are equal."""

from collections.abc import Mapping
from typing import Any

from attrs import Factory

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Container, PodSpec
from clusterproof.models.kubernetes.components.initialization import is_sidecar, is_stage
from clusterproof.models.kubernetes.kubectl.api_objects.fields import given
from clusterproof.models.kubernetes.state import PodPhase

COMPLETED = {"terminated": {"exitCode": 0, "reason": "Completed"}}
FAILED = {"terminated": {"exitCode": 1, "reason": "Error"}}
WAITING_FOR_INIT = {"waiting": {"reason": "PodInitializing"}}


@frozen(kw_only=True)
class SidecarView:
    """The reported sidecars of an initialized pod: their state, whether they are ready, and their restarts."""

    state: Mapping[str, Any]
    ready: bool
    restarts: int = 0


@frozen(kw_only=True)
class InitProgress:
    """The progress of the init phase of a pod: finished init containers, and the state and restarts of the next one."""

    done: int = 0
    state: Mapping[str, Any] = Factory(lambda: WAITING_FOR_INIT)
    restarts: int = 0


def container_statuses(
    spec: PodSpec,
    phase: PodPhase,
    ready: bool,
    restarts: int,
    waits_for: str,
    ended: str | None,
    begun: str | None,
    progress: InitProgress | None = None,
    *,
    started: bool = True,
    sidecars: SidecarView | None = None,
) -> dict[str, Any]:
    """containerStatuses and initContainerStatuses of a bound pod.

    waits_for: the reason why the containers do not run; empty while they run.
    ended, begun: when the containers last ended and started, if that is known.
    progress: the progress of the init phase; None after it.
    started: whether the startup probe has succeeded, or there is none.
    sidecars: None if they have the same state as the containers.
    """
    state = _state(phase, waits_for, begun)
    last = {"terminated": {**FAILED["terminated"], **given(finishedAt=ended)}} if restarts else None
    common = given(state=state, lastState=last)
    if progress is not None:
        common = {"state": WAITING_FOR_INIT}
    started = started and "running" in state
    return given(
        containerStatuses=[
            _status(each, common, ready=ready, restarts=restarts, started=started) for each in spec.containers
        ],
        initContainerStatuses=[
            _init_status(each, sidecars or SidecarView(state=state, ready=ready))
            if progress is None
            else _unfinished(spec, number, progress)
            for number, each in enumerate(spec.init_containers)
        ],
    )


def _state(phase: PodPhase, waits_for: str, begun: str | None) -> dict[str, Any]:
    if phase is PodPhase.SUCCEEDED:
        return COMPLETED
    if phase is PodPhase.FAILED or waits_for == FAILED["terminated"]["reason"]:
        return FAILED
    return {"waiting": {"reason": waits_for}} if waits_for else {"running": given(startedAt=begun)}


def _init_status(each: Container, sidecars: SidecarView) -> dict[str, Any]:
    """After the init phase, sidecars run like the application; any other init container has completed."""
    if is_sidecar(each):
        common, started = {"state": sidecars.state}, "running" in sidecars.state
        return _status(each, common, ready=sidecars.ready, restarts=sidecars.restarts, started=started)
    return _status(each, {"state": COMPLETED}, ready=True, restarts=0, started=False)


def _unfinished(spec: PodSpec, number: int, progress: InitProgress) -> dict[str, Any]:
    """The status of an init container during the init phase. Earlier ones have completed, or run as sidecars."""
    each = spec.init_containers[number]
    before = sum(map(is_stage, spec.init_containers[:number]))
    its_turn = is_stage(each) and before == progress.done
    if its_turn:
        state, restarts = progress.state, progress.restarts
        started = "running" in state and not is_sidecar(each)
        return _status(each, {"state": state}, ready=False, restarts=restarts, started=started)
    if is_sidecar(each):
        begun = progress.state is not WAITING_FOR_INIT
        runs = begun and (before < progress.done or (before == progress.done and not is_stage(each)))
        state = {"running": {}} if runs else WAITING_FOR_INIT
        return _status(each, {"state": state}, ready=runs, restarts=0, started=runs)
    if before < progress.done:
        return _status(each, {"state": COMPLETED}, ready=True, restarts=0, started=False)
    return _status(each, {"state": WAITING_FOR_INIT}, ready=False, restarts=0, started=False)


def _status(each: Container, common: Mapping[str, Any], *, ready: bool, restarts: int, started: bool) -> dict[str, Any]:
    return {
        "name": each.name,
        "image": each.image,
        "imageID": "",
        "ready": ready,
        "restartCount": restarts,
        "started": started,
        **common,
    }
