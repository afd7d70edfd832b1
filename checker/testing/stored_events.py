"""Tests compare the events of a result with the names that files have, such as `upgrade`."""

from attrs import evolve

from clusterproof.checker.results.cell import EventCell
from clusterproof.checker.results.event_names import stored_event, with_event_names
from clusterproof.checker.results.result import CheckResult


def with_stored_events(result: CheckResult) -> CheckResult:
    """The result with these names in its cells and traces."""
    properties = tuple(
        evolve(one, traces=tuple(with_event_names(each, stored_event) for each in one.traces))
        for one in result.properties
    )
    return evolve(result, properties=properties, cells=tuple(map(_stored_cell, result.cells)))


def _stored_cell(cell: EventCell) -> EventCell:
    return evolve(cell, event=stored_event(cell.event), parts=tuple(map(_stored_cell, cell.parts)))
