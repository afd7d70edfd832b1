"""Deployments that create no pods: paused ones, and rollouts without room or quota for a surge pod."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from clusterproof.models.kubernetes.api import Deployment
from clusterproof.models.kubernetes.decisions.percent import max_surge
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix, head_of_workload
from clusterproof.models.kubernetes.explain.catalogue.rollouts import stop_first
from clusterproof.models.kubernetes.explain.diagnosis.workloads import PodOwner, change, edit
from clusterproof.models.kubernetes.setup.constants.documents import name_of
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import DeploymentId, PodId
from clusterproof.system import Diagnosis


def stopping_first(c: Cluster, workload: PodOwner | None) -> Fix | None:
    """The fix for a rollout that waits for a surge pod, although it could stop one of several old pods first."""
    target = workload.target(c) if workload else None
    if target is None or not isinstance(written := target.workload, Deployment) or written.replicas < 2:
        return None
    surge = max_surge(written.strategy, written.replicas, written.max_surge, written.max_unavailable)
    sets = c.scope.replica_sets_of(DeploymentId(name_of(written)))
    wanted = sum(c.replica_sets[r].replicas or 0 for r in sets if r in c.replica_sets)
    return stop_first(target) if surge and wanted > written.replicas else None


def paused_deployments(c: Cluster, among: Collection[PodId] | None = None) -> Iterator[Diagnosis]:
    """A diagnosis for every Deployment without pods because it was created paused.

    among: the pods that matter, default: all.
    """
    for d, manifests in c.scope.deployments.items():
        pool, written = set(c.scope.pods_of_deployment[d]), manifests[-1]
        matters = among is None or not pool.isdisjoint(among)
        if written.paused and written.replicas and matters and pool.isdisjoint(c.pods):
            why = f"Deployment/{d} has no pods, because it is created with spec.paused: true"
            unpaused = edit(head_of_workload(written), "spec.paused", None, "remove {field}")
            yield Diagnosis(happened=(why,), change=(change(written.source, f"Deployment/{d}", unpaused),))
