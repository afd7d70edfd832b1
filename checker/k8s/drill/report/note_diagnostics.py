"""The diagnostics that are not about an outage: the notes of rules, missing objects, and missing preStop pauses."""

import re
from collections.abc import Iterator, Sequence

from clusterproof.checker.k8s.drill.model.proposals import MissingPause
from clusterproof.checker.k8s.drill.report.coverage import missing_part
from clusterproof.checker.k8s.drill.report.notes import fix, note_answer, says, with_namespaces
from clusterproof.checker.k8s.drill.report.words import workload_names
from clusterproof.checker.k8s.drill.result import DrillResult
from clusterproof.checker.k8s.mistakes.notes import Note, Severity
from clusterproof.checker.reports.diagnostics.diagnostic import Diagnostic, FlawKey, Impact, Level, OtherSubject
from clusterproof.checker.repository.fixes.diffs import diffs_of
from clusterproof.checker.request.omissions import sentence
from clusterproof.wording import duration

LEVELS = {
    Severity.ERROR: Level.WARNING,
    Severity.MISTAKE: Level.WARNING,
    Severity.WARNING: Level.WARNING,
    Severity.QUESTION: Level.QUESTION,
}
"""The level of a note that does not fail the run. Notes of other severities are about the drill, not the cluster."""


def note_diagnostic(notes: Sequence[Note], result: DrillResult) -> Diagnostic:
    """The diagnostic for one note, or for a group from `joined`."""
    first = notes[0]
    named = [*with_namespaces(notes, result.namesakes)]
    fails = any(each.is_failure and note_answer(each).key in result.failing for each in notes)
    level = Level.ERROR if fails else LEVELS.get(first.severity, Level.NOTE)
    advice = fix(*named)
    title = says(*named).strip()
    return Diagnostic(
        level=level,
        code=first.rule,
        title=title if re.search(r"[.?] ", title) else title.removesuffix("."),
        place=str(first.source or ""),
        details=(("to answer" if level is Level.QUESTION else "help", advice),) if advice else (),
        keys=tuple(map(_key, notes)),
    )


def _key(note: Note) -> FlawKey:
    """A note is about the same flaw as the finding that it fears."""
    return FlawKey((note.rule, note.feared) if note.feared else (note.rule,), tuple(map(str, note.objects)))


def omission_diagnostics(result: DrillResult) -> Iterator[Diagnostic]:
    """The parts of the input whose absence fails the run, and the refused objects."""
    coverage = result.coverage
    if missing := missing_part(coverage):
        yield Diagnostic(level=Level.ERROR, code="not-read", title=missing.removesuffix("."))
    said = [*coverage.refused, *(each for folder in coverage.folders for each in folder.missing)]
    for each in coverage.refused:
        level = Level.ERROR if each in result.new_refusals else Level.WARNING
        yield Diagnostic(level=level, code="refused", title=sentence(each))
    for each in coverage.omitted if result.is_strict else coverage.missing:
        if each not in said:
            yield Diagnostic(level=Level.ERROR, code="not-read", title=sentence(each))


def pause_diagnostic(pauses: Sequence[MissingPause], result: DrillResult) -> Diagnostic:
    """The diagnostic for some workloads whose pods stop while requests still come."""
    worst = pauses[0]
    first, *others = workload_names(each.workload for each in pauses).values()
    is_absent = all(each.failing_seconds == each.sender.delay for each in pauses)
    lack = "has no preStop pause" if is_absent else "has no preStop pause, or a short one"
    return Diagnostic(
        level=Level.NOTE,
        code="no-prestop",
        title=f"{first} {lack}",
        place=str(worst.source),
        diffs=diffs_of(worst, result.written, result.secret_values),
        effects=(Impact("pod stops", f"some errors for up to {duration(worst.failing_seconds)}"),),
        details=(("help", worst.what_to_do),),
        also=tuple(OtherSubject(name, f"{name} {lack}") for name in others),
    )
