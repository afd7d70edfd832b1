"""Decides whether a Service stays unchanged until someone repairs something, which takes an unknown time."""

from clusterproof.models.kubernetes.components import apiserver
from clusterproof.models.kubernetes.state import Cluster, ContainerState
from clusterproof.models.kubernetes.state.names import PodId, ServiceId


def is_settled(c: Cluster, s: ServiceId) -> bool:
    """Whether the pods of a Service, its endpoints and its rules will not change by themselves.

    While the API server is down, only kubelets continue with what they know.
    """
    pods = c.scope.pods_of_service[s]
    if any(_goes_on(c, p) for p in pods):
        return False
    if not apiserver.is_serving(c):
        return True
    there = [p for p in pods if p in c.pods]
    endpoints = c.services[s].endpoints
    return (
        bool(there)
        and all(_is_where_it_stays(c, p) for p in there)
        and all(p in c.pods for p in endpoints)
        and all(
            p in endpoints
            for n, proxy in c.proxies.items()
            if apiserver.is_reachable_from(c, n)
            for p in proxy.rules[s]
        )
    )


def _goes_on(c: Cluster, p: PodId) -> bool:
    """Whether the containers of a pod are about to restart, or have a running timer."""
    container = c.containers.get(p)
    if container is None or container.node is None or not c.machines[container.node].kubelet:
        return False
    timers = (container.back_off, container.startup, container.probe, container.stopping)
    return container.state is ContainerState.EXITED or any(timer.armed for timer in timers)


def _is_where_it_stays(c: Cluster, p: PodId) -> bool:
    """Whether no component will move a pod: it runs, fits on no node, or its node is unreachable."""
    pod = c.pods[p]
    if pod.node is None:
        return pod.unschedulable
    return not apiserver.is_reachable_from(c, pod.node) or (p in c.containers and not pod.deleting)
