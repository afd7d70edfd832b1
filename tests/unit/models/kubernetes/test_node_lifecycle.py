"""The steps of the node lifecycle controller: how long a node may be silent, and what follows.

Source: pkg/controller/nodelifecycle/node_lifecycle_controller.go
"""

from functools import cache

import pytest
from attrs import evolve
from support.kubernetes.clusters import CONTROL_PLANE, WORKER, WORKER2, after, changed, is_enabled, pod, running_cluster

from clusterproof import Timer
from clusterproof.models.kubernetes.components import faults, kubelet, node_lifecycle
from clusterproof.models.kubernetes.decisions import node_lifecycle as decisions
from clusterproof.models.kubernetes.state import Cluster, ConditionStatus
from clusterproof.models.kubernetes.state.names import PodId, ZoneId

BARE, ZONE = PodId("bare"), ZoneId("the only zone")
UNKNOWN = ConditionStatus.UNKNOWN


@cache
def calm(workers: int = 1, version: str = "1.35") -> Cluster:
    """Return a cluster in which a pod runs on the first worker."""
    return running_cluster(pod("nodeName: kind-worker"), workers=workers, version=version)


@cache
def silent(workers: int = 1) -> Cluster:
    """Return the same cluster after the first worker was disconnected long enough to be Unknown."""
    c = changed(after(calm(workers), faults.partition_node, WORKER), "nodes", WORKER, grace=Timer(0))
    return after(c, node_lifecycle.mark_unreachable, WORKER)


@pytest.mark.parametrize(("version", "seconds"), [("1.31", 40), ("1.32", 50), ("1.35", 50)])
def test_a_node_may_be_silent_for_the_grace_period(version: str, seconds: int) -> None:
    """A node may be silent for 40 seconds up to Kubernetes 1.31, and for 50 seconds from 1.32 on.

    Source: kube-controller-manager --node-monitor-grace-period
    """
    c = after(calm(version=version), faults.partition_node, WORKER)

    assert c.nodes[WORKER].grace == Timer(seconds)


def test_a_node_becomes_unknown_when_its_grace_is_over_and_not_before() -> None:
    """A node becomes Unknown exactly when its grace period ends."""
    waiting = after(calm(), faults.partition_node, WORKER)
    due = changed(waiting, "nodes", WORKER, grace=Timer(0))

    assert not is_enabled(waiting, node_lifecycle.mark_unreachable, WORKER)
    assert after(due, node_lifecycle.mark_unreachable, WORKER).nodes[WORKER].ready is UNKNOWN


@pytest.mark.slow
def test_pods_of_an_unknown_node_lose_their_ready_condition() -> None:
    """The pods of an Unknown node lose their condition Ready, which removes their endpoints."""
    c = after(silent(), node_lifecycle.mark_pod_not_ready, BARE)

    assert (c.pods[BARE].ready, c.containers[BARE].ready) == (False, True)


@pytest.mark.slow
def test_what_a_kubelet_that_is_back_reports_stands() -> None:
    """A kubelet that returns reports its pods as ready, and the controller does not overwrite this."""
    c = after(after(silent(), node_lifecycle.mark_pod_not_ready, BARE), faults.mend_link, WORKER)
    c = after(c, kubelet.report_status, WORKER, BARE)

    assert c.pods[BARE].ready
    assert c.nodes[WORKER].ready is UNKNOWN
    assert not is_enabled(c, node_lifecycle.mark_pod_not_ready, BARE)


@pytest.mark.slow
def test_a_posted_node_status_is_a_heartbeat() -> None:
    """A node that reports itself ready is not marked as silent at the same moment."""
    c = after(after(silent(), faults.mend_link, WORKER), kubelet.report_node_ready, WORKER)

    assert (c.nodes[WORKER].ready, c.nodes[WORKER].grace) == (ConditionStatus.TRUE, Timer())
    assert not is_enabled(c, node_lifecycle.mark_unreachable, WORKER)


@pytest.mark.slow
def test_the_no_schedule_taint_follows_the_condition() -> None:
    """A node has the NoSchedule taint exactly while it is Unknown."""
    c = after(silent(), node_lifecycle.mirror_no_schedule, WORKER)
    assert c.nodes[WORKER].unreachable_no_schedule
    back = changed(c, "nodes", WORKER, ready=ConditionStatus.TRUE)

    assert not after(back, node_lifecycle.mirror_no_schedule, WORKER).nodes[WORKER].unreachable_no_schedule


@pytest.mark.slow
def test_one_node_per_zone_is_tainted_every_ten_seconds() -> None:
    """In each zone, one node gets the NoExecute taint every ten seconds."""
    c = changed(silent(2), "nodes", WORKER2, ready=UNKNOWN)
    c = after(c, node_lifecycle.taint_no_execute, WORKER)

    assert c.nodes[WORKER].unreachable_no_execute
    assert c.zones[ZONE] == Timer(10)
    assert not is_enabled(c, node_lifecycle.taint_no_execute, WORKER2)


def disrupted(workers: int, lost: int) -> Cluster:
    """Return a cluster with these numbers of workers and of Unknown ones."""
    c = silent(workers)
    for n in [n for n in c.nodes if n != CONTROL_PLANE][1:lost]:
        c = changed(c, "nodes", n, ready=UNKNOWN)
    return c


@pytest.mark.slow
def test_a_small_zone_that_is_partly_disrupted_is_left_alone() -> None:
    """In a small zone with at least three lost nodes and 55 % of the zone, evictions stop.

    Source: setLimiterInZone, ReducedQPSFunc
    """
    assert is_enabled(disrupted(4, lost=2), node_lifecycle.taint_no_execute, WORKER)
    assert not is_enabled(disrupted(4, lost=3), node_lifecycle.taint_no_execute, WORKER)
    assert is_enabled(disrupted(5, lost=3), node_lifecycle.taint_no_execute, WORKER)


@pytest.mark.slow
def test_a_large_zone_that_is_partly_disrupted_is_emptied_slowly() -> None:
    """In a partly lost zone with more than 50 nodes, one node is tainted every 100 seconds."""
    well, ill = (after(disrupted(55, lost), node_lifecycle.taint_no_execute, WORKER) for lost in (30, 31))

    assert (well.zones[ZONE], ill.zones[ZONE]) == (Timer(10), Timer(100))


@pytest.mark.slow
def test_a_node_may_be_left_out_of_the_state_of_its_zone() -> None:
    """A lost node with the label exclude-disruption does not count for the state of its zone."""
    c = disrupted(4, lost=3)
    labels = {decisions.EXCLUDE_DISRUPTION_LABEL: ""}
    nodes = {**c.scope.nodes, WORKER: evolve(c.scope.nodes[WORKER], labels=labels)}

    assert is_enabled(evolve(c, scope=evolve(c.scope, nodes=nodes)), node_lifecycle.taint_no_execute, WORKER)


@pytest.mark.slow
def test_no_node_is_tainted_when_all_zones_are_lost() -> None:
    """If no node is ready, no pod is evicted, because the control plane itself is probably disconnected.

    Source: handleDisruption
    """
    c = changed(silent(), "nodes", CONTROL_PLANE, ready=UNKNOWN)

    assert is_enabled(silent(), node_lifecycle.taint_no_execute, WORKER)
    assert not is_enabled(c, node_lifecycle.taint_no_execute, WORKER)


@pytest.mark.slow
def test_taints_go_when_all_zones_are_lost() -> None:
    """If all zones are lost, existing NoExecute taints are removed."""
    c = after(silent(), node_lifecycle.taint_no_execute, WORKER)
    assert not is_enabled(c, node_lifecycle.untaint_no_execute, WORKER)
    c = changed(c, "nodes", CONTROL_PLANE, ready=UNKNOWN)

    assert not after(c, node_lifecycle.untaint_no_execute, WORKER).nodes[WORKER].unreachable_no_execute


@pytest.mark.slow
def test_a_ready_node_loses_its_taint_at_once() -> None:
    """A node that is ready again loses its NoExecute taint at once."""
    c = after(silent(), node_lifecycle.taint_no_execute, WORKER)
    c = changed(c, "nodes", WORKER, ready=ConditionStatus.TRUE)

    assert not after(c, node_lifecycle.untaint_no_execute, WORKER).nodes[WORKER].unreachable_no_execute
