"""Adds up what the fixes of several applications need of one ResourceQuota, because a patch sets its whole amount."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from functools import reduce
from operator import or_

import attrs

from clusterproof.checker.drill.model.proposals import ProposedFix
from clusterproof.models.kubernetes.api.admission import ResourceQuota
from clusterproof.models.kubernetes.api.quantity import resource_amount
from clusterproof.models.kubernetes.explain.catalogue.fix import Yaml, object_fix
from clusterproof.models.kubernetes.explain.catalogue.resources import hard_limits

Amounts = Counter[tuple[str, str, str]]
"""Amounts by namespace, quota and resource."""


def with_shared_quotas(
    fixes: Sequence[Sequence[ProposedFix]], quotas: Iterable[ResourceQuota]
) -> list[tuple[ProposedFix, ...]]:
    """Raise every quota in a fix by what the fixes of other applications need of it.

    fixes: those of each application. quotas: the quotas before any fix.
    """
    now = Amounts({(q.metadata.namespace, q.metadata.name, r): amount for q in quotas for r, amount in q.hard.items()})
    # Each fix of an application includes the earlier ones, so the largest amount counts.
    more = [reduce(or_, (_amounts(p) for fix in own for p in fix.patches), Amounts()) - now for own in fixes]
    total = sum(more, Amounts())
    return [tuple(_raised(fix, total - added) for fix in own) for own, added in zip(fixes, more, strict=True)]


def _amounts(patch: Yaml) -> Amounts:
    """The amounts that a patch sets; none unless it is the patch of a quota."""
    namespace, name = patch["metadata"].get("namespace", "default"), patch["metadata"]["name"]
    hard = patch["spec"]["hard"] if patch["kind"] == "ResourceQuota" else {}
    return Amounts({(namespace, name, r): resource_amount(r.rpartition(".")[2], str(n)) for r, n in hard.items()})


def _raised(fix: ProposedFix, more: Amounts) -> ProposedFix:
    def raised(patch: Yaml) -> Yaml:
        hard = {key[2]: amount + more[key] for key, amount in _amounts(patch).items()}
        return {**patch, "spec": hard_limits(hard)} if hard else patch

    patches = tuple(map(raised, fix.patches))
    is_shown = bool(patches) and patches[0]["kind"] == "ResourceQuota"
    return attrs.evolve(fix, patches=patches, shown=object_fix(*patches).shown if is_shown else fix.shown)
