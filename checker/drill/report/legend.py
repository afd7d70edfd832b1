"""The lines below the table: what its words and marks mean, and the events that have no column."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence

from clusterproof.checker.drill.model.events import Event
from clusterproof.checker.drill.model.outcome import Grade, Outcome, ServiceResult
from clusterproof.checker.drill.report.story import reason_text
from clusterproof.checker.drill.report.table import harmful, some_names
from clusterproof.checker.drill.report.words import duration, how_often
from clusterproof.checker.drill.result import DrillResult

_DOWN = {True: "every request fails", False: "no pod runs"}
"""The meaning of DOWN for a Service (True), and for a workload without one (False)."""


def legend(rows: Sequence[ServiceResult], shown: Sequence[Outcome], drawn: int, *, verbose: bool) -> str:
    """The meaning of the words that occur in some cells. drawn: the number of random placements."""
    grades = {"blip" if fact.is_blip else fact.grade for each in shown for fact in each.shown.facts}
    means = ", or ".join(_DOWN[served] for served in sorted({row.takes_requests for row in rows}, reverse=True))
    unknown = [*dict.fromkeys(reason_text(each.unknown).rstrip(".") for each in shown if each.unknown)]
    words = {
        Grade.DOWN: f"DOWN: {means}.",
        Grade.NEVER: "STAYS DOWN: until you act.",
        Grade.SOME: "some: only some requests fail.",
        "blip": f"blip: a few fail, for at most {duration(_longest_blip(shown))}.",
        Grade.UNFINISHED: "STUCK: the rollout or upgrade never ends.",
        Grade.NOT_POSSIBLE: "-: cannot happen.",
        Grade.NO_ANSWER: f"?: no answer ({'; '.join(unknown if verbose else unknown[:1])}).",
    }
    guessed = ["*: may fail, as a guessed dependency is down."] * any(
        o.may_fail_with and not o.is_outage for o in shown
    )
    feared = ["An outage with ? depends on a guess: see the questions."] * any(each.feared for each in shown)
    return " ".join(
        [
            *(words[grade] for grade in words if grade in grades),
            *guessed,
            *feared,
            *likelihoods((each.shown for each in shown), drawn),
        ]
    )


def likelihoods(outcomes: Iterable[Outcome], drawn: int) -> Iterator[str]:
    """Explain the marks of outages that do not occur in every placement."""
    found = [each.likelihood for each in outcomes if each.likelihood]
    if any(each.now for each in found):
        yield "now: with the pods where they are now, but not in every placement."
    found = [each for each in found if not each.now]
    if seen := next((each for each in found if each.count), None):
        yield f"{seen.count}/{seen.drawn}: {how_often(seen)} of the pods, drawn at random."
    if any(not each.count for each in found):
        rare = f"none of {drawn} random ones has it" if drawn else "--placements 20 shows how often"
        yield f"~: only in an unlucky placement of the pods; {rare}."


def harmless_events(rows: Sequence[ServiceResult], events: Sequence[Event], names: Mapping[str, str]) -> Iterator[str]:
    """Name the events that have no column, because no request fails or only a few do."""
    cells = {event: [row.outcomes[event.name] for row in rows] for event in events if not harmful(rows, [event])}
    brief = [event for event, found in cells.items() if any(each.is_blip for each in found)]
    possible = (event for event, found in cells.items() if any(each.grade is Grade.OK for each in found))
    if fine := [e for e in possible if e not in brief and not any(each.may_fail_with for each in cells[e])]:
        nothing = "No request fails" if any(row.takes_requests for row in rows) else "Nothing stops"
        releases = [event.name for event in fine if event.release != "none"]
        kept = [names[row.name] for row in rows if any(not row.outcomes[each].is_possible for each in releases)]
        but = f" Releases of {some_names(kept)} were not drilled." if kept else ""
        yield f"{nothing} when {_any_of(fine)}.{but}"
    if brief:
        seconds = duration(_longest_blip(each for event in brief for each in cells[event]))
        yield f"A few requests fail, for at most {seconds}, when {_any_of(brief)}."


def missing_pods(result: DrillResult, names: Mapping[str, str]) -> Iterator[str]:
    """Name the Services that answer after a worker is lost, but do not get all pods back."""
    found: dict[str, list[str]] = {}
    for row in result.rows:
        if row.broken is None and (outcome := row.outcomes.get("worker-lost")) and outcome.lacks_pods:
            found.setdefault(reason_text(outcome.remedy), []).append(names[row.name])
    for action, who in found.items():
        lack = "lacks" if len(who) == 1 else "lack"
        yield f"After a worker is lost, {some_names(who)} {lack} a pod until you {action}."


def _longest_blip(outcomes: Iterable[Outcome]) -> float:
    return max((each.partly_seconds for each in outcomes if each.is_blip), default=0)


def _any_of(events: Sequence[Event]) -> str:
    *first, last = (event.says for event in events)
    return f"{', '.join(first)} or {last}" if first else last
