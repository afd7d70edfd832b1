"""Nodes that the user gives up: which pods the garbage collector deletes, and what happens on the machine.

Source: pkg/controller/podgc/gc_controller.go, pkg/kubelet/kubelet_node_status.go,
https://kubernetes.io/docs/concepts/cluster-administration/node-shutdown/#non-graceful-node-shutdown
"""

from functools import cache
from typing import Any

import pytest
from support.kubernetes.clusters import (
    AGENT,
    CONTROL_PLANE,
    WORKER,
    WORKER2,
    after,
    busy_cluster,
    changed,
    daemon_set,
    deployment,
    is_enabled,
    job,
    pod,
    running_cluster,
    service,
    small_system,
    stateful_set,
    without,
)

from clusterproof import Map, Timer, evolve
from clusterproof.checker.check import check_system
from clusterproof.models.kubernetes.components import (
    control_plane,
    daemonset_controller,
    endpointslice_controller,
    faults,
    job_controller,
    kubectl,
    kubectl_nodes,
    kubelet,
    node_lifecycle,
    node_objects,
    pod_gc,
    scheduler,
    taint_eviction,
)
from clusterproof.models.kubernetes.decisions.daemonset import DaemonSetCounts
from clusterproof.models.kubernetes.explain.narration import explain, unschedulable_pods
from clusterproof.models.kubernetes.state import Cluster, ConditionStatus, DrainState, Node, PodPhase, RemovableNode
from clusterproof.models.kubernetes.state.job_state import PodCount
from clusterproof.models.kubernetes.state.names import NodeId, PodId, ProcessId, RemovableNodeId, ServiceId
from clusterproof.models.kubernetes.state.static_pods import CONTROLLER_MANAGER, static_pod

BARE, DB_0, PI_A, WEB = PodId("bare"), PodId("db-0"), PodId("pi-a"), ServiceId("web")
LOST = RemovableNodeId(WORKER)
GIVING_UP: dict[str, Any] = {
    "targets": dict.fromkeys(("delete_node", "taint_out_of_service", "untaint_out_of_service"), (WORKER,)),
    "actions": {"delete-node": 1, "taint-out-of-service": 1, "untaint-out-of-service": 1},
}
DUE = Timer(0)


@cache
def calm(*documents: str, **options: Any) -> Cluster:
    """Return a cluster with one worker, which the user may give up."""
    return running_cluster(*documents, **GIVING_UP, **options)


@cache
def deleted(*documents: str, **options: Any) -> Cluster:
    """Return the same cluster after `kubectl delete node`."""
    return after(calm(*documents, **options), kubectl_nodes.delete_node, LOST)


def silent(c: Cluster) -> Cluster:
    """Return the cluster after the worker died, and the control plane has noticed it."""
    c = changed(c, "machines", WORKER, up=False, kubelet=False)
    return changed(c, "nodes", WORKER, ready=ConditionStatus.UNKNOWN)


# ---------------------------------------------------------------- kubectl delete node


def test_a_cluster_whose_user_gives_no_node_up_knows_nothing_of_it() -> None:
    """Without actions that give up nodes, the state has no fields for them."""
    assert not running_cluster(pod()).removable_nodes


@pytest.mark.slow
def test_a_deleted_node_is_gone_with_all_that_was_said_of_it() -> None:
    """Deleting a Node removes its cordon, taints, conditions and heartbeat timer, but does not change the machine."""
    c = changed(silent(calm(pod())), "nodes", WORKER, unschedulable=True, unreachable_no_execute=True, grace=DUE)
    gone = after(c, kubectl_nodes.delete_node, LOST)

    version = gone.nodes[WORKER].resource_version
    assert gone.nodes[WORKER] == Node(resource_version=version)
    assert gone.removable_nodes[WORKER] == RemovableNode(exists=False)
    assert gone.machines == c.machines
    assert BARE in gone.pods
    assert not node_objects.exists(gone, WORKER)
    assert not is_enabled(gone, kubectl_nodes.delete_node, LOST)


def test_only_the_nodes_that_are_named_are_given_up() -> None:
    """Only the nodes in the scope can be given up."""
    c = running_cluster(pod(), targets={"delete_node": (WORKER,)}, actions={"delete-node": 1})

    assert list(c.removable_nodes) == [WORKER]
    assert not is_enabled(c, kubectl_nodes.taint_out_of_service, LOST)


@pytest.mark.slow
def test_a_careful_user_waits_until_the_machine_is_down() -> None:
    """With only_if_down, a node can be given up only while its machine is down."""
    c = calm(pod(), only_if_down=(("delete_node", WORKER),))

    assert not is_enabled(c, kubectl_nodes.delete_node, LOST)
    assert is_enabled(c, kubectl_nodes.taint_out_of_service, LOST)
    assert is_enabled(silent(c), kubectl_nodes.delete_node, LOST)


@pytest.mark.slow
def test_nothing_is_scheduled_to_a_node_that_is_gone() -> None:
    """No pod is scheduled to a deleted Node, and explanations do not mention it."""
    c = changed(deleted(pod()), "pods", BARE, node=None, phase=PodPhase.PENDING)

    assert [line.partition(": ")[0] for line in unschedulable_pods(c)[:2]] == [
        "Pod/bare cannot be scheduled:",
        "  kind-control-plane",
    ]
    assert not is_enabled(c, scheduler.bind, BARE)
    assert is_enabled(c, scheduler.report_unschedulable, BARE)


@pytest.mark.slow
def test_kubectl_finds_no_node_to_cordon_or_drain() -> None:
    """kubectl cannot cordon or drain a deleted Node."""
    c = deleted(pod(), drains=(WORKER,))

    assert not is_enabled(c, kubectl.cordon, WORKER)
    assert not is_enabled(c, kubectl.drain, WORKER)


@pytest.mark.slow
def test_nobody_counts_the_heartbeats_of_a_node_that_is_gone() -> None:
    """The heartbeats of a deleted Node are not monitored, even after the controller manager restarts."""
    c = after(deleted(pod()), faults.crash_node, WORKER)
    assert c.nodes[WORKER].grace == Timer()

    manager = static_pod(CONTROLLER_MANAGER, CONTROL_PLANE)
    c = after(changed(c, "static_pods", manager, running=False), control_plane.start_static_pod, manager)
    assert c.nodes[WORKER].grace == Timer()


def test_a_zone_whose_only_ready_node_is_gone_is_lost() -> None:
    """If the only ready Node of a zone is deleted and all others are silent, no node is tainted."""
    c, _ = small_system(pod(), workers=2, properties=(), **GIVING_UP).initial_states
    c = changed(c, "nodes", WORKER2, ready=ConditionStatus.UNKNOWN)
    c = changed(c, "nodes", CONTROL_PLANE, ready=ConditionStatus.UNKNOWN)
    assert is_enabled(c, node_lifecycle.taint_no_execute, WORKER2)

    c = after(c, kubectl_nodes.delete_node, LOST)
    assert not is_enabled(c, node_lifecycle.taint_no_execute, WORKER2)


@pytest.mark.slow
def test_a_wait_of_the_taint_eviction_outlives_the_node() -> None:
    """A planned eviction is cancelled when the taint is removed, but not when the Node is deleted."""
    c = changed(calm(pod()), "pods", BARE, eviction=Timer(300))
    assert is_enabled(c, taint_eviction.cancel, BARE)

    assert not is_enabled(after(c, kubectl_nodes.delete_node, LOST), taint_eviction.cancel, BARE)


@pytest.mark.slow
@pytest.mark.parametrize(("further", "stays"), [("", False), ("publishNotReadyAddresses: true", True)])
def test_a_pod_of_a_node_that_is_gone_has_no_endpoint(further: str, stays: bool) -> None:
    """A pod on a deleted Node has no endpoint, unless the Service publishes all addresses."""
    c = deleted(deployment(), service(further))

    assert is_enabled(c, endpointslice_controller.sync, WEB) is not stays


@pytest.mark.slow
def test_a_node_that_is_gone_runs_no_daemon_pod() -> None:
    """If a Node is deleted, its daemon pods that were not scheduled are deleted, and the others are left to the garbage
    collector.
    """
    c = deleted(daemon_set())
    assert WORKER not in daemonset_controller.desired_nodes(c, AGENT)
    assert daemonset_controller.wanted_status(c, AGENT) == DaemonSetCounts()
    assert not is_enabled(c, daemonset_controller.delete_pod, AGENT, WORKER)
    assert not is_enabled(c, daemonset_controller.create_pod, AGENT, WORKER)

    (p,) = c.pods
    unbound = changed(c, "pods", p, node=None, phase=PodPhase.PENDING)
    assert not after(unbound, daemonset_controller.delete_pod, AGENT, WORKER).pods


# ---------------------------------------------------------------- orphaned pods


def orphaned(c: Cluster) -> Cluster:
    """Return the cluster after the quarantine of 40 seconds."""
    return changed(c, "removable_nodes", WORKER, quarantine=DUE)


@pytest.mark.slow
def test_the_pods_of_a_node_that_is_gone_wait_for_forty_seconds() -> None:
    """The pods of a deleted Node are deleted only if it is still missing after 40 seconds."""
    c = deleted(pod())
    assert not is_enabled(c, pod_gc.delete_orphaned_pod, BARE, LOST)

    c = after(c, pod_gc.quarantine, LOST)
    assert c.removable_nodes[WORKER].quarantine == Timer(40)
    assert not is_enabled(c, pod_gc.quarantine, LOST)
    assert not is_enabled(c, pod_gc.delete_orphaned_pod, BARE, LOST)

    c = after(orphaned(c), pod_gc.delete_orphaned_pod, BARE, LOST)
    assert BARE not in c.pods
    assert BARE in c.containers
    assert after(c, pod_gc.end_quarantine, LOST).removable_nodes[WORKER].quarantine == Timer()


@pytest.mark.slow
def test_a_node_without_pods_has_no_quarantine() -> None:
    """A deleted Node without pods needs no quarantine."""
    assert not is_enabled(without(deleted(pod()), "pods", BARE), pod_gc.quarantine, LOST)


@pytest.mark.slow
def test_a_node_that_is_there_again_keeps_its_pods() -> None:
    """If a Node is registered again within 40 seconds, its pods stay."""
    c = changed(orphaned(deleted(pod())), "removable_nodes", WORKER, exists=True)

    assert not is_enabled(c, pod_gc.delete_orphaned_pod, BARE, LOST)
    assert after(c, pod_gc.end_quarantine, LOST).removable_nodes[WORKER] == RemovableNode()


@pytest.mark.slow
def test_a_controller_manager_that_ends_forgets_the_quarantine() -> None:
    """A restarted controller manager starts the quarantine again, because it was only in memory."""
    c = after(deleted(pod()), pod_gc.quarantine, LOST)
    c = after(c, faults.kill_process, ProcessId(CONTROLLER_MANAGER))

    assert c.removable_nodes[WORKER].quarantine == Timer()


@pytest.mark.slow
def test_an_orphaned_pod_of_a_job_becomes_failed_and_is_held() -> None:
    """An orphaned pod of a Job becomes Failed, and its finalizer keeps the object until the Job has counted it."""
    c = after(
        orphaned(after(busy_cluster(job(), targets=GIVING_UP["targets"]), kubectl_nodes.delete_node, LOST)),
        pod_gc.delete_orphaned_pod,
        PI_A,
        LOST,
    )

    assert (c.pods[PI_A].phase, c.pods[PI_A].deleting) == (PodPhase.FAILED, True)
    assert not is_enabled(c, pod_gc.delete_orphaned_pod, PI_A, LOST)
    c = changed(c, "job_pods", PI_A, count=PodCount.FAILED)
    assert PI_A not in after(c, job_controller.remove_finalizer, PI_A).pods


# ---------------------------------------------------------------- the kubelet of a node that is gone


@pytest.mark.slow
def test_a_kubelet_that_runs_on_never_registers_its_node_again() -> None:
    """A kubelet that keeps running never registers its deleted Node again, and the explanation says that a restart
    helps.
    """
    c = deleted(pod())

    assert not is_enabled(c, kubelet.register_node, WORKER)
    assert (
        "Node/kind-worker is gone, though its machine is up: its kubelet registers it again only when it is "
        "restarted" in explain(c, "")
    )


@pytest.mark.slow
def test_a_kubelet_that_is_restarted_creates_its_node_first() -> None:
    """A restarted kubelet first registers its Node, ready and without taints, and then lists its pods."""
    c = changed(deleted(pod()), "machines", WORKER, synced=False)
    c = evolve(c, drains=Map({**c.drains, WORKER: DrainState.DONE}))
    assert not is_enabled(c, kubelet.sync, WORKER)

    c = after(c, kubelet.register_node, WORKER)
    assert c.removable_nodes[WORKER] == RemovableNode()
    assert c.drains[WORKER] is DrainState.NONE
    assert is_enabled(c, kubelet.sync, WORKER)


@pytest.mark.slow
def test_a_drain_ends_when_its_node_is_there_again() -> None:
    """A drain ends when its Node is registered again, and new pods there are not evicted."""
    c = changed(deleted(pod()), "machines", WORKER, synced=False)
    c = evolve(c, drains=Map({**c.drains, WORKER: DrainState.DRAINING}))
    c = after(c, kubelet.register_node, WORKER)

    assert c.drains[WORKER] is DrainState.DONE
    assert not is_enabled(c, kubectl.evict, WORKER, BARE)


@pytest.mark.slow
def test_a_kubelet_that_is_cut_off_registers_nothing() -> None:
    """A kubelet without a connection to the API server cannot register its Node."""
    assert not is_enabled(
        changed(deleted(pod()), "machines", WORKER, synced=False, link=False), kubelet.register_node, WORKER
    )


@pytest.mark.slow
def test_a_kubelet_stops_what_was_taken_from_it() -> None:
    """A kubelet stops a pod whose object is gone as soon as it learns of this."""
    c = after(orphaned(deleted(pod())), pod_gc.delete_orphaned_pod, BARE, LOST)

    assert after(c, kubelet.hear_deletion, WORKER, BARE).containers[BARE].heard


# ---------------------------------------------------------------- the taint out-of-service


@cache
def out_of_service(*documents: str) -> Cluster:
    """Return a cluster with a worker that the user has taken out of service."""
    return after(calm(*documents), kubectl_nodes.taint_out_of_service, LOST)


@pytest.mark.slow
def test_a_node_out_of_service_takes_no_pod_and_keeps_none() -> None:
    """A node out of service accepts no pods, and those on it are deleted, with their own grace period if the machine is
    up.
    """
    c = out_of_service(pod())
    assert node_objects.OUT_OF_SERVICE_TAINT in scheduler.taints_of(c, WORKER)
    assert not is_enabled(c, kubectl_nodes.taint_out_of_service, LOST)

    c = after(c, taint_eviction.delete, BARE)
    assert c.pods[BARE].deleting
    assert not is_enabled(c, pod_gc.delete_pod_out_of_service, BARE, LOST)


@pytest.mark.slow
def test_a_terminating_pod_of_a_silent_node_out_of_service_goes() -> None:
    """A terminating pod on a silent node out of service is deleted by force, and other pods there are not."""
    c = silent(out_of_service(pod()))
    assert not is_enabled(c, pod_gc.delete_pod_out_of_service, BARE, LOST)

    c = changed(c, "pods", BARE, deleting=True)
    assert BARE not in after(c, pod_gc.delete_pod_out_of_service, BARE, LOST).pods
    assert not is_enabled(
        silent(changed(calm(pod()), "pods", BARE, deleting=True)), pod_gc.delete_pod_out_of_service, BARE, LOST
    )


@pytest.mark.slow
def test_the_taint_is_taken_away_again() -> None:
    """Only the user can remove the out-of-service taint."""
    c = out_of_service(pod())

    assert after(c, kubectl_nodes.untaint_out_of_service, LOST).removable_nodes == calm(pod()).removable_nodes
    assert not is_enabled(calm(pod()), kubectl_nodes.untaint_out_of_service, LOST)


@pytest.mark.slow
def test_a_daemon_pod_does_not_tolerate_it() -> None:
    """A daemon pod does not tolerate the out-of-service taint."""
    c = out_of_service(daemon_set())
    (p,) = c.pods

    assert WORKER not in daemonset_controller.desired_nodes(c, AGENT)
    assert is_enabled(c, taint_eviction.delete, p)


# ---------------------------------------------------------------- whole stories


BOTH = (WORKER, WORKER2)
PROPERTIES = ("replicas-converge", "at-most-one-pod-per-ordinal", "lost-pods-are-replaced")


def story(action: str, fault: str, *, careful: bool = False, nodes: tuple[NodeId, ...] = BOTH) -> dict[str, str]:
    """Return the verdicts about a StatefulSet on two workers, with these actions of the user for a lost worker."""
    system = small_system(
        stateful_set(1),
        workers=2,
        faults={fault: 1},
        targets={action: nodes} if action else {},
        actions={action.replace("_", "-"): 1} if action else {},
        only_if_down=[(action, n) for n in nodes] if careful else [],
        properties=PROPERTIES,
    )
    found = {(one.name, one.object_name): one.verdict for one in check_system(system).properties}
    about = {name: found.get((name, "StatefulSet/db")) for name in PROPERTIES}
    return {name: verdict.name if verdict is not None else "" for name, verdict in about.items()}


@pytest.mark.slow
def test_without_anybody_the_pod_of_a_lost_node_stays_terminating() -> None:
    """Without a user action, a StatefulSet never replaces a pod on a lost node, and the explanation says what would
    help.
    """
    assert story("", "crash-node") == dict(zip(PROPERTIES, ("REFUTED", "PROVED", ""), strict=True))

    c = changed(silent(running_cluster(stateful_set(1))), "machines", WORKER, lost=True)
    assert explain(changed(c, "pods", DB_0, deleting=True), "") == [
        "Pod/db-0 stays Terminating, as kind-worker is lost: no other pod is created as db-0",
        "  until that Node is deleted, or has the taint node.kubernetes.io/out-of-service",
    ]


@pytest.mark.slow
@pytest.mark.parametrize("action", ["taint_out_of_service", "delete_node"])
def test_a_careful_user_gets_the_pod_back(action: str) -> None:
    """If a user checks the lost node and gives it up, the pod runs elsewhere, and never twice."""
    found = story(action, "crash-node", careful=True)

    assert found["lost-pods-are-replaced"] == found["at-most-one-pod-per-ordinal"] == "PROVED"


@pytest.mark.slow
def test_a_lost_node_that_nobody_may_give_up_is_waited_for() -> None:
    """If no user may give up a lost node, nothing is claimed about the pods that are lost with it."""
    assert story("delete_node", "crash-node", careful=True, nodes=(WORKER,))["lost-pods-are-replaced"] == "PROVED"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("action", "fault", "verdict"),
    [
        ("taint_out_of_service", "crash-node", "PROVED"),
        ("taint_out_of_service", "partition-node", "REFUTED"),
        ("delete_node", "crash-node", "REFUTED"),
        ("delete_node", "partition-node", "REFUTED"),
    ],
)
def test_a_user_who_does_not_look_gets_it_twice(action: str, fault: str, verdict: str) -> None:
    """Without a check, a deleted Node can leave a pod running twice, and a taint
    can if the node is only disconnected.
    """
    found = story(action, fault)

    assert found["at-most-one-pod-per-ordinal"] == verdict
    assert found["lost-pods-are-replaced"] == "PROVED"
