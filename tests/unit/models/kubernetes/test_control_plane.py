"""The control plane's processes: the order of their restarts, what they forget, and their leases.

Source: staging/src/k8s.io/client-go/tools/leaderelection; kubeadm's static pods
"""

from functools import cache

import pytest
from support.kubernetes.clusters import CONTROL_PLANE, WORKER, after, changed, is_enabled, pod, running_cluster

from clusterproof import Map, Timer, evolve
from clusterproof.models.kubernetes.components import control_plane, faults, kubelet
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import PodId, ProcessId, StaticPodId, ZoneId

BARE = PodId("bare")
ETCD, APISERVER, MANAGER, SCHEDULER = (
    StaticPodId(f"{name}-{CONTROL_PLANE}")
    for name in ("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler")
)


@cache
def calm() -> Cluster:
    """Return a cluster in which a pod runs."""
    return running_cluster(pod())


@cache
def booted() -> Cluster:
    """Return the same cluster directly after its control-plane node was stopped and started."""
    return after(after(calm(), faults.stop_control_plane), faults.start_control_plane)


def startable(c: Cluster) -> list[StaticPodId]:
    """Return the static pods that the kubelet could start now."""
    return [s for s in c.scope.static_pods if is_enabled(c, control_plane.start_static_pod, s)]


@pytest.mark.slow
def test_static_pods_come_back_in_the_order_of_their_needs() -> None:
    """etcd starts first, then the API server, and then the other static pods."""
    c = booted()
    assert startable(c) == [ETCD]
    c = after(c, control_plane.start_static_pod, ETCD)
    assert startable(c) == [APISERVER]
    c = after(c, control_plane.start_static_pod, APISERVER)
    assert startable(c) == [MANAGER, SCHEDULER]


def test_every_start_counts_as_a_restart() -> None:
    """Every start of a static pod increases its RESTARTS, up to a limit."""
    c = after(booted(), control_plane.start_static_pod, ETCD)
    assert c.static_pods[ETCD].restarts == 1
    for _ in range(2):
        c = after(after(c, faults.kill_process, ProcessId("etcd")), control_plane.start_static_pod, ETCD)

    assert c.static_pods[ETCD].restarts == control_plane.MAX_RESTARTS == 2


@pytest.mark.parametrize("part", ["up", "kubelet", "runtime"])
def test_static_pods_need_their_machine(part: str) -> None:
    """No static pod starts without power, kubelet and container runtime on the control-plane node."""
    assert startable(changed(booted(), "machines", CONTROL_PLANE, **{part: False})) == []


def test_the_application_notices_nothing() -> None:
    """Stopping and starting the control plane changes no container and no object of the application."""
    before, stopped = calm(), after(calm(), faults.stop_control_plane)

    assert (stopped.containers, stopped.pods, stopped.proxies) == (before.containers, before.pods, before.proxies)


@pytest.mark.parametrize("process", ["etcd", "kube-apiserver"])
def test_leaders_stay_ten_seconds_without_an_apiserver(process: str) -> None:
    """A leader that cannot renew its lease exits after 10 seconds."""
    c = after(calm(), faults.kill_process, ProcessId(process))
    assert {c.static_pods[s].lease for s in (MANAGER, SCHEDULER)} == {Timer(10)}
    assert not is_enabled(c, control_plane.exit_without_lease, MANAGER)
    c = changed(c, "static_pods", MANAGER, lease=Timer(0))

    assert not after(c, control_plane.exit_without_lease, MANAGER).static_pods[MANAGER].running


def test_leaders_stay_when_the_apiserver_is_back_in_time() -> None:
    """If the API server returns in time, a leader renews its lease and stays."""
    c = after(calm(), faults.kill_process, ProcessId("kube-apiserver"))
    assert not is_enabled(c, control_plane.renew_lease, MANAGER)
    c = after(c, control_plane.start_static_pod, APISERVER)
    c = after(c, control_plane.renew_lease, MANAGER)

    assert (c.static_pods[MANAGER].running, c.static_pods[MANAGER].lease) == (True, Timer())


def test_a_controller_manager_that_stops_forgets_its_timers() -> None:
    """A controller manager that stops forgets silent nodes, eviction rates and planned evictions."""
    c = after(calm(), faults.partition_node, WORKER)
    c = changed(c, "pods", BARE, eviction=Timer(200))
    c = evolve(c, zones=Map({ZoneId("the only zone"): Timer(5)}))
    c = after(c, faults.kill_process, ProcessId("kube-controller-manager"))

    assert [node.grace for node in c.nodes.values()] == [Timer()] * 2
    assert (c.pods[BARE].eviction, list(c.zones.values())) == (Timer(), [Timer()])


def test_a_controller_manager_that_starts_counts_from_now() -> None:
    """After the controller manager starts, a silent node gets the whole grace period again."""
    c = after(calm(), faults.partition_node, WORKER)
    c = changed(c, "nodes", WORKER, grace=Timer(1))
    c = after(c, faults.kill_process, ProcessId("kube-controller-manager"))
    c = after(c, control_plane.start_static_pod, MANAGER)

    assert (c.nodes[WORKER].grace, c.nodes[CONTROL_PLANE].grace) == (Timer(50), Timer())


def test_a_scheduler_that_stops_takes_no_other_memory_with_it() -> None:
    """A scheduler that stops does not reset the timers of nodes, which belong to the controller manager."""
    c = after(calm(), faults.partition_node, WORKER)
    killed = after(c, faults.kill_process, ProcessId("kube-scheduler"))

    assert killed.nodes == c.nodes


def test_a_kubelet_restarts_static_pods_before_it_has_synced() -> None:
    """A restarted kubelet starts static pods before it reaches the API server,
    because their manifests are on its disk.
    """
    c = booted()

    assert not c.machines[CONTROL_PLANE].synced
    assert not is_enabled(c, kubelet.sync, CONTROL_PLANE)
    assert startable(c) == [ETCD]
