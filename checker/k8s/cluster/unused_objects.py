"""Leaves the ConfigMaps and Services that nothing uses out of a model that would have too many objects.

They stay among the written objects, so mistakes, quotas on counts and the comparison with a dump still see them.
"""

from collections.abc import Iterator

import attrs

from clusterproof.checker.k8s.cluster.facts.dependencies.discovery import find_dependencies
from clusterproof.checker.k8s.cluster.facts.dependencies.infrastructure import dns_service
from clusterproof.checker.request.inputs import Inputs
from clusterproof.checker.request.request import RECOVERY, Request
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.selectors import matches_labels
from clusterproof.models.kubernetes.manifests.limits import MAX_OBJECTS, objects_to_check
from clusterproof.models.kubernetes.manifests.pod_specs import pod_origins
from clusterproof.models.kubernetes.manifests.routes import routes
from clusterproof.notices import Notice, Place
from clusterproof.properties.catalogue import CATALOGUE
from clusterproof.wording import counted, dashed


def without_unused_objects(inputs: Inputs, request: Request) -> Inputs:
    """The inputs of a check without own actions. Below the limit they stay whole, so each object gets its verdicts."""
    has_own_properties = any(dashed(each) not in CATALOGUE for each in request.properties)
    total = len(objects_to_check(inputs.applied))
    if total <= MAX_OBJECTS or has_own_properties:
        return inputs
    used = {*map(Ref.named, request.group)}  # a stored trace names all objects of its group
    for each in inputs.applied:
        used.update(_used_config_maps(each))
        # Only a check of events looks for the Services that select no pod by mistake.
        used.update(_used_services(each, request) if request.is_on(RECOVERY) else map(Ref.to, each.services))
    applied = tuple(
        attrs.evolve(
            each,
            config_maps=tuple(one for one in each.config_maps if Ref.to(one) in used),
            services=tuple(one for one in each.services if Ref.to(one) in used),
        )
        for each in inputs.applied
    )
    kept = len(objects_to_check(applied))
    if kept in (total, 0):  # an empty model would pass
        return inputs
    line = Notice(
        f"The model leaves out {counted(total - kept, 'object')}: unused ConfigMaps and Services.",
        place=Place.WITHOUT_TABLE,
    )
    return attrs.evolve(inputs, applied=applied, assumed=(*inputs.assumed, line))


def _used_config_maps(manifests: Manifests) -> Iterator[Ref]:
    """Optional ones count, too, because a variable from one may name a port."""
    for origin in pod_origins(manifests):
        spec = origin.template.spec
        names = [*spec.config_map_volumes]
        for container in (*spec.init_containers, *spec.containers):
            names += (*container.config_map_env_from, *(each.config_map for each in container.config_map_key_refs))
        yield from (Ref("ConfigMap", name, origin.owner.namespace) for name in names)


def _used_services(manifests: Manifests, request: Request) -> Iterator[Ref]:
    dependencies = find_dependencies(manifests, request)
    yield from (Ref.named(each) for own in dependencies.services_of.values() for each in own)
    yield from (Ref.named(each.service) for each in dependencies.edges)
    yield from (Ref.named(service) for _, service in dependencies.declared)
    yield from (Ref("Service", each.service, each.namespace) for each in routes(manifests.written))
    webhooks = (each for configuration in manifests.webhook_configurations for each in configuration.webhooks)
    yield from (Ref("Service", each.service[1], each.service[0]) for each in webhooks if each.service)
    labels = [(each.owner.namespace, each.template.labels) for each in pod_origins(manifests)]
    near = grouped([*labels, *((each.namespace, each.labels) for each in manifests.status.pods)])
    quotas = (each for each in manifests.resource_quotas if any("services" in key for key in each.other_resources))
    with_quota, dns = {each.metadata.namespace for each in quotas}, dns_service(manifests)
    for each in manifests.services:
        ref = Ref.to(each)
        has_pods = each.selector and any(matches_labels(each.selector, one) for one in near.get(ref.namespace, ()))
        leads_to_another = each.type == "ExternalName" and ".svc" in each.external_name
        if has_pods or leads_to_another or ref.namespace in with_quota or str(ref) == dns:
            yield ref
