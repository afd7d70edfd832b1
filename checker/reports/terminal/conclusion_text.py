"""The conclusion of a check in words. The screen and the page show these words, so they cannot disagree."""

from collections.abc import Iterable, Iterator, Sequence

from clusterproof.checker.render.html.document import Facts
from clusterproof.checker.render.short_names import ShortNames
from clusterproof.checker.reports.conclusion.headline import first_line, last_line, reason_words, tally
from clusterproof.checker.reports.conclusion.reason import Reason
from clusterproof.checker.reports.conclusion.report_data import ReportData
from clusterproof.checker.reports.conclusion.room_answer import room_answer
from clusterproof.checker.reports.conclusion.source_rows import SourceRow, skipped_rows, source_rows
from clusterproof.checker.reports.diagnostics.diagnostic import Diagnostic
from clusterproof.checker.reports.terminal.event_table import fits_a_screen, meaning
from clusterproof.checker.reports.terminal.first_screen import scope_rows, unbroken_properties
from clusterproof.checker.reports.terminal.invariants import invariants_line
from clusterproof.checker.reports.terminal.passages import passages
from clusterproof.checker.reports.terminal.property_answers import property_answers
from clusterproof.checker.request.omissions import skipped_sources
from clusterproof.checker.results.cell import LIMITED, NONE_FOUND
from clusterproof.checker.results.verdict import Verdict
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.wording import capitalized, counted, some_of

_PASSED = {Verdict.PROVED.value: "PROVED", LIMITED: "PROVED, but with caveats", NONE_FOUND: "No counterexample"}


@frozen(kw_only=True)
class ConclusionText:
    """The verdict, and what it rests on. Objects have their short names."""

    headline: str
    rows: tuple[SourceRow, ...]
    """One for each source, if there are several."""
    sentences: tuple[str, ...]
    """They complete the headline."""
    passages: Facts
    """The caveats, the assumptions, and what was not checked."""
    exit_line: str


def conclusion_text(outcome: ReportData, diagnostics: Sequence[Diagnostic]) -> ConclusionText:
    """The words for a cluster or a specification. The screen of a specification has no headline."""
    is_cluster, names = outcome.subject.is_cluster, outcome.terminal.names
    sentences = (
        answer_sentences(outcome, has_table=fits_a_screen(outcome)) if is_cluster else unbroken_properties(outcome)
    )
    rows, folders = source_rows(outcome, diagnostics), outcome.subject.inputs.folders if outcome.subject.inputs else ()
    return ConclusionText(
        rows=(*rows, *skipped_rows(skipped_sources(folders))) if rows[1:] else (),
        headline=first_line(outcome, diagnostics) if is_cluster else _headline(outcome),
        sentences=tuple(map(names.sentence, filter(None, sentences))),
        passages=as_passages(passages(outcome) if is_cluster else scope_rows(outcome), names),
        exit_line=last_line(outcome, diagnostics),
    )


def _headline(outcome: ReportData) -> str:
    """The reason of the last line, with the names of the properties if they are REFUTED."""
    words, refuted = reason_words(outcome), dict.fromkeys(one.name for one in outcome.judgement.unexpected)
    if outcome.conclusion.reason is Reason.REFUTED and refuted:
        words = f"{some_of(refuted)} {'is' if len(refuted) == 1 else 'are'} REFUTED"
    return f"{'Interrupted. ' * outcome.is_interrupted}{outcome.conclusion.word}: {words}."


def as_passages(rows: Iterable[tuple[str, Iterable[str]]], names: ShortNames) -> Facts:
    """Each heading once, with its sentences. A row without a heading continues the one before it."""
    lines, heading = [], ""
    for own, texts in rows:
        heading = capitalized(own) if own else heading
        lines += [(heading, names.sentence(text)) for text in texts if text]
    return tuple((heading, tuple(texts)) for heading, texts in grouped(lines).items())


def answer_sentences(outcome: ReportData, *, has_table: bool) -> Iterator[str]:
    """Whether a worker can be lost, and what has passed. has_table: whether the reader sees every verdict."""
    if answer := room_answer(outcome):
        yield answer.sentence
        if outcome.conclusion.passes and outcome.loses_no_worker:
            yield "Such a wait fails the run only with --strict."
    if not (has_table or outcome.has_table):
        yield from passed_properties(outcome)
    elif not has_table:
        yield tally(outcome)
    if outcome.conclusion.passes and outcome.result.cells and (line := invariants_line(outcome)):
        yield line
    if outcome.conclusion.passes and outcome.breakage.is_harmless:
        yield "In a simulation, applying the change causes no new outage."
    if outcome.subject.named and outcome.has_table:
        yield meaning(outcome)


def passed_properties(outcome: ReportData) -> Iterator[str]:
    """The properties that have passed. Those that no manifests can break are counted, unless the user names them."""
    from clusterproof.models.kubernetes.explain.limits import LAWS  # loads the model

    passed = ((_PASSED[each.word], each.name) for each in property_answers(outcome) if each.word in _PASSED)
    for words, names in grouped(passed).items():
        shown = [name for name in names if name not in LAWS or outcome.subject.named] or names
        laws = [f"and {counted(len(names) - len(shown), 'invariant')} of the model"] if shown != names else []
        yield f"{words}: {', '.join([*shown, *laws])}."
