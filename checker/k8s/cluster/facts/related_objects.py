"""The objects of a cluster that one application depends on, besides its workloads, Services and budgets."""

from collections.abc import Iterable, Iterator, Sequence
from typing import Any

import attrs

from clusterproof.checker.k8s.cluster.facts.quotas import remaining_quotas, tight_quotas
from clusterproof.checker.k8s.cluster.facts.simplifying import Simplifier
from clusterproof.checker.k8s.cluster.facts.storage import claims_of
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.admission import WebhookConfiguration
from clusterproof.models.kubernetes.api.jobs import Job
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.selectors import matches
from clusterproof.models.kubernetes.api.storage import PersistentVolume
from clusterproof.models.kubernetes.manifests.hooks import outlasts_release
from clusterproof.models.kubernetes.setup.workloads import Workload, selector_of, template_of, workloads_of


class RelatedObjects:
    """Finds related objects by name, so that an application is as small in a large cluster as it is alone."""

    def __init__(self, manifests: api.Manifests, nodes: Sequence[api.NodeSpec]) -> None:
        self._manifests, self._nodes, self.simplifier = manifests, nodes, Simplifier(manifests)
        self._jobs, self._remaining = [*_finished_jobs(manifests)], remaining_quotas(manifests, nodes)
        self._claims = {Ref.to(each): each for each in manifests.persistent_volume_claims}
        self._volumes = grouped((e.claim and _without_ordinal(*e.claim), e) for e in manifests.persistent_volumes)
        self._by_name = {each.metadata.name: each for each in manifests.persistent_volumes}
        self._of_class = {each.storage_class: each for each in manifests.persistent_volumes}

    def around(self, own: api.Manifests) -> tuple[api.Manifests, api.Manifests]:
        """Add the related objects to those of an application: as they are written, and as its trials need them."""
        whole, workloads = self._manifests, [*workloads_of(own)]
        namespaces = {each.metadata.namespace for each in workloads}
        claims = dict.fromkeys(claim for each in workloads for claim in claims_of(each))
        both = attrs.evolve(
            own,
            namespaces=tuple(each for each in whole.namespaces if each.metadata.name in namespaces),
            persistent_volumes=self._volumes_of(workloads),
            storage_classes=whole.storage_classes,
        )
        quotas = tuple(each for each in whole.resource_quotas if each.metadata.namespace in namespaces)
        limit_ranges = tuple(each for each in whole.limit_ranges if each.metadata.namespace in namespaces)
        return attrs.evolve(both, resource_quotas=quotas, limit_ranges=limit_ranges), attrs.evolve(
            both,
            persistent_volume_claims=tuple(self._claims[each] for each in claims if each in self._claims),
            webhook_configurations=self._webhooks(own.services),
            jobs=selected_jobs(self._jobs, [*own.pod_disruption_budgets, *workloads]),
            resource_quotas=tuple(tight_quotas(self._remaining, workloads, self._nodes)),
            **(self._settings(workloads) if any(map(self.simplifier.needs_settings, workloads)) else {}),
        )

    def _settings(self, workloads: Sequence[Workload]) -> dict[str, Any]:
        """The ConfigMaps and Secrets that workloads name."""
        names: list[tuple[str, str]] = []
        for workload in workloads:
            spec = template_of(workload).spec
            named = [*spec.config_map_volumes, *(ref.name for ref in spec.required_keys)]
            for container in (*spec.containers, *spec.init_containers):
                named += [*container.config_map_env_from, *(ref.config_map for ref in container.config_map_key_refs)]
            names += [(workload.metadata.namespace, name) for name in named]
        fields = "config_maps", "secrets"
        return {field: tuple(e for e in getattr(self._manifests, field) if _name(e) in names) for field in fields}

    def _webhooks(self, services: Iterable[api.Service]) -> tuple[WebhookConfiguration, ...]:
        """The webhooks that these Services answer. All other webhooks are assumed to answer."""
        own = set(map(_name, services))
        return tuple(
            attrs.evolve(each, webhooks=answered)
            for each in self._manifests.webhook_configurations
            if (answered := tuple(webhook for webhook in each.webhooks if webhook.service in own))
        )

    def _volumes_of(self, workloads: Sequence[Workload]) -> tuple[PersistentVolume, ...]:
        """The free volumes, those of the workloads, and one of each other class to show that the class is static."""
        names = [_without_ordinal(claim.namespace, claim.name) for each in workloads for claim in claims_of(each)]
        for each in workloads:
            templates = each.volume_claim_templates if isinstance(each, api.StatefulSet) else ()
            names += [(each.metadata.namespace, f"{one.metadata.name}-{each.metadata.name}") for one in templates]
        if not names:
            return ()
        found = [each for name in dict.fromkeys((None, *names)) for each in self._volumes.get(name, ())]
        own = (self._claims[claim] for each in workloads for claim in claims_of(each) if claim in self._claims)
        named = (self._by_name[name] for name in dict.fromkeys(e.volume_name for e in own) if name in self._by_name)
        found += [each for each in named if each not in found]
        classes = {each.storage_class for each in found}
        return (*found, *(volume for name, volume in self._of_class.items() if name not in classes))


def _without_ordinal(namespace: str, claim: str) -> tuple[str, str]:
    """The part of a name that the claims of a StatefulSet's pods have in common."""
    beginning, _, end = claim.rpartition("-")
    return namespace or "default", beginning if end.isdecimal() else claim


def _name(each: Any) -> tuple[str, str]:
    return each.metadata.namespace, each.metadata.name


def _finished_jobs(manifests: api.Manifests) -> Iterator[Job]:
    """Each Job and the last one of each CronJob, reduced to one pod that only runs. It has a TTL unless that stays."""
    jobs = [(each, outlasts_release(each.metadata.annotations)) for each in manifests.jobs]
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
    """The Jobs whose pods a budget selects, or a new budget for a workload would.

    Such a budget may allow no eviction at all. Source: pkg/controller/disruption/disruption.go (getExpectedScale)
    """
    selectors = [
        (each.metadata.namespace, each.selector if isinstance(each, api.PodDisruptionBudget) else selector_of(each))
        for each in selecting
    ]
    return tuple(
        job
        for job in jobs
        if any(name == job.metadata.namespace and matches(each, job.template.labels) for name, each in selectors)
    )
