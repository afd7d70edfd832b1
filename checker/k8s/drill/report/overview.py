"""What the screen, the page and the comment share: the diagnostics in their order, and the lines around them."""

from collections import Counter
from collections.abc import Collection, Iterator, Sequence

from clusterproof.checker.k8s.drill.model.outcome import Grade
from clusterproof.checker.k8s.drill.report.coverage import read_text, unsimulated
from clusterproof.checker.k8s.drill.report.diagnostics import Describer
from clusterproof.checker.k8s.drill.report.findings import Finding, alike, findings_of
from clusterproof.checker.k8s.drill.report.note_diagnostics import (
    LEVELS,
    note_diagnostic,
    omission_diagnostics,
    pause_diagnostic,
)
from clusterproof.checker.k8s.drill.report.notes import joined
from clusterproof.checker.k8s.drill.report.story import reason_text
from clusterproof.checker.k8s.drill.report.words import short_names
from clusterproof.checker.k8s.drill.result import DrillResult
from clusterproof.checker.k8s.drill.rules.table import ALL_RULES
from clusterproof.checker.k8s.mistakes.notes import Note, Severity
from clusterproof.checker.k8s.mistakes.wording import some_names
from clusterproof.checker.reports.conclusion.answers import all_findings, findings
from clusterproof.checker.reports.diagnostics.comment import Summary
from clusterproof.checker.reports.diagnostics.diagnostic import Diagnostic, Level
from clusterproof.checker.request.omissions import unread_count
from clusterproof.checker.results.codes import Rank
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.wording import counted


@frozen(eq=False)
class Entry:
    """A diagnostic in a report."""

    diagnostic: Diagnostic
    findings: Sequence[Finding] = ()
    """Those that it stands for, if it is about outages."""
    is_brief: bool = False
    """Whether its title is enough for the default screen."""


def entries_of(result: DrillResult, about: Collection[str] = ()) -> list[Entry]:
    """All diagnostics, the most important first. about: the only rows to explain."""
    rows = [row for row in result.all_rows if not about or row.name in about]
    names = {name for row in rows for name in (row.name, *row.workloads)}
    found = [each for each in findings_of(result) if not about or _is_about(each, names, result)]
    describer = Describer(result)
    outages = [Entry(describer.short(each), each, is_brief=each[0].is_minor) for each in alike(found)]
    broken = [each for each in outages if _leads(each.findings[0])]
    major = [each for each in outages if each not in broken and not each.is_brief]
    notes = [each for each in notes_on(result, about) if each.severity in LEVELS and not each.accepted]
    now = [each for each in notes if ALL_RULES[each.rule].comes_first and each.severity is not Severity.QUESTION]
    mistakes = [each for each in notes if each.is_failure and not ALL_RULES[each.rule].comes_first]
    warnings = [each for each in notes if each.severity is Severity.WARNING and not ALL_RULES[each.rule].comes_first]
    questions = [each for each in notes if each.severity is Severity.QUESTION]
    feared = {name for row in rows if any(each.feared for each in row.outcomes.values()) for name in row.workloads}
    # The questions that decide cells come first.
    questions.sort(key=lambda each: "events" not in each.data or feared.isdisjoint(map(str, each.objects)))
    return [
        *(Entry(each, is_brief=True) for each in omission_diagnostics(result) if not about),
        *_of_notes(now, result),
        *broken,
        *_of_notes(mistakes, result),
        *major,
        *_of_notes(questions, result),
        *(Entry(each, is_brief=True) for each in _missing_answers(result, names)),
        *(each for each in outages if each.is_brief),
        *_of_notes(warnings, result),
        *_of_pauses(result, names),
    ]


def notes_on(result: DrillResult, about: Collection[str]) -> list[Note]:
    """The notes on some rows and their workloads; all notes without any."""
    names = {name for row in result.all_rows if row.name in about for name in (row.name, *row.workloads)}
    return [each for each in result.notes if not about or not names.isdisjoint(map(str, each.objects))]


def _leads(finding: Finding) -> bool:
    return finding.rank is Rank.BROKEN and not (finding.is_minor or finding.is_guess)


def _is_about(finding: Finding, names: set[str], result: DrillResult) -> bool:
    harmed = (each.row for each in result.harms if each.cause == finding.cause)
    return not names.isdisjoint((finding.cause.workload, *harmed, *(row.name for row in finding.guessed)))


def _of_notes(notes: Sequence[Note], result: DrillResult) -> list[Entry]:
    groups = joined(notes)
    return [Entry(note_diagnostic(each, result), is_brief=each[0].severity is Severity.WARNING) for each in groups]


def _of_pauses(result: DrillResult, names: Collection[str]) -> Iterator[Entry]:
    """A pause that only a fixed workload would need comes last."""
    rows = (row for row in result.all_rows if any(each.grade is Grade.SOME for each in row.own.outcomes.values()))
    failing = {name for row in rows for name in row.workloads}
    if pauses := [each for each in result.pauses if each.workload in names]:
        pauses.sort(key=lambda each: each.workload not in failing)
        yield Entry(pause_diagnostic(pauses, result), is_brief=True)


def _missing_answers(result: DrillResult, about: Collection[str]) -> Iterator[Diagnostic]:
    """One diagnostic for each reason why cells have no answer."""
    names = short_names(result.by_name)
    rows = (row for row in result.all_rows if row.name in about and row.broken is None)
    cells = ((row, event, row.outcomes[event.name].unknown) for row in rows for event in result.events)
    open_cells = {(each.about, each.name) for each in result.answers if each.state == "no answer"}
    for why, same in grouped((reason_text(why), (row, event)) for row, event, why in cells if why).items():
        fails = any((row.name, event.name) in open_cells for row, event in same)
        who = some_names(names[row.name] for row, _ in same)
        title = f"{who} ({some_names(event.name for _, event in same)}): {why.rstrip('.')}"
        yield Diagnostic(level=Level.ERROR if fails else Level.WARNING, code="no-answer", title=title)


def full_diagnostics(entry: Entry, describer: Describer) -> list[Diagnostic]:
    """An entry without omissions: a diagnostic for each of its workloads."""
    return [*map(describer.full, entry.findings)] or [entry.diagnostic]


def summary_of(result: DrillResult) -> Summary:
    """The comment on a drill that has nothing to compare with: its errors and warnings."""
    entries = entries_of(result)
    return Summary(
        headline=f"clusterproof drill. {outcome_text(result, entries)}",
        unchecked=read_text(result),
        diagnostics=[each.diagnostic for each in entries if each.diagnostic.level in (Level.ERROR, Level.WARNING)],
        footer=unsimulated(result),
    )


def outcome_text(result: DrillResult, entries: Sequence[Entry]) -> str:
    """The sum of the drill, and the number of parts that it does not cover."""
    unread = unread_count(result.coverage.omitted)
    return f"{_simulated(result, entries)} {unread}." if unread else _simulated(result, entries)


def _simulated(result: DrillResult, entries: Sequence[Entry]) -> str:
    """What the simulations have found. It denies outages only as far as it has answers."""
    if result.is_idle:
        names = ", ".join(each.name for each in result.events)
        return f"Nothing was simulated, because this cannot happen here: {names}."
    levels = Counter(each.level for entry in entries for each in entry.findings)
    levels.update(each.diagnostic.level for each in entries if not each.findings)
    counts = [counted(levels[each], each.value) for each in (Level.ERROR, Level.WARNING) if levels[each]]
    possible = [e for e in result.events if any(row.outcomes[e.name].is_possible for row in result.all_rows)]
    said = ", ".join(filter(None, (_denial(result), *counts))) or (
        "incomplete" if result.is_interrupted else "only notes"
    )
    text = f"Simulated {counted(len(possible), 'event')}: {said}."
    if any(each.is_weakness for each in result.answers):
        return f"{text.removesuffix('.')} (--fail-on breakage)."
    return text


def _denial(result: DrillResult) -> str:
    """The words for the absence of outages; empty if there are some, or answers are missing."""
    cells = [each for row in result.all_rows for each in row.outcomes.values()]
    answers = [each for each in result.answers if each.event]
    if findings(result.answers) or result.is_interrupted or any(each.unknown for each in cells):
        return ""
    denial = "no outage"
    if any(each.feared or each.may_fail_with for each in cells):
        denial = "no certain outage"
    if all_findings(answers):
        denial += " besides the accepted ones"
    elif any(each.seconds for each in cells):  # only in events that no manifest survives
        denial += " that a manifest could prevent"
    is_whole = result.conclusion.passes and not result.coverage.is_partial
    return denial if is_whole else f"{denial} in what was drilled"
