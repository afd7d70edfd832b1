"""CronJobs. The model does not store status.active, so it is derived from the unfinished Jobs."""

from collections.abc import Iterator
from typing import Any

from clusterproof.models.kubernetes.api.jobs import CronJob as Manifest
from clusterproof.models.kubernetes.components import cronjob_controller
from clusterproof.models.kubernetes.kubectl.api_objects.fields import given
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant, Timestamp
from clusterproof.models.kubernetes.kubectl.api_objects.jobs import job_spec
from clusterproof.models.kubernetes.kubectl.api_objects.metadata import (
    API_VERSIONS,
    plain_name,
    stored_metadata,
    synthetic_uid,
    typed,
)
from clusterproof.models.kubernetes.state.job_state import CronJob
from clusterproof.models.kubernetes.state.names import CronJobId


def cron_jobs(instant: Instant) -> Iterator[dict[str, Any]]:
    """Every CronJob."""
    for k, cron_job in instant.cluster.cron_jobs.items():
        yield typed(
            "CronJob",
            metadata=stored_metadata(instant, "CronJob", k, generation=1),
            spec=cron_job_spec(cronjob_controller.manifest_of(instant.cluster, k)),
            status=_status(instant, k, cron_job),
        )


def cron_job_spec(manifest: Manifest) -> dict[str, Any]:
    """The spec of a CronJob with its defaults. Source: pkg/apis/batch/v1/defaults.go (SetDefaults_CronJob)"""
    return given(
        schedule=manifest.schedule,
        timeZone=manifest.time_zone,
        suspend=manifest.suspend,
        concurrencyPolicy=manifest.concurrency_policy,
        startingDeadlineSeconds=manifest.starting_deadline_seconds,
        successfulJobsHistoryLimit=manifest.successful_jobs_history_limit,
        failedJobsHistoryLimit=manifest.failed_jobs_history_limit,
        jobTemplate={"spec": job_spec(manifest.job, {})},
    )


def _status(instant: Instant, k: CronJobId, cron_job: CronJob) -> dict[str, Any]:
    """lastScheduleTime is never in the future, even if the clock of a run does not cover earlier times."""
    c = instant.cluster
    times = c.scope.cron_jobs[k].times[: cron_job.last_schedule]
    last = Timestamp.of(min(times[-1], instant.now)) if times else None
    active = [
        {
            "apiVersion": API_VERSIONS["Job"],
            "kind": "Job",
            "name": plain_name(j),
            "namespace": c.scope.jobs[j].namespace,
            "uid": synthetic_uid("Job", c.scope.jobs[j].namespace, j),
        }
        for j in cronjob_controller.active_jobs(c, k)
    ]
    return given(active=active, lastScheduleTime=last)
