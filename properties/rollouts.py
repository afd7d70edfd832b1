"""Rollouts and their deadline: progress in time, and an end of `kubectl rollout status`.

Both apply to Deployments with progressDeadlineSeconds in their manifest. Source:
https://kubernetes.io/docs/concepts/workloads/controllers/deployment/#failed-deployment
"""

from clusterproof import Claims, Whenever, always, claim, leads_to
from clusterproof.models.kubernetes.components import deployment_controller
from clusterproof.models.kubernetes.components.endpoints import really_ready
from clusterproof.models.kubernetes.state import Cluster, Deployment
from clusterproof.models.kubernetes.state.deployment_state import ProgressReason
from clusterproof.models.kubernetes.state.names import DeadlineDeploymentId, PodId, ReplicaSetId


def _is_unready(p: PodId, c: Cluster, r: ReplicaSetId) -> bool:
    pod = c.pods[p]
    return pod.owner == r and not pod.deleting and not really_ready(c, p, pod)


def _is_exceeded(c: Cluster, d: DeadlineDeploymentId) -> bool:
    return c.rollout_progress[d].reason is ProgressReason.PROGRESS_DEADLINE_EXCEEDED


@always(timed_only=True)
def rollouts_meet_their_deadline(c: Cluster, d: DeadlineDeploymentId) -> Claims:
    """Every rollout makes progress within its progressDeadlineSeconds.

    So `kubectl rollout status` never says `exceeded its progress deadline`. The default of 600 seconds is ignored.
    """
    if d not in c.deployments:
        return
    exceeded = _is_exceeded(c, d)
    new = deployment_controller.new_replica_set_of(c, d)
    waiting = c.pods.matching(_is_unready, c, new, among=c.scope.pods_of_deployment[d]) if exceeded else ()
    yield claim(not exceeded, "the rollout has progressed within progressDeadlineSeconds", d, *waiting)


@leads_to
def rollout_status_ends(c: Cluster, d: DeadlineDeploymentId) -> Whenever:
    """`kubectl rollout status` ends: the rollout completes or exceeds its deadline.

    Except while the Deployment is paused or being deleted. Source: DeploymentStatusViewer.Status
    """
    deployment = c.deployments.get(d)
    if deployment is None or deployment.deleting or deployment_controller.manifest_of(c, d).paused:
        return Whenever(given=False, then=True)
    answered = deployment.observed and (_is_exceeded(c, d) or _is_done(deployment))
    return Whenever(given=not answered, then=answered)


def _is_done(deployment: Deployment) -> bool:
    """Whether all replicas are updated, no old pod is left, and all updated ones are available."""
    updated = deployment.updated_replicas
    return updated >= deployment.replicas and deployment.status_replicas <= updated <= deployment.available_replicas
