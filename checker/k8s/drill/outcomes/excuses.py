"""Finds the outages that are no findings of their own, because another row or event reports them already."""

from collections.abc import Collection, Iterable, Mapping, Sequence

import attrs

from clusterproof.checker.k8s.drill.model.outcome import FOREVER, LONGER_SECONDS, Grade, Outcome, ServiceResult
from clusterproof.checker.k8s.drill.model.story import EVENT, Reason, Why
from clusterproof.checker.k8s.events.catalogue import BY_NAME, Event
from clusterproof.models.kubernetes.api.refs import Ref

_ORDER = (Grade.OK, Grade.SOME, Grade.UNFINISHED, Grade.DOWN, Grade.NEVER)


def with_excuses(row: ServiceResult) -> ServiceResult:
    """Excuse the outages of conditional events that no manifest can prevent, or that another event already shows."""
    conditional = (BY_NAME[name] for name in row.outcomes if BY_NAME[name].compared_with)
    found = {each.name: attrs.evolve(row.outcomes[each.name], excuse=_excuse(row, each)) for each in conditional}
    return attrs.evolve(row, outcomes={**row.outcomes, **found}) if found else row


def _excuse(row: ServiceResult, event: Event) -> Reason | None:
    outcome = row.outcomes[event.name]
    if row.broken is None and not (outcome.seconds or outcome.stuck):
        return None
    if row.broken is None and event.only_endless and outcome.grade is not Grade.NEVER:
        return Reason(Why.UNAVOIDABLE)
    same = _as_bad(row, event)
    return Reason(Why.SAME_AS, (Ref(EVENT, same),)) if same else None


def _as_bad(row: ServiceResult, event: Event) -> str:
    """The first event in `compared_with` that does the same harm for about as long; empty if none does."""
    outcome = row.outcomes[event.name]
    for name in (name for name in event.compared_with if name in row.outcomes):
        other = row.outcomes[name]
        is_as_long = other.seconds + LONGER_SECONDS >= outcome.seconds
        is_as_stuck = other.stuck or not outcome.stuck or other.seconds == FOREVER
        if row.broken or (_level(other) >= _level(outcome) and is_as_long and is_as_stuck):
            return name
    return ""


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
    """Whether a conditional event does more harm to a row than the others, or may, because only it has no answer."""
    outcome = row.outcomes[event.name]
    if outcome.grade is Grade.NO_ANSWER:
        compared = (each for name, each in row.outcomes.items() if name in event.compared_with)
        return all(each.grade is not Grade.NO_ANSWER for each in compared)
    return outcome.is_outage or (outcome.grade is Grade.SOME and not event.only_endless and not _as_bad(row, event))


def with_only(rows: Iterable[ServiceResult], events: Sequence[Event]) -> tuple[ServiceResult, ...]:
    """The rows with the cells of some events."""

    def cut(row: ServiceResult) -> ServiceResult:
        outcomes = {each.name: row.outcomes[each.name] for each in events}
        return attrs.evolve(row, outcomes=outcomes, without_calls=row.without_calls and cut(row.without_calls))

    return tuple(map(cut, rows))


def same_outage(row: ServiceResult, event: str, rows: Mapping[str, ServiceResult], fact: Outcome | None = None) -> str:
    """The name of the row whose finding an address repeats, possibly for longer; empty if the outage is its own.

    fact: one of the facts of its cell; by default the worst. Outages in a row are longer than each, so they count.
    """
    own = fact or row.outcomes[event]
    balancers = (each.replace("Service/", "LoadBalancer/", 1) for each in row.controllers)
    others = [rows[name] for name in (*row.services, *row.controllers, *own.fails_with, *balancers) if name in rows]
    is_sum = own.seconds > max(each.outcomes[event].seconds for each in (row.own, *others))
    for other in others:
        grades = {each.grade for each in other.outcomes[event].facts}
        if other.broken or (not row.broken and not is_sum and grades & {own.grade, Grade.NEVER}):
            return other.name
    return ""
