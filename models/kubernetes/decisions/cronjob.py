"""The decisions of the CronJob controller: whether a past time gets its Job, and which old Jobs are deleted.

Source: pkg/controller/cronjob/cronjob_controllerv2.go (syncCronJob, cleanupFinishedJobs)
"""

from collections.abc import Sequence
from typing import Literal

from clusterproof.data_classes import frozen


@frozen(kw_only=True)
class FinishedJob:
    """A finished Job."""

    number: int
    """Its position in the schedule: a lower number is older."""
    failed: bool


def next_step(
    *, last_schedule: int, passed: int, suspend: bool, too_late: bool, concurrency_policy: str, active: int
) -> Literal["create", "replace", "wait"]:
    """Whether the latest scheduled time gets a Job now, or first replaces others. Earlier, missed times get none.

    last_schedule: the number of the last scheduled time that was handled.
    passed: how many scheduled times have passed.
    too_late: whether startingDeadlineSeconds have passed.
    active: the number of unfinished Jobs; with Replace they are deleted first.

    Source: syncCronJob
    """
    if suspend or passed <= last_schedule or too_late:
        return "wait"
    if concurrency_policy == "Allow" or active == 0:
        return "create"
    return "replace" if concurrency_policy == "Replace" else "wait"


def jobs_to_delete(finished: Sequence[FinishedJob], successful_limit: int, failed_limit: int) -> tuple[int, ...]:
    """The numbers of the oldest Jobs beyond the limits of each kind. Source: cleanupFinishedJobs, removeOldestJobs"""
    surplus: list[int] = []
    for failed, limit in ((False, successful_limit), (True, failed_limit)):
        numbers = sorted(job.number for job in finished if job.failed is failed)
        surplus += numbers[: max(0, len(numbers) - limit)]
    return tuple(surplus)
