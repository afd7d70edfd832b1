"""When a Job is finished, and why; which indexes have failed permanently.

Source: pkg/controller/job/job_controller.go (syncJob, enactJobFinished), success_policy.go, indexed_job_utils.go
"""

from collections.abc import Iterable, Sequence

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.jobs import SuccessPolicyRule
from clusterproof.models.kubernetes.decisions.job import JobPod, JobView
from clusterproof.models.kubernetes.decisions.job_indexes import (
    Intervals,
    intervals_have_index,
    parse_indexes_from_string,
    total,
)
from clusterproof.models.kubernetes.decisions.job_sync import JobCounts, failure_reason, is_complete

COMPLETE = "Complete"
FAILED = "Failed"


@frozen
class JobOutcome:
    """The outcome of a Job. Both fields are empty while it runs."""

    end: str = ""
    """Complete or Failed."""
    reason: str = ""
    """The reason of that condition."""


def match_success_policy(rules: Iterable[SuccessPolicyRule], completions: int, succeeded: Intervals) -> bool:
    """Whether the indexes that have succeeded are enough for one of the rules. Source: matchSuccessPolicy"""
    for rule in rules:
        if rule.indexes is None:
            matched = total(succeeded)
            wanted = rule.count
        else:
            named = parse_indexes_from_string(rule.indexes, completions)
            matched = sum(
                intervals_have_index(succeeded, index) for first, last in named for index in range(first, last + 1)
            )
            wanted = total(named) if rule.count is None else rule.count
        if wanted is not None and matched >= wanted:
            return True
    return False


def outcome(
    job: JobView,
    pods: Sequence[JobPod],
    counts: JobCounts,
    *,
    max_failed_indexes: int | None = None,
    success_policy: Sequence[SuccessPolicyRule] = (),
) -> JobOutcome:
    """The outcome of the Job, as a sync determines it. Source: syncJob (finishedCondition)"""
    reason = failure_reason(job, pods, counts)
    if reason:
        return JobOutcome(FAILED, reason)
    failed_indexes = total(job.failed_indexes)
    if max_failed_indexes is not None and failed_indexes > max_failed_indexes:
        return JobOutcome(FAILED, "MaxFailedIndexesExceeded")
    if failed_indexes > 0 and failed_indexes + total(counts.completed) >= (job.completions or 0):
        return JobOutcome(FAILED, "FailedIndexes")
    if success_policy and match_success_policy(success_policy, job.completions or 0, counts.completed):
        return JobOutcome(COMPLETE, "SuccessPolicy")
    if is_complete(job, counts.succeeded, len(counts.active)):
        return JobOutcome(COMPLETE, "CompletionsReached")
    return JobOutcome()


def is_end_enacted(*, target_known: bool, uncounted: int, active: int, terminating: int, delayed: bool) -> bool:
    """Whether the condition Complete or Failed is set: all pods are counted, and with `delayed` none terminates.

    uncounted: the number of pods that still have to be counted.

    Source: enactJobFinished
    """
    if not target_known or uncounted > 0 or active > 0:
        return False
    return not delayed or terminating == 0
