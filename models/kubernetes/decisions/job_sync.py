"""One sync of the Job controller: which pods are deleted or created, what is counted, and whether the Job is finished.

From Kubernetes 1.31 on, SuccessCriteriaMet and FailureTarget announce the conditions Complete and Failed, which are set
once no pod is left. Here, Complete and Failed stand for the outcome.

Source: pkg/controller/job/job_controller.go (syncJob, manageJob, trackJobStatusAndRemoveFinalizers)
"""

from collections.abc import Sequence

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.decisions.job import (
    JobPod,
    JobView,
    active_pods_for_removal,
    has_valid_index,
    is_pod_failed,
    past_active_deadline,
    wanted_active,
)
from clusterproof.models.kubernetes.decisions.job_failures import past_backoff_limit_on_failure
from clusterproof.models.kubernetes.decisions.job_indexes import (
    Intervals,
    calculate_succeeded_indexes,
    first_pending_indexes,
    total,
)
from clusterproof.models.kubernetes.decisions.replicaset import is_pod_active, is_pod_terminating

MAX_PODS_PER_SYNC = 500
"""Source: MaxPodCreateDeletePerSync."""


# Counts


@frozen(kw_only=True)
class JobCounts:
    """The counts of a Job's pods."""

    active: tuple[JobPod, ...] = ()
    terminating: int = 0
    succeeded: int = 0
    """Includes the pods that earlier syncs have counted."""
    failed: int = 0
    """Includes the pods that earlier syncs have counted."""
    completed: Intervals = ()
    """The indexes that have succeeded."""


def count_pods(job: JobView, pods: Sequence[JobPod]) -> JobCounts:
    """Add pods that are not counted yet to the counts. Source: getNewFinishedPods, calculateSucceededIndexes"""
    valid = [pod for pod in pods if has_valid_index(job, pod)]
    succeeded_pods = [pod for pod in valid if pod.phase == "Succeeded"]
    failed_pods = [pod for pod in valid if is_pod_failed(pod, only_replace_failed=job.only_replace_failed)]
    succeeded = job.succeeded + len(succeeded_pods)
    completed: Intervals = ()
    if job.indexed:
        indexes = (pod.index for pod in succeeded_pods)
        completed = calculate_succeeded_indexes(job.completed_indexes, job.completions or 0, indexes)[1]
        succeeded = total(completed)
    return JobCounts(
        active=tuple(pod for pod in pods if is_pod_active(pod.phase, pod.deleting)),
        terminating=sum(is_pod_terminating(pod.phase, pod.deleting) for pod in pods),
        succeeded=succeeded,
        failed=job.failed + len(failed_pods),
        completed=completed,
    )


def has_ended(job: JobView, pod: JobPod) -> bool:
    """Whether a pod counts as succeeded or failed."""
    return pod.phase == "Succeeded" or is_pod_failed(pod, only_replace_failed=job.only_replace_failed)


def failure_reason(job: JobView, pods: Sequence[JobPod], counts: JobCounts) -> str:
    """Why the Job has failed; empty while it has not. Source: syncJob (exceedsBackoffLimit)"""
    restarts = [pod.restarts for pod in pods if pod.phase in ("Running", "Pending")]
    if counts.failed > job.backoff_limit or past_backoff_limit_on_failure(
        job.restart_policy, restarts, job.backoff_limit
    ):
        return "BackoffLimitExceeded"
    return "DeadlineExceeded" if past_active_deadline(job) else ""


def is_complete(job: JobView, succeeded: int, active: int) -> bool:
    """Whether enough pods have succeeded, and none is active. Source: syncJob"""
    if job.completions is None:
        return succeeded > 0 and active == 0
    return succeeded >= job.completions and active == 0


# Creations and deletions


@frozen(kw_only=True)
class JobPlan:
    """The pods that manageJob deletes, or else creates."""

    delete: tuple[JobPod, ...] = ()
    """The pods to delete, in order."""
    create: int = 0
    """The number of new pods."""
    indexes: tuple[int, ...] = ()
    """The completion indexes of the new pods."""


def manage_job(job: JobView, pods: Sequence[JobPod], counts: JobCounts) -> JobPlan:
    """Delete surplus pods, or else create missing ones. Source: manageJob"""
    active = len(counts.active)
    if job.suspend:
        return JobPlan(delete=tuple(active_pods_for_removal(job, counts.active, active)))
    waited_for = counts.terminating if job.only_replace_failed else 0
    wanted = wanted_active(job, active, counts.succeeded)
    surplus = active_pods_for_removal(job, counts.active, max(0, active + waited_for - wanted))
    if surplus:
        return JobPlan(delete=tuple(surplus[:MAX_PODS_PER_SYNC]))
    missing = min(wanted - waited_for - active, MAX_PODS_PER_SYNC)
    if missing <= 0 or job.wait_seconds > 0:
        return JobPlan()
    return _creations(job, pods, counts, missing)


def _creations(job: JobView, pods: Sequence[JobPod], counts: JobCounts, missing: int) -> JobPlan:
    if not job.indexed:
        return JobPlan(create=missing)
    active = [pod.index for pod in counts.active]
    if job.only_replace_failed:
        active += [pod.index for pod in pods if pod.deleting]
    pending = first_pending_indexes(active, counts.completed, job.failed_indexes, missing, job.completions or 0)
    return JobPlan(create=len(pending), indexes=tuple(pending))
