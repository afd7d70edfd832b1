"""Deployments that create no pods: paused ones, and rollouts without room or quota for a surge pod."""

from collections.abc import Collection, Iterator

from clusterproof.models.kubernetes.api import DaemonSet, Deployment
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix, head_of_workload
from clusterproof.models.kubernetes.explain.catalogue.rollouts import stop_first
from clusterproof.models.kubernetes.explain.catalogue.target import Targets
from clusterproof.models.kubernetes.explain.diagnosis import codes
from clusterproof.models.kubernetes.explain.diagnosis.workloads import PodOwner, change, edit
from clusterproof.models.kubernetes.setup.constants.documents import name_of
from clusterproof.models.kubernetes.setup.workloads import Workload
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import DaemonSetId, DeploymentId, PodId
from clusterproof.system import Diagnosis


def stopping_first(c: Cluster, targets: Targets, workload: PodOwner | None) -> Fix | None:
    """The fix for a rollout that waits for a surge pod, although it could stop an old pod first."""
    target = targets(workload.name) if workload and _surges(c, workload.manifest) else None
    return stop_first(target) if target else None


def _surges(c: Cluster, written: Workload | None) -> bool:
    """Whether a rollout wants a new pod beside the old ones."""
    if isinstance(written, DaemonSet):
        by_node = c.scope.daemon_sets[DaemonSetId(name_of(written))].pods.values()
        return any(sum(p in c.pods and not c.pods[p].deleting for p in own) > 1 for own in by_node)
    if not isinstance(written, Deployment) or (d := DeploymentId(name_of(written))) not in c.deployments:
        return False
    wanted = sum(c.replica_sets[r].replicas or 0 for r in c.scope.replica_sets_of(d) if r in c.replica_sets)
    return wanted > c.deployments[d].replicas


def paused_deployments(c: Cluster, among: Collection[PodId] | None = None) -> Iterator[Diagnosis]:
    """A diagnosis for every Deployment without pods because it was created paused.

    among: the pods that matter, default: all.
    """
    for d, manifests in c.scope.deployments.items():
        pool, written = set(c.scope.pods_of_deployment[d]), manifests[-1]
        matters = among is None or not pool.isdisjoint(among)
        if written.paused and not written.was_running and written.replicas and matters and pool.isdisjoint(c.pods):
            why = f"Deployment/{d} has no pods, because it is created with spec.paused: true."
            unpaused = edit(head_of_workload(written), "spec.paused", None, "Remove {field}.")
            yield Diagnosis(
                happened=(why,),
                change=(change(written.source, f"Deployment/{d}", unpaused),),
                codes=(codes.NEVER_ANSWERS,),
            )
