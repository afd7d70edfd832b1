"""The finished pods of Jobs. A budget that selects such a pod may allow no eviction at all.

Source: pkg/controller/disruption/disruption.go (getExpectedScale)
"""

from collections.abc import Iterable, Iterator, Sequence

import attrs

from clusterproof.checker.drill.model.scripts.releases import leaves_its_pods
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.jobs import Job
from clusterproof.models.kubernetes.api.selectors import matches
from clusterproof.models.kubernetes.setup.workloads import Workload, selector_of


def finished_jobs(manifests: api.Manifests) -> Iterator[Job]:
    """Each Job and the last one of each CronJob, reduced to one pod that only runs. It has a TTL unless that stays."""
    jobs = [(each, leaves_its_pods(each)) for each in manifests.jobs]
    for each in manifests.cron_jobs:
        last = attrs.evolve(each.job, metadata=attrs.evolve(each.metadata, name=f"{each.metadata.name}-last"))
        jobs.append((last, bool(each.successful_jobs_history_limit) and not each.suspend))
    for job, is_kept in jobs:
        spec = job.template.spec
        containers = (
            api.Container(name=c.name, image="", requests=c.requests, limits=c.limits) for c in spec.containers
        )
        plain = api.PodSpec(containers=tuple(containers), restart_policy="Never", tolerations=spec.tolerations)
        ttl = job.ttl_seconds_after_finished if is_kept and not job.suspend else 0
        template = attrs.evolve(job.template, spec=plain)
        yield Job(metadata=job.metadata, template=template, source=job.source, ttl_seconds_after_finished=ttl)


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
