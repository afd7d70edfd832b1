"""The container runtime of a machine: containers run until they exit or are stopped, or their machine goes down.

Only the kubelet of the same machine uses it. The application containers of a pod are modelled as one: they start, exit
and become ready together. Source: https://kubernetes.io/docs/concepts/architecture/cri/

Left out: `kubectl delete --grace-period`, and preStop hooks that do more than sleep. A hook that a restart of the
kubelet interrupts begins again. If only one crash is possible, ten minutes of running do not reset the back-off.
"""

from collections.abc import Iterable

from clusterproof import Timer
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api import PodSpec
from clusterproof.models.kubernetes.components.initialization import long_running
from clusterproof.models.kubernetes.decisions.pod_lifecycle import (
    BACK_OFF_RESET_SECONDS,
    MINIMUM_GRACE_PERIOD_SECONDS,
    Termination,
    crash_loop_back_off_seconds,
    kill_container,
)
from clusterproof.models.kubernetes.state import Cluster, Container, ContainerState
from clusterproof.models.kubernetes.state.names import NodeId, PodId

MAX_RESTARTS = 6
"""Higher restart counts are not distinguished, because the back-off has reached its 300 seconds."""


def runs(c: Cluster, p: PodId) -> bool:
    """Whether the containers of a pod run, whatever its status says."""
    container = c.containers.get(p)
    return container is not None and container.state is ContainerState.RUNNING


def create(c: Cluster, n: NodeId, p: PodId, *, restarts: int) -> None:
    """Create the containers of a pod on a machine.

    Earlier containers were lost with their machine and the kubelet's memory, so only this start counts for the
    back-off.

    restarts: how often this pod had containers before.
    """
    crashes = min(restarts, MAX_RESTARTS)
    c.containers[p] = Container(node=n, state=ContainerState.EXITED, crashes=crashes, forgotten=max(crashes - 1, 0))


def start_init_container(container: Container, *, startup_seconds: int) -> None:
    """Start the current init container. A sidecar counts as started after `startup_seconds`."""
    container.state = ContainerState.INITIALIZING
    container.back_off = Timer()
    if startup_seconds:
        container.probe = Timer(startup_seconds)


def exit_init_container(container: Container) -> None:
    """An init container fails. If it was restarted before, the kubelet waits before the next start."""
    seconds = crash_loop_back_off_seconds(container.init_failures)
    container.state = ContainerState.EXITED
    container.probe = Timer()
    container.back_off = Timer(seconds) if seconds else Timer()


def start(c: Cluster, p: PodId, *, configuration: tuple[int, ...]) -> None:
    """Start the containers of a pod. They read their configuration now."""
    container = c.containers[p]
    container.state = ContainerState.RUNNING
    container.configuration = configuration
    container.back_off = Timer()
    if c.scope.may_exit_often and container.crashes > container.forgotten:
        container.steady = Timer(BACK_OFF_RESET_SECONDS)


def count_restart(container: Container) -> None:
    """Count a restart of containers that exited."""
    if container.crashes == MAX_RESTARTS:
        container.forgotten = max(container.forgotten - 1, 0)
    else:
        container.crashes += 1


def forget_crashes(container: Container) -> None:
    """Earlier crashes of a container no longer count for its back-off."""
    container.forgotten = container.crashes
    container.back_off = container.steady = Timer()


def forget_back_offs(c: Cluster, n: NodeId) -> None:
    """The kubelet of a machine stops and forgets the back-offs: the next one restarts exited containers at once."""
    for container in c.containers.values():
        if container.node == n:
            forget_crashes(container)
            container.sidecar_back_off = Timer()


def exit_container(c: Cluster, p: PodId) -> None:
    """The process of a container ends. If it was restarted before, the kubelet waits before the next start."""
    container = c.containers[p]
    seconds = crash_loop_back_off_seconds(container.crashes - container.forgotten)
    _end(container, ContainerState.EXITED)
    container.back_off = Timer(seconds) if seconds else Timer()


def exit_sidecars(container: Container) -> None:
    """The sidecars of a pod exit while its containers run on. Without them the pod is not ready."""
    seconds = crash_loop_back_off_seconds(container.sidecar_crashes)
    container.sidecars_exited = True
    container.ready = False
    container.sidecar_back_off = Timer(seconds) if seconds else Timer()


def restart_sidecars(container: Container) -> None:
    """Start the sidecars of a pod again."""
    container.sidecars_exited = False
    container.sidecar_crashes = min(container.sidecar_crashes + 1, MAX_RESTARTS)
    container.sidecar_back_off = Timer()


def complete(c: Cluster, p: PodId) -> None:
    """The process of a container has finished, and exits with 0."""
    _end(c.containers[p], ContainerState.COMPLETED)


def _end(container: Container, state: ContainerState) -> None:
    """Clear everything about probes, because nothing runs that could be probed."""
    container.state = state
    container.ready = False
    container.started = True
    container.killing = False
    container.startup = container.probe = container.delay = container.liveness = Timer()
    container.steady = container.stopping = Timer()
    container.silent = ()


ENDING = (
    "containers.state",
    "containers.ready",
    "containers.started",
    "containers.killing",
    "containers.startup",
    "containers.probe",
    "containers.delay",
    "containers.liveness",
    "containers.steady",
    "containers.stopping",
    "containers.silent",
)
"""The slots that change when a container ends."""


def termination(spec: PodSpec) -> Termination:
    """How the containers of a pod are stopped together. Their preStop hooks run at the same time."""
    return _termination(spec, long_running(spec))


def termination_of_application(c: Cluster, p: PodId, spec: PodSpec) -> Termination:
    """How the containers of a terminating pod are stopped; if it runs to completion, together with its sidecars."""
    return _termination(spec, spec.containers if stops_sidecars_last(c, p) else long_running(spec))


def stops_sidecars_last(c: Cluster, p: PodId) -> bool:
    """Whether the sidecars of a pod may run longer than its containers. Source: kuberuntime_termination_order.go"""
    return p in c.scope.sidecar_pods and p not in c.scope.ending_pods


def _termination(spec: PodSpec, containers: Iterable[api.Container]) -> Termination:
    hooks = (each.pre_stop_sleep_seconds or 0 for each in containers)
    return kill_container(spec.termination_grace_period_seconds, max(hooks, default=0))


def seconds_left_of_sidecars(c: Cluster, p: PodId, spec: PodSpec) -> int:
    """How long the preStop hooks of sidecars continue after the containers have stopped; all hooks begin together.

    Sidecars get SIGTERM after the containers and in reverse order. They exit at once, so their order does not matter
    here.
    """
    if c.containers[p].ignores_sigterm:
        return 0
    return termination(spec).sigterm_seconds - termination_of_application(c, p, spec).sigterm_seconds


def stop_application(container: Container, *, seconds_left: int) -> None:
    """The containers of a pod exit, and its sidecars keep running for `seconds_left`."""
    _end(container, ContainerState.EXITED)
    container.stopping = Timer(seconds_left)


def wait_for_sigkill(c: Cluster, p: PodId, spec: PodSpec | None) -> None:
    """Containers ignore SIGTERM until SIGKILL ends them. `spec` is None if the Pod object is gone."""
    container = c.containers[p]
    seconds = MINIMUM_GRACE_PERIOD_SECONDS
    if spec is not None:
        times = termination_of_application(c, p, spec)
        seconds = times.sigkill_seconds - times.sigterm_seconds
    container.ignores_sigterm = True
    container.stopping = Timer(seconds)


def remove(c: Cluster, p: PodId) -> None:
    """Stop and remove the containers of a pod."""
    del c.containers[p]


def lose_machine(c: Cluster, n: NodeId) -> None:
    """The machine goes down, and all containers on it are gone. The disk still knows which ones had completed."""
    for p, container in c.containers.items():
        if container.node == n and not _has_completed(c, p, container):
            del c.containers[p]


def lose_disk(c: Cluster, n: NodeId) -> None:
    """The machine is lost forever, including the information about completed containers."""
    for p, container in c.containers.items():
        if p in c.scope.ending_pods and container.node == n:
            del c.containers[p]


def _has_completed(c: Cluster, p: PodId, container: Container) -> bool:
    return p in c.scope.ending_pods and container.state is ContainerState.COMPLETED
