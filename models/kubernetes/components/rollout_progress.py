"""The condition Progressing of a Deployment, and the remaining time of a rollout without progress.

Only Deployments with progressDeadlineSeconds in their manifest have it here. The deadline is checked one second after
it has passed, as upstream requeues. Source: pkg/controller/deployment/progress.go, sync.go (getNewReplicaSet)
"""

from clusterproof import Timer
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.decisions import deployment_progress as decisions
from clusterproof.models.kubernetes.decisions.deployment_progress import Condition, DeploymentCounts
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.deployment_state import ProgressReason, RolloutProgress
from clusterproof.models.kubernetes.state.names import DeploymentId

_STATUSES = {
    ProgressReason.PROGRESS_DEADLINE_EXCEEDED: "False",
    ProgressReason.DEPLOYMENT_PAUSED: "Unknown",
    ProgressReason.DEPLOYMENT_RESUMED: "Unknown",
}
_WITHOUT_TIMER = (
    ProgressReason.NONE,
    ProgressReason.NEW_REPLICA_SET_AVAILABLE,
    ProgressReason.PROGRESS_DEADLINE_EXCEEDED,
    ProgressReason.DEPLOYMENT_PAUSED,
)
"""With these reasons the deadline does not matter, or has passed."""


@frozen
class Report:
    """The new content of the condition Progressing."""

    reason: ProgressReason
    renewed: bool = True
    """Whether lastUpdateTime is set to now, so that the deadline begins again."""


def status_of(reason: ProgressReason) -> str:
    """The status of the condition with this reason."""
    return _STATUSES.get(reason, "True")


def _condition(progress: RolloutProgress) -> Condition | None:
    """The condition as upstream's decisions read it, last updated at second 0."""
    if progress.reason is ProgressReason.NONE:
        return None
    return Condition(status=status_of(progress.reason), reason=progress.reason.value)


def awaited_report(
    c: Cluster, d: DeploymentId, manifest: api.Deployment, *, new_replica_set_exists: bool
) -> Report | None:
    """The condition that a sync has to write before anything else; None if there is none.

    Source: sync.go, checkPausedConditions and getNewReplicaSet
    """
    progress = c.rollout_progress[d]
    if progress.created_at is not None:
        return Report(ProgressReason.NEW_REPLICA_SET_CREATED)
    seconds = manifest.progress_deadline_seconds
    condition = _condition(progress)
    changed = decisions.check_paused_conditions(
        paused=manifest.paused, progress_deadline_seconds=seconds, progressing=condition
    )
    if changed is not None:
        return Report(ProgressReason(changed.reason))
    if condition is None and new_replica_set_exists and decisions.has_progress_deadline(seconds):
        return Report(ProgressReason.FOUND_NEW_REPLICA_SET)
    return None


def after_sync(
    c: Cluster, d: DeploymentId, manifest: api.Deployment, before: DeploymentCounts, after: DeploymentCounts
) -> Report:
    """The condition after a sync of the rollout. Source: progress.go, syncRolloutStatus"""
    progress = c.rollout_progress[d]
    seconds = manifest.progress_deadline_seconds
    now = seconds + 1 if progress.deadline.due() else seconds
    condition = decisions.sync_rollout_status(
        c.deployments[d].replicas, seconds, before, after, _condition(progress), now
    )
    if condition is None:
        return Report(ProgressReason.NONE)
    return Report(ProgressReason(condition.reason), renewed=condition.last_update_seconds == now)


def changes(c: Cluster, d: DeploymentId, report: Report) -> bool:
    """Whether the condition has another content, or must be renewed."""
    return report.reason is not c.rollout_progress[d].reason or (report.renewed and report.reason not in _WITHOUT_TIMER)


def write(c: Cluster, d: DeploymentId, manifest: api.Deployment, report: Report) -> None:
    """Write the condition; the caller writes the Deployment."""
    progress = c.rollout_progress[d]
    progress.reason = report.reason
    if report.reason in _WITHOUT_TIMER:
        progress.deadline = Timer()
    elif report.renewed:
        progress.deadline = Timer(manifest.progress_deadline_seconds + 1)


def begin(c: Cluster, d: DeploymentId, manifest: api.Deployment) -> None:
    """The controller has created the new ReplicaSet. With a deadline, the condition must report this next."""
    if d in c.rollout_progress and decisions.has_progress_deadline(manifest.progress_deadline_seconds):
        c.rollout_progress[d].created_at = c.deployments[d].resource_version


def change_deadline(c: Cluster, d: DeploymentId, before: api.Deployment, after: api.Deployment) -> None:
    """A new manifest changes the deadline, which still counts from the last progress."""
    if d not in c.rollout_progress:
        return
    progress = c.rollout_progress[d]
    longer = after.progress_deadline_seconds - before.progress_deadline_seconds
    if longer and progress.deadline.seconds is not None:
        progress.deadline = Timer(max(0, progress.deadline.seconds + longer))


def forget(c: Cluster) -> None:
    """The controller manager stops, and forgets the creations that it has yet to report."""
    for progress in c.rollout_progress.values():
        progress.created_at = None


def remove(c: Cluster, d: DeploymentId) -> None:
    """The Deployment is gone, and its status too."""
    if d in c.rollout_progress:
        progress = c.rollout_progress[d]
        progress.reason, progress.deadline, progress.created_at = ProgressReason.NONE, Timer(), None
