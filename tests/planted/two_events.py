"""Bugs that no single event shows."""

from functools import cache
from typing import Any

from support.kubernetes.clusters import deployment, small_system

from clusterproof import System, require
from clusterproof.models.kubernetes.components import apiserver, container_runtime, kubelet, replicaset_controller
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import NodeId, PodId, ReplicaSetId
from planted.defect import Defect


@cache
def outage_and_crash() -> System[Any]:
    """Return a Deployment whose container may crash, and whose control plane is stopped and started."""
    return small_system(deployment(), faults={"stop-control-plane": 1, "crash-container": 1})


@cache
def outage_and_reboot() -> System[Any]:
    """Return a Deployment on two workers, one of which is rebooted, and a control plane that is stopped and started."""
    return small_system(deployment(), workers=2, faults={"stop-control-plane": 1, "reboot-node": 1})


@cache
def crash_and_deletion() -> System[Any]:
    """Return a Deployment of two, of whose pods one may crash and one may be deleted."""
    return small_system(deployment(2), faults={"crash-container": 1}, actions={"delete-pod": 1})


def _runs_here_in_an_outage(c: Cluster, n: NodeId, p: PodId) -> bool:
    return not apiserver.is_serving(c) and container_runtime.runs(c, p) and c.containers[p].node == n


def stop_what_has_crashed(c: Cluster, n: NodeId, p: PodId) -> None:
    """Without the API server, the kubelet removes the containers that it has restarted before."""
    require(_runs_here_in_an_outage(c, n, p) and c.containers[p].crashes > 0)
    container_runtime.remove(c, p)


def stop_beside_a_second_failure(c: Cluster, n: NodeId, p: PodId) -> None:
    """Without the API server, the kubelet removes its containers if a worker is down, too."""
    require(_runs_here_in_an_outage(c, n, p) and sum(not each.up for each in c.machines.values()) > 1)
    container_runtime.remove(c, p)


def restart_only_with_the_apiserver(c: Cluster, n: NodeId, p: PodId) -> None:
    """The kubelet asks the API server before each restart."""
    require(apiserver.is_serving(c))
    kubelet.restart_container.function(c, n, p)


def create_only_without_crashes(c: Cluster, r: ReplicaSetId) -> None:
    """The controller creates no pod while a container has been restarted."""
    require(not any(each.crashes for each in c.containers.values()))
    replicaset_controller.create_pod.function(c, r)


DEFECTS = (
    Defect(
        name="a kubelet without an apiserver stops the containers that have crashed before",
        system=outage_and_crash,
        also={kubelet.kubelet: stop_what_has_crashed},
        red=frozenset({"containers_keep_running"}),
    ),
    Defect(
        name="a kubelet without an apiserver stops its containers if a second machine is down",
        system=outage_and_reboot,
        also={kubelet.kubelet: stop_beside_a_second_failure},
        red=frozenset({"containers_keep_running"}),
    ),
    Defect(
        name="a kubelet restarts no container without an apiserver",
        system=outage_and_crash,
        instead={kubelet.restart_container: restart_only_with_the_apiserver},
        red=frozenset({"containers_restart_during_the_outage"}),
    ),
    Defect(
        name="no pod is created after a crash",
        system=crash_and_deletion,
        instead={replicaset_controller.create_pod: create_only_without_crashes},
        red=frozenset({"deployments_converge"}),
    ),
)
