"""The result of a drill as a page: the map, the fixes, the table, and pictures of every outage."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

import attrs

from clusterproof.checker.drill.fixes.application_drill import ApplicationResult
from clusterproof.checker.drill.model.events import Event
from clusterproof.checker.drill.model.notes import Severity
from clusterproof.checker.drill.model.outcome import Grade, ServiceResult
from clusterproof.checker.drill.report.accepted import Accepted, accepted_outages
from clusterproof.checker.drill.report.answers import fix_for, outage_text
from clusterproof.checker.drill.report.finding_text import Wording
from clusterproof.checker.drill.report.findings import findings_of
from clusterproof.checker.drill.report.headline import first_sentences
from clusterproof.checker.drill.report.legend import harmless_events, legend, missing_pods
from clusterproof.checker.drill.report.needs import dependency_lines
from clusterproof.checker.drill.report.notes import joined, sentences
from clusterproof.checker.drill.report.pauses import pause_facts, pause_title
from clusterproof.checker.drill.report.service_map import service_map
from clusterproof.checker.drill.report.story import line_text
from clusterproof.checker.drill.report.table import harmful, names_of, short_names, some_names
from clusterproof.checker.drill.report.words import cell, duration
from clusterproof.checker.drill.result import NO_ANSWER, DrillResult
from clusterproof.checker.drill.rules.table import RULES
from clusterproof.checker.inputs.targets.request import Request
from clusterproof.checker.render.html.document import Card, Cell, Document, Frame, Story, Table
from clusterproof.checker.render.html.document import Grade as Colour
from clusterproof.checker.reports.acceptance import accepted_lines
from clusterproof.checker.reports.picture_state import picture_state
from clusterproof.checker.reports.words import command_of
from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_text

GRADES: Mapping[Grade, Colour] = {
    Grade.OK: "good",
    Grade.SOME: "waiting",
    Grade.DOWN: "bad",
    Grade.NEVER: "bad",
    Grade.UNFINISHED: "bad",
}

Stories = Mapping[tuple[str, str], Story]
"""By Service and event."""


def drill_document(result: DrillResult) -> Document:
    """The page of a drill that ran with scenes."""
    asked = result.request or Request(target="")
    names = names_of(result.all_rows)
    stories = {
        (row.name, event.name): _story(one, row, event, names[row.name], asked)
        for one in result.drilled
        for row in (*one.entry_points, *one.rows)
        for event in result.events
        if row.outcomes[event.name].scenes
    }
    accepted = accepted_outages(result)
    is_bad = result.outages or any(row.broken is not None for row in result.all_rows)
    return Document(
        title="clusterproof drill",
        command=command_of(asked, "drill"),
        headline=f"{result.coverage.headline} {first_sentences(result)}".lstrip(),
        grade="bad" if is_bad else "waiting" if result.exit_code == NO_ANSWER else "good",
        table=_table(result, names, stories, accepted),
        map=service_map(result),
        map_stories=stories,
        heading="Findings, the worst first",
        cards=(*_notes_that_come_first(result), *_findings(result, stories), *_pauses(result)),
        facts=tuple(_facts(result)),
    )


def _story(one: ApplicationResult, row: ServiceResult, event: Event, name: str, asked: Request) -> Story:
    outcome, fix = row.outcomes[event.name], fix_for(one, row, event)
    frames = tuple(
        Frame(text=line_text(scene), seconds=scene.seconds, struck=scene.struck, state=picture_state(scene.picture))
        for scene in outcome.scenes
    )
    some = f"Some requests to {name} fail for {duration(outcome.partly_seconds)} when {event.says}"
    return Story(
        title=some if outcome.grade is Grade.SOME else outage_text(row, event, outcome, name),
        frames=frames,
        facts=(("Reason", (fix.cause,)), ("Fix", (fix.what_to_do,))) if fix else (),
        replay=command_of(asked, "drill", "--event", event.name, "-v"),
        shown=len(frames) - 1 if outcome.grade is Grade.UNFINISHED else _worst(frames),
    )


def _worst(frames: Sequence[Frame]) -> int:
    """The first frame in which a Service or workload is as bad as it gets."""
    order = ("good", "waiting", "bad")

    def badness(frame: Frame) -> int:
        things = [thing for key, thing in frame.state.items() if not key.startswith("Nodes/")]
        return max((order.index(thing["grade"]) for thing in things), default=0)

    return max(range(len(frames)), key=lambda number: (badness(frames[number]), -number))


def _table(result: DrillResult, names: Mapping[str, str], stories: Stories, accepted: Accepted) -> Table:
    """A line for equal rows, the worst first, and a column for each event that does harm."""
    working = [row for row in result.all_rows if row.broken is None]
    columns = harmful(working, result.events) or result.events
    badness = {row.name: sorted((o.badness for o in row.outcomes.values()), reverse=True) for row in result.all_rows}
    alike: dict[tuple[object, ...], tuple[list[str], list[Cell]]] = {}
    for row in sorted(result.all_rows, key=lambda row: (row.is_address, badness[row.name]), reverse=True):
        cells = [
            Cell(text="one a node" if row.pods is None else str(row.pods)),
            *(_cell(row, event, stories, accepted) for event in columns),
        ]
        alike.setdefault((row.is_address, *(each.text for each in cells)), ([], cells))[0].append(names[row.name])
    return Table(
        headings=(
            "Address or Service" if result.entry_points else "Service",
            "pods",
            *("\n".join(event.heading) for event in columns),
        ),
        rows=tuple((_names_cell(found), *cells) for found, cells in alike.values()),
        legend=(
            legend(
                working, [row.outcomes[each.name] for row in working for each in columns], result.drawn, verbose=True
            ),
            *harmless_events(working, result.events, names),
            *dependency_lines(result, names),
            *missing_pods(result, names),
        ),
    )


def _names_cell(names: Sequence[str]) -> Cell:
    text = some_names(names)
    return Cell(text=text, names=() if text == ", ".join(names) else tuple(names))


def _cell(row: ServiceResult, event: Event, stories: Stories, accepted: Accepted) -> Cell:
    outcome = row.outcomes[event.name]
    if row.broken is not None:
        found = Cell(text="never answers", grade="bad")
    else:
        found = Cell(text=cell(outcome), grade=GRADES.get(outcome.grade, ""), story=stories.get((row.name, event.name)))
    word = accepted.get((row.name, event.name))
    return attrs.evolve(found, text=f"{found.text}, {word}", grade="accepted") if word else found


def _notes_that_come_first(result: DrillResult) -> Iterator[Card]:
    """What is wrong now, and the certain mistakes."""
    for rule in RULES.values():
        notes = [note for note in result.notes if note.rule == rule.name and not note.accepted]
        if notes := [n for n in notes if rule.comes_first or n.severity in (Severity.ERROR, Severity.MISTAKE)]:
            facts = (("Why", tuple(sentences(*group) for group in joined(notes))),)
            yield Card(title=rule.title, facts=facts, grade="bad" if notes[0].severity is Severity.ERROR else "waiting")


def _findings(result: DrillResult, stories: Stories) -> Iterator[Card]:
    """Every finding with its fix and the story of a typical outage, in the order of the terminal."""
    wording = Wording(result)
    for number, finding in enumerate(findings_of(result, by_advice=True), 1):
        harm = finding[0]
        story = stories.get((harm.row.name, harm.event.name))
        texts = [("Why", wording.summary(harm)), *wording.advice(harm), ("Where", wording.place(harm))]
        facts = [(heading, (text,)) for heading, text in (*texts, ("Tried", wording.tried(finding))) if text]
        others = wording.others(finding)
        more = f" (and {len(others)} more)" * bool(others) + f" ({harm.expected})" * bool(harm.expected)
        yield Card(
            title=f"{number}. {wording.title(harm)}{more}",
            facts=(*facts, *[("Also", tuple(others.values()))] * bool(others)),
            grade="accepted" if harm.expected else "bad" if harm.outcome.badness[0] else "waiting",
            code=wording.yaml(harm.fix) if harm.fix else "",
            code_by_workload=_by_workload({each.workload: wording.yaml(each.fix) for each in finding if each.fix}),
            stories=(story,) if story else (),
        )


def _by_workload(codes: Mapping[str, str]) -> tuple[tuple[str, str], ...]:
    """The YAML of each workload, if they do not all have the same."""
    names, alike = short_names(codes), dict[str, list[str]]()
    for workload, code in codes.items():
        alike.setdefault(code, []).append(names[workload])
    return tuple((", ".join(found), code) for code, found in alike.items()) if len(alike) > 1 else ()


def _pauses(result: DrillResult) -> Iterator[Card]:
    """The missing preStop pause, once for all workloads."""
    if pauses := result.pauses:
        yield Card(
            title=pause_title(pauses),
            facts=tuple((heading, (text,)) for heading, text in pause_facts(pauses)),
            grade="waiting",
            code=yaml_text(pauses[0].shown, "compact") if pauses[0].shown else "",
            code_by_workload=_by_workload({p.workload: yaml_text(p.shown, "compact") for p in pauses if p.shown}),
        )


def _facts(result: DrillResult) -> Iterator[tuple[str, tuple[str, ...]]]:
    yield "Covered", tuple(result.coverage.first_lines(verbose=True))
    yield "Accepted", tuple(accepted_lines(result.answers))
    notes = (f"{sentences(*group)} [{group[0].rule}]" for group in joined(result.notes))
    yield "Notes", (*result.coverage.notes(verbose=True), *notes)
