"""The decisions of kubelet and API server about a pod: phase, restarts, back-off, grace period.

Source: pkg/kubelet/kubelet_pods.go, pkg/kubelet/status/generate.go, pkg/kubelet/container/helpers.go,
pkg/registry/core/pod/strategy.go, staging/src/k8s.io/client-go/util/flowcontrol/backoff.go
"""

from collections.abc import Iterable, Sequence
from enum import Enum

from clusterproof.data_classes import frozen

BACK_OFF_BASE_SECONDS = 10
BACK_OFF_MAX_SECONDS = 300
BACK_OFF_RESET_SECONDS = 2 * BACK_OFF_MAX_SECONDS
"""The back-off is reset once a container has run for this long. Source: backoff.go, hasExpired"""


class ContainerState(Enum):
    """The state of a container in a pod's status."""

    ABSENT = "absent"
    """It has no status yet."""
    WAITING = "waiting"
    RUNNING = "running"
    TERMINATED = "terminated"


@frozen(kw_only=True)
class ContainerView:
    """A container of a pod's spec, with its status."""

    state: ContainerState = ContainerState.ABSENT
    exit_code: int | None = None
    """The exit code in its current state."""
    last_exit_code: int | None = None
    """The exit code of its previous termination; None if there was none."""
    ready: bool = False
    started: bool = False


# Phase


def is_pod_terminal(phase: str) -> bool:
    """Whether a phase is final. Source: pkg/api/v1/pod/util.go, IsPodPhaseTerminal."""
    return phase in ("Succeeded", "Failed")


def ensure_pod_phase_is_terminal(phase: str) -> str:
    """The phase of a pod that the kubelet has finished terminating.

    Source: pkg/kubelet/status/status_manager.go, TerminatePod
    """
    return phase if is_pod_terminal(phase) else "Failed"


def get_phase(
    restart_policy: str,
    containers: Sequence[ContainerView],
    init_containers: Sequence[ContainerView] = (),
    sidecars: Sequence[ContainerView] = (),
    *,
    pod_is_terminal: bool = False,
    static: bool = False,
) -> str:
    """The phase that the kubelet reports for a pod.

    init_containers: the init containers that run to completion.
    sidecars: the init containers with restartPolicy Always.
    pod_is_terminal: whether the kubelet has finished with the pod, so that nothing will be restarted.

    Source: kubelet_pods.go, getPhase
    """
    if restart_policy == "Never" and any(_failed_initialization(container) for container in init_containers):
        return "Failed"
    initializing = any(_pending_initialization(container) for container in init_containers)
    initializing = initializing or any(_sidecar_not_started(container) for container in sidecars)
    if (initializing and not has_any_regular_container_started(containers)) or _any_waiting(containers, sidecars):
        return "Pending"
    if any(container.state is ContainerState.ABSENT for container in (*containers, *sidecars)):
        return "Pending"
    if any(container.state is ContainerState.RUNNING for container in (*containers, *sidecars)):
        return "Running"
    if not containers:
        return "Pending"
    return _phase_when_all_stopped(restart_policy, containers, pod_is_terminal and not static)


def _phase_when_all_stopped(restart_policy: str, containers: Sequence[ContainerView], is_terminal: bool) -> str:
    succeeded = all(
        container.state is ContainerState.TERMINATED and container.exit_code == 0 for container in containers
    )
    if restart_policy == "Always" and not is_terminal:
        return "Running"
    if succeeded:
        return "Succeeded"
    return "Failed" if is_terminal or restart_policy == "Never" else "Running"


def _failed_initialization(container: ContainerView) -> bool:
    if container.state is ContainerState.TERMINATED:
        return container.exit_code != 0
    return container.state is ContainerState.WAITING and container.last_exit_code not in (None, 0)


def _pending_initialization(container: ContainerView) -> bool:
    if container.state is ContainerState.TERMINATED:
        return False
    return container.state is not ContainerState.WAITING or container.last_exit_code is None


def _sidecar_not_started(container: ContainerView) -> bool:
    if container.state is ContainerState.RUNNING:
        return not container.started
    return container.state is ContainerState.WAITING and container.last_exit_code is None


def _any_waiting(containers: Iterable[ContainerView], sidecars: Iterable[ContainerView]) -> bool:
    """Whether a container waits for its first start, and not for a restart."""
    return any(
        container.state is ContainerState.WAITING and container.last_exit_code is None
        for container in (*containers, *sidecars)
    )


def has_any_regular_container_started(containers: Iterable[ContainerView]) -> bool:
    """Whether the pod got past initialization. Source: container/helpers.go, HasAnyRegularContainerStarted."""
    return any(container.state in (ContainerState.RUNNING, ContainerState.TERMINATED) for container in containers)


# Restarts


def should_container_be_restarted(state: str | None, exit_code: int, restart_policy: str, pod_deleting: bool) -> bool:
    """Whether the kubelet should start a container that is in this state of the runtime.

    state: created, running, exited or unknown; None when it was never created.
    Source: container/helpers.go, ShouldContainerBeRestarted
    """
    if pod_deleting:
        return False
    if state is None or state in ("created", "unknown"):
        return True
    if state == "running" or restart_policy == "Never":
        return False
    return restart_policy != "OnFailure" or exit_code != 0


def crash_loop_back_off_seconds(
    restarts: int, base_seconds: int = BACK_OFF_BASE_SECONDS, max_seconds: int = BACK_OFF_MAX_SECONDS
) -> int:
    """The wait between an exit and the next start, after `restarts` consecutive restarts.

    0 for the first restart, then 10, 20, 40, 80, 160, 300, 300... seconds.
    Source: pkg/kubelet/kuberuntime/kuberuntime_manager.go, doBackOff; pkg/kubelet/kubelet.go (constants)
    """
    if restarts <= 0:
        return 0
    # Beyond this many doublings every base has reached every cap.
    return min(base_seconds << min(restarts - 1, 32), max_seconds)


# Deletion

MINIMUM_GRACE_PERIOD_SECONDS = 2
"""The least time between SIGTERM and SIGKILL. Source: kuberuntime_manager.go (minimumGracePeriodInSeconds)"""


@frozen(kw_only=True)
class Termination:
    """How long after it was told to stop a container gets SIGTERM and, if it still runs, SIGKILL."""

    sigterm_seconds: int
    sigkill_seconds: int


def kill_container(grace_period_seconds: int, pre_stop_seconds: int) -> Termination:
    """The times of the signals: the preStop hook runs within the grace period, and SIGTERM gets the rest.

    Source: kuberuntime_container.go, killContainer
    """
    hook = min(pre_stop_seconds, grace_period_seconds)
    rest = max(grace_period_seconds - hook, MINIMUM_GRACE_PERIOD_SECONDS)
    return Termination(sigterm_seconds=hook, sigkill_seconds=hook + rest)


def check_graceful_delete(
    requested_seconds: int | None, termination_grace_period_seconds: int | None, node_name: str | None, phase: str
) -> int:
    """The grace period of a pod's deletion: forced to 0 when it is unbound or terminal; a negative one is 1.

    Source: pkg/registry/core/pod/strategy.go, CheckGracefulDelete
    """
    if not node_name or is_pod_terminal(phase):
        return 0
    period = requested_seconds if requested_seconds is not None else termination_grace_period_seconds or 0
    return period if period >= 0 else 1
