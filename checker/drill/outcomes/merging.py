"""Merges the outcomes of many placements into one row for each Service: the worst outcome, and how often it occurs."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

import attrs
from attrs import Factory

from clusterproof.checker.drill.model.outcome import Grade, Likelihood, Outcome, ServiceResult
from clusterproof.checker.drill.model.placement import Placement, Source
from clusterproof.checker.drill.outcomes.rows import NOT_POSSIBLE, Defect
from clusterproof.checker.drill.simulate.subjects import Subject
from clusterproof.data_classes import define
from clusterproof.system import Diagnosis

INTERRUPTED = Outcome(grade=Grade.NO_ANSWER, action="the drill was interrupted")

SEVERITY = {Grade.UNFINISHED: 1, Grade.DOWN: 2, Grade.NEVER: 3}
"""The order in which outages win a cell. A stuck event comes last, because its cell says that no request fails."""

Cell = tuple[str, str]
"""The names of a subject and an event."""


@define(eq=False)
class PlacementResult:
    """The outcomes in one placement."""

    placement: Placement
    defects: Mapping[str, Defect] = Factory(dict)
    events: set[str] = Factory(set)
    """The events that were tried. A cell has no outcome if all its strikes were skipped."""
    outcomes: dict[Cell, Outcome] = Factory(dict)
    """The worst outcome of each cell."""
    unavoidable: dict[Cell, int] = Factory(dict)
    """For each cell, the highest severity of an outage that did not need several pods in one place."""
    at_once: dict[Cell, int] = Factory(dict)
    """For each cell, the highest severity of an outage without an earlier event."""

    def add(self, other: PlacementResult) -> None:
        """Merge in the outcomes of other events in the same placement."""
        self.defects = {**self.defects, **other.defects}
        self.events |= other.events
        for cell, outcome in other.outcomes.items():
            if self.is_worse(cell, outcome):
                self.outcomes[cell] = outcome
        for own, others in ((self.unavoidable, other.unavoidable), (self.at_once, other.at_once)):
            own |= {cell: max(severity, own.get(cell, 0)) for cell, severity in others.items()}

    def is_worse(self, cell: Cell, outcome: Outcome) -> bool:
        """Whether an outcome is worse than the known one."""
        return cell not in self.outcomes or _rank(outcome) > _rank(self.outcomes[cell])


def _rank(outcome: Outcome) -> tuple[object, ...]:
    """The sort key of an outcome. A tie goes to the outcome after fewer events, which has the simpler story."""
    events = len(outcome.origin.path) if outcome.origin else 0
    severity = 2.5 if outcome.grade is Grade.NO_ANSWER else SEVERITY.get(outcome.grade, 0)
    return severity, outcome.badness, outcome.lacks_pods, outcome.grade is not Grade.NOT_POSSIBLE, -events


def row_of(
    subject: Subject, events: Sequence[str], found: Sequence[PlacementResult], missing: set[str]
) -> ServiceResult:
    """The row of a subject. missing: the events that an interruption has cut short.

    A placement in which some of its pods do not run is reported, but its outcomes count only if all placements are like
    that. Users make sure that their pods run.
    """
    working = [each for each in found if subject.name not in each.defects]
    answering = [each for each in found if each in working or not each.defects[subject.name].is_down]
    used = working or answering or found
    outcomes = {event: _merged((subject.name, event), used, found) for event in events}
    outcomes |= {event: INTERRUPTED for event in missing if not outcomes[event].is_outage}
    defect, is_broken = _defect(subject.name, found), _is_broken(subject.name, found)
    return ServiceResult(
        name=subject.name,
        workloads=subject.workloads,
        pods=subject.pods,
        needed=subject.needed,
        services=subject.services,
        outcomes=outcomes,
        broken=defect if is_broken else None,
        lacks=None if is_broken else defect,
    )


def _is_broken(name: str, found: Sequence[PlacementResult]) -> bool:
    """Whether a subject is down in the real placement or, without one, in a placement that no other dominates."""
    real = [each for each in found if each.placement.source is Source.REAL]
    down = [each for each in real or found if name in each.defects and each.defects[name].is_down]
    best = (each for each in down if not any(other.defects.keys() < each.defects.keys() for other in found))
    return any(best)


def _defect(name: str, found: Sequence[PlacementResult]) -> Diagnosis | None:
    having = [each for each in found if name in each.defects]
    if not having:
        return None
    why = having[0].defects[name].why
    if len(having) == len(found):
        return why
    often = f"in {len(having)} of {len(found)} placements"
    return attrs.evolve(why, happened=tuple(f"{often}, {text}" for text in why.happened[:1]) + why.happened[1:])


def _merged(cell: Cell, used: Sequence[PlacementResult], everything: Sequence[PlacementResult]) -> Outcome:
    having = [each for each in used if cell in each.outcomes]
    if not having and any(each.outcomes.get(cell, NOT_POSSIBLE) != NOT_POSSIBLE for each in everything):
        return Outcome(grade=Grade.NO_ANSWER, action="its pods do not all run where this event was tried")
    worst = max((each.outcomes[cell] for each in having), key=_rank, default=NOT_POSSIBLE)
    if not worst.is_outage:
        return worst
    severity = SEVERITY[worst.grade]
    alike = [each for each in having if each.outcomes[cell].grade is worst.grade]
    if any(each.unavoidable.get(cell, 0) >= severity for each in alike):
        return worst
    tried = [each for each in used if cell[1] in each.events]
    drawn = [each for each in tried if each.placement.source is Source.RANDOM]
    count = sum(each in alike for each in drawn)
    if count == len(drawn) and (drawn or (len(alike) == len(tried) and not worst.needs_pods_together)):
        return worst
    now = any(each.placement.source is Source.REAL and each.at_once.get(cell, 0) >= severity for each in alike)
    return attrs.evolve(worst, likelihood=Likelihood(count, len(drawn), now))
