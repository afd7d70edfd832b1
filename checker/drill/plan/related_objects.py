"""The objects of a cluster that one application depends on, besides its workloads, Services and budgets."""

from collections.abc import Callable, Hashable, Iterable, Sequence
from typing import Any, TypeVar

import attrs

from clusterproof.checker.drill.plan.finished_jobs import finished_jobs, selected_jobs
from clusterproof.checker.drill.plan.quotas import remaining_quotas, tight_quotas
from clusterproof.checker.drill.plan.simplifying import Simplifier
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.admission import WebhookConfiguration
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.storage import PersistentVolume
from clusterproof.models.kubernetes.setup.workloads import Workload, template_of, workloads_of

CLAIM = "PersistentVolumeClaim"

Item = TypeVar("Item")


class RelatedObjects:
    """Finds related objects by name, so that an application is as small in a large cluster as it is alone."""

    def __init__(self, manifests: api.Manifests, nodes: Sequence[api.NodeSpec]) -> None:
        self._manifests, self._nodes, self.simplifier = manifests, nodes, Simplifier(manifests)
        self._jobs, self._remaining = [*finished_jobs(manifests)], remaining_quotas(manifests, nodes)
        self._namespaces = _by(manifests.namespaces, lambda each: each.metadata.name)
        self._quotas = _by(manifests.resource_quotas, _namespace)
        self._limit_ranges = _by(manifests.limit_ranges, _namespace)
        self._config_maps = _by(manifests.config_maps, _name)
        self._secrets = _by(manifests.secrets, _name)
        self._claims = _by(manifests.persistent_volume_claims, Ref.to)
        self._volumes = _by(manifests.persistent_volumes, lambda each: each.claim and _without_ordinal(*each.claim))
        self._of_class = {each.storage_class: each for each in manifests.persistent_volumes}

    def around(self, own: api.Manifests) -> tuple[api.Manifests, api.Manifests]:
        """Add the related objects to those of an application: as they are written, and as its trials need them."""
        workloads = [*workloads_of(own)]
        namespaces = [*map(_namespace, workloads)]
        both = attrs.evolve(
            own,
            namespaces=_at(self._namespaces, namespaces),
            persistent_volumes=self._volumes_of(workloads),
            storage_classes=self._manifests.storage_classes,
        )
        quotas, limit_ranges = _at(self._quotas, namespaces), _at(self._limit_ranges, namespaces)
        return attrs.evolve(both, resource_quotas=quotas, limit_ranges=limit_ranges), attrs.evolve(
            both,
            persistent_volume_claims=_at(self._claims, (claim for each in workloads for claim in claims_of(each))),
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
        return {"config_maps": _at(self._config_maps, names), "secrets": _at(self._secrets, names)}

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
        found = _at(self._volumes, (None, *names))
        classes = {each.storage_class for each in found}
        return (*found, *(volume for name, volume in self._of_class.items() if name not in classes))


def claims_of(workload: Workload) -> list[Ref]:
    """The PersistentVolumeClaims that its pods share."""
    return [Ref(CLAIM, name, workload.metadata.namespace) for name in template_of(workload).spec.claims]


def disk_users(workloads: Iterable[Workload], manifests: api.Manifests) -> list[list[Workload]]:
    """For each claim that only one node at a time can have, the workloads that use it."""
    users = grouped((claim, each) for each in workloads for claim in dict.fromkeys(claims_of(each)))
    for claim in manifests.persistent_volume_claims:
        if not {"ReadWriteMany", "ReadOnlyMany"}.isdisjoint(claim.access_modes):
            users.pop(Ref.to(claim), None)
    return [*users.values()]


def _without_ordinal(namespace: str, claim: str) -> tuple[str, str]:
    """The part of a name that the claims of a StatefulSet's pods have in common."""
    beginning, _, end = claim.rpartition("-")
    return namespace or "default", beginning if end.isdecimal() else claim


def _namespace(each: Any) -> str:
    return str(each.metadata.namespace)


def _name(each: Any) -> tuple[str, str]:
    return each.metadata.namespace, each.metadata.name


def _by(items: Iterable[Item], key: Callable[[Item], Hashable]) -> dict[Hashable, list[Item]]:
    return grouped((key(item), item) for item in items)


def _at(groups: dict[Hashable, list[Item]], keys: Iterable[Hashable]) -> tuple[Item, ...]:
    return tuple(item for key in dict.fromkeys(keys) for item in groups.get(key, ()))
