"""All pod specs in manifests: those of pods, and those in the templates of workloads."""

from collections.abc import Callable, Iterator
from typing import Any

from attrs import evolve

from clusterproof.models.kubernetes.api import Manifests, Pod, PodSpec, PodTemplate, StatefulSet
from clusterproof.models.kubernetes.api.jobs import CronJob
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.decisions.admission.pod_creation import PodOrigin

WITH_TEMPLATES = ("deployments", "replica_sets", "stateful_sets", "daemon_sets", "jobs")
"""The fields of manifests whose objects have a pod template."""


def _origin(owner: Any) -> PodOrigin:
    ref = Ref.to(owner)
    if isinstance(owner, Pod):
        return PodOrigin(ref, PodTemplate(labels=owner.metadata.labels, spec=owner.spec), owner.source)
    if isinstance(owner, StatefulSet):
        return PodOrigin(ref, owner.template, owner.source, owner.volume_claim_templates, owner.start)
    return PodOrigin(ref, owner.job.template if isinstance(owner, CronJob) else owner.template, owner.source)


def pod_origins(manifests: Manifests) -> Iterator[PodOrigin]:
    """The origin of the first pod of every workload, and of every bare pod."""
    return (_origin(each) for field in (*WITH_TEMPLATES, "cron_jobs", "pods") for each in getattr(manifests, field))


def pod_specs(manifests: Manifests) -> Iterator[tuple[str, PodSpec]]:
    """Every pod spec, with the namespace of its pods."""
    return ((each.owner.namespace, each.template.spec) for each in pod_origins(manifests))


def with_pod_specs(manifests: Manifests, change: Callable[[PodSpec, PodOrigin], PodSpec]) -> Manifests:
    """The manifests with every pod spec changed."""

    def with_template(each: Any, owner: Any) -> Any:
        return evolve(each, template=evolve(each.template, spec=change(each.template.spec, _origin(owner))))

    changed: dict[str, Any] = {
        field: tuple(with_template(each, each) for each in getattr(manifests, field)) for field in WITH_TEMPLATES
    }
    changed["cron_jobs"] = tuple(evolve(each, job=with_template(each.job, each)) for each in manifests.cron_jobs)
    changed["pods"] = tuple(evolve(each, spec=change(each.spec, _origin(each))) for each in manifests.pods)
    return evolve(manifests, **changed)
