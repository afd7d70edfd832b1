"""What each fault stops, and what repairs it."""

from functools import cache

import pytest
from support.kubernetes.clusters import CONTROL_PLANE, WORKER, after, deployment, is_enabled, running_cluster

from clusterproof.models.kubernetes.components import apiserver, faults, kubelet
from clusterproof.models.kubernetes.state import Cluster, ContainerState
from clusterproof.models.kubernetes.state.names import PodId, ProcessId

POD = PodId("web-a")


@cache
def calm() -> Cluster:
    """Return a running Deployment of one pod."""
    return running_cluster(deployment())


def test_every_fault_is_listed() -> None:
    """Every fault of the model can be selected by its name."""
    assert [fault.action for fault in faults.FAULTS] == faults.faults.actions


def test_a_stopped_control_plane_takes_all_its_processes_along() -> None:
    """A stopped control plane has no running static pod and answers no request, and the workers do not change."""
    c = after(calm(), faults.stop_control_plane)

    assert not any(process.running for process in c.static_pods.values())
    assert not c.machines[CONTROL_PLANE].up
    assert c.machines[WORKER] == calm().machines[WORKER]
    assert c.containers == calm().containers


def test_a_crashed_worker_does_not_return() -> None:
    """A crashed worker never returns: its containers are gone, and its objects stay."""
    c = after(calm(), faults.crash_node, WORKER)

    assert (POD in c.pods, POD in c.containers) == (True, False)
    assert not is_enabled(c, faults.start_node, WORKER)


def test_a_rebooted_worker_returns() -> None:
    """After a reboot, the pods of a worker start again when its kubelet has synced, with one more restart."""
    c = after(after(calm(), faults.reboot_node, WORKER), faults.start_node, WORKER)
    assert not is_enabled(c, kubelet.start_container, WORKER, POD)
    c = after(c, kubelet.sync, WORKER)

    assert after(c, kubelet.start_container, WORKER, POD).containers[POD].crashes == 1


def test_a_partition_leaves_everything_running() -> None:
    """A network partition stops nothing on the node, and only cuts its connection to the API server."""
    c = after(calm(), faults.partition_node, WORKER)

    assert c.containers == calm().containers
    assert (apiserver.is_reachable_from(c, WORKER), apiserver.is_serving(c)) == (False, True)
    assert apiserver.is_reachable_from(after(c, faults.mend_link, WORKER), WORKER)


def test_a_crashed_container_leaves_its_pod() -> None:
    """A crashed container leaves its pod and its machine unchanged."""
    c = after(calm(), faults.crash_container, POD)

    assert (c.containers[POD].state, c.containers[POD].ready) == (ContainerState.EXITED, False)
    assert (c.pods, c.machines) == (calm().pods, calm().machines)


@pytest.mark.parametrize("process", ["kubelet", "containerd", "kube-proxy"])
def test_a_killed_process_leaves_containers_and_rules(process: str) -> None:
    """A killed process leaves containers and rules as they are, and the service manager restarts it."""
    c = after(calm(), faults.kill_process, ProcessId(f"{process} on {WORKER}"))
    assert (c.containers, c.proxies) == (calm().containers, calm().proxies)

    back = after(c, faults.restart_process, WORKER).machines[WORKER]
    assert (back.kubelet, back.runtime, back.proxy) == (True, True, True)


def test_faults_on_workers_spare_the_control_plane() -> None:
    """Crash, reboot and partition strike only workers; the control plane has its own fault."""
    for fault in (faults.crash_node, faults.reboot_node, faults.partition_node):
        assert not is_enabled(calm(), fault, CONTROL_PLANE)


def test_what_is_down_does_not_go_down_again() -> None:
    """A fault does not strike a machine or process that is already down."""
    c = after(calm(), faults.crash_node, WORKER)

    assert not is_enabled(c, faults.crash_node, WORKER)
    assert not is_enabled(c, faults.kill_process, ProcessId(f"kubelet on {WORKER}"))
