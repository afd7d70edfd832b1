"""The result of a drill as a page: the map, the fixes, the table, and pictures of every outage."""

import shlex
from collections.abc import Iterator, Mapping, Sequence

import attrs

from clusterproof.checker.k8s.drill.model.outcome import Grade, ServiceResult
from clusterproof.checker.k8s.drill.report.coverage import coverage_lines, coverage_notes, read_text
from clusterproof.checker.k8s.drill.report.diagnostics import Describer, FurtherFix
from clusterproof.checker.k8s.drill.report.legend import harmless_events
from clusterproof.checker.k8s.drill.report.needs import dependency_lines
from clusterproof.checker.k8s.drill.report.note_diagnostics import LEVELS
from clusterproof.checker.k8s.drill.report.notes import joined, sentences
from clusterproof.checker.k8s.drill.report.overview import Entry, entries_of, full_diagnostics, outcome_text
from clusterproof.checker.k8s.drill.report.screen import Screen
from clusterproof.checker.k8s.drill.report.service_map import service_map
from clusterproof.checker.k8s.drill.report.story import line_text
from clusterproof.checker.k8s.drill.report.words import outage_text, short_names
from clusterproof.checker.k8s.drill.result import DrillResult
from clusterproof.checker.k8s.events.catalogue import CHANGE, Event
from clusterproof.checker.render.html.document import Card, Cell, Document, Frame, Snippet, Story, Table
from clusterproof.checker.render.html.document import Grade as Colour
from clusterproof.checker.render.maps.service_map import Box, Level, ServiceMap
from clusterproof.checker.reports.conclusion.acceptance import accepted_lines
from clusterproof.checker.reports.conclusion.answers import findings
from clusterproof.checker.reports.diagnostics import diagnostic
from clusterproof.checker.reports.diagnostics.change_diffs import diff_lines, snippet_of
from clusterproof.checker.reports.files.cluster_run import picture_state
from clusterproof.checker.request.command_lines import repeating_command
from clusterproof.checker.request.request import Request
from clusterproof.wording import capitalized, paragraph, some_of

_COLOURS: Mapping[Level, Colour] = {
    "ok": "good",
    "some": "waiting",
    "maybe": "waiting",
    "accepted": "accepted",
    "stuck": "bad",
    "down": "bad",
}

Stories = Mapping[tuple[str, str], Story]
"""By Service and event."""


def drill_document(result: DrillResult, asked: Request | None = None) -> Document:
    """The page of a drill that ran with scenes. asked: the request as it was typed; None in a test."""
    drawn = service_map(result)
    names = short_names(result.by_name)
    entries, describer = entries_of(result), Describer(result)
    cells = ((row, event) for row in result.all_rows for event in result.events if row.outcomes[event.name].scenes)
    stories = {(row.name, event.name): _story(result, names[row.name], row, event, asked) for row, event in cells}
    others = joined(each for each in result.notes if each.severity not in LEVELS or each.accepted)
    notes = (f"{sentences(*group)} [{group[0].rule}]" for group in others)
    headline, *below = filter(None, (*_outages(result, entries), outcome_text(result, entries), read_text(result)))
    context = Screen(result).context
    details = (
        ("Covered", coverage_lines(result.coverage)),
        ("Accepted", accepted_lines(result.answers)),
        ("Notes", (*coverage_notes(result.coverage, verbose=True), *notes)),
    )
    return Document(
        title="clusterproof drill",
        command=repeating_command(asked, "drill") if asked else "",
        headline=headline,
        subtitle=paragraph(below),
        grade=result.conclusion.grade,
        table=_table(result, drawn, stories),
        map=drawn,
        map_stories=stories,
        heading="Findings, the most surprising first",
        cards=tuple(_card(each, describer, stories) for each in entries),
        passages=(("", tuple(context)),) if context else (),
        facts=tuple((heading, tuple(e for e in lines if e not in context)) for heading, lines in details),
    )


def _outages(result: DrillResult, entries: Sequence[Entry]) -> Iterator[str]:
    """A sentence on the outage of the first finding, and one on the other Services; none without a new outage."""
    failing = {each.key: each for each in findings(result.answers) if each.event}
    harms = (finding.typical[-1] for entry in entries for finding in entry.findings)
    if first := next((failing[each.key] for each in harms if each.key in failing), next(iter(failing.values()), None)):
        names = short_names(result.by_name)
        yield f"{first.text}."
        if others := dict.fromkeys(names[each.about] for each in failing.values() if each.about != first.about):
            yield f"There are also findings for {some_of(others)}."


def _story(result: DrillResult, name: str, row: ServiceResult, event: Event, asked: Request | None) -> Story:
    outcome = row.outcomes[event.name]
    key = (event.name, row.name, bool(outcome.facts[0].stuck))
    answer = next((each for each in result.answers if each.key == key), None)
    facts = (("Cause", answer.cause), ("Fix", answer.change)) if answer else ()
    frames = tuple(
        Frame(text=line_text(scene), seconds=scene.seconds, struck=scene.struck, state=picture_state(scene.picture))
        for scene in outcome.scenes
    )
    return Story(
        title=outage_text(name, event, outcome.facts[0]),
        frames=frames,
        facts=tuple((heading, (text,)) for heading, text in facts if text),
        replay=_command_for_steps(asked, row, event) if asked else "",
        shown=len(frames) - 1 if outcome.grade is Grade.UNFINISHED else frames.index(max(frames, key=_badness)),
    )


def _command_for_steps(asked: Request, row: ServiceResult, event: Event) -> str:
    """The command that prints the steps of a cell. No option selects the change of --from."""
    if asked.drill and event is not CHANGE:
        asked = attrs.evolve(asked, drill=attrs.evolve(asked.drill, events=(event.name,), has_all_events=False))
    return repeating_command(asked, "drill", "--explain", shlex.quote(row.name), "-v")


def _badness(frame: Frame) -> int:
    """How bad the worst Service or workload in a frame is."""
    things = [thing for key, thing in frame.state.items() if not key.startswith("Nodes/")]
    return max((("good", "waiting", "bad").index(thing["grade"]) for thing in things), default=0)


def _table(result: DrillResult, drawn: ServiceMap, stories: Stories) -> Table:
    """A row for each box of the map, the worst first, and a column for each of its events."""
    names = short_names(result.by_name)
    working = [row for row in result.all_rows if row.broken is None]

    def row_of(box: Box) -> Iterator[Cell]:
        yield from (Cell(text=box.label), Cell(text=box.pods))
        for each in box.statuses:
            yield Cell(text=each.text, grade=_COLOURS.get(each.level, ""), story=stories.get((box.name, each.event)))

    def order(box: Box) -> tuple[object, ...]:
        return box.role == "address", sorted((each.badness for each in box.statuses), reverse=True)

    return Table(
        headings=(
            "Address or Service" if result.entry_points else "Service",
            "pods",
            *(each.name for each in drawn.events),
        ),
        rows=tuple(tuple(row_of(box)) for box in sorted(drawn.boxes, key=order, reverse=True)),
        legend=(
            " ".join(drawn.notes),
            *harmless_events(working, result.events, names),
            *dependency_lines(result, names),
        ),
    )


def _card(entry: Entry, describer: Describer, stories: Stories) -> Card:
    """A diagnostic with the diff of each of its workloads, and the story of its worst outage."""
    first, *others = full_diagnostics(entry, describer)
    facts = [
        ("Where", () if first.diffs else (first.place,)),
        ("Effects", tuple(map(str, first.effects))),
        *((label.capitalize(), (text,)) for label, text in first.details),
        ("Other workloads", (*(f"{e.title} ({e.place})" for e in others), *(each.title for each in first.also))),
    ]
    code = [tuple(map(snippet_of, each.diffs)) for each in (first, *others)]
    for number, finding in enumerate(entry.findings):
        code[number] += tuple(map(_further_snippet, describer.further_fixes(finding)))
    subjects = (describer.subject(each.cause) for each in entry.findings)
    harms = [each.typical[-1] for each in entry.findings[:1]]
    grade: Colour = "bad" if first.level is diagnostic.Level.ERROR else "waiting"
    return Card(
        title=f"{first.tag}: {first.title}",
        facts=tuple((heading, texts) for heading, texts in facts if any(texts)),
        grade="accepted" if any(each.expected for each in entry.findings) else grade,
        code=code[0],
        code_by_workload=tuple((name, own) for name, own in zip(subjects, code, strict=True) if own) if others else (),
        stories=tuple(filter(None, (stories.get((each.row, each.event)) for each in harms))),
    )


def _further_snippet(fix: FurtherFix) -> Snippet:
    """It has no button to copy it, because its price is to be read first."""
    return Snippet(
        text="\n".join(diff_lines(fix.diffs)),
        before=(f"{capitalized(fix.heading)}:", fix.what_to_do),
        after=(f"With this fix: {'; '.join(fix.effects)}.", *fix.cautions),
    )
