"""Fixes of ResourceQuotas that have no room for a pod."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import attrs

from clusterproof.checker.drill.fixes.fix import Fix, head_of
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.plan.quotas import wanted_pods
from clusterproof.checker.inputs.clusters.workloads import Workload, replicas_of, template_of
from clusterproof.models.kubernetes.api.admission import ResourceQuota
from clusterproof.models.kubernetes.decisions.resource_quota import pod_compute_usage
from clusterproof.models.kubernetes.kubectl.api_objects.quantities import quantity


def make_room(application: Application, workload: Workload) -> Fix | None:
    """Raise the quotas to hold every pod and one more.

    A workload with several pods that all fit gets no fix, because its rollout can stop one of them first.
    """
    lacks_pods = missing_places(application) > 0
    if replicas_of(workload) != 1 and not lacks_pods:
        return None
    found = room_for_rollouts(application, workload)
    if found is None or not lacks_pods:
        return found
    return attrs.evolve(
        found, cause="A ResourceQuota has no room for all pods", what_to_do="make room for them and one more"
    )


def missing_places(application: Application) -> int:
    """The number of pods that the tightest quota of an application refuses; negative if it has room for more."""
    wanted = sum(wanted_pods(each, application.nodes) for each in application.workloads)
    rooms = [each.hard["pods"] for each in application.manifests.resource_quotas if "pods" in each.hard]
    return wanted - min(rooms, default=wanted)


def room_for_rollouts(application: Application, workload: Workload) -> Fix | None:
    """Raise the quotas to hold every pod and one more of this workload. Return None if they do already."""
    more = missing_places(application) + 1
    full = [each.metadata for each in application.manifests.resource_quotas if "pods" in each.hard]
    if not full or more <= 0:
        return None
    usage = {**pod_compute_usage(template_of(application.written(workload)).spec), "pods": 1}

    def raised(quota: ResourceQuota) -> ResourceQuota:
        hard = {name: amount + more * usage.get(name, 0) for name, amount in quota.hard.items()}
        return attrs.evolve(quota, hard=hard) if quota.metadata in full else quota

    def with_room(quotas: tuple[ResourceQuota, ...]) -> dict[str, Any]:
        return {"resource_quotas": tuple(map(raised, quotas))}

    written = application.as_written
    manifests = attrs.evolve(application.manifests, **with_room(application.manifests.resource_quotas))
    as_written = attrs.evolve(written, **with_room(written.resource_quotas))
    changed = zip(written.resource_quotas, as_written.resource_quotas, strict=True)
    patches = tuple(_patch(new, old) for old, new in changed if new != old)
    return Fix(
        application=attrs.evolve(application, manifests=manifests, as_written=as_written),
        patches=patches,
        shown={key: value for key, value in patches[0].items() if key != "apiVersion"},
    )


def _patch(quota: ResourceQuota, old: ResourceQuota) -> dict[str, Any]:
    """The patch with the changed amounts of a quota."""
    hard = {name: amount for name, amount in quota.hard.items() if amount != old.hard[name]}
    head = head_of("v1", "ResourceQuota", quota.metadata.name, quota.metadata.namespace)
    return {**head, "spec": {"hard": as_quantities(hard)}}


def as_quantities(hard: Mapping[str, int]) -> dict[str, int | str]:
    """The amounts of a quota as YAML."""
    quantities = {name: quantity(name.rpartition(".")[2], amount) for name, amount in hard.items()}
    return {name: int(text) if text.isdigit() else text for name, text in quantities.items()}


def listed(hard: Mapping[str, int | str]) -> str:
    """The amounts of a quota in a sentence."""
    return ", ".join(f"{resource}: {amount}" for resource, amount in hard.items())
