"""The news of `check --from`."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import chain

from attrs import evolve

from clusterproof.checker.inputs.targets.omissions import needed_values
from clusterproof.checker.render.fixes import FIX, fix_rows
from clusterproof.checker.reports.conclusion.answers import Answer, is_expected
from clusterproof.checker.reports.conclusion.cell_answers import Answered
from clusterproof.checker.reports.conclusion.gaps import Gap
from clusterproof.checker.reports.conclusion.mistakes import JudgedMistake
from clusterproof.checker.reports.conclusion.report_data import ReportData
from clusterproof.checker.reports.diagnostics.change_diffs import with_diffs
from clusterproof.checker.reports.diagnostics.diagnostic import Diagnostic, FlawKey, Level
from clusterproof.checker.reports.diagnostics.news import NOT_READ, News, NewsItem, no_answer
from clusterproof.checker.reports.terminal.change_summary import chosen_environment, omitted_recovery
from clusterproof.checker.results.codes import CODES, UNKNOWN_CAUSE
from clusterproof.checker.results.diff import Diff
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.results.verdict import Verdict
from clusterproof.groups import grouped
from clusterproof.wording import listed, series

MAX_REASONS = 3


def check_news(outcome: ReportData, gaps: Sequence[Gap]) -> News:
    """The new mistakes and refutations, and all that has no answer."""
    judgement, environment = outcome.judgement, chosen_environment(outcome)
    refuted = (each for each in judgement.answered if each.answer.state == "finding")
    diagnostics = [
        *(_of_mistake(each) for each in judgement.mistakes if not is_expected(each.answer)),
        *(_of_refutations(each, outcome) for each in _by_cause(refuted)),
        *(_of_gap(each) for each in gaps if each.fails),
        *_undecided(judgement.answered),
    ]
    environments = (environment,) if environment else ()
    return News(
        items=[NewsItem(diagnostic=each, environments=environments) for each in diagnostics],
        remarks=[*_remarks(outcome, environment)],
    )


def _by_cause(refuted: Iterable[Answered]) -> list[list[Answered]]:
    """Group the refutations in one place that have the same codes, and then the groups that have the same fix."""

    def place(answer: Answer) -> tuple[str, int]:
        return answer.file or answer.about, answer.line

    def remedy(group: Sequence[Answered]) -> object:
        first = group[0].answer
        return place(first), tuple(dict(fix_rows(_traces(group))).get(FIX) or first.codes or [first.rule])

    alike = grouped(((place(e.answer), e.answer.codes or e.answer.rule), e) for e in refuted).values()
    return [[*chain.from_iterable(groups)] for groups in grouped((remedy(each), each) for each in alike).values()]


def _traces(refuted: Sequence[Answered]) -> list[Trace]:
    return [*{id(trace): trace for each in refuted for trace in each.result.traces}.values()]


def _of_mistake(judged: JudgedMistake) -> Diagnostic:
    mistake = judged.mistake
    return Diagnostic(
        level=Level.ERROR if judged.fails else Level.WARNING,
        code=mistake.code,
        title=mistake.text,
        place=mistake.place,
        details=(("fix", mistake.fix),) if mistake.fix else (),
        keys=(FlawKey((mistake.code,), mistake.objects),),
    )


def _of_refutations(found: Sequence[Answered], outcome: ReportData) -> Diagnostic:
    """One diagnostic for all cells and properties that fail for one cause."""
    answers = [each.answer for each in found]
    first = answers[0]
    workloads = [*dict.fromkeys(each.about for each in answers if each.about)]
    codes = dict.fromkeys(code for each in answers for code in each.codes)
    code = next((each for each in first.codes if each != UNKNOWN_CAUSE and each in CODES), "")
    what = CODES[code].summary if code else f"{first.name} is REFUTED"
    details = [("happens", first.text.removesuffix("."))]
    if events := [*dict.fromkeys(each.after for each in answers if each.after)]:
        details.append(("after", series(events, "or")))
    diffs: list[Diff] = []
    for heading, lines in fix_rows(_traces(found)):
        for line in lines:
            text, own = with_diffs(line, outcome.subject.applied)
            details.append((heading, str(text)))
            if heading == FIX:  # a diff without a heading would pass for a fix that works
                diffs += own
    return Diagnostic(
        level=Level.ERROR,
        code=code or first.name,
        title=f"{what}: {listed(workloads)}" if workloads else what,
        place=f"{first.file}:{first.line}" if first.file else "",
        diffs=tuple(dict.fromkeys(diffs)),
        details=tuple(dict.fromkeys(details)),
        keys=tuple(FlawKey((each,), (workload,)) for each in codes for workload in workloads),
    )


def _of_gap(gap: Gap) -> Diagnostic:
    if not gap.about:
        return no_answer(gap.text)
    code = "refused" if gap.kind == "refused" else NOT_READ
    return Diagnostic(level=Level.ERROR, code=code, title=gap.text, keys=(FlawKey((code,), (gap.about,)),))


def _undecided(answered: Sequence[Answered]) -> Iterator[Diagnostic]:
    """One diagnostic for all missing verdicts, also if the check file lets UNDETERMINED pass."""
    unknown = (answer for answer, one in answered if answer.state == "no answer" or one.verdict is Verdict.UNDETERMINED)
    if cells := grouped((each.about or each.name, each) for each in unknown):
        details = [(name, _why_undecided(own)) for name, own in cells.items()]
        yield evolve(no_answer(f"The check lacks verdicts for {listed(cells)}"), details=tuple(details[:MAX_REASONS]))


def _why_undecided(answers: Sequence[Answer]) -> str:
    events = listed(dict.fromkeys(each.after for each in answers))
    return f"after {events}: {answers[0].text}" if events else answers[0].text


def _remarks(outcome: ReportData, environment: str) -> Iterator[str]:
    yield from needed_values(outcome.subject.request.rendered.values())
    yield from omitted_recovery(outcome)
    if outcome.simulated_count:
        yield f"In the check, {outcome.simulated_count}, which is no proof."
    if environment:
        yield f"The check covers only the environment {environment}."
