"""Connects the groups of a plan by what they need of each other, and records what each search then lacks."""

from collections.abc import Collection, Iterator, Mapping, Sequence

import attrs

from clusterproof.checker.k8s.cluster.facts.dependencies.checks import SETTING
from clusterproof.checker.k8s.cluster.whole import WholeCluster
from clusterproof.checker.k8s.recovery.caveats.left_out import UNFINISHED, unplayed
from clusterproof.checker.k8s.recovery.caveats.simplifications import Cover, Simplification
from clusterproof.checker.k8s.recovery.plan import Guard, WorkloadGroup
from clusterproof.checker.k8s.recovery.questions import DRAIN
from clusterproof.checker.results.limit_kinds import LimitKind
from clusterproof.groups import grouped
from clusterproof.limits import Limit
from clusterproof.models.kubernetes.one_way_needs import OneWayNeed, Wait, guards_deletions, serving_workloads
from clusterproof.models.kubernetes.state.admission_scope import WebhookScope
from clusterproof.wording import listed, some_of

Objects = tuple[str, ...]
"""The objects of a group, which identify it."""


def with_guards(
    whole: WholeCluster, groups: Sequence[WorkloadGroup], needs: Mapping[Objects, Collection[OneWayNeed]]
) -> list[WorkloadGroup]:
    """The groups with their guards, and with the clients that may hold their drains. needs: those of each group."""
    servers = {name: each for each in groups for name in each.objects}
    direct = {
        group.objects: [
            _guard(whole, need, server, group)
            for need in needs.get(group.objects, ())
            if (server := servers.get(f"Service/{need.service}", group)) is not group
        ]
        for group in groups
    }
    guarded = [attrs.evolve(group, guards=tuple(_guards_behind(group.objects, direct))) for group in groups]
    blockers = grouped(
        (each.server.objects, (each, one))
        for one in guarded
        if one.guards and _holds_drains(one)
        for each in one.guards
    )
    return [_with_records(_with_blockers(each, blockers)) for each in guarded]


def name_of_need(need: OneWayNeed) -> str:
    """The webhook configuration, or the Service of a wait."""
    return need.configuration if isinstance(need, WebhookScope) else f"Service/{need.service}"


def _guard(whole: WholeCluster, need: OneWayNeed, server: WorkloadGroup, client: WorkloadGroup) -> Guard:
    is_modelled = isinstance(need, WebhookScope) or whole.request.is_on(SETTING)
    limit = Limit(LimitKind.LIMITED_NEED, listed(rows_of(need, client)), name_of_need(need))
    if isinstance(need, Wait) and not is_modelled:
        limit = whole.facts.waits[need]
    return Guard(need=need, server=server, client=client.objects, limit=limit, is_modelled=is_modelled)


def rows_of(need: OneWayNeed, client: WorkloadGroup) -> tuple[str, ...]:
    """The workloads that may miss it, themselves or through others."""
    return tuple(client.needing([need.workload])) if isinstance(need, Wait) else client.workloads


def _guards_behind(objects: Objects, direct: Mapping[Objects, Sequence[Guard]]) -> Iterator[Guard]:
    clients = [objects]
    for client in clients:
        for guard in direct[client]:
            yield guard
            if guard.server.objects not in clients:
                clients.append(guard.server.objects)


def _holds_drains(group: WorkloadGroup) -> bool:
    """A budget waits for replacements, and a drain for deletions."""
    needs = (*group.constants.webhooks, *(each.need for each in group.guards))
    return bool(group.constants.budgets) or any(map(guards_deletions, needs))


def _with_blockers(
    group: WorkloadGroup, blockers: Mapping[Objects, Sequence[tuple[Guard, WorkloadGroup]]]
) -> WorkloadGroup:
    """blockers: for each server, the clients that may hold a drain, each with a guard through which it needs it."""
    modelled: dict[OneWayNeed, frozenset[str]] = {}
    others: dict[OneWayNeed, Limit] = {}
    for guard, client in blockers.get(group.objects, ()):
        if guard in client.modelled_guards:
            modelled[guard.need] = modelled.get(guard.need, frozenset()).union(client.with_modelled_guards)
        else:
            serving = listed(sorted(serving_workloads(group.constants, guard.need)))
            holding = [f"PodDisruptionBudget/{each}" for each in client.constants.budgets] or client.workloads
            others.setdefault(guard.need, Limit(LimitKind.HELD_DRAIN, serving, some_of(holding)))
    guards = tuple(attrs.evolve(each, holds_drains=each.server.objects in blockers) for each in group.guards)
    return attrs.evolve(group, guards=guards, drain_blockers=modelled, unmodelled_blockers=others)


def _with_records(group: WorkloadGroup) -> WorkloadGroup:
    own = {each.limit: rows_of(each.need, group) for each in group.guards if each.client == group.objects}
    records = [Simplification(cover=Cover.GUARANTEE, limit=limit, rows=rows) for limit, rows in own.items()]
    records += (
        Simplification(cover=Cover.GUARANTEE, limit=limit, rows=group.workloads, starts=(DRAIN,))
        for limit in dict.fromkeys(group.unmodelled_blockers.values())
    )
    if names := dict.fromkeys(name_of_need(each.need) for each in group.modelled_guards):
        detail = f"together with the pods of {some_of(names)}, {UNFINISHED}"
        records.append(unplayed(Cover.WRITTEN_RUN, group.workloads, detail))
    is_idle = group.is_idle and not any(guards_deletions(each.need) for each in group.guards)
    return attrs.evolve(group, is_idle=is_idle).with_records(records)
