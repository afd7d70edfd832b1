"""The pods that controllers want, and have not created."""

from __future__ import annotations

from collections.abc import Iterator

from clusterproof.models.kubernetes.components import (
    daemonset_controller,
    job_controller,
    replicaset_controller,
    statefulset_controller,
)
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import OwnerId, PodId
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
    for j, job in c.jobs.items():
        if not job.finished and not any(is_active(pod) for _, pod in job_controller.pods_of(c, j)):
            yield j, j, c.scope.jobs[j].pods, 1
