"""The Jobs whose finished pods stay. A budget that selects such a pod may allow no eviction at all.

Source: pkg/controller/disruption/disruption.go (getExpectedScale)
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

import attrs

from clusterproof.checker.drill.model.scripts.releases import leaves_its_pods
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.jobs import Job
from clusterproof.models.kubernetes.api.selectors import matches
from clusterproof.models.kubernetes.setup.workloads import Workload, selector_of


def finished_jobs(manifests: api.Manifests) -> Iterator[Job]:
    """Each Job whose pods nothing removes, and the last one of each CronJob, reduced to one pod that only runs."""
    jobs = [each for each in manifests.jobs if leaves_its_pods(each)]
    kept = (each for each in manifests.cron_jobs if each.successful_jobs_history_limit and not each.suspend)
    jobs += (attrs.evolve(e.job, metadata=attrs.evolve(e.metadata, name=f"{e.metadata.name}-last")) for e in kept)
    for job in (each for each in jobs if each.ttl_seconds_after_finished is None and not each.suspend):
        spec = job.template.spec
        plain = api.PodSpec(
            containers=tuple(
                api.Container(name=each.name, image="", requests=each.requests, limits=each.limits)
                for each in spec.containers
            ),
            restart_policy="Never",
            tolerations=spec.tolerations,
        )
        yield Job(metadata=job.metadata, template=attrs.evolve(job.template, spec=plain), source=job.source)


def selected_jobs(jobs: Iterable[Job], selecting: Sequence[api.PodDisruptionBudget | Workload]) -> tuple[Job, ...]:
    """The Jobs whose pods a budget selects, or a new budget for a workload would."""
    selectors = [
        (each.metadata.namespace, each.selector if isinstance(each, api.PodDisruptionBudget) else selector_of(each))
        for each in selecting
    ]
    return tuple(
        job
        for job in jobs
        if any(name == job.metadata.namespace and matches(each, job.template.labels) for name, each in selectors)
    )
