"""The result of a drill as a page: the map, the fixes, the table, and pictures of every outage."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

import attrs

from clusterproof.checker.drill.fixes.application_drill import ApplicationResult
from clusterproof.checker.drill.fixes.causes import causes
from clusterproof.checker.drill.model.events import Event
from clusterproof.checker.drill.model.outcome import Grade, Outcome, ServiceResult
from clusterproof.checker.drill.model.result import NO_ANSWER, DrillResult
from clusterproof.checker.drill.report.answers import fix_for, outage_text
from clusterproof.checker.drill.report.causes import fix_facts, title, to_paste, typical
from clusterproof.checker.drill.report.headline import headline
from clusterproof.checker.drill.report.notes import joined, sentences
from clusterproof.checker.drill.report.pauses import pause_change, pause_title, why_requests_fail
from clusterproof.checker.drill.report.remaining_outages import remaining_outages
from clusterproof.checker.drill.report.screen import Screen
from clusterproof.checker.drill.report.service_map import Accepted, accepted_outages, service_map
from clusterproof.checker.drill.report.story import action_text, diagnosis_of, line_text
from clusterproof.checker.drill.report.table import harmful, names_of, short_names, some_names
from clusterproof.checker.drill.report.words import cell, duration
from clusterproof.checker.inputs.targets.request import Request
from clusterproof.checker.render.html.document import Card, Cell, Document, Facts, Frame, Story, Table
from clusterproof.checker.render.html.document import Grade as Colour
from clusterproof.checker.reports.acceptance import accepted_lines
from clusterproof.checker.reports.picture_state import picture_state
from clusterproof.checker.reports.terminal import Terminal
from clusterproof.checker.reports.words import command_of
from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_text

GRADES: Mapping[Grade, Colour] = {
    Grade.OK: "good",
    Grade.SOME: "waiting",
    Grade.DOWN: "bad",
    Grade.NEVER: "bad",
    Grade.UNFINISHED: "bad",
}
WIDE = Terminal(width=100_000)
"""A terminal that is so wide that no line is broken."""

NOTHING_ANSWERS = "Nothing answers, even before anything happens."

Stories = Mapping[tuple[str, str], Story]
"""By Service and event."""


def drill_document(result: DrillResult) -> Document:
    """The page of a drill that ran with scenes."""
    asked = result.request or Request(target="")
    names = names_of(_rows(result))
    stories = {
        (row.name, event.name): _story(one, row, event, names[row.name], asked)
        for one in result.drilled
        for row in (*one.entry_points, *one.rows)
        for event in result.events
        if row.outcomes[event.name].scenes
    }
    broken = [names[row.name] for row in _rows(result) if row.broken is not None]
    accepted = accepted_outages(result)
    return Document(
        title="clusterproof drill",
        command=command_of(asked, "drill"),
        headline=_headline(result, names, broken),
        grade="bad" if result.outages or broken else "waiting" if result.exit_code == NO_ANSWER else "good",
        table=_table(result, names, stories, accepted),
        map=service_map(result),
        map_stories=stories,
        heading="Changes to make",
        cards=(*_broken(result, names), *_changes(result, stories, accepted), *_pauses(result)),
        facts=tuple(_facts(result, names)),
    )


def _rows(result: DrillResult) -> list[ServiceResult]:
    return [*result.entry_points, *result.rows]


def _headline(result: DrillResult, names: Mapping[str, str], broken: Sequence[str]) -> str:
    """The first sentence, after the names of what never answers."""
    if len(broken) == len(_rows(result)):
        return NOTHING_ANSWERS
    never = f"{some_names(broken)} never answer{'s' * (len(broken) == 1)}. " if broken else ""
    return never + headline(_rows(result), result.events, names, is_partial=result.coverage.is_partial)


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
        facts=(("Reason", (fix.cause,)), ("Change", (fix.what_to_do,))) if fix else (),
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
    columns = harmful([row for row in _rows(result) if row.broken is None], result.events) or result.events
    badness = {row.name: sorted((o.badness for o in row.outcomes.values()), reverse=True) for row in _rows(result)}
    alike: dict[tuple[object, ...], tuple[list[str], list[Cell]]] = {}
    for row in sorted(_rows(result), key=lambda row: (row.is_address, badness[row.name]), reverse=True):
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
        legend=tuple(Screen(result=result, terminal=WIDE).legend(columns, names)),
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


def _broken(result: DrillResult, names: Mapping[str, str]) -> Iterator[Card]:
    """The Services that do not answer even before any event."""
    for row in _rows(result):
        if row.broken is not None:
            why = diagnosis_of(row.broken)
            facts = (("Why", why.happened), ("Change", why.change))
            yield Card(title=f"{names[row.name]} never answers", facts=facts)


def _changes(result: DrillResult, stories: Stories, accepted: Accepted) -> Iterator[Card]:
    """Every cause with its fix and the story of a typical outage."""
    for number, cause in enumerate(causes(result.drilled), 1):
        shown = typical(cause.effects, result.events)
        story = stories.get((shown.service, shown.event))
        described = fix_facts(cause, result.events, yaml_follows=False)
        words = {accepted.get((each.service, each.event)) for each in cause.effects if each.before.is_outage}
        word = words.pop() if len(words) == 1 else None
        yield Card(
            title=f"{number}. {title(cause, result)}" + (f" ({word})" if word else ""),
            facts=(*_why(shown.before), *((heading, (text,)) for heading, text in described)),
            grade="accepted" if word else "bad" if shown.before.badness[0] else "waiting",
            code=to_paste(cause.fixes[0]),
            code_by_workload=_code_by_workload({fix.workload: to_paste(fix) for fix in cause.fixes}),
            stories=(story,) if story else (),
        )


def _code_by_workload(codes: Mapping[str, str]) -> tuple[tuple[str, str], ...]:
    """The YAML of each workload, if they do not all have the same."""
    names = short_names(codes)
    alike: dict[str, list[str]] = {}
    for workload, code in codes.items():
        alike.setdefault(code, []).append(names[workload])
    return tuple((", ".join(found), code) for code, found in alike.items()) if len(alike) > 1 else ()


def _pauses(result: DrillResult) -> Iterator[Card]:
    """The missing preStop pause, once for all workloads."""
    if pauses := result.pauses:
        yield Card(
            title=pause_title(pauses, verbose=False),
            facts=(("Why", (why_requests_fail(pauses),)), ("Change", (pause_change(pauses, yaml_follows=False),))),
            grade="waiting",
            code=yaml_text(pauses[0].shown, "compact") if pauses[0].shown else "",
            code_by_workload=_code_by_workload({p.workload: yaml_text(p.shown, "compact") for p in pauses if p.shown}),
        )


def _why(outcome: Outcome) -> Facts:
    """The reason why an event is stuck, or the action that ends an endless outage."""
    if outcome.grade is Grade.UNFINISHED:
        return (("Why", (action_text(outcome),)),)
    return (("Ends", (f"when you {action_text(outcome)}",)),) if outcome.grade is Grade.NEVER else ()


def _facts(result: DrillResult, names: Mapping[str, str]) -> Iterator[tuple[str, tuple[str, ...]]]:
    yield "Covered", tuple(result.coverage.first_lines(verbose=True))
    yield "Accepted", tuple(accepted_lines(result.answers))
    heading, *left = [*remaining_outages(result.drilled, result.events, names, WIDE, verbose=True)] or [""]
    if left:
        yield heading.removesuffix(":"), tuple(map(str.strip, left))
    yield "Notes", (*result.coverage.notes(verbose=True), *(sentences(*group) for group in joined(result.notes)))
