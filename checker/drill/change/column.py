"""Adds the event `change`, which is played on a cluster of its own, to the result for the new version."""

from collections.abc import Iterable, Mapping

import attrs

from clusterproof.checker.drill.model.events import CHANGE
from clusterproof.checker.drill.model.outcome import FOREVER, Outcome, ServiceResult
from clusterproof.checker.drill.model.proposals import ApplicationResult
from clusterproof.checker.drill.outcomes.facts import NOT_POSSIBLE
from clusterproof.checker.drill.result import DrillResult
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.setup.workloads import full_name, workloads_of


def with_column(
    result: DrillResult, played: Mapping[str, ServiceResult], old: Mapping[str, ServiceResult], before: Manifests
) -> DrillResult:
    """Add the cells of the event, and the rows that only it has. old: the rows of the old version."""

    def extended(rows: Iterable[ServiceResult]) -> tuple[ServiceResult, ...]:
        return tuple(_extended(row, played.get(row.name), old.get(row.name)) for row in rows)

    drilled = [
        attrs.evolve(one, rows=extended(one.rows), fixed_rows=extended(one.fixed_rows)) for one in result.drilled
    ]
    gone = old.keys() - result.by_name.keys()
    others = dict.fromkeys((each.name for each in result.played), NOT_POSSIBLE)
    more = [
        attrs.evolve(row, outcomes={**row.outcomes, **others}, broken=None, without_calls=None)
        for row in played.values()
        if row.name in gone and row.outcomes[CHANGE.name].is_outage
    ]
    sources = {full_name(each): each.source for each in workloads_of(before)}
    drilled += (ApplicationResult(rows=(row,), fixed_rows=(row,), sources=sources) for row in more)
    complete = (*extended(result.complete_rows.values()), *more)
    return attrs.evolve(
        result,
        drilled=drilled,
        events=(CHANGE, *result.events),
        played=(CHANGE, *result.played),
        complete_rows={row.name: row for row in complete},
    )


def _extended(row: ServiceResult, played: ServiceResult | None, old: ServiceResult | None) -> ServiceResult:
    answered = old is not None and not old.broken
    cell = NOT_POSSIBLE if played is None else played.outcomes[CHANGE.name]
    if played is not None and not answered and cell.seconds != FOREVER:  # its first start is no outage
        cell = Outcome(stuck=cell.stuck, unknown=cell.unknown)
    return attrs.evolve(
        row,
        outcomes={CHANGE.name: cell, **row.outcomes},
        without_calls=row.without_calls and _extended(row.own, played and played.own, old),
        broken=None if answered and cell.is_outage else row.broken,  # in an empty cluster it would never answer
    )
