"""CronJobs: every scheduled time gets its Job, and Jobs overlap only if allowed.

Source: https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/
"""

from clusterproof import Claims, Whenever, always, claim, leads_to, step
from clusterproof.models.kubernetes.components import cronjob_controller
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.job_state import CronJob
from clusterproof.models.kubernetes.state.names import CronJobId
from clusterproof.properties.control_plane_loss import NO_WRITE, unwritten
from clusterproof.properties.store import next_revision
from clusterproof.properties.workloads import was_refused


@leads_to
def cron_jobs_run(c: Cluster, k: CronJobId) -> Whenever:
    """A CronJob catches up after an outage: the last missed time gets its Job, or a later one does.

    Except if the CronJob is suspended, or it is too late by startingDeadlineSeconds.
    """
    cron_job = c.cron_jobs.get(k)
    if cron_job is None:
        refused = was_refused(c, f"CronJob/{k}")
        return Whenever(given=refused, then=not refused)
    manifest = cronjob_controller.manifest_of(c, k)
    excused = manifest.suspend or manifest.starting_deadline_seconds is not None
    missed = cron_job.last_schedule < cron_job.passed
    return Whenever(given=missed and not excused, then=excused or not missed)


@always
def cron_jobs_do_not_overlap(c: Cluster, k: CronJobId) -> Claims:
    """With concurrencyPolicy Forbid or Replace, at most one Job of a CronJob is unfinished."""
    if k in c.cron_jobs and cronjob_controller.manifest_of(c, k).concurrency_policy != "Allow":
        active = cronjob_controller.active_jobs(c, k)
        yield claim(len(active) <= 1, "at most one Job is unfinished", k, *active)


def _stored(cron_job: CronJob | None) -> object:
    """The stored part of a CronJob, without the clock of its schedule."""
    return None if cron_job is None else (cron_job.manifest, cron_job.last_schedule)


@step(name=NO_WRITE)
def no_cron_job_is_written(before: Cluster, after: Cluster, k: CronJobId) -> Claims:
    """No CronJob object changes while the control plane is down."""
    yield from unwritten(before, after, k, lambda c: _stored(c.cron_jobs.get(k)))


@step(name="revisions-grow")
def cron_job_revisions_grow(before: Cluster, after: Cluster, k: CronJobId) -> Claims:
    """Every write of a CronJob gives it the next revision of the store."""
    yield from next_revision(before, after, "CronJob", k, _stored)
