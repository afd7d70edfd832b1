"""The diagnostics for what a check of a cluster has refuted: one for each flaw, however many cells it breaks."""

from collections.abc import Iterator, Mapping, Sequence
from textwrap import dedent

from attrs import evolve

from clusterproof.checker.render.fixes import FIX, NO_FIX, fix_rows
from clusterproof.checker.render.outages.text import outage_lines
from clusterproof.checker.render.phrases import GUESS, reasons
from clusterproof.checker.reports.conclusion.answers import Answer
from clusterproof.checker.reports.conclusion.reason import Reason
from clusterproof.checker.reports.conclusion.report_data import ReportData
from clusterproof.checker.reports.diagnostics.change_diffs import with_diffs
from clusterproof.checker.reports.diagnostics.diagnostic import INDENT, Diagnostic, FlawKey, Level
from clusterproof.checker.reports.diagnostics.findings import (
    MAX_REASONS,
    MORE_LINES,
    Finding,
    findings,
    step_lines,
)
from clusterproof.checker.reports.diagnostics.guessed_sources import guesses_about_sources
from clusterproof.checker.reports.terminal.layout import Terminal, wrapped
from clusterproof.checker.request.request import AUTOSCALED, UNDISTURBED
from clusterproof.checker.results.cell import COMBINED
from clusterproof.checker.results.codes import CODES, UNKNOWN_CAUSE
from clusterproof.checker.results.diff import Diff
from clusterproof.checker.results.result import PropertyResult
from clusterproof.checker.results.trace import Trace
from clusterproof.groups import grouped
from clusterproof.suggested_changes import SuggestedChange
from clusterproof.wording import capitalized, counted, limited, series, some_of

MAX_GUESSES = 3


def counterexample_diagnostics(outcome: ReportData) -> Iterator[tuple[Diagnostic, Finding]]:
    """An error for each new flaw that a trace shows, and its finding."""
    failing = [(answer, one) for answer, one in outcome.judgement.answered if answer.state == "finding"]
    by_trace = grouped((id(trace), answer) for answer, one in failing for trace in one.traces)
    for finding in _flaws([one for one in outcome.judgement.unexpected if one.traces]):
        found = _of_flaw(finding, [answer for each in finding.traces for answer in by_trace[id(each)]], outcome)
        yield evolve(found, keys=tuple(dict.fromkeys((*found.keys, *_mistakes_behind(found, outcome))))), finding


def _mistakes_behind(found: Diagnostic, outcome: ReportData) -> Iterator[FlawKey]:
    """A mistake with the same code in the same line is the same flaw, although it names the Service of a workload."""
    for mistake, answer in outcome.judgement.mistakes:
        if found.place and (mistake.code, answer.place) == (found.code, found.place):
            yield FlawKey((mistake.code,), mistake.objects)


def _flaws(refuted: Sequence[PropertyResult]) -> Iterator[Finding]:
    """Findings of different properties are one flaw if the same changes of the same objects are meant to mend them."""

    def remedy(finding: Finding) -> object:
        rows = dict(fix_rows(finding.traces))
        changes = rows.get(FIX) or rows.get(NO_FIX, ())
        return frozenset(changes) if any(SuggestedChange.of(each).object_name for each in changes) else id(finding)

    for own in grouped((remedy(each), each) for each in findings(refuted)).values():
        own.sort(key=lambda each: each.traces[0].has_unusual_placement)  # the first one speaks for all
        objects = tuple(dict.fromkeys(name for each in own for name in each.objects))
        yield evolve(own[0], objects=objects, traces=tuple(trace for each in own for trace in each.traces))


def _of_flaw(finding: Finding, answers: Sequence[Answer], outcome: ReportData) -> Diagnostic:
    first = finding.traces[0]
    codes = dict.fromkeys(code for each in finding.traces for code in each.codes)
    code = next((each for each in first.codes if each != UNKNOWN_CAUSE and each in CODES), "")
    diffs: list[Diff] = []
    rows = [*_causes(finding, is_explained=bool(code)), *((GUESS, [each]) for each in _guesses(finding, outcome))]
    if outcome.since:
        earlier = (outcome.judgement.earlier.get(each.key) for each in answers)
        rows.append(("why now", [*dict.fromkeys(each.note for each in earlier if each and each.note)]))
        if all(each.counts_as is Reason.INCOMPLETE for each in answers):
            rows.append(("since", [f"The flaw may be old, because the check of {outcome.since} was stopped."]))
    if len(codes) > 1:
        rows.append(("codes", [", ".join(codes)]))  # --accept needs them all
    for heading, changes in finding.fixes():
        if heading != FIX:  # a diff without a heading would pass for a fix that works
            rows.append((heading, changes))
            continue
        shown = [with_diffs(each, outcome.subject.applied) for each in changes]
        diffs += (diff for _, own in shown for diff in own)
        is_placed = len(shown) == 1 and bool(diffs or any(each.place for each in answers))
        rows.append((FIX, [SuggestedChange.of(text).text if is_placed else str(text) for text, _ in shown]))
    return Diagnostic(
        level=Level.ERROR,
        code=code or first.property_name,
        title=_title(finding, answers, "" if first.property_name in outcome.subject.named else code),
        place=next((each.place for each in answers if each.place), ""),
        diffs=tuple(dict.fromkeys(diffs)),
        details=tuple(("" if number else label, line) for label, lines in rows for number, line in enumerate(lines)),
        listings=_steps(first, outcome.terminal, is_explained=bool(code)),
        keys=tuple(dict.fromkeys(FlawKey((code,), (each.about,)) for each in answers for code in each.codes)),
    )


def _title(finding: Finding, answers: Sequence[Answer], code: str) -> str:
    """The cause of a failure to recover, or else the properties. Then come the objects and the events."""
    columns = [*dict.fromkeys(each.after for each in answers if each.after)]
    events = ["combined events" if each == COMBINED else each for each in columns]
    objects = some_of(dict.fromkeys(each.about for each in answers) if events else finding.objects)
    if events and events != [UNDISTURBED]:
        objects += f", after {series(events, 'or')}" if finding.traces[0].events else ", even without an event"
    if events and all(_settings_of(each).get(AUTOSCALED) == "max" for each in finding.traces):
        objects += ", at the autoscaler's maximum"
    if code and events:
        return f"{CODES[code].summary}: {objects}."
    names = dict.fromkeys(each.property_name for each in finding.traces)
    refuted = f"{series(names)} {'is' if len(names) == 1 else 'are'} REFUTED"
    return f"{refuted} for {objects}." if objects else f"{refuted}."


def _settings_of(trace: Trace) -> Mapping[str, str]:
    settings: Mapping[str, str] = trace.run.get("request", {}).get("settings", {})
    return settings


def _causes(finding: Finding, *, is_explained: bool) -> Iterator[tuple[str, list[str]]]:
    first = finding.traces[0]
    if finding.outnumbered_pods:
        yield "too few", [f"{capitalized(finding.lack_of_pods)}."]
    if first.summary or not first.cells:  # otherwise the title has the event
        yield "events", [first.summary] if first.summary else limited(finding.event_lines(), MAX_REASONS, MORE_LINES)
    for heading, lines in reasons(first, brief=True, with_fixes=False):
        if heading != GUESS and (heading != "expected" or not is_explained):
            yield "because" if heading == "happened" else heading, limited(lines, MAX_REASONS, MORE_LINES)
    if first.shortage and first.shortage.like and not (first.why and first.why.trial):  # a trial finds the number
        yield "", [f"That takes at least {counted(first.shortage.at_least, 'more node')} like {first.shortage.like}."]


def _guesses(finding: Finding, outcome: ReportData) -> list[str]:
    """Those of all its traces, because the claims of each workload may need another option."""
    explained = [(each.object_name, each.why) for each in finding.traces if each.why]
    own = dict.fromkeys(guess for _, why in explained for guess in why.guesses)
    causes = dict.fromkeys(frozenset((name, *why.involved)) for name, why in explained)
    of_sources = dict.fromkeys(guess for each in causes for guess in guesses_about_sources(outcome.subject, each))
    return [line for each in (own, of_sources) for line in limited([*each], MAX_GUESSES, MORE_LINES)]


def _steps(trace: Trace, terminal: Terminal, *, is_explained: bool) -> tuple[tuple[str, tuple[str, ...]], ...]:
    """The steps of an outage, of a finding that no diagnosis explains, and of one with the user's own code."""
    width, lines = terminal.width - INDENT - 2, []
    if trace.outage:
        lines = dedent("\n".join(outage_lines(trace.outage, terminal.width, "", terminal.names))).splitlines()
    is_own = any(each.is_own for each in trace.steps) or (trace.why is not None and trace.why.is_own)
    if is_own or not (is_explained or trace.outage):
        lines = [part for line in step_lines(trace, width) for part in wrapped(line, width)]
    return (("steps", tuple(lines)),) if lines else ()
