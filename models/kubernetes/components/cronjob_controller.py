"""The CronJob controller: a Job for each scheduled time. A check contains only a few of these times.

Left out: `timeZone`, more than 100 missed times, changes of the schedule or the template, and deletion by the user.

Source: pkg/controller/cronjob/cronjob_controllerv2.go
"""

from clusterproof import Component, Timer, require, weak
from clusterproof.models.kubernetes.api.jobs import CronJob
from clusterproof.models.kubernetes.components import apiserver
from clusterproof.models.kubernetes.components.control_plane import controllers_run
from clusterproof.models.kubernetes.decisions import cronjob as decisions
from clusterproof.models.kubernetes.decisions.cronjob import FinishedJob
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.job_state import Job, JobEnd
from clusterproof.models.kubernetes.state.names import CronJobId, JobId

controller = Component("cronjob-controller", runs_when=controllers_run, fair=weak)
schedule = Component("schedule", fair=weak)


def manifest_of(c: Cluster, k: CronJobId) -> CronJob:
    """The last applied manifest."""
    return c.scope.cron_jobs[k].manifests[c.cron_jobs[k].manifest]


def active_jobs(c: Cluster, k: CronJobId) -> list[JobId]:
    """The unfinished Jobs of a CronJob."""
    return [j for j in c.scope.cron_jobs[k].jobs if j in c.jobs and not c.jobs[j].finished]


def _is_too_late(c: Cluster, k: CronJobId) -> bool:
    return c.cron_jobs[k].deadline.armed and c.cron_jobs[k].deadline.due()


@schedule.action(writes=("cron_jobs.passed", "cron_jobs.next", "cron_jobs.deadline"))
def come(c: Cluster, k: CronJobId) -> None:
    """A scheduled time arrives, whether the controller runs or not."""
    cron_job = require(c.cron_jobs.get(k))
    require(cron_job.next.due())
    cron_job.passed = cron_job.passed + 1
    distances = c.scope.cron_jobs[k].seconds_between
    cron_job.next = Timer(distances[cron_job.passed]) if cron_job.passed < len(distances) else Timer()
    limit = manifest_of(c, k).starting_deadline_seconds
    cron_job.deadline = Timer() if limit is None else Timer(limit)


@controller.action(writes=("jobs", *apiserver.COMMIT))
def create_job(c: Cluster, k: CronJobId) -> None:
    """A past time has no Job yet: create it. Of several missed times, only the last one gets a Job."""
    cron_job = require(c.cron_jobs.get(k))
    require(_next_step(c, k, active_jobs(c, k)) == "create")
    j = c.scope.cron_jobs[k].jobs[cron_job.passed - 1]
    apiserver.create(c, "Job", j, Job(manifest=cron_job.manifest), cron_job.manifest)


@controller.action(writes=("jobs", *apiserver.COMMIT))
def replace_job(c: Cluster, k: CronJobId) -> None:
    """With concurrencyPolicy Replace, an unfinished Job is deleted when the next time has passed."""
    cron_job = require(c.cron_jobs.get(k))
    active = [j for j in active_jobs(c, k) if j != c.scope.cron_jobs[k].jobs[cron_job.passed - 1]]
    require(_next_step(c, k, active) == "replace")
    apiserver.remove(c, "Job", active[0])


def _next_step(c: Cluster, k: CronJobId, active: list[JobId]) -> str:
    cron_job, manifest = c.cron_jobs[k], manifest_of(c, k)
    return decisions.next_step(
        last_schedule=cron_job.last_schedule,
        passed=cron_job.passed,
        suspend=manifest.suspend,
        too_late=_is_too_late(c, k),
        concurrency_policy=manifest.concurrency_policy,
        active=len(active),
    )


@controller.action(writes=("cron_jobs.last_schedule", "cron_jobs.resource_version", *apiserver.COMMIT))
def update_status(c: Cluster, k: CronJobId) -> None:
    """The Job for the last time exists: write lastScheduleTime."""
    cron_job = require(c.cron_jobs.get(k))
    require(cron_job.last_schedule < cron_job.passed)
    require(c.scope.cron_jobs[k].jobs[cron_job.passed - 1] in c.jobs)
    cron_job.last_schedule = cron_job.passed
    apiserver.update(c, cron_job)


@controller.action(writes=("jobs", *apiserver.COMMIT))
def delete_old_job(c: Cluster, k: CronJobId) -> None:
    """There are more finished Jobs than the history limits allow: delete the oldest, unless the status is behind.

    Source: cleanupFinishedJobs, which a sync calls after it has created a Job, and before it lists it
    """
    cron_job = require(c.cron_jobs.get(k))
    require(cron_job.last_schedule == cron_job.passed)
    manifest, jobs = manifest_of(c, k), c.scope.cron_jobs[k].jobs
    finished = [
        FinishedJob(number=number, failed=c.jobs[j].target is JobEnd.FAILED)
        for number, j in enumerate(jobs)
        if j in c.jobs and c.jobs[j].finished
    ]
    old = decisions.jobs_to_delete(finished, manifest.successful_jobs_history_limit, manifest.failed_jobs_history_limit)
    require(bool(old))
    apiserver.remove(c, "Job", jobs[old[0]])
