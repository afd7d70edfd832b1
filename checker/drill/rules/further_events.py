"""The notes about the further events: two faults at once, the replacement of nodes, and replicas that are reset."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from clusterproof.checker.drill.model.events import Event
from clusterproof.checker.drill.model.outcome import Grade, ServiceResult
from clusterproof.checker.drill.model.script import Site
from clusterproof.checker.drill.report.table import names_of, some_names
from clusterproof.checker.drill.report.words import duration
from clusterproof.checker.inputs.clusters.node_pools import Replacement
from clusterproof.checker.inputs.clusters.workloads import full_name
from clusterproof.checker.render.escape import printable

_FIRST = {
    "all": "all new workers first",
    "each": "the new worker first",
    "none": "the old worker first",
}


def two_faults(events: Sequence[Event], rows: Mapping[str, ServiceResult], site: Site) -> Iterator[str]:
    """Warn of Services that survive each fault alone but not both. Such an event fails a build only if it is named."""
    for event in events:
        suspects = {full_name(each) for each in site.workloads if event.suspect and event.suspect(each)}
        found = [
            row
            for row in rows.values()
            if not row.is_address and not suspects.isdisjoint(row.workloads) and row.outcomes[event.name].is_outage
            if not any(row.outcomes[name].is_outage for name in event.compared_with)
        ]
        if found:
            names, outcomes = names_of([*rows.values()]), [row.outcomes[event.name] for row in found]
            who = f"{some_names([names[row.name] for row in found])} {'is' if len(found) == 1 else 'are'} down"
            is_endless = any(each.grade is Grade.NEVER for each in outcomes)
            lasts = "until you act" if is_endless else f"for {duration(max(each.seconds for each in outcomes))}"
            yield f"Warning: when {event.says}, {who} {lasts}: {event.why}. See --event {event.name}."


def reset_replicas(site: Site) -> Iterator[str]:
    """The autoscaled workloads whose manifests have replicas. Source: helm/helm#11917"""
    scaled = [(each, site.scalers[full_name(each)]) for each in site.workloads if full_name(each) in site.scalers]
    found = [
        (each, scaler)
        for each, scaler in scaled
        if scaler.reset_to is not None and scaler.reset_to < scaler.max_replicas
    ]
    if found:
        first, scaler = min(found, key=lambda each: (each[1].reset_to or 0) >= each[1].min_replicas)
        others = [each.metadata.name for each, _ in found if each is not first]
        yield printable(
            f"Warning: {first.source}: each release sets {first.metadata.name} back to replicas: {scaler.reset_to}, "
            f"although its autoscaler keeps {scaler.min_replicas} to {scaler.max_replicas} pods. Leave replicas out"
            f"{f', also for {some_names(others)}' if others else ''}. The first release without it sets 1 pod."
        )


def assumed_replacements(site: Site) -> Iterator[str]:
    """Describe the assumed way of replacing workers."""
    for how in dict.fromkeys(how for _, how in site.pools.values()):
        who = f"{how.by} replaces workers with" if how.by else "workers are replaced with"
        any_time = " Karpenter may drain a worker at any time, not only in an upgrade." * (how.by == "Karpenter")
        yield (
            f"Assumed: {who} {_FIRST[how.new_nodes_first]}, {how.nodes_at_a_time} at a time, and {_limit(how)} "
            f"(--set replacement=...).{any_time}"
        )


def _limit(how: Replacement) -> str:
    if how.drain_limit is None:
        return "a drain has no time limit"
    return f"a drain {'is forced' if how.force_drain else 'stops'} after {duration(how.drain_limit)}"
