"""The news of `check --from`."""

from collections.abc import Iterator, Sequence

from attrs import evolve

from clusterproof.checker.reports.conclusion.report_data import ReportData
from clusterproof.checker.reports.diagnostics.diagnostic import Diagnostic, Level
from clusterproof.checker.reports.diagnostics.news import NO_ANSWER, News, NewsItem
from clusterproof.checker.reports.words import ADD_RECOVERY
from clusterproof.checker.request.omissions import needed_values
from clusterproof.groups import grouped
from clusterproof.wording import some_of


def check_news(outcome: ReportData, diagnostics: Sequence[Diagnostic]) -> News:
    """The new mistakes and refutations, and all that has no answer. The other warnings may be old."""
    new = [each for each in diagnostics if each.keys or each.level is Level.ERROR or each.code == NO_ANSWER]
    environments = (outcome.environment,) if outcome.other_environments and outcome.environment else ()
    items = []
    for first, *others in grouped((frozenset(e.keys) or e, e) for e in new if e.level is not Level.NOTE).values():
        more = (row for each in others for row in (("also", each.title), *each.details))  # one cause, but two fixes
        items.append(NewsItem(diagnostic=evolve(first, details=(*first.details, *more)), environments=environments))
    remarks = [*_remarks(outcome, "".join(environments))]
    unread = outcome.breakage.unread
    return News(items=items, unread=unread, remarks=remarks, checked=environments, unchecked=outcome.other_environments)


def _remarks(outcome: ReportData, environment: str) -> Iterator[str]:
    check = f"check of {environment}" if environment else "check"
    yield from needed_values(outcome.subject.request.rendered.values())
    if outcome.subject.omits_recovery:
        yield f"The {check} covers only {some_of(outcome.subject.named)}. {ADD_RECOVERY}"
    if outcome.simulated_count:
        yield f"In the {check}, {outcome.simulated_count}, which is no proof."
