"""The complete report of overlaps, with its exit code."""

from collections.abc import Iterator, Sequence

import attrs

from clusterproof.checker.k8s.overlaps.report.answers import answers_of, finding_answers, gaps_of
from clusterproof.checker.k8s.overlaps.report.files import overlaps_json
from clusterproof.checker.k8s.overlaps.report.page import overlaps_document, with_properties
from clusterproof.checker.k8s.overlaps.report.screen import screen
from clusterproof.checker.k8s.overlaps.report.words import Row
from clusterproof.checker.k8s.overlaps.run import OverlapResult
from clusterproof.checker.reports.conclusion.acceptance import accepted_lines
from clusterproof.checker.reports.conclusion.answers import Answer, findings
from clusterproof.checker.reports.conclusion.deciding import Order, conclude
from clusterproof.checker.reports.conclusion.expected import ExpectedFindings
from clusterproof.checker.reports.conclusion.gaps import Gap
from clusterproof.checker.reports.conclusion.mistakes import judged_mistakes
from clusterproof.checker.reports.conclusion.reason import Reason
from clusterproof.checker.reports.diagnostics.diagnostic import check_block
from clusterproof.checker.reports.diagnostics.of_checks import of_mistake
from clusterproof.checker.reports.files.destinations import inputs_of
from clusterproof.checker.reports.files.evidence_files import EvidenceFiles
from clusterproof.checker.reports.report_files import Report
from clusterproof.checker.reports.terminal.layout import Terminal, joined_sections
from clusterproof.data_classes import frozen
from clusterproof.wording import counted, limited

MAX_GAPS = 3


@frozen(kw_only=True)
class Presentation:
    """What the user has asked for besides the search."""

    expected: ExpectedFindings
    evidence: EvidenceFiles = EvidenceFiles()
    terminal: Terminal = Terminal()
    command: str = ""
    verbose: bool = False
    has_page: bool = False
    """Whether the run writes an HTML page."""
    is_strict: bool = False
    has_mistakes: bool = True
    """False if the search for named properties reports the mistakes in the manifests."""


def overlaps_report(result: OverlapResult, how: Presentation) -> Report:
    """The report. Its text lacks the line with the exit code, because a search for properties may follow."""
    plan = result.plan
    mistakes = judged_mistakes(plan.mistakes if how.has_mistakes else (), how.expected.accepted, how.expected.mistakes)
    answers = [*(each.counted for each in mistakes), *how.expected.marked(answers_of(result))]
    gaps = gaps_of(plan, is_strict=how.is_strict)
    if result.effort.runner.interrupted:
        gaps.insert(0, Gap(kind="interrupted", text="The search was interrupted."))
    shown = [each for each in result.findings if findings(how.expected.marked(finding_answers(each, plan)))]
    text = screen(result, shown, _last_rows(answers, gaps, how), how.terminal, verbose=how.verbose)
    if errors := [check_block(of_mistake(each), how.terminal) for each in mistakes if each.fails]:
        text = f"{joined_sections(errors)}\n{text}"
    if changes := how.expected.changes(answers, complete=False):
        text = f"{changes.text(how.terminal, is_whole=True)}\n{text}"
    # What one event alone stops is a finding of the drill, so a search with only such answers passes.
    conclusion = conclude(
        answers, gaps, Order.DRILL, [Reason.NOT_WRITTEN if how.evidence.has_failed else Reason.NONE_FOUND]
    )
    listed = {"mistakes": [each.to_json() for each in mistakes]} if mistakes else {}
    return Report(
        command="explore",
        result=result,
        answers=answers,
        conclusion=conclusion,
        text=text,
        data=lambda: {"overlaps": overlaps_json(result)} | listed,
        gaps=gaps,
        inputs=inputs_of(plan.facts.request),
        document=lambda: overlaps_document(result, answers, how.command, conclusion.grade),
    )


def _last_rows(answers: Sequence[Answer], gaps: Sequence[Gap], how: Presentation) -> Iterator[Row]:
    texts = [gap.text for gap in sorted(gaps, key=lambda gap: not gap.fails)]
    yield "left out", texts if how.verbose else limited(texts, MAX_GAPS, "more, shown with -v")
    yield "accepted", [*accepted_lines(answers)]
    files = how.evidence.files
    if files:
        yield "wrote", [f"{counted(len(files), 'file')} to {files[0].parent}"]
    elif how.command and any(each.event for each in findings(answers)):
        offer = "add --out DIR for the traces" if how.has_page else "add --out DIR or --html FILE for a picture"
        yield "next", [offer if how.verbose else f"{offer}, or -v for every step"]
    yield "", [how.evidence.message]


def joined_reports(own: Report, other: Report) -> Report:
    """One report for the overlaps, and for the random search of the properties that the user has named."""
    document, other_document = own.document, other.document
    assert document is not None
    assert other_document is not None
    conclusion = own.conclusion.with_reason(other.conclusion.reason)
    first, *inner = other.body.splitlines()  # the first line concludes only a half of the run
    is_decisive = not conclusion.passes and conclusion.reason is other.conclusion.reason
    lines = [first, *inner, "", own.text] if is_decisive else [own.text, *inner]
    failure = other.headline if is_decisive else ""
    return attrs.evolve(
        own,
        answers=[*own.answers, *other.answers],
        conclusion=conclusion,
        text="\n".join(lines).rstrip() + "\n",
        data=lambda: {**other.data(), **own.data()},
        gaps=[*dict.fromkeys((*own.gaps, *other.gaps))],
        document=lambda: with_properties(document(), other_document(), conclusion.grade, failure),
    )
