"""The pods that controllers want, and have not created."""

from collections.abc import Iterator

from clusterproof.models.kubernetes.components import (
    daemonset_controller,
    job_controller,
    replicaset_controller,
    statefulset_controller,
)
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import DaemonSetId, NodeId, OwnerId, PodId
from clusterproof.models.kubernetes.state.pods import is_active


def owners_lacking_pods(c: Cluster) -> Iterator[tuple[str, OwnerId, tuple[PodId, ...], int]]:
    """The controllers that lack pods: (display name, owner of the pods, possible pod names, number missing)."""
    for r, rs in c.replica_sets.items():
        if missing := max(rs.replicas - len(replicaset_controller.active_pods(c, r)), 0):
            yield f"ReplicaSet/{r}", r, c.scope.replica_sets[r].pods, missing
    for s, stateful_set in c.stateful_sets.items():
        if missing := max(stateful_set.replicas - len(statefulset_controller.pods_of(c, s)), 0):
            yield f"StatefulSet/{s}", stateful_set.template, c.scope.stateful_sets[s].all_pods, missing
    for d, daemon_set in c.daemon_sets.items():
        for n in daemonset_controller.desired_nodes(c, d):
            if not daemonset_controller.pods_on(c, d, n):
                yield f"DaemonSet/{d}", daemon_set.template, c.scope.daemon_sets[d].pods[n], 1
        if surging := _next_to_surge(c, d):
            yield f"DaemonSet/{d}", daemon_set.template, c.scope.daemon_sets[d].pods[surging], 1
    for j, job in c.jobs.items():
        if not job.finished and not any(is_active(pod) for _, pod in job_controller.pods_of(c, j)):
            yield j, j, c.scope.jobs[j].pods, 1


def _next_to_surge(c: Cluster, d: DaemonSetId) -> NodeId | None:
    """A node on which a rolling update wants a second pod, while every node has exactly one."""
    is_rolling = daemonset_controller.manifest_of(c, d).strategy == "RollingUpdate"
    if not (is_rolling and daemonset_controller.allowance(c, d)[0]):
        return None
    pods = {n: daemonset_controller.pods_on(c, d, n) for n in daemonset_controller.desired_nodes(c, d)}
    if any(len(each) != 1 for each in pods.values()):
        return None
    return next((n for n, ((_, pod),) in pods.items() if pod.owner != c.daemon_sets[d].template), None)
