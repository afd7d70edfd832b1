"""The Jobs of a scope, with their possible pods."""

from collections.abc import Collection, Mapping, Sequence
from datetime import datetime

import attrs

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.jobs import CronJob, Job
from clusterproof.models.kubernetes.api.refs import unqualified
from clusterproof.models.kubernetes.decisions.cron_schedule import next_time, parse_schedule
from clusterproof.models.kubernetes.manifests.jobs import JOB_NAME_LABELS
from clusterproof.models.kubernetes.manifests.limits import pool_size
from clusterproof.models.kubernetes.setup.constants.documents import versions_of
from clusterproof.models.kubernetes.setup.constants.pod_templates import admitted, pod_names
from clusterproof.models.kubernetes.state.clock import START
from clusterproof.models.kubernetes.state.names import CronJobId, JobId, PodId
from clusterproof.models.kubernetes.state.workload_scopes import CronJobScope, JobScope


def build_jobs(applied: Sequence[api.Manifests], taken: Collection[PodId]) -> dict[JobId, JobScope]:
    """The Jobs of manifests that are applied one after the other. taken: the pod names of other workloads."""
    versions = versions_of(job for m in applied for job in m.jobs)
    taken = frozenset(taken)
    return {JobId(f"Job/{name}"): _job(name, _as_kept(found), taken) for name, found in versions.items()}


def _as_kept(versions: Sequence[Job]) -> list[Job]:
    """The versions with the completions of the first one, because the API server keeps a default once it is set."""
    return [attrs.evolve(each, completions=versions[0].completions) for each in versions]


CRON_JOB_RUNS = 2
"""The number of scheduled runs of a CronJob in a check."""


def build_cron_jobs(
    applied: Sequence[api.Manifests], taken: Collection[PodId]
) -> tuple[dict[CronJobId, CronJobScope], dict[JobId, JobScope]]:
    """The CronJobs of manifests that are applied one after the other, and the Jobs that they may create.

    A Job's name ends with its scheduled minute, as upstream. A schedule such as 31 February has no Jobs.
    """
    versions = versions_of(cron_job for m in applied for cron_job in m.cron_jobs)
    cron_jobs: dict[CronJobId, CronJobScope] = {}
    jobs: dict[JobId, JobScope] = {}
    for name, found in versions.items():
        times = scheduled_times(found[0])
        seconds = [round((time - before).total_seconds()) for before, time in zip((START, *times), times, strict=False)]
        names = [f"{name}-{round(time.timestamp()) // 60}" for time in times]
        ids = tuple(JobId(f"Job/{each}") for each in names)
        k = CronJobId(name)
        cron_jobs[k] = CronJobScope(manifests=tuple(found), jobs=ids, times=times, seconds_between=tuple(seconds))
        for j, each in zip(ids, names, strict=True):
            created = [
                attrs.evolve(v.job, metadata=attrs.evolve(v.job.metadata, name=unqualified(each)[1])) for v in found
            ]
            jobs[j] = attrs.evolve(_job(each, created, taken), cron_job=k)
    return cron_jobs, jobs


def scheduled_times(cron_job: CronJob) -> tuple[datetime, ...]:
    """The times of the runs that a check follows."""
    schedule = parse_schedule(cron_job.schedule)
    times = [START]
    for _ in range(CRON_JOB_RUNS):
        time = next_time(schedule, times[-1])
        if time is None:
            break
        times.append(time)
    return tuple(times[1:])


def _job(name: str, versions: Sequence[Job], taken: Collection[PodId]) -> JobScope:
    first = versions[0]
    labels = {**first.template.labels, **dict.fromkeys(JOB_NAME_LABELS, first.metadata.name)}
    pools = _pools(name, versions)
    if any(p in taken for pool in pools.values() for p in pool):
        pools = _pools(f"{name}-job", versions)
    return JobScope(
        manifests=tuple(versions),
        template=admitted(attrs.evolve(first.template, labels=labels)),
        pools=pools,
        index_of={p: index for index, pool in pools.items() if index is not None for p in pool},
        namespace=first.metadata.namespace,
    )


def _pools(name: str, versions: Sequence[Job]) -> Mapping[int | None, tuple[PodId, ...]]:
    if versions[0].indexed:
        completions = max(version.completions or 0 for version in versions)
        return {index: pod_names(f"{name}-{index}", pool_size(1)) for index in range(completions)}
    return {None: pod_names(name, pool_size(max(map(_final_pod_count, versions))))}


def _final_pod_count(job: Job) -> int:
    """How many pods a Job without indexes has at the end, if none fails."""
    return job.parallelism if job.completions is None else max(job.completions, 1)


def job_pool_size(job: Job) -> int:
    """How many pods a Job may have at a time, including finished ones."""
    return pool_size(1) * (job.completions or 0) if job.indexed else pool_size(_final_pod_count(job))
