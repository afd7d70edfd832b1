"""Jobs, and the systems in which their defects are planted."""

from functools import cache
from typing import Any

from support.kubernetes.clusters import indexed_job, job, small_system

from clusterproof import System, require
from clusterproof.models.kubernetes.components import apiserver, job_controller, job_status_controller
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.job_state import JobEnd, JobPod, PodCount
from clusterproof.models.kubernetes.state.names import JobId, PodId
from clusterproof.models.kubernetes.state.pods import is_active
from planted.control_plane import always
from planted.defect import Defect


@cache
def job_with_crash() -> System[Any]:
    """Return a Job whose container may fail once."""
    return small_system(job(), faults={"crash-container": 1})


@cache
def two_at_a_time() -> System[Any]:
    """Return a Job that wants two completions, both at a time."""
    return small_system(job("completions: 2\nparallelism: 2"))


@cache
def one_after_the_other() -> System[Any]:
    """Return a Job that wants two completions, one after the other."""
    return small_system(job("completions: 2"))


@cache
def indexes() -> System[Any]:
    """Return a Job with two indexes."""
    return small_system(indexed_job())


@cache
def outage_with_job() -> System[Any]:
    """Return a Job whose control plane is stopped and started."""
    return small_system(job(), faults={"stop-control-plane": 1})


# ---------------------------------------------------------------- what goes wrong


def _create(c: Cluster, j: JobId, index: int | None = None) -> None:
    p = apiserver.create_pod(c, j, c.scope.jobs[j].pools[index])
    c.job_pods[p] = JobPod()


def create_all_at_once(c: Cluster, j: JobId) -> None:
    """Pods are created for all missing completions, without regard to parallelism."""
    job = require(c.jobs.get(j))
    require(job.target is JobEnd.OPEN and not job_controller.unrecorded_pods(c, j, job_controller.view(c, j)))
    counts = job_controller.counts_of(c, j, job_controller.view(c, j))
    require(len(counts.active) < (job_controller.manifest_of(c, j).completions or 1) - counts.succeeded)
    _create(c, j)


def create_second_of_index(c: Cluster, j: JobId) -> None:
    """An index gets a second pod while its first one still runs."""
    job = require(c.jobs.get(j))
    pods = [p for p, pod in job_controller.pods_of(c, j) if is_active(pod)]
    require(job.target is JobEnd.OPEN and len(pods) == 1 == len(job_controller.pods_of(c, j)))
    _create(c, j, c.scope.jobs[j].index_of[pods[0]])


def create_when_over(c: Cluster, j: JobId) -> None:
    """A finished Job whose pods are gone starts again."""
    job = require(c.jobs.get(j))
    require(job.finished and len(job_controller.pods_of(c, j)) < 2)
    _create(c, j)


def reopen(c: Cluster, j: JobId) -> None:
    """A failed Job is reported as complete."""
    job = require(c.jobs.get(j))
    require(job.finished and job.target is JobEnd.COMPLETE)
    job.target = JobEnd.FAILED
    apiserver.update(c, job)


def count_at_once(c: Cluster, j: JobId) -> None:
    """A pod is counted when it ends, and also noted, so that it is counted again."""
    job = require(c.jobs.get(j))
    fresh = job_controller.unrecorded_pods(c, j, job_controller.view(c, j))
    require(bool(fresh) and fresh[0].phase == "Succeeded")
    c.job_pods[PodId(fresh[0].name)].count = PodCount.SUCCEEDED
    job.succeeded = job.succeeded + 1
    apiserver.update(c, job)


def count_index_twice(c: Cluster, j: JobId) -> None:
    """The counter of a Job with indexes increases without a new index."""
    job = require(c.jobs.get(j))
    require(job.completed_indexes != "" and job.succeeded == 1)
    job.succeeded = 2
    apiserver.update(c, job)


def count_ended_pods_as_active(c: Cluster, j: JobId) -> None:
    """status.active counts all pods, including those that have ended."""
    job_status_controller.update_status.function(c, j)
    c.jobs[j].active = len(job_controller.pods_of(c, j))


def report_job_without_revision(c: Cluster, j: JobId) -> None:
    """The status of a Job is written, but its resourceVersion stays."""
    job = require(c.jobs.get(j))
    active = sum(is_active(pod) for _, pod in job_controller.pods_of(c, j))
    require(job.active != active)
    job.active = active


def create_only_first(c: Cluster, j: JobId) -> None:
    """A pod is created only if there has never been one."""
    require(j in c.jobs and not job_controller.pods_of(c, j))
    _create(c, j)


DEFECTS = (
    Defect(
        name="the Job controller replaces no failed pod",
        system=job_with_crash,
        instead={job_controller.create_pod: create_only_first},
        red=frozenset({"jobs_finish"}),
    ),
    Defect(
        name="the status of a Job is never written",
        system=two_at_a_time,
        never=[job_status_controller.update_status],
        red=frozenset({"jobs_finish"}),
    ),
    Defect(
        name="status.active counts pods that have ended",
        system=job_with_crash,
        instead={job_status_controller.update_status: count_ended_pods_as_active},
        red=frozenset({"jobs_converge"}),
    ),
    Defect(
        name="a Job runs more pods than it may",
        system=one_after_the_other,
        instead={job_controller.create_pod: create_all_at_once},
        never=[job_controller.delete_pod],
        red=frozenset({"jobs_keep_their_parallelism", "running_pods_keep_their_parallelism"}),
    ),
    Defect(
        name="an index has two pods",
        system=indexes,
        also={job_controller.controller: create_second_of_index},
        never=[job_controller.delete_pod],
        red=frozenset({"jobs_keep_their_parallelism", "running_pods_keep_their_parallelism"}),
    ),
    Defect(
        name="a finished Job begins anew",
        system=job_with_crash,
        also={job_controller.controller: create_when_over},
        red=frozenset({"finished_jobs_stay_finished", "jobs_keep_their_parallelism"}),
    ),
    Defect(
        name="a complete Job fails",
        system=job_with_crash,
        also={job_controller.controller: reopen},
        red=frozenset({"finished_jobs_stay_finished"}),
    ),
    Defect(
        name="a completion counts twice",
        system=one_after_the_other,
        also={job_controller.controller: count_at_once},
        red=frozenset({"no_more_succeed_than_are_wanted", "every_end_counts_once"}),
    ),
    Defect(
        name="an index counts twice",
        system=indexes,
        also={job_controller.controller: count_index_twice},
        red=frozenset({"no_more_succeed_than_are_wanted", "jobs_keep_their_parallelism"}),
    ),
    Defect(
        name="the Job controller writes without an apiserver",
        system=outage_with_job,
        runs_when={job_controller.controller: always},
        red=frozenset({"no_job_is_written", "no_pod_is_written"}),
    ),
    Defect(
        name="a Job's status is written without a new revision",
        system=two_at_a_time,
        also={job_controller.controller: report_job_without_revision},
        red=frozenset({"job_revisions_grow"}),
    ),
)
