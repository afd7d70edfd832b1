"""The first sentence of a drill: the event that takes most addresses or Services down, and for how long.

Among nearly equal events it names the first, because workers are lost more often than zones.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from clusterproof.checker.drill.model.events import Event
from clusterproof.checker.drill.model.notes import Severity
from clusterproof.checker.drill.model.outcome import Grade, Outcome, ServiceResult
from clusterproof.checker.drill.report.notes import warns
from clusterproof.checker.drill.report.story import action_text
from clusterproof.checker.drill.report.table import names_of, some_names
from clusterproof.checker.drill.report.words import NEARLY, circumstances, duration
from clusterproof.checker.drill.result import DrillResult
from clusterproof.wording import counted


def first_sentences(result: DrillResult) -> str:
    """An interruption, the rows that never answer, and the worst outage of the others."""
    rows, names = result.all_rows, names_of(result.all_rows)
    found = []
    if result.is_interrupted:
        found.append(f"Interrupted: {'answers are' if result.not_drilled else 'outages and fixes may be'} missing.")
    if broken := [names[row.name] for row in rows if row.broken is not None]:
        is_now = any(note.rule == "down-now" for note in result.notes)
        words = ("do not answer", "does not answer") if is_now else ("never answer", "never answers")
        found.append(f"{some_names(broken)} {words[len(broken) == 1]}.")
    if any(note.rule == "certificate-expired" and note.severity is Severity.ERROR for note in result.notes):
        found.append("The rest assumes valid certificates.")
    if len(broken) < len(rows):
        found.append(headline(rows, result.events, names, is_partial=result.coverage.is_partial or warns(result.notes)))
    return " ".join(found)


def headline(
    rows: Sequence[ServiceResult], events: Sequence[Event], names: Mapping[str, str], *, is_partial: bool = False
) -> str:
    """The most important finding, about addresses if possible, then Services, then workloads.

    Only rows that work before any event count, and there must be at least one.

    names: the shown name of each row.
    is_partial: whether there may be workloads or outages that were not drilled.
    """
    missing = any(each.grade is Grade.NO_ANSWER for row in rows for each in row.outcomes.values())
    other = "other " if any(row.broken is not None for row in rows) else ""
    addresses = [row for row in rows if row.broken is None and row.is_address]
    if outage := _worst_outage(addresses, events, names, "addresses", "answering"):
        return f"When {outage}."
    rows = [row for row in rows if row.broken is None and not row.is_address]
    services = [row for row in rows if row.takes_requests]
    others = [row for row in rows if not row.takes_requests]
    if not _any_outage(services) and _any_outage(others):
        services = []  # workloads without a Service come first only if no Service goes down
    what, does = ("Service", "answering") if services else ("workload", "running")
    rows = services or others
    public = names[addresses[0].name] if len(addresses) == 1 else f"{len(addresses)} addresses"
    if outage := _worst_outage(rows, events, names, f"{what}s", does):
        if guess := _may_fail(addresses, names):  # a guess never comes first
            return f"When {outage}; {guess}."
        return f"{_addresses_stay_up(addresses, public)} when {outage}." if addresses else f"When {outage}."
    who = f"{public} and {counted(len(rows), what)}" if addresses and services else counted(len(rows), what)
    well = f"{who} {'keeps' if len(rows) == 1 and not (addresses and services) else 'keep'} {does}"
    rows = [*addresses, *rows]
    scope = " in what was drilled" * is_partial
    if missing and not _any_outage(rows):
        return f"No {other}outage{scope} was found, but some answers are missing."
    return _no_outage(rows, events, other, scope, _may_fail(rows, names) or well)


def _addresses_stay_up(addresses: Sequence[ServiceResult], public: str) -> str:
    """The clause about addresses that stay up despite an outage behind them. public: their name or number."""
    if any(outcome.grade is Grade.NO_ANSWER for row in addresses for outcome in row.outcomes.values()):
        return f"Some answers for {public} are missing, and"
    if any(outcome.feared for row in addresses for outcome in row.outcomes.values()):
        return f"No outage of {public} is certain, but"
    return f"{public} {'keeps' if len(addresses) == 1 else 'keep'} answering, but"


def _worst_outage(
    rows: Sequence[ServiceResult], events: Sequence[Event], names: Mapping[str, str], many: str, does: str
) -> str:
    """Describe the worst event and its outage, to follow "when"; empty if there is none. many: the plural for rows."""
    ordered = sorted(events, key=lambda event: event.release != "good")  # a bad release does at least as much harm
    down = {event: [row for row in rows if _is_down(row.outcomes[event.name])] for event in ordered}
    harm = {event: _harm([row.outcomes[event.name] for row in found]) for event, found in down.items() if found}
    largest = max(harm.values(), default=(0, 0, 0))
    worst = next((event for event, (*much, seconds) in harm.items() if (*much, seconds / NEARLY) >= largest), None)
    if worst is None:
        return ""
    found = down[worst]
    if len(found) == 1:
        who = f"{names[found[0].name]} {'stops' if worst.strikes_all or len(rows) == 1 else 'can stop'}"
    elif worst.strikes_all:
        who = f"{_count(found, rows, 'all')} {many} stop"
    else:
        who = f"{_count(found, rows, 'each of the')} {many} can stop"
    outcomes = [row.outcomes[worst.name] for row in found]
    needed = dict.fromkeys(names[name] for each in outcomes for name in each.fails_with) if found[0].is_address else {}
    is_shared = all(each.fails_with == outcomes[0].fails_with for each in outcomes)
    why = f", together with {some_names([*needed])}" if needed and is_shared else ""
    return f"{circumstances(worst, outcomes)}, {who} {does}{_how_long(outcomes)}{why}"


def _may_fail(rows: Sequence[ServiceResult], names: Mapping[str, str]) -> str:
    """Name the Services that are guessed to need one that is down; empty if there are none."""
    found = {row.name: each.may_fail_with for row in rows for each in row.outcomes.values() if each.may_fail_with}
    needed = dict.fromkeys(names[name] for each in found.values() for name in each)
    return f"{some_names([names[name] for name in found])} may fail with {some_names([*needed])}" if found else ""


def _no_outage(rows: Sequence[ServiceResult], events: Sequence[Event], other: str, scope: str, well: str) -> str:
    """The sentence when nothing goes down.

    other: "other " if something never works.
    scope: the words for a partial drill.
    well: the clause that all keep answering.
    """
    grades = {event: {row.outcomes[event.name].grade for row in rows} for event in events}
    if all(found == {Grade.NOT_POSSIBLE} for found in grades.values()):
        return f"Nothing was simulated, because this cannot happen here: {', '.join(event.name for event in events)}."
    if any(Grade.DOWN in found for found in grades.values()):  # only events that cannot do better
        return f"Nothing {other and 'else '}stays down{scope}: every pod starts again."
    stuck = next((event for event in events if Grade.UNFINISHED in grades[event]), None)
    if stuck is not None:
        return f"The {' '.join(stuck.heading)} never ends; {well}."
    if any(outcome.feared for row in rows for outcome in row.outcomes.values()):
        return f"No {other}outage is certain{scope}, but there may be some: see the questions."
    if any(outcome.may_fail_with for row in rows for outcome in row.outcomes.values()):
        return f"No {other}outage is certain{scope}, but {well}."
    return f"No {other}outage{scope}: {well}."


def _harm(outcomes: Sequence[Outcome]) -> tuple[int, int, float]:
    """The number of Services that go down, the worst severity, and its duration."""
    severity, seconds, _ = max(outcome.badness for outcome in outcomes)
    return len(outcomes), severity, seconds


def _count(found: Sequence[ServiceResult], rows: Sequence[ServiceResult], every: str) -> str:
    if len(found) < len(rows):
        return f"{len(found)} of {len(rows)}"
    return "both" if len(rows) == 2 else f"{every} {len(rows)}"


def _any_outage(rows: Sequence[ServiceResult]) -> bool:
    return any(outcome.is_outage for row in rows for outcome in row.outcomes.values())


def _is_down(outcome: Outcome) -> bool:
    return outcome.is_outage and outcome.grade is not Grade.UNFINISHED


def _how_long(outcomes: Sequence[Outcome]) -> str:
    """The words for the duration of outages, of which only some may end by themselves."""
    endless = [outcome for outcome in outcomes if outcome.grade is Grade.NEVER]
    ending = [outcome.seconds for outcome in outcomes if outcome.grade is Grade.DOWN]
    actions = {action_text(outcome) for outcome in endless}
    until = f" until you {min(actions) if len(actions) == 1 else 'act'}" if endless else ""
    if not ending:
        return until
    longest = f" {'for' if len(outcomes) == 1 else 'for up to'} {duration(max(ending))}"
    return f"{longest}, and {len(endless)} of them{until}" if endless else longest
