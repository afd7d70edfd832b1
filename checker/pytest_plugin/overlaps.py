"""Overlaps in pytest: an item for each Service, and for each workload that has none."""

from collections.abc import Callable, Iterator
from functools import cache
from pathlib import Path
from typing import Any

import pytest

from clusterproof.checker.k8s.overlaps.in_tests import report_for_tests
from clusterproof.checker.k8s.overlaps.report.answers import gaps_of
from clusterproof.checker.k8s.overlaps.report.screen import finding_lines
from clusterproof.checker.k8s.overlaps.run import planned_overlaps
from clusterproof.checker.pytest_plugin.items import FileItem, gap_items, mistake_items
from clusterproof.checker.render.escape import printable
from clusterproof.checker.render.short_names import FULL_NAMES
from clusterproof.checker.reports.conclusion.acceptance import OVERLAP
from clusterproof.checker.reports.conclusion.mistakes import judged_mistakes
from clusterproof.checker.reports.report_files import Report
from clusterproof.checker.reports.terminal.layout import Terminal
from clusterproof.checker.reports.words import from_here
from clusterproof.checker.request.request import Request


def overlap_items(parent: pytest.File, request: Request, directory: Path | None) -> Iterator[pytest.Item]:
    """The items, which share one search. directory: for traces and pictures. Raises UsageError and ManifestError."""
    plan = planned_overlaps(request)
    search = cache(lambda: report_for_tests(plan, lambda: directory))
    if request.drill is None and not request.properties:  # these have the same items
        yield from gap_items(parent, gaps_of(plan))
    if request.drill is None and not (request.properties or request.events):
        yield from mistake_items(parent, judged_mistakes(plan.mistakes, plan.facts.accepted), FULL_NAMES)
    for subject in plan.subjects:
        name = printable(f"{OVERLAP}[{subject}]")
        yield OverlapItem.from_parent(parent, name=name, subject=subject, search=search, directory=directory)


class OverlapItem(FileItem):
    """Fails for a finding that is not accepted, and for a pair of events that was not tried."""

    def __init__(self, *, subject: str, search: Callable[[], Report], directory: Path | None, **options: Any) -> None:
        super().__init__(**options)
        self.subject = subject
        self.search = search
        self.directory = directory
        self.stay_in(str(self.path))

    def runtest(self) -> None:
        """Pass or fail by the answers. What one event stops is skipped."""
        report = self.search()
        own = {each.state: each for each in report.answers if each.about == self.subject}
        if "finding" in own:
            pytest.fail("\n".join(self._lines(report)), pytrace=False)
        if "no answer" in own:
            if report.result.plan.facts.request.is_further_guess:
                pytest.skip(printable(own["no answer"].text))
            pytest.fail(printable(own["no answer"].text), pytrace=False)
        if "accepted" in own:
            pytest.xfail(printable(own["accepted"].note))
        if "holds" not in own:
            pytest.skip(printable(own["not checked"].text))

    def _lines(self, report: Report) -> Iterator[str]:
        for finding in report.result.findings:
            if self.subject in finding.subjects:
                yield from finding_lines(finding, report.result.plan, Terminal())
        if self.directory is not None and self.directory.is_dir():
            yield printable(f"  pictures  {from_here(self.directory)}")
