"""The result of a drill as a page: the map, the fixes, the table, and pictures of every outage."""

from collections.abc import Iterator, Mapping

from clusterproof.checker.drill.model.events import Event
from clusterproof.checker.drill.model.notes import Severity
from clusterproof.checker.drill.model.outcome import Grade, ServiceResult
from clusterproof.checker.drill.report.answers import fix_for
from clusterproof.checker.drill.report.coverage import coverage_lines, coverage_notes, missing_part
from clusterproof.checker.drill.report.finding_text import Wording, pause_facts
from clusterproof.checker.drill.report.findings import Rank, Ranking, joined_findings
from clusterproof.checker.drill.report.headline import headline
from clusterproof.checker.drill.report.legend import harmless_events
from clusterproof.checker.drill.report.needs import dependency_lines
from clusterproof.checker.drill.report.notes import joined, sentences
from clusterproof.checker.drill.report.service_map import service_map
from clusterproof.checker.drill.report.story import line_text
from clusterproof.checker.drill.report.table import harmful
from clusterproof.checker.drill.report.words import MAX_NAMES, outage_text, short_names, some_names
from clusterproof.checker.drill.result import NO_ANSWER, DrillResult
from clusterproof.checker.drill.rules.table import RULES
from clusterproof.checker.inputs.targets.request import Request
from clusterproof.checker.render.html.document import Card, Cell, Document, Frame, Story, Table
from clusterproof.checker.render.html.document import Grade as Colour
from clusterproof.checker.render.maps.service_map import Level, ServiceMap
from clusterproof.checker.reports.acceptance import accepted_lines
from clusterproof.checker.reports.cluster_run import picture_state
from clusterproof.checker.reports.words import command_of
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_text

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


def drill_document(result: DrillResult) -> Document:
    """The page of a drill that ran with scenes."""
    asked, ranking, drawn = result.request or Request(target=""), Ranking(result), service_map(result)
    cells = ((row, event) for row in result.all_rows for event in result.events if row.outcomes[event.name].scenes)
    stories = {(row.name, event.name): _story(ranking, row, event, asked) for row, event in cells}
    is_bad = result.outages or any(row.broken is not None for row in result.all_rows)
    notes = (f"{sentences(*group)} [{group[0].rule}]" for group in joined(result.notes))
    return Document(
        title="clusterproof drill",
        command=command_of(asked, "drill"),
        headline=f"{missing_part(result.coverage)} {headline(ranking)}".lstrip(),
        grade="bad" if is_bad else "waiting" if result.exit_code == NO_ANSWER else "good",
        table=_table(ranking, drawn, stories),
        map=drawn,
        map_stories=stories,
        heading="Findings, the most surprising first",
        cards=(*_notes_that_come_first(result), *_findings(ranking, stories), *_pauses(result)),
        facts=(
            ("Covered", tuple(coverage_lines(result.coverage))),
            ("Accepted", tuple(accepted_lines(result.answers))),
            ("Notes", (*coverage_notes(result.coverage, verbose=True), *notes)),
        ),
    )


def _story(ranking: Ranking, row: ServiceResult, event: Event, asked: Request) -> Story:
    outcome, fix = row.outcomes[event.name], fix_for(ranking.result, row.name, event)
    frames = tuple(
        Frame(text=line_text(scene), seconds=scene.seconds, struck=scene.struck, state=picture_state(scene.picture))
        for scene in outcome.scenes
    )
    return Story(
        title=outage_text(ranking.names[row.name], event, outcome.facts[0]),
        frames=frames,
        facts=(("Cause", (fix.cause,)), ("Fix", (fix.what_to_do,))) if fix else (),
        replay=command_of(asked, "drill", "--event", event.name, "-v"),
        shown=len(frames) - 1 if outcome.grade is Grade.UNFINISHED else frames.index(max(frames, key=_badness)),
    )


def _badness(frame: Frame) -> int:
    """How bad the worst Service or workload in a frame is."""
    things = [thing for key, thing in frame.state.items() if not key.startswith("Nodes/")]
    return max((("good", "waiting", "bad").index(thing["grade"]) for thing in things), default=0)


def _table(ranking: Ranking, drawn: ServiceMap, stories: Stories) -> Table:
    """The boxes of the map, the worst first, with a column for each event that does harm. Equal ones share a line."""
    result, names = ranking.result, ranking.names
    working = [row for row in result.all_rows if row.broken is None]
    headings = {event.name: "\n".join(event.heading) for event in harmful(working, result.events) or result.events}
    alike: dict[object, tuple[list[str], list[Cell]]] = {}
    for box in sorted(drawn.boxes, key=lambda b: (b.role == "address", sorted(s.badness for s in b.statuses)[::-1]))[
        ::-1
    ]:
        cells = [Cell(text=box.pods)] + [
            Cell(text=each.text, grade=_COLOURS.get(each.level, ""), story=stories.get((box.name, each.event)))
            for each in box.statuses
            if each.event in headings
        ]
        alike.setdefault(tuple(each.text for each in cells), ([], cells))[0].insert(0, box.label)
    return Table(
        headings=(
            "Address or Service" if result.entry_points else "Service",
            "pods",
            *(headings[each.name] for each in drawn.events if each.name in headings),
        ),
        rows=tuple(
            (Cell(text=some_names(found), names=tuple(found) if len(found) > MAX_NAMES else ()), *cells)
            for found, cells in alike.values()
        ),
        legend=(
            " ".join(drawn.notes),
            *harmless_events(working, result.events, names),
            *dependency_lines(result, names),
        ),
    )


def _notes_that_come_first(result: DrillResult) -> Iterator[Card]:
    """What is wrong now, and the certain mistakes."""
    for rule in RULES.values():
        notes = [note for note in result.notes if note.rule == rule.name and not note.accepted]
        if notes := [note for note in notes if rule.comes_first or note.is_failure]:
            facts = (("Why", tuple(sentences(*group) for group in joined(notes))),)
            yield Card(title=rule.title, facts=facts, grade="bad" if notes[0].severity is Severity.ERROR else "waiting")


def _findings(ranking: Ranking, stories: Stories) -> Iterator[Card]:
    """Every finding with its fix and the story of a typical outage, in the order of the terminal."""
    wording = Wording(ranking)
    for number, group in enumerate(joined_findings(ranking.findings, by_advice=True), 1):
        finding, others = group[0], wording.others(group, with_places=True)
        facts: list[tuple[str, tuple[str, ...]]] = [("Why", (wording.summary(finding),))]
        for each in wording.advice(finding):
            tried = wording.tried(each.fix) if each.fix else ""
            texts = (each.heading, each.text), ("Where", each.place), ("Tried", tried)
            facts += ((heading, (text,)) for heading, text in texts if text)
        more = f" (and {len(others)} more)" * bool(others) + f" ({finding.expected})" * bool(finding.expected)
        codes = {each.workload: "---\n".join(filter(None, map(wording.yaml, each.steps))) for each in group}
        yield Card(
            title=f"{number}. {wording.title(finding)}{more}",
            facts=(*facts, *[("Also", tuple(others))] * bool(others)),
            grade="accepted" if finding.expected else "waiting" if finding.rank is Rank.NO_OUTAGE else "bad",
            code=codes[finding.workload],
            code_by_workload=_by_workload(codes),
            stories=tuple(filter(None, (stories.get((each.row.name, each.event.name)) for each in finding.cells))),
        )


def _by_workload(codes: Mapping[str, str]) -> tuple[tuple[str, str], ...]:
    """The YAML of each workload, if they do not all have the same."""
    alike = grouped((codes[workload], name) for workload, name in short_names(codes).items())
    return tuple((", ".join(found), code) for code, found in alike.items()) if len(alike) > 1 else ()


def _pauses(result: DrillResult) -> Iterator[Card]:
    """The missing preStop pause, once for all workloads."""
    if pauses := result.pauses:
        title, facts = pause_facts(pauses)
        yield Card(
            title=title,
            facts=tuple((heading, (text,)) for heading, text in facts),
            grade="waiting",
            code=yaml_text(pauses[0].shown, "compact") if pauses[0].shown else "",
            code_by_workload=_by_workload({p.workload: yaml_text(p.shown, "compact") for p in pauses if p.shown}),
        )
