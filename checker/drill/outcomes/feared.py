"""Finds the outcomes that are worse if an invented fact has its likely value, and not its most harmless one."""

from collections.abc import Mapping

import attrs

from clusterproof.checker.drill.model.outcome import Outcome, ServiceResult
from clusterproof.checker.drill.outcomes.cluster_drill import Drill
from clusterproof.checker.drill.plan.invented import Invented
from clusterproof.checker.drill.simulate.cluster import DrilledCluster


def with_feared(cluster: DrilledCluster, rows: Mapping[str, ServiceResult], drill: Drill) -> dict[str, ServiceResult]:
    """Set `Outcome.feared` in the rows of the applications that use an invented fact. Only these are drilled again."""
    found = dict(rows)
    affected = tuple(one for one in cluster.applications if any(map(cluster.invented.of, one.workloads)))
    worst = attrs.evolve(drill, placements=drill.placements or 0)  # random ones would only tell how often
    likely = worst.rows(attrs.evolve(cluster, applications=affected, invented=Invented())) if affected else None
    for name, other in (likely or {}).items():
        outcomes = {event: _compared(each, other.outcomes[event]) for event, each in rows[name].outcomes.items()}
        found[name] = attrs.evolve(rows[name], outcomes=outcomes)
    return found


def _compared(certain: Outcome, likely: Outcome) -> Outcome:
    is_worse = likely.seconds > certain.seconds or (likely.stuck is not None and certain.stuck is None)
    return attrs.evolve(certain, feared=likely) if likely.is_outage and is_worse else certain
