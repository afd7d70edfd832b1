"""Adds up the room that the fixes of several applications need in a shared ResourceQuota."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

import attrs

from clusterproof.checker.drill.fixes.application_drill import ApplicationResult
from clusterproof.checker.drill.fixes.quota_fixes import as_quantities, listed
from clusterproof.checker.drill.model.proposals import ProposedFix
from clusterproof.models.kubernetes.api.admission import ResourceQuota
from clusterproof.models.kubernetes.manifests.quantity import resource_amount

Amounts = Counter[tuple[str, str, str]]
"""Amounts by namespace, quota and resource."""


def with_room_for_all(found: Sequence[ApplicationResult], quotas: Iterable[ResourceQuota]) -> list[ApplicationResult]:
    """Raise every quota in a fix by the room that the fixes of other applications need.

    quotas: the quotas before any fix.
    """
    now: Amounts = Counter(
        {
            (quota.metadata.namespace, quota.metadata.name, resource): amount
            for quota in quotas
            for resource, amount in quota.hard.items()
        }
    )
    more = [_wanted(one, now) for one in found]
    total = sum(more, Amounts())
    return [
        attrs.evolve(one, fixes=tuple(_with_more(each, total - own) for each in one.fixes)) if own else one
        for one, own in zip(found, more, strict=True)
    ]


def _wanted(one: ApplicationResult, now: Amounts) -> Amounts:
    """The amounts that all fixes of an application add to the quotas. Each fix includes the earlier ones."""
    after: Amounts = Counter()
    for patch in (patch for fix in one.fixes for patch in fix.patches if patch["kind"] == "ResourceQuota"):
        for key, amount in _amounts(patch).items():
            after[key] = amount - now[key]
    return after


def _amounts(patch: Mapping[str, Any]) -> Mapping[tuple[str, str, str], int]:
    namespace, name = patch["metadata"].get("namespace", "default"), patch["metadata"]["name"]
    return {
        (namespace, name, resource): resource_amount(resource.rpartition(".")[2], str(amount))
        for resource, amount in patch["spec"]["hard"].items()
    }


def _with_more(fix: ProposedFix, more: Amounts) -> ProposedFix:
    """Raise the quotas in a fix by these amounts."""
    patches = list(fix.patches)
    for number, patch in enumerate(fix.patches):
        amounts = _amounts(patch) if patch["kind"] == "ResourceQuota" else {}
        if any(more[key] for key in amounts):
            before = as_quantities({key[2]: amount for key, amount in amounts.items()})
            hard = as_quantities({key[2]: amount + more[key] for key, amount in amounts.items()})
            fix = _with_new_amounts(fix, before, hard)
            patches[number] = {**patch, "spec": {"hard": hard}}
    return attrs.evolve(fix, patches=tuple(patches))


def _with_new_amounts(fix: ProposedFix, before: Mapping[str, int | str], hard: Mapping[str, int | str]) -> ProposedFix:
    """Update the amounts in the text and the YAML that the report shows."""
    if fix.shown.get("kind") != "ResourceQuota":
        return attrs.evolve(fix, what_to_do=fix.what_to_do.replace(listed(before), listed(hard)))
    what_to_do = f"{fix.what_to_do}, and for the changes of other workloads"
    return attrs.evolve(fix, what_to_do=what_to_do, shown={**fix.shown, "spec": {"hard": hard}})
