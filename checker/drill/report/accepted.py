"""The outages that fail no run."""

from __future__ import annotations

from collections.abc import Mapping

from clusterproof.checker.drill.outcomes.entry_points import same_outage
from clusterproof.checker.drill.result import DrillResult
from clusterproof.checker.reports.answers import is_expected

Accepted = Mapping[tuple[str, str], str]
"""By row and event, the outages that fail no run: `accepted`, `known` from a baseline, or `tolerated` for an excuse."""


def accepted_outages(result: DrillResult) -> Accepted:
    """The outages that fail no run. An address that only shows the outage of a Service follows it."""
    failing = set(result.outages)  # a cell whose outage is accepted may still be stuck
    expected = (a for a in result.answers if is_expected(a) and (a.about, a.name) not in failing)
    found: dict[tuple[str, str], str] = {(a.about, a.name): a.state for a in expected}
    rows = {row.name: row for row in (*result.entry_points, *result.rows)}
    for row in result.entry_points if found else ():
        for event, outcome in row.outcomes.items():
            fails = any((name, event) in failing for name in (row.name, *row.services, *outcome.fails_with))
            if outcome.is_outage and not fails and (word := found.get((same_outage(row, event, rows), event))):
                found[row.name, event] = word
    for name, row in rows.items():  # an excuse may be that the outage counts under another event
        if row.broken is None and all((name, e) in found for e, each in row.outcomes.items() if each.is_outage):
            found |= {(name, event): "tolerated" for event, each in row.outcomes.items() if each.excuse}
    return found
