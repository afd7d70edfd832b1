"""The status of a Deployment: its counters, and the progress of a rollout.

Source: pkg/controller/deployment/sync.go (syncDeploymentStatus, checkPausedConditions), progress.go
"""

from clusterproof import cover, require, require_change
from clusterproof.equal_names import ignores_names
from clusterproof.models.kubernetes.components import apiserver, rollout_progress
from clusterproof.models.kubernetes.components.deployment_controller import (
    awaited_report,
    counted,
    counts_of,
    existing,
    manifest_of,
    may_continue_sync,
)
from clusterproof.models.kubernetes.components.deployment_controller import (
    controller as controller,  # noqa: PLC0414  (whose further actions these are)
)
from clusterproof.models.kubernetes.components.rollout_progress import Report
from clusterproof.models.kubernetes.decisions.proportional_scaling import is_scaling_event
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.deployment_state import ProgressReason
from clusterproof.models.kubernetes.state.names import DeadlineDeploymentId, DeploymentId

COUNTERS = (
    "deployments[d].observed",
    "deployments[d].status_replicas",
    "deployments[d].updated_replicas",
    "deployments[d].ready_replicas",
    "deployments[d].available_replicas",
)


@controller.action(
    writes=(*COUNTERS, "deployments[d].resource_version", "rollout_progress", *apiserver.COMMIT), recomputes=COUNTERS
)
@ignores_names
def update_status(c: Cluster, d: DeploymentId) -> None:
    """Write the Deployment's status if its ReplicaSets changed it, or if the deadline is exceeded.

    Source: sync.go (syncDeploymentStatus, calculateStatus), progress.go (syncRolloutStatus)
    """
    deployment = require(c.deployments.get(d))
    require(may_continue_sync(c, d))
    after, report = counted(c, d), None
    if d in c.rollout_progress and _checks_progress(c, d):
        report = rollout_progress.after_sync(c, d, manifest_of(c, d), counts_of(deployment), after)
    deployment.observed = True
    deployment.status_replicas, deployment.updated_replicas = after.replicas, after.updated_replicas
    deployment.ready_replicas, deployment.available_replicas = after.ready_replicas, after.available_replicas
    if report is None or not rollout_progress.changes(c, d, report):
        require_change()
    if report is not None:
        _cover_deadline(c, d, report)
        rollout_progress.write(c, d, manifest_of(c, d), report)
    apiserver.update(c, deployment)


def _checks_progress(c: Cluster, d: DeploymentId) -> bool:
    """Whether a sync checks the progress: not while the Deployment is paused, scaled, or being deleted."""
    deployment = c.deployments[d]
    if deployment.deleting or manifest_of(c, d).paused:
        return False
    new, old = existing(c, d)
    return not is_scaling_event(deployment.replicas, [*old, new] if new is not None else old)


def _cover_deadline(c: Cluster, d: DeploymentId, report: Report) -> None:
    exceeded = ProgressReason.PROGRESS_DEADLINE_EXCEEDED
    if report.reason is exceeded is not c.rollout_progress[d].reason:
        cover("the progress deadline of a rollout is exceeded")


@controller.action(writes=("rollout_progress", "deployments.resource_version", *apiserver.COMMIT))
def report_progress(c: Cluster, d: DeadlineDeploymentId) -> None:
    """The condition Progressing reports a created or found ReplicaSet, or that the Deployment was paused or resumed.

    If the Deployment was written after the creation of the ReplicaSet, the answer is 409 Conflict, and the report is
    lost. Source: sync.go (getNewReplicaSet, checkPausedConditions)
    """
    deployment = require(c.deployments.get(d))
    require(not deployment.deleting)
    report = require(awaited_report(c, d))
    created_at = c.rollout_progress[d].created_at
    c.rollout_progress[d].created_at = None
    if created_at is None or created_at == deployment.resource_version:
        rollout_progress.write(c, d, manifest_of(c, d), report)
        apiserver.update(c, deployment)
