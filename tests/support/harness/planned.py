"""Runs `explore` on a subject that a test has built itself."""

from clusterproof.checker.answering.exploring import explore
from clusterproof.checker.answering.job import Planned
from clusterproof.checker.explore.options import ExploreOptions
from clusterproof.checker.reports.conclusion.expected import ExpectedFindings
from clusterproof.checker.reports.terminal.progress import ProgressLine
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.results.result import CheckResult


def explore_subject(subject: Subject, options: ExploreOptions, progress: ProgressLine) -> CheckResult:
    """Return the result, without judging it."""

    class Job:
        def read(self):
            return subject.request

        def plan(self, _request):
            return Planned(subject=subject, expected=ExpectedFindings(earlier={}))

        def conclude(self, result, _planned):
            return result

    return explore(Job(), options, progress)
