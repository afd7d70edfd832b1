"""All pod specs in manifests: those of pods, and those in the templates of workloads."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Any

from attrs import evolve

from clusterproof.models.kubernetes.api import Manifests, PodSpec

WITH_TEMPLATES = ("deployments", "replica_sets", "stateful_sets", "daemon_sets", "jobs")
"""The fields of manifests whose objects have a pod template."""


def pod_specs(manifests: Manifests) -> Iterator[tuple[str, PodSpec]]:
    """Every pod spec, with the namespace of its pods."""
    for field in WITH_TEMPLATES:
        yield from ((each.metadata.namespace, each.template.spec) for each in getattr(manifests, field))
    yield from ((each.metadata.namespace, each.job.template.spec) for each in manifests.cron_jobs)
    yield from ((each.metadata.namespace, each.spec) for each in manifests.pods)


def with_pod_specs(manifests: Manifests, change: Callable[[PodSpec, str], PodSpec]) -> Manifests:
    """The manifests with every pod spec changed; change gets the spec and the namespace of its pods."""

    def with_template(each: Any) -> Any:
        spec = change(each.template.spec, each.metadata.namespace)
        return evolve(each, template=evolve(each.template, spec=spec))

    changed: dict[str, Any] = {field: tuple(map(with_template, getattr(manifests, field))) for field in WITH_TEMPLATES}
    changed["cron_jobs"] = tuple(evolve(each, job=with_template(each.job)) for each in manifests.cron_jobs)
    changed["pods"] = tuple(evolve(each, spec=change(each.spec, each.metadata.namespace)) for each in manifests.pods)
    return evolve(manifests, **changed)
