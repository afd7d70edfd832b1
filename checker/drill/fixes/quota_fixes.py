"""Fixes of ResourceQuotas that refuse a pod."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence

import attrs

from clusterproof.checker.drill.fixes.fix import Fix, head_of, object_fix
from clusterproof.checker.drill.model.proposals import ProposedFix
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.plan.quotas import wanted_pods
from clusterproof.models.kubernetes.api.admission import ResourceQuota
from clusterproof.models.kubernetes.api.quantity import resource_amount
from clusterproof.models.kubernetes.decisions.resource_quota import pod_compute_usage
from clusterproof.models.kubernetes.explain.catalogue import Yaml
from clusterproof.models.kubernetes.kubectl.api_objects.quantities import quantity
from clusterproof.models.kubernetes.setup.workloads import Workload, replicas_of, template_of

Amounts = Counter[tuple[str, str, str]]
"""Amounts by namespace, quota and resource."""


def raise_quota(application: Application, workload: Workload) -> Fix | None:
    """Raise the quotas to hold every pod and one more.

    A workload with several pods that all fit gets no fix, because its rollout can stop one of them first.
    """
    lacks_pods = _refused_pods(application) > 0
    patches = raised_quotas(application, workload) if lacks_pods or replicas_of(workload) == 1 else []
    if not patches:
        return None
    found = object_fix(*patches)
    if not lacks_pods:
        return found
    return attrs.evolve(found, cause="A ResourceQuota refuses some pods", what_to_do="raise it for them and one more")


def raised_quotas(application: Application, workload: Workload, added: int = 0) -> list[Yaml]:
    """The patches that let the quotas hold every pod, and one more of this workload for its rollouts.

    added: the number of pods that the same fix adds.
    """
    more = _refused_pods(application) + added + 1
    full = [each.metadata for each in application.manifests.resource_quotas if "pods" in each.hard]
    usage = {**pod_compute_usage(template_of(application.written(workload)).spec), "pods": 1}
    patches: list[Yaml] = []
    for quota in application.as_written.resource_quotas:
        hard = {name: amount + more * usage[name] for name, amount in quota.hard.items() if usage.get(name)}
        if hard and more > 0 and quota.metadata in full:
            head = head_of("v1", "ResourceQuota", quota.metadata.name, quota.metadata.namespace)
            patches.append({**head, "spec": {"hard": _quantities(hard)}})
    return patches


def _refused_pods(application: Application) -> int:
    """The number of pods that the tightest quota of an application refuses; negative if it admits more."""
    wanted = sum(wanted_pods(each, application.nodes) for each in application.workloads)
    admitted = [each.hard["pods"] for each in application.manifests.resource_quotas if "pods" in each.hard]
    return wanted - min(admitted, default=wanted)


def _quantities(hard: Mapping[str, int]) -> dict[str, int | str]:
    """The amounts of a quota as YAML."""
    quantities = {name: quantity(name.rpartition(".")[2], amount) for name, amount in hard.items()}
    return {name: int(text) if text.isdigit() else text for name, text in quantities.items()}


def with_shared_quotas(
    fixes: Sequence[Sequence[ProposedFix]], quotas: Iterable[ResourceQuota]
) -> list[tuple[ProposedFix, ...]]:
    """Raise every quota in a fix by what the fixes of other applications need of it.

    fixes: those of each application. quotas: the quotas before any fix.
    """
    now = Amounts({(q.metadata.namespace, q.metadata.name, r): amount for q in quotas for r, amount in q.hard.items()})
    # Each fix of an application includes the earlier ones, so the largest amount counts.
    more = [_largest(_amounts(patch) for fix in own for patch in fix.patches) - now for own in fixes]
    total = sum(more, Amounts())
    return [tuple(_raised(fix, total - added) for fix in own) for own, added in zip(fixes, more, strict=True)]


def _largest(amounts: Iterable[Amounts]) -> Amounts:
    found = Amounts()
    for each in amounts:
        found |= each
    return found


def _amounts(patch: Yaml) -> Amounts:
    """The amounts that a patch sets; none unless it is the patch of a quota."""
    namespace, name = patch["metadata"].get("namespace", "default"), patch["metadata"]["name"]
    hard = patch["spec"]["hard"] if patch["kind"] == "ResourceQuota" else {}
    return Amounts({(namespace, name, r): resource_amount(r.rpartition(".")[2], str(n)) for r, n in hard.items()})


def _raised(fix: ProposedFix, more: Amounts) -> ProposedFix:
    def raised(patch: Yaml) -> Yaml:
        hard = {key[2]: amount + more[key] for key, amount in _amounts(patch).items()}
        return {**patch, "spec": {"hard": _quantities(hard)}} if hard else patch

    patches = tuple(map(raised, fix.patches))
    is_shown = bool(patches) and patches[0]["kind"] == "ResourceQuota"
    return attrs.evolve(fix, patches=patches, shown=object_fix(*patches).shown if is_shown else fix.shown)
