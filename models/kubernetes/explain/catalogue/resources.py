"""Fixes of amounts: the ResourceQuotas that refuse a pod, and the requests of pods that use more memory."""

from collections.abc import Mapping
from math import ceil
from typing import Any

from clusterproof.models.kubernetes.decisions.resource_quota import pod_compute_usage
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix, Yaml, head_of, object_fix, pod_fix
from clusterproof.models.kubernetes.explain.catalogue.target import Target
from clusterproof.models.kubernetes.kubectl.api_objects.quantities import quantity
from clusterproof.models.kubernetes.setup.workloads import replicas_of, template_of

MEBIBYTE = 2**20
STEP = 16 * MEBIBYTE
SPARE = 1.2
"""One sample is no peak, so a request is this much above it."""


def raise_quota(target: Target) -> Fix | None:
    """Raise the quotas to hold every pod and one more.

    A workload with several pods that all fit gets no fix, because its rollout can stop one of them first.
    Neither does a single data store, because only the quota keeps a second pod from its files.
    """
    is_for_a_surge = replicas_of(target.workload) == 1 and not target.shares_its_data
    patches = raised_quotas(target) if target.refused_pods > 0 or is_for_a_surge else []
    if not patches:
        return None
    more = "the pods that it refuses, and one more pod" if target.refused_pods > 0 else "one more pod"
    return object_fix(*patches).saying(f"Raise the ResourceQuota to allow {more}.")


def raised_quotas(target: Target, added: int = 0) -> list[Yaml]:
    """The patches that let the quotas hold every pod, and one more of this workload for its rollouts.

    added: the number of pods that the same fix adds.
    """
    more = target.refused_pods + added + 1
    usage = {**pod_compute_usage(template_of(target.written).spec), "pods": 1}
    return [
        {**head_of("v1", "ResourceQuota", quota.metadata.name, quota.metadata.namespace), "spec": hard_limits(hard)}
        for quota in (target.quotas if more > 0 else ())
        if (hard := {name: amount + more * usage[name] for name, amount in quota.hard.items() if usage.get(name)})
    ]


def hard_limits(hard: Mapping[str, int]) -> Yaml:
    """The spec of a quota with these amounts."""
    quantities = {name: quantity(name.rpartition(".")[2], amount) for name, amount in hard.items()}
    return {"hard": {name: int(text) if text.isdigit() else text for name, text in quantities.items()}}


def request_for(use: int, limit: int | None) -> int:
    """A request that covers a use, and is not above the limit."""
    wanted = ceil(use * SPARE / STEP) * STEP
    return min(wanted, limit or wanted)


def request_memory(target: Target) -> Fix | None:
    """Request what each container uses. A setting is about the whole pod, so the first container requests the rest."""
    spec, uses = template_of(target.workload).spec, target.memory_uses
    if spec.memory_use is not None:
        first, *others = spec.containers
        uses = {first.name: spec.memory_use.anywhere - sum(each.requests.get("memory", 0) for each in others)}
    changed: dict[str, list[Any]] = {}
    for key, containers in (("containers", spec.containers), ("initContainers", spec.init_containers)):
        for each in containers:
            request = request_for(uses.get(each.name, 0), each.limits.get("memory")) // MEBIBYTE
            if min(uses.get(each.name, 0), request * MEBIBYTE) > each.requests.get("memory", 0):
                resources = {"requests": {"memory": f"{request}Mi"}}
                changed.setdefault(key, []).append({"name": each.name, "resources": resources})
    if not changed:
        return None
    return pod_fix(target.workload, changed).saying("Raise the memory requests to 20% more than the containers use.")
