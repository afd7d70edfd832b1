"""Several control-plane nodes: which API servers answer, whether etcd can write, and which processes lead.

Source: https://etcd.io/docs/v3.6/faq/ (size of a quorum); staging/src/k8s.io/client-go/tools/leaderelection
"""

from functools import cache

import pytest
from hypothesis import given
from hypothesis import strategies as st
from support.kubernetes.clusters import (
    CONTROL_PLANE,
    CONTROL_PLANE2,
    CONTROL_PLANE3,
    WORKER,
    after,
    changed,
    is_enabled,
    pod,
    running_cluster,
)

from clusterproof import Timer
from clusterproof.models.kubernetes.components import apiserver, control_plane, etcd, faults, kubelet
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.client.client import Client
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import NodeId, PodId, ProcessId, StaticPodId
from clusterproof.models.kubernetes.state.static_pods import APISERVER, COMPONENTS, CONTROLLER_MANAGER, ETCD, SCHEDULER
from clusterproof.models.kubernetes.state.static_pods import static_pod as on

NODES = (CONTROL_PLANE, CONTROL_PLANE2, CONTROL_PLANE3)


@cache
def calm(control_planes: int = 3) -> Cluster:
    """Return a cluster in which a pod runs."""
    return running_cluster(pod(), control_planes=control_planes)


def killed(c: Cluster, *processes: tuple[str, NodeId]) -> Cluster:
    """Return the cluster after these processes were killed."""
    for component, n in processes:
        c = after(c, faults.kill_process, ProcessId(f"{component} on {n}"))
    return c


def stopped(c: Cluster, n: NodeId) -> Cluster:
    """Return the cluster after one of its control-plane nodes was stopped."""
    found: Cluster = faults.stop_control_plane.outcomes(c)[f"node={n}"]
    return found


def waited(c: Cluster, component: str) -> Cluster:
    """Return the cluster in which the Lease of a component was not renewed for its whole duration."""
    return changed(c, "leases", component, silent=Timer(0))


# ---------------------------------------------------------------- processes, members, apiservers


def test_every_control_plane_node_has_its_static_pods() -> None:
    """Each control-plane node runs all four components, and each of these processes can be killed by its name."""
    c = calm()

    assert set(c.static_pods) == {StaticPodId(f"{k}-{n}") for k in COMPONENTS for n in NODES}
    assert {ProcessId(f"{k} on {n}") for k in COMPONENTS for n in NODES} <= set(c.scope.processes)


def test_one_control_plane_has_no_election() -> None:
    """With one control-plane node there is no Lease in the state, and processes have the names of their components."""
    c = calm(1)

    assert (list(c.leases), set(COMPONENTS) - set(c.scope.processes)) == ([], set())
    assert not any(is_enabled(c, control_plane.acquire_lease, s) for s in c.static_pods)


@pytest.mark.parametrize(("members", "tolerated"), [(1, 0), (3, 1), (5, 2)])
def test_a_store_tolerates_the_loss_of_less_than_half(members: int, tolerated: int) -> None:
    """One member of etcd tolerates no loss, three tolerate one, and five tolerate two."""
    c = calm(members)
    for lost, n in enumerate(c.scope.control_planes, start=1):
        c = changed(c, "static_pods", on(ETCD, n), running=False)
        assert etcd.is_up(c) is (lost <= tolerated)


@given(down=st.sets(st.sampled_from([(k, n) for k in (ETCD, APISERVER) for n in NODES])))
def test_requests_are_answered_where_an_apiserver_has_its_member_and_a_quorum(down: set[tuple[str, NodeId]]) -> None:
    """A request is answered exactly if an API server runs with its etcd member, and most members run."""
    c = calm()
    for component, n in down:
        c = changed(c, "static_pods", on(component, n), running=False)
    pairs = [n for n in NODES if (ETCD, n) not in down and (APISERVER, n) not in down]
    quorum = sum((ETCD, n) in down for n in NODES) <= 1

    assert apiserver.is_serving(c) is (quorum and bool(pairs))
    assert [n for n in NODES if apiserver.answers_on(c, n)] == (pairs if quorum else [])
    assert (Client(instant=Instant(cluster=c), namespace=None).refusal() == "") is apiserver.is_serving(c)


def test_kubectl_hears_nothing_from_a_load_balancer_without_apiservers() -> None:
    """Without a running API server, the load balancer accepts the connection and closes it."""
    c = stopped(stopped(calm(), CONTROL_PLANE), CONTROL_PLANE2)

    assert Client(instant=Instant(cluster=c), namespace=None).refusal() == "Unable to connect to the server: EOF"


def test_workers_notice_nothing_of_one_node_less() -> None:
    """Kubelets and proxies use the load balancer, so the loss of one control-plane node does not affect them."""
    assert apiserver.is_reachable_from(stopped(calm(), CONTROL_PLANE), WORKER)


def test_a_member_that_returns_rejoins() -> None:
    """If two of three etcd members are lost, the return of one restores the quorum."""
    c = killed(calm(), (ETCD, CONTROL_PLANE), (ETCD, CONTROL_PLANE3))
    assert not apiserver.is_serving(c)
    c = after(c, control_plane.start_static_pod, on(ETCD, CONTROL_PLANE3))

    assert [apiserver.answers_on(c, n) for n in NODES] == [False, True, True]


@pytest.mark.slow
def test_an_apiserver_starts_only_with_its_member_and_a_quorum() -> None:
    """An API server starts only if the etcd member of its own node runs and there is a quorum."""
    c = killed(calm(), (APISERVER, CONTROL_PLANE), *((ETCD, n) for n in NODES))
    startable = []
    for n in (CONTROL_PLANE, CONTROL_PLANE2):
        c = after(c, control_plane.start_static_pod, on(ETCD, n))
        startable.append(is_enabled(c, control_plane.start_static_pod, on(APISERVER, CONTROL_PLANE)))

    assert startable == [False, True]


# ---------------------------------------------------------------- faults


def test_any_control_plane_node_may_be_stopped_and_started() -> None:
    """The fault can stop any running control-plane node, and its repair starts any stopped one."""
    c = stopped(calm(), CONTROL_PLANE2)

    assert set(faults.stop_control_plane.outcomes(c)) == {f"node={CONTROL_PLANE}", f"node={CONTROL_PLANE3}"}
    assert set(faults.start_control_plane.outcomes(c)) == {f"node={CONTROL_PLANE2}"}
    assert [c.static_pods[on(k, n)].running for n in NODES for k in COMPONENTS] == [True] * 4 + [False] * 4 + [True] * 4


@pytest.mark.parametrize("n", NODES)
def test_faults_on_workers_spare_every_control_plane_node(n: NodeId) -> None:
    """Faults of workers never strike a control-plane node."""
    assert not any(is_enabled(calm(), f, n) for f in (faults.crash_node, faults.reboot_node, faults.partition_node))


def test_a_silent_control_plane_node_is_noticed_by_the_leader() -> None:
    """If a control-plane node stops, the remaining controller manager notices its missing heartbeats."""
    c = stopped(calm(), CONTROL_PLANE2)

    assert c.nodes[CONTROL_PLANE2].grace == Timer(50)
    assert not is_enabled(c, kubelet.renew_lease, CONTROL_PLANE2)


# ---------------------------------------------------------------- leaders


def test_the_first_node_leads_at_first() -> None:
    """At the start, the processes of the first control-plane node hold the Leases."""
    assert {lease.holder for lease in calm().leases.values()} == {
        on(CONTROLLER_MANAGER, CONTROL_PLANE),
        on(SCHEDULER, CONTROL_PLANE),
    }


@pytest.mark.parametrize("n", [CONTROL_PLANE2, CONTROL_PLANE3])
def test_who_does_not_lead_is_not_missed(n: NodeId) -> None:
    """If a process that does not lead is down, everything continues."""
    c = killed(calm(), (CONTROLLER_MANAGER, n), (SCHEDULER, n))

    assert control_plane.controllers_run(c)
    assert control_plane.scheduler_runs(c)
    assert c.leases == calm().leases


@pytest.mark.slow
def test_nobody_leads_until_the_lease_counts_as_abandoned() -> None:
    """After the leader is lost, no process works for 15 seconds; then exactly one of the others takes over."""
    c = killed(calm(), (SCHEDULER, CONTROL_PLANE))
    waiting = [on(SCHEDULER, n) for n in NODES[1:]]
    assert c.leases[SCHEDULER].silent == Timer(15)
    assert not control_plane.scheduler_runs(c)
    assert not any(is_enabled(c, control_plane.acquire_lease, s) for s in c.static_pods)
    c = waited(c, SCHEDULER)
    assert [s for s in c.static_pods if is_enabled(c, control_plane.acquire_lease, s)] == waiting
    c = after(c, control_plane.acquire_lease, waiting[1])

    assert control_plane.scheduler_runs(c)
    assert not any(is_enabled(c, control_plane.acquire_lease, s) for s in c.static_pods)
    assert c.leases[SCHEDULER].silent == Timer()


def test_a_restarted_leader_has_to_wait_like_any_other() -> None:
    """A restarted leader must wait like the others, because it has a new identity."""
    leader = on(SCHEDULER, CONTROL_PLANE)
    c = after(killed(calm(), (SCHEDULER, CONTROL_PLANE)), control_plane.start_static_pod, leader)

    assert not control_plane.scheduler_runs(c)
    assert not is_enabled(c, control_plane.acquire_lease, leader)
    assert is_enabled(waited(c, SCHEDULER), control_plane.acquire_lease, leader)


def test_a_leader_needs_the_apiserver_of_its_own_node() -> None:
    """A leader whose own API server is down can neither work nor renew its Lease, so it exits and another one takes
    over.
    """
    c = killed(calm(), (APISERVER, CONTROL_PLANE))
    leader, other = on(CONTROLLER_MANAGER, CONTROL_PLANE), on(CONTROLLER_MANAGER, CONTROL_PLANE2)
    assert apiserver.is_serving(c)
    assert not control_plane.controllers_run(c)
    assert (c.static_pods[leader].lease, c.leases[CONTROLLER_MANAGER].silent) == (Timer(10), Timer(15))
    c = after(changed(c, "static_pods", leader, lease=Timer(0)), control_plane.exit_without_lease, leader)
    assert not is_enabled(c, control_plane.start_static_pod, leader)
    c = after(waited(c, CONTROLLER_MANAGER), control_plane.acquire_lease, other)

    assert control_plane.controllers_run(c)


def test_a_leader_whose_apiserver_is_back_in_time_stays() -> None:
    """If the API server of a leader returns in time, its timer and those of the waiting processes stop."""
    leader = on(CONTROLLER_MANAGER, CONTROL_PLANE)
    c = killed(calm(), (APISERVER, CONTROL_PLANE))
    c = after(c, control_plane.start_static_pod, on(APISERVER, CONTROL_PLANE))
    c = after(c, control_plane.renew_lease, leader)

    assert (c.static_pods[leader].lease, c.leases[CONTROLLER_MANAGER].silent) == (Timer(), Timer())
    assert control_plane.controllers_run(c)


def test_a_leader_that_was_replaced_exits() -> None:
    """A leader that reaches its API server after another one took over cannot renew the Lease, and exits."""
    leader, other = on(SCHEDULER, CONTROL_PLANE), on(SCHEDULER, CONTROL_PLANE2)
    c = waited(killed(calm(), (APISERVER, CONTROL_PLANE)), SCHEDULER)
    c = after(c, control_plane.acquire_lease, other)
    c = after(c, control_plane.start_static_pod, on(APISERVER, CONTROL_PLANE))
    assert not is_enabled(c, control_plane.renew_lease, leader)
    c = after(changed(c, "static_pods", leader, lease=Timer(0)), control_plane.exit_without_lease, leader)

    assert c.leases[SCHEDULER].holder == other


def test_without_a_quorum_every_leader_counts() -> None:
    """Without a quorum every leader loses its Lease and exits, while processes that do not lead keep running."""
    c = killed(calm(), (ETCD, CONTROL_PLANE2), (ETCD, CONTROL_PLANE3))

    assert {s for s, process in c.static_pods.items() if process.lease.armed} == {
        on(CONTROLLER_MANAGER, CONTROL_PLANE),
        on(SCHEDULER, CONTROL_PLANE),
    }


def test_a_new_leader_starts_with_an_empty_memory() -> None:
    """A new leader gives a silent node the whole grace period again, and has no planned evictions."""
    c = after(calm(), faults.partition_node, WORKER)
    c = changed(changed(c, "nodes", WORKER, grace=Timer(1)), "pods", PodId("bare"), eviction=Timer(200))
    old = killed(c, (APISERVER, CONTROL_PLANE))
    c = after(waited(old, CONTROLLER_MANAGER), control_plane.acquire_lease, on(CONTROLLER_MANAGER, CONTROL_PLANE3))

    assert old.nodes[WORKER].grace == Timer(1)
    assert (c.nodes[WORKER].grace, c.nodes[CONTROL_PLANE2].grace) == (Timer(50), Timer())
    assert c.pods[PodId("bare")].eviction == Timer()
