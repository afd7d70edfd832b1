"""The news of `check --from`."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from clusterproof.checker.inputs.targets.omissions import needed_values
from clusterproof.checker.reports.conclusion.report_data import ReportData
from clusterproof.checker.reports.diagnostics.diagnostic import Diagnostic, Level
from clusterproof.checker.reports.diagnostics.news import NO_ANSWER, News, NewsItem
from clusterproof.checker.reports.words import ADD_RECOVERY
from clusterproof.wording import some_of


def check_news(outcome: ReportData, diagnostics: Sequence[Diagnostic]) -> News:
    """The new mistakes and refutations, and all that has no answer. The other warnings may be old."""
    new = [each for each in diagnostics if each.keys or each.level is Level.ERROR or each.code == NO_ANSWER]
    environments = (outcome.environment,) if outcome.has_other_environments and outcome.environment else ()
    items = [NewsItem(diagnostic=each, environments=environments) for each in new if each.level is not Level.NOTE]
    return News(items=items, remarks=[*_remarks(outcome, "".join(environments))])


def _remarks(outcome: ReportData, environment: str) -> Iterator[str]:
    yield from needed_values(outcome.subject.request.rendered.values())
    if outcome.subject.omits_recovery:
        yield f"The check covers only {some_of(outcome.subject.named)}. {ADD_RECOVERY}"
    if outcome.simulated_count:
        yield f"In the check, {outcome.simulated_count}, which is no proof."
    if environment:
        yield f"The check covers only the environment {environment}."
