"""The init phase of a pod: its init containers run one after the other, before the containers.

Each runs to completion, or is a sidecar, which continues to run. The next one waits until the startup probe of a
sidecar has succeeded, or starts at once if it has none. Source: computeInitContainerActions; KEP-753

Left out: the duration of init containers, their restarts in the `backoffLimit` of a Job, and differences between the
sidecars of a pod. The ConfigMaps of all containers must exist before the first init container starts.
"""

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api import PodSpec
from clusterproof.models.kubernetes.decisions.pod_actions import (
    RuntimeContainer,
    compute_init_container_actions,
    compute_pod_actions,
)
from clusterproof.models.kubernetes.decisions.pod_lifecycle import ContainerState as StatusState
from clusterproof.models.kubernetes.decisions.pod_lifecycle import (
    ContainerView,
    get_phase,
    should_container_be_restarted,
)
from clusterproof.models.kubernetes.decisions.probes import first_success_seconds
from clusterproof.models.kubernetes.state import Container, ContainerState, PodPhase


def is_sidecar(container: api.Container) -> bool:
    """Whether an init container keeps running. Source: podutil.IsRestartableInitContainer"""
    return container.restart_policy == "Always"


def is_stage(container: api.Container) -> bool:
    """Whether the next init container must wait for this one."""
    return not is_sidecar(container) or container.startup_probe is not None


def stages(spec: PodSpec) -> tuple[api.Container, ...]:
    """The init containers that the next one waits for, in order."""
    return tuple(filter(is_stage, spec.init_containers))


def current(container: Container, spec: PodSpec) -> api.Container:
    """The current init container."""
    return stages(spec)[container.initialized]


def seconds_until_next(container: Container, spec: PodSpec, startup_seconds: int) -> int:
    """The time from the start of the current init container until the next one may start.

    A sidecar needs the time until its startup probe succeeds. Any other init container may finish at once.
    """
    now = current(container, spec)
    if not is_sidecar(now) or now.startup_probe is None:
        return 0
    return first_success_seconds([now.startup_probe], startup_seconds)


def long_running(spec: PodSpec) -> tuple[api.Container, ...]:
    """Everything that runs after the init phase: the sidecars and the containers."""
    return (*filter(is_sidecar, spec.init_containers), *spec.containers)


def is_over(container: Container, spec: PodSpec) -> bool:
    """Whether all init containers of a pod have succeeded, or have started if they are sidecars."""
    return container.initialized >= len(stages(spec))


def starts_next(container: Container, spec: PodSpec) -> bool:
    """Whether the kubelet continues after the current init container: with the next one, or with the pod."""
    state = "running" if is_sidecar(current(container, spec)) else "exited"
    initialized, _failed, start, _kill = _actions(container, spec, state, exit_code=0)
    return initialized or _position(container, spec) + 1 in start


def is_restarted(container: Container, spec: PodSpec) -> bool:
    """Whether the kubelet restarts a failed init container; always for a sidecar."""
    return _position(container, spec) in _actions(container, spec, "exited", exit_code=1)[2]


def restarts_sidecars(container: Container, spec: PodSpec) -> bool:
    """Whether the kubelet restarts sidecars that exited: not if the containers of the pod have ended permanently."""
    state = "running" if container.state is ContainerState.RUNNING else "exited"
    exit_code = 0 if container.state is ContainerState.COMPLETED else 1
    has_ended = not should_container_be_restarted(state, exit_code, spec.restart_policy, pod_deleting=False)
    if state == "exited" and has_ended:
        return False
    containers = [RuntimeContainer(state=state, exit_code=exit_code) for _ in spec.containers]
    sidecars = map(is_sidecar, spec.init_containers)
    exited = [RuntimeContainer(state="exited", exit_code=int(each), sidecar=each) for each in sidecars]
    actions = compute_pod_actions(spec.restart_policy, containers, exited, sandbox_usable=True)
    return bool(actions.init_containers_to_start)


def started_last(container: Container, spec: PodSpec) -> tuple[api.Container, ...]:
    """The containers that the last step started, including sidecars that nothing waits for."""
    positions = [number for number, each in enumerate(spec.init_containers) if is_stage(each)]
    first = positions[container.initialized - 1] + 1 if container.initialized else 0
    if not is_over(container, spec):
        here = _position(container, spec)
        return spec.init_containers[here if container.init_failures else first : here + 1]
    return spec.containers if container.crashes else (*spec.init_containers[first:], *spec.containers)


def running(container: Container, spec: PodSpec) -> tuple[api.Container, ...]:
    """The containers of a pod that run or restart: during the init phase one, and the sidecars before it."""
    if is_over(container, spec):
        return long_running(spec)
    here = _position(container, spec)
    return (*filter(is_sidecar, spec.init_containers[:here]), spec.init_containers[here])


def _position(container: Container, spec: PodSpec) -> int:
    """The position of the current init container among all of them."""
    return [number for number, each in enumerate(spec.init_containers) if is_stage(each)][container.initialized]


def _actions(
    container: Container, spec: PodSpec, state: str, *, exit_code: int
) -> tuple[bool, bool, tuple[int, ...], tuple[int, ...]]:
    """The actions of a sync when the current init container is in this state."""
    position = _position(container, spec)
    before, now, after = spec.init_containers[:position], current(container, spec), spec.init_containers[position + 1 :]
    views = [RuntimeContainer(state="running" if is_sidecar(k) else "exited", sidecar=is_sidecar(k)) for k in before]
    views.append(RuntimeContainer(state=state, exit_code=exit_code, sidecar=is_sidecar(now)))
    views += [RuntimeContainer(sidecar=is_sidecar(k)) for k in after]
    return compute_init_container_actions(spec.restart_policy, [RuntimeContainer() for _ in spec.containers], views)


def phase(container: Container, spec: PodSpec) -> PodPhase:
    """The phase of a pod during initialization: Failed if an init container has failed permanently."""
    now = ContainerView(state=StatusState.RUNNING)
    if container.state is not ContainerState.INITIALIZING:
        now = ContainerView(state=StatusState.TERMINATED, exit_code=1)
    position = _position(container, spec)
    done = [_done(each) for each in spec.init_containers[:position]]
    views = list(zip(spec.init_containers, [*done, now], strict=False))
    return PodPhase(
        get_phase(
            spec.restart_policy,
            [ContainerView() for _ in spec.containers],
            [view for each, view in views if not is_sidecar(each)],
            [view for each, view in views if is_sidecar(each)],
        )
    )


def _done(each: api.Container) -> ContainerView:
    """An init container that the next one no longer waits for."""
    if is_sidecar(each):
        return ContainerView(state=StatusState.RUNNING, started=True)
    return ContainerView(state=StatusState.TERMINATED, exit_code=0)
