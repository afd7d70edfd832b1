"""Tests that use the functions and fields of a cluster that are new in this release."""

from clusterproof import Component, Whenever, leads_to, require, weak
from clusterproof.testing import (
    Cluster,
    NodeId,
    PodPhase,
    api_answers,
    check,
    endpoints_of,
    pod_is_outdated,
    pod_runs,
    pods_of,
    start_node,
    stop_node,
    system_from,
    workers_of,
)

QUIET = {"crash-container": 0, "stop-control-plane": 0}
SERVICE = {
    "apiVersion": "v1",
    "kind": "Service",
    "metadata": {"name": "till"},
    "spec": {"selector": {"app": "till"}, "ports": [{"port": 80}]},
}


def test_the_deployed_cluster():
    c = system_from(manifests=["manifests/single.yaml", SERVICE], faults=QUIET).initial_states[0]
    (p,) = pods_of(c, "Deployment/till")
    pod = c.pods[p]

    assert (pod.phase, pod.owner, pod.ready, pod.deleting, pod.restarts) == (PodPhase.RUNNING, "till-1", True, False, 0)
    assert pod_runs(c, p) and not pod_is_outdated(c, p)
    assert endpoints_of(c, "Service/till") == (p,)
    assert pod.node == c.containers[p].node and pod.node in workers_of(c)
    assert c.deployments["till"].replicas == c.replica_sets["till-1"].replicas == 1
    assert c.machines[pod.node].up and c.machines[pod.node].link and api_answers(c, pod.node)
    assert not c.nodes[pod.node].unschedulable and not c.nodes[pod.node].unreachable_no_execute


def test_a_lost_machine_is_replaced():
    cloud = Component("cloud", fair=weak)

    @cloud.fault
    def preempt(c: Cluster) -> None:
        stop_node(c, workers_of(c)[0])

    @cloud.action
    def replace(c: Cluster, n: NodeId) -> None:
        require(not c.machines[n].up)
        start_node(c, n, anew=True)

    @leads_to
    def replaced(c: Cluster) -> Whenever:
        up = c.machines[workers_of(c)[0]].up
        return Whenever(given=not up, then=up)

    @leads_to(allow_vacuous=True)
    def answers_again(c: Cluster) -> Whenever:
        return Whenever(given=not api_answers(c), then=api_answers(c))

    check(system_from(manifests="manifests/single.yaml", components=[cloud], faults=QUIET, properties=[replaced, answers_again]))
