"""The status that the kubelet reports for a container that the runtime has lost.

Source: pkg/kubelet/kubelet_pods.go (convertToAPIContainerStatuses)
"""

from clusterproof.data_classes import frozen

UNKNOWN_EXIT_CODE = 137
"""The exit code of a running container that the runtime has lost (ContainerStatusUnknown)."""


@frozen(kw_only=True)
class LostContainer:
    """The status of a container that the runtime does not know: it waits to be created."""

    restarts: int
    exit_code: int | None
    """The assumed exit code; None if it has never run."""


def status_of_lost_container(*, was_running: bool, restarts: int, pod_deleting: bool = False) -> LostContainer:
    """The new status of a container that the runtime does not know. The arguments are from its last status.

    Source: convertToAPIContainerStatuses
    """
    if not was_running:
        return LostContainer(restarts=restarts, exit_code=None)
    return LostContainer(restarts=restarts if pod_deleting else restarts + 1, exit_code=UNKNOWN_EXIT_CODE)
