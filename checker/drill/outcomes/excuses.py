"""Decides which outages of the further events do not count, and which of these events the report shows."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence

import attrs

from clusterproof.checker.drill.model.events import BY_NAME, Event
from clusterproof.checker.drill.model.outcome import Grade, Outcome, ServiceResult

_ORDER = (Grade.OK, Grade.SOME, Grade.UNFINISHED, Grade.DOWN, Grade.NEVER)
_EXPECTED = "only an outage that does not end counts for this event"


def with_excuses(row: ServiceResult) -> ServiceResult:
    """Excuse the outages of further events that no manifest can prevent, or that another event already shows."""
    further = (BY_NAME[name] for name in row.outcomes if BY_NAME[name].compared_with)
    found = {each.name: attrs.evolve(row.outcomes[each.name], excuse=_excuse(row, each)) for each in further}
    return attrs.evolve(row, outcomes={**row.outcomes, **found}) if found else row


def _excuse(row: ServiceResult, event: Event) -> str:
    outcome = row.outcomes[event.name]
    if row.broken is None and _level(outcome) < _level(Outcome(grade=Grade.UNFINISHED)):
        return ""
    if row.broken is None and event.only_endless and outcome.grade is not Grade.NEVER:
        return _EXPECTED
    same = _as_bad(row, event)
    return f"this counts as the finding of {same}" if same else ""


def _as_bad(row: ServiceResult, event: Event) -> str:
    """The first event in `compared_with` that does the same harm, even if for a shorter time; empty if none does."""
    least = _level(row.outcomes[event.name])
    known = (name for name in event.compared_with if name in row.outcomes)
    return next((name for name in known if row.broken is not None or _level(row.outcomes[name]) >= least), "")


def _level(outcome: Outcome) -> float:
    return _ORDER.index(outcome.grade) - outcome.is_blip / 2 if outcome.grade in _ORDER else 0


def shown_events(events: Sequence[Event], rows: Collection[ServiceResult]) -> list[Event]:
    """The events that count when the user names none."""
    return [
        event
        for event in events
        if not event.compared_with or (event.suspect is None and any(_adds_harm(row, event) for row in rows))
    ]


def _adds_harm(row: ServiceResult, event: Event) -> bool:
    """Whether a further event does more harm to a row than the others, or may, because only it has no answer."""
    outcome = row.outcomes[event.name]
    if outcome.grade is Grade.NO_ANSWER:
        compared = (each for name, each in row.outcomes.items() if name in event.compared_with)
        return all(each.grade is not Grade.NO_ANSWER for each in compared)
    return outcome.is_outage or (outcome.grade is Grade.SOME and not event.only_endless and not _as_bad(row, event))


def with_only(rows: Iterable[ServiceResult], events: Sequence[Event]) -> tuple[ServiceResult, ...]:
    """The rows with the cells of some events."""
    return tuple(attrs.evolve(row, outcomes={each.name: row.outcomes[each.name] for each in events}) for row in rows)
