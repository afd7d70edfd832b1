"""The lines below the table: what its words and marks mean, and the events that have no column."""

from collections.abc import Iterator, Mapping, Sequence

from clusterproof.checker.k8s.drill.model.outcome import Grade, Outcome, ServiceResult
from clusterproof.checker.k8s.drill.report.story import reason_text
from clusterproof.checker.k8s.drill.report.table import harmful
from clusterproof.checker.k8s.drill.report.words import how_often
from clusterproof.checker.k8s.events.catalogue import Event
from clusterproof.checker.k8s.mistakes.wording import some_names
from clusterproof.wording import duration, series


def legend(rows: Sequence[ServiceResult], cells: Sequence[Outcome]) -> list[str]:
    """The meaning of the words and marks that occur in some cells."""
    grades = {fact.grade for each in cells for fact in each.shown.facts}
    down = {"every request fails" if row.takes_requests else "no pod runs for over a minute" for row in rows}
    unknown = [*dict.fromkeys(reason_text(each.unknown).rstrip(".") for each in cells if each.unknown)]
    partly = {each.shown.stays_degraded for each in cells if each.shown.grade is Grade.SOME}
    often = [fact.likelihood for each in cells for fact in each.shown.facts if fact.likelihood]
    marked = (fact.likelihood for each in cells if not each.feared for fact in each.facts if fact.likelihood)
    seen = next((each for each in often if each.count and not each.now), None)
    rare = next((each for each in often if not each.count and not each.now), None)
    random = f"none of {rare.drawn} random ones has it" if rare and rare.drawn else "--placements 20 shows how often"
    entries = {
        f"DOWN: {', or '.join(sorted(down))}.": Grade.DOWN in grades,
        "STAYS DOWN: until you act.": Grade.NEVER in grades,
        "errors: only some requests fail.": False in partly,
        "errors stay: some fail until you act.": True in partly,
        "STUCK: the rollout or drain never ends.": Grade.UNFINISHED in grades,
        "-: cannot happen, or is not simulated.": Grade.NOT_POSSIBLE in grades,
        f"?: no answer ({'; '.join(unknown)}).": Grade.NO_ANSWER in grades,
        "*: it may also fail with a Service that it probably calls.": any(
            o.may_fail_with and not o.is_outage for o in cells
        ),
        "An outage with ? depends on a guess: see the questions.": any(e.feared for e in cells),
        "now: with the pods where they are now, but not in every placement.": any(each.now for each in often),
        f"{seen.count}/{seen.drawn}: {how_often(seen)} of the pods, drawn at random." if seen else "": seen,
        f"~: {how_often(rare)} of the pods; {random}." if rare else "": any(not (e.count or e.now) for e in marked),
    }
    return [text for text, occurs in entries.items() if occurs]


def harmless_events(rows: Sequence[ServiceResult], events: Sequence[Event], names: Mapping[str, str]) -> Iterator[str]:
    """Name the events that have no column, because no request fails or only a few do."""
    cells = {event: [row.outcomes[event.name] for row in rows] for event in events if not harmful(rows, [event])}
    brief = [event for event, found in cells.items() if any(each.is_blip for each in found)]
    possible = (event for event, found in cells.items() if any(each.grade is Grade.OK for each in found))
    if fine := [e for e in possible if e not in brief and not any(each.may_fail_with for each in cells[e])]:
        nothing = "No request fails" if any(row.takes_requests for row in rows) else "Nothing stops for over a minute"
        releases = [event.name for event in fine if event.release != "none"]
        kept = some_names(names[row.name] for row in rows if not all(row.outcomes[e].is_possible for e in releases))
        but = f" Releases of {kept} were not drilled." if kept else ""
        yield f"{nothing} when {series((event.says for event in fine), 'or')}.{but}"
    if brief:
        seconds = duration(max(each.partly_seconds for event in brief for each in cells[event]))
        yield f"A few requests fail, for at most {seconds}, when {series((event.says for event in brief), 'or')}."
