"""Finds the outcomes that are worse if an invented fact has its likely value, and not its most harmless one."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

import attrs

from clusterproof.checker.drill.model.events import Event
from clusterproof.checker.drill.model.outcome import Outcome, ServiceResult
from clusterproof.checker.drill.outcomes.cluster_drill import Sampling, drill_cluster
from clusterproof.checker.drill.plan.invented import Invented
from clusterproof.checker.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.drill.simulate.parallel import Runner


def with_feared(
    cluster: DrilledCluster,
    rows: Mapping[str, ServiceResult],
    events: Sequence[Event],
    sampling: Sampling,
    runner: Runner,
) -> dict[str, ServiceResult]:
    """Set `Outcome.feared` in the rows of the applications that use an invented fact. Only these are drilled again."""
    found = dict(rows)
    affected = [one for one in cluster.applications if any(map(cluster.invented.of, one.workloads))]
    if affected and not runner.interrupted:
        likely = attrs.evolve(cluster, applications=tuple(affected), invented=Invented())
        try:
            others = drill_cluster(likely, events, sampling, runner).rows
        except KeyboardInterrupt:  # the runner knows, and the result says that outages may be missing
            return found
        for name, other in others.items():
            outcomes = {event: _compared(each, other.outcomes[event]) for event, each in rows[name].outcomes.items()}
            found[name] = attrs.evolve(rows[name], outcomes=outcomes)
    return found


def _compared(certain: Outcome, likely: Outcome) -> Outcome:
    is_worse = likely.seconds > certain.seconds or (likely.stuck is not None and certain.stuck is None)
    return attrs.evolve(certain, feared=likely) if likely.is_outage and is_worse else certain
