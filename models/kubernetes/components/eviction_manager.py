"""The kubelet's eviction manager: on a node that is short of memory, it kills one pod after the other.

An evicted pod really stays, as Failed, until somebody deletes it. No controller counts it, so here it is deleted at
once. The manager acts only while it reaches the API server. Source: pkg/kubelet/eviction/eviction_manager.go

Left out: disks, process ids and soft thresholds.
"""

from collections import Counter

import attrs

from clusterproof import Component, Timer, require, weak
from clusterproof.models.kubernetes.components import apiserver, container_runtime
from clusterproof.models.kubernetes.decisions import memory as decisions
from clusterproof.models.kubernetes.decisions.memory import RunningPod
from clusterproof.models.kubernetes.decisions.scheduling.requests import pod_requests
from clusterproof.models.kubernetes.state import Cluster, ContainerState
from clusterproof.models.kubernetes.state.names import MonitoredNodeId, NodeId, PodId

manager = Component("eviction-manager", fair=weak)

EVICTING = ("memory", "containers", "pods.deleting", "pods.ready", "pods.resource_version", *apiserver.COMMIT)
"""The slots that `evict` writes."""


def _runs_on(p: PodId, c: Cluster, n: NodeId) -> bool:
    container = c.containers[p]
    return container.node == n and container.state is ContainerState.RUNNING and not container.heard and p in c.pods


def running_pods(c: Cluster, n: NodeId) -> tuple[list[RunningPod], list[RunningPod]]:
    """The pods on a node whose use of memory is known, and the others. A pod reaches its use when it is ready."""
    known: list[RunningPod] = []
    unknown: list[RunningPod] = []
    seen = Counter[str]()
    for p in c.containers.matching(_runs_on, c, n):
        spec = c.scope.template(p, c.pods[p].owner).spec
        pod = RunningPod(name=p, use=0, request=pod_requests(spec).get("memory", 0), priority=spec.priority)
        if spec.memory_use is None or not c.containers[p].ready:
            unknown.append(pod)
        else:
            known.append(attrs.evolve(pod, use=spec.memory_use.on(n, seen[spec.memory_use.workload])))
            seen[spec.memory_use.workload] += 1
    return known, unknown


def _is_short(c: Cluster, n: NodeId) -> bool:
    available, use = c.scope.nodes[n].memory_for_pods, sum(each.use for each in running_pods(c, n)[0])
    return available is not None and decisions.is_short_of_memory(use, available)


def can_act(c: Cluster, n: NodeId) -> bool:
    """Whether the kubelet of a node runs, and can report what it does."""
    return c.machines[n].kubelet and c.machines[n].synced and apiserver.is_reachable_from(c, n)


@manager.action(writes=("memory",))
def notice_shortage(c: Cluster, n: MonitoredNodeId) -> None:
    """The pods of a node begin or cease to use more memory than it has. The kubelet acts at its next look."""
    memory = c.memory[n]
    require(memory.is_monitored)
    is_short = can_act(c, n) and _is_short(c, n)
    require(is_short != memory.next_look.armed)
    memory.next_look = Timer(decisions.MONITORING_SECONDS) if is_short else Timer()


@manager.action(writes=EVICTING)
def evict_pod(c: Cluster, n: MonitoredNodeId, p: PodId) -> None:
    """The node is short of memory: kill the pod that ranks first, without a grace period. Source: synchronize"""
    require(require(c.containers.get(p)).node == n and c.memory[n].next_look.due())
    require(c.memory[n].next_look.due(cause=can_act(c, n) and _is_short(c, n)))
    require(any(each.name == p for each in decisions.pods_to_evict(running_pods(c, n)[0])))
    evict(c, n, p)
    c.memory[n].next_look = Timer()


def evict(c: Cluster, n: NodeId, p: PodId | None) -> None:
    """Report pressure, which keeps new pods off the node, and kill a pod. None: one that the manifests do not have."""
    c.memory[n].pressure = Timer(decisions.PRESSURE_SECONDS)
    if p is not None:
        container_runtime.remove(c, p)
        pod = c.pods[p]
        pod.deleting, pod.ready = True, False
        apiserver.update(c, pod)


@manager.action(writes=("memory",))
def end_pressure(c: Cluster, n: MonitoredNodeId) -> None:
    """There was no shortage for five minutes: the node takes pods again. Source: nodeConditionsObservedSince"""
    require(c.memory[n].pressure.due())
    c.memory[n].pressure = Timer()
