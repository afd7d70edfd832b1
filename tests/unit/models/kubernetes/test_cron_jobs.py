"""The steps of the CronJob controller.

Source: pkg/controller/cronjob, https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/
"""

from functools import cache

import pytest
from support.kubernetes.clusters import (
    TICK,
    after,
    busy_cluster,
    changed,
    cron_job,
    is_enabled,
    manifests,
    small_system,
)

from clusterproof import Timer
from clusterproof.models.kubernetes.components import cronjob_controller
from clusterproof.models.kubernetes.kubectl.api_objects.cron_jobs import cron_jobs
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.api_objects.jobs import jobs
from clusterproof.models.kubernetes.manifests import ManifestError
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.job_state import JobEnd
from clusterproof.models.kubernetes.state.names import JobId

FIRST, SECOND = JobId("Job/tick-29453765"), JobId("Job/tick-29453770")
create, replace = cronjob_controller.create_job, cronjob_controller.replace_job


@cache
def due(spec: str = "") -> Cluster:
    """Return a CronJob at its first scheduled time."""
    return after(changed(busy_cluster(cron_job(spec)), "cron_jobs", TICK, next=Timer(0)), cronjob_controller.come, TICK)


def again(c: Cluster) -> Cluster:
    """Return the state at the next scheduled time."""
    return after(changed(c, "cron_jobs", TICK, next=Timer(0)), cronjob_controller.come, TICK)


def started(spec: str = "") -> Cluster:
    """Return the state in which the first Job exists and the status mentions it."""
    return after(after(due(spec), create, TICK), cronjob_controller.update_status, TICK)


@pytest.mark.slow
def test_a_time_that_has_passed_gets_a_job() -> None:
    """At its scheduled time, a CronJob creates a Job that is named after the minute, and then writes its status."""
    c = due()
    assert not is_enabled(c, cronjob_controller.update_status, TICK)

    created = after(c, create, TICK)
    assert list(created.jobs) == [FIRST]
    assert not is_enabled(created, create, TICK)
    assert started().cron_jobs[TICK].last_schedule == 1
    assert started().cron_jobs[TICK].next == Timer(300)


@pytest.mark.slow
def test_of_several_missed_times_only_the_last_one_gets_a_job() -> None:
    """After several missed times, only the last one gets a Job."""
    assert list(after(again(due()), create, TICK).jobs) == [SECOND]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("policy", "creates", "replaces"), [("Allow", True, False), ("Forbid", False, False), ("Replace", False, True)]
)
def test_what_a_running_job_means_to_the_next_one(policy: str, creates: bool, replaces: bool) -> None:
    """concurrencyPolicy decides whether a new Job waits for the running one, replaces it, or runs beside it."""
    c = again(started(f"concurrencyPolicy: {policy}"))

    assert (is_enabled(c, create, TICK), is_enabled(c, replace, TICK)) == (creates, replaces)
    if replaces:
        assert list(after(after(c, replace, TICK), create, TICK).jobs) == [SECOND]


@pytest.mark.slow
def test_nothing_starts_too_late_or_suspended() -> None:
    """No Job starts while the CronJob is suspended, or more than startingDeadlineSeconds after its time."""
    late = due("startingDeadlineSeconds: 60")
    assert late.cron_jobs[TICK].deadline == Timer(60)
    assert is_enabled(late, create, TICK)
    assert not is_enabled(changed(late, "cron_jobs", TICK, deadline=Timer(0)), create, TICK)
    assert not is_enabled(due("suspend: true"), create, TICK)


@pytest.mark.slow
def test_old_jobs_go() -> None:
    """Old Jobs are deleted with separate limits for successful and failed ones,
    but not before they are in the status.
    """
    over = changed(started("successfulJobsHistoryLimit: 0"), "jobs", FIRST, finished=True, target=JobEnd.COMPLETE)
    assert not after(over, cronjob_controller.delete_old_job, TICK).jobs

    failed = changed(over, "jobs", FIRST, target=JobEnd.FAILED)
    assert not is_enabled(failed, cronjob_controller.delete_old_job, TICK)
    unrecorded_pods = changed(over, "cron_jobs", TICK, last_schedule=0)
    assert not is_enabled(unrecorded_pods, cronjob_controller.delete_old_job, TICK)


@pytest.mark.slow
def test_what_kubectl_shows() -> None:
    """kubectl shows the active Jobs and the last time of a CronJob, and the owner of its Jobs."""
    now = Instant(cluster=started(), at_seconds=400)
    (shown,) = cron_jobs(now)
    (job,) = jobs(now)

    assert [each["name"] for each in shown["status"]["active"]] == ["tick-29453765"]
    assert shown["status"]["lastScheduleTime"] == "2026-01-01T00:05:00Z"
    assert job["metadata"]["ownerReferences"][0]["kind"] == "CronJob"


def test_a_schedule_that_never_comes_has_no_jobs() -> None:
    """A CronJob for 31 February, which people start by hand, is accepted and creates no Job."""
    never = cron_job().replace("*/5 * * * *", "0 0 31 2 *")
    c, lines = busy_cluster(never), "\n".join(small_system(never, properties=()).assumptions)

    assert "is never due" in lines
    assert "are checked, beginning" not in lines
    assert (c.cron_jobs[TICK].next, len(c.scope.jobs)) == (Timer(), 0)


def test_a_malformed_schedule_is_refused() -> None:
    """A text that is not a schedule is refused in one line with the field."""
    with pytest.raises(ManifestError, match=r'spec.schedule: "x" is not a schedule'):
        manifests(cron_job().replace("*/5 * * * *", "x"))


def test_a_cron_job_is_followed_for_some_times() -> None:
    """A CronJob is checked for a limited number of times, and an assumption says so."""
    lines = "\n".join(small_system(cron_job(), properties=()).assumptions)

    assert "Only 2 runs of CronJob/tick (web.yaml:2) are checked, beginning" in lines
