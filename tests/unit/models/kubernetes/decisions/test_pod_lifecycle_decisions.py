"""Phase, restarts, back-off, readiness and grace period of a pod."""

import pytest

from clusterproof.models.kubernetes.decisions.pod_lifecycle import (
    ContainerState,
    ContainerView,
    check_graceful_delete,
    crash_loop_back_off_seconds,
    ensure_pod_phase_is_terminal,
    get_phase,
    should_container_be_restarted,
)

ABSENT = ContainerView()
CREATING = ContainerView(state=ContainerState.WAITING)
BACKING_OFF = ContainerView(state=ContainerState.WAITING, last_exit_code=1)
RUNNING = ContainerView(state=ContainerState.RUNNING, ready=True, started=True)
STARTING = ContainerView(state=ContainerState.RUNNING)
DONE = ContainerView(state=ContainerState.TERMINATED, exit_code=0)
FAILED = ContainerView(state=ContainerState.TERMINATED, exit_code=1)


@pytest.mark.parametrize(
    ("policy", "containers", "phase"),
    [
        ("Always", [ABSENT], "Pending"),
        ("Always", [RUNNING, CREATING], "Pending"),
        ("Always", [RUNNING, FAILED], "Running"),
        ("Always", [FAILED, FAILED], "Running"),
        ("Always", [BACKING_OFF], "Running"),
        ("OnFailure", [DONE, FAILED], "Running"),
        ("OnFailure", [DONE, DONE], "Succeeded"),
        ("Never", [DONE, FAILED], "Failed"),
        ("Never", [DONE, RUNNING], "Running"),
    ],
)
def test_the_phase_follows_the_containers(policy: str, containers: list[ContainerView], phase: str) -> None:
    """A pod is Pending until all containers have started, and ends only when its policy restarts none of them."""
    assert phase == get_phase(policy, containers)


def test_a_pod_that_is_finished_with_ends_whatever_its_policy() -> None:
    """After the kubelet has terminated a pod, exit codes decide its phase, whatever its policy is; static pods still
    restart.
    """
    assert get_phase("Always", [DONE], pod_is_terminal=True) == "Succeeded"
    assert get_phase("Always", [DONE, FAILED], pod_is_terminal=True) == "Failed"
    assert get_phase("Always", [DONE], pod_is_terminal=True, static=True) == "Running"
    assert [ensure_pod_phase_is_terminal(phase) for phase in ("Running", "Succeeded")] == ["Failed", "Succeeded"]


def test_initialization_comes_first() -> None:
    """A pod is Pending while an init container runs, fails with it if the policy
    is Never, and ignores a late sidecar.
    """
    assert get_phase("Always", [ABSENT], [RUNNING]) == "Pending"
    assert get_phase("Never", [ABSENT], [FAILED]) == "Failed"
    assert get_phase("Always", [ABSENT], [FAILED]) == "Pending"
    assert get_phase("Always", [RUNNING], [DONE], [STARTING]) == "Running"
    assert get_phase("Always", [CREATING], [DONE], [STARTING]) == "Pending"


def test_the_restart_policy_matters_only_after_an_exit() -> None:
    """A container that never ran or whose state is unknown is started with every policy, except in a pod that is being
    deleted.
    """
    assert should_container_be_restarted(None, 0, "Never", False)
    assert should_container_be_restarted("unknown", 0, "Never", False)
    assert not should_container_be_restarted("running", 0, "Always", False)
    assert not should_container_be_restarted("exited", 0, "OnFailure", False)
    assert should_container_be_restarted("exited", 1, "OnFailure", False)
    assert not should_container_be_restarted("exited", 1, "Always", True)


def test_the_crash_loop_schedule() -> None:
    """The first restart is immediate, and later ones wait from 10 s, doubling up to 5 minutes."""
    assert [crash_loop_back_off_seconds(n) for n in range(8)] == [0, 10, 20, 40, 80, 160, 300, 300]
    assert crash_loop_back_off_seconds(10_000) == 300


def test_pods_without_kubelet_or_without_containers_get_no_grace() -> None:
    """A pod without a node and a finished pod are deleted at once; others get the requested grace period, or else their
    own.
    """
    assert check_graceful_delete(30, 30, None, "Pending") == 0
    assert check_graceful_delete(30, 30, "n1", "Failed") == 0
    assert check_graceful_delete(None, 30, "n1", "Running") == 30
    assert check_graceful_delete(5, 30, "n1", "Running") == 5
    assert check_graceful_delete(0, 30, "n1", "Running") == 0
    assert check_graceful_delete(-3, 30, "n1", "Running") == 1
