"""Tries memory requests in the whole cluster. The trial of one application misses the neighbours that pile up."""

from __future__ import annotations

from collections.abc import Collection, Sequence

import attrs

from clusterproof.checker.drill.fixes.application_drill import ApplicationResult, application_result
from clusterproof.checker.drill.fixes.confirmation import drilled_rows
from clusterproof.checker.drill.fixes.rules import RULES_BY_NAME, applied
from clusterproof.checker.drill.fixes.search import effects_between, helps
from clusterproof.checker.drill.model.events import Event
from clusterproof.checker.drill.model.present import Eviction
from clusterproof.checker.drill.outcomes.cluster_drill import Sampling
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.drill.simulate.parallel import Runner
from clusterproof.models.kubernetes.setup.workloads import full_name

RULE = RULES_BY_NAME["memory-request"]


def with_memory_requests(
    cluster: DrilledCluster,
    results: Sequence[ApplicationResult],
    evictions: Collection[Eviction],
    events: Sequence[Event],
    sampling: Sampling,
    runner: Runner,
) -> Sequence[ApplicationResult]:
    """Add the requests that end outages of evicted workloads. They still have to be confirmed with the other fixes."""
    evicted = {each.workload for each in evictions}
    struck = [event for event in events if any(each.event == event.name for each in evictions)]
    rows = (row.own for one in results for row in one.rows if not evicted.isdisjoint(row.workloads))
    if not any(row.outcomes[event.name].is_outage for row in rows for event in struck):
        return results
    changed = cluster.with_applications(_requesting(each, evicted) for each in cluster.applications)
    after = drilled_rows(changed, struck, sampling, runner)
    if after is None:
        return results
    found = []
    for application, one in zip(cluster.applications, results, strict=True):
        before, fixes = [row.own for row in one.all_rows], []
        for name in sorted(evicted.intersection(map(full_name, application.workloads))):
            own = [after[row.name].own for row in before if name in row.workloads and row.broken is None]
            if effects := tuple(filter(helps, effects_between(before, own))):
                fixes.append((RULE.name, name, effects))
        new = application_result(application, one.all_rows, one.all_rows, fixes).fixes if fixes else ()
        found.append(attrs.evolve(one, fixes=(*new, *one.fixes)))
    return found


def _requesting(application: Application, workloads: Collection[str]) -> Application:
    for name in map(full_name, application.workloads):
        if name in workloads and (fixed := applied(application, RULE, name)):
            application = fixed[1]
    return application
