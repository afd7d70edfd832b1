"""Deployments that create no pods: paused ones, and rollouts without room or quota for a surge pod."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from clusterproof.models.kubernetes.decisions.percent import max_surge
from clusterproof.models.kubernetes.explain.catalogue import stop_first
from clusterproof.models.kubernetes.explain.diagnosis.workloads import PodOwner, change, inline, setting
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import DeploymentId, PodId
from clusterproof.system import Diagnosis

STOP_FIRST = setting("spec.strategy.rollingUpdate", f"set {inline(stop_first())} in {{field}}")
"""The change that stops an old pod before each new one is created."""


def could_stop_first(c: Cluster, workload: PodOwner) -> bool:
    """Whether a rollout waits for room for a surge pod, although it could stop one of several old pods first."""
    if not workload.name.startswith("Deployment/") or (workload.replicas or 0) < 2:
        return False
    d = DeploymentId(workload.name.removeprefix("Deployment/"))
    written = c.scope.deployments[d][-1]
    surge = max_surge(written.strategy, written.replicas, written.max_surge, written.max_unavailable)
    wanted = sum(c.replica_sets[r].replicas or 0 for r in c.scope.replica_sets_of(d) if r in c.replica_sets)
    return bool(surge) and wanted > written.replicas


def paused_deployments(c: Cluster, among: Collection[PodId] | None = None) -> Iterator[Diagnosis]:
    """A diagnosis for every Deployment without pods because it was created paused.

    among: the pods that matter, default: all.
    """
    for d, manifests in c.scope.deployments.items():
        pool, written = set(c.scope.pods_of_deployment[d]), manifests[-1]
        matters = among is None or not pool.isdisjoint(among)
        if written.paused and written.replicas and matters and pool.isdisjoint(c.pods):
            why = f"Deployment/{d} has no pods, because it is created with spec.paused: true"
            yield Diagnosis(
                happened=(why,),
                change=(change(written.source, f"Deployment/{d}", setting("spec.paused", "remove {field}")),),
            )
