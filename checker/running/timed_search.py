"""One random search and the trials of its fixes, which share one time limit."""

from __future__ import annotations

from collections.abc import Callable

from clusterproof.checker.explore.options import ExploreOptions
from clusterproof.checker.reports.conclusion.expected import ExpectedFindings
from clusterproof.checker.reports.terminal.progress import ProgressLine
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.results.result import CheckResult, has_interrupted_search
from clusterproof.checker.running.trials.fix_trials import AnyTrials, TryUpdate, with_trials
from clusterproof.data_classes import define


@define(eq=False)
class TimedSearch:
    """One random search of a subject, and the time that it has."""

    subject: Subject
    search: ExploreOptions
    expected: ExpectedFindings
    progress: ProgressLine
    end: float
    """The time limit, by `work_clock.now`."""
    update: TryUpdate | None
    """None if no fixes are tried."""

    def with_trials(self, result: CheckResult, kind: Callable[..., AnyTrials]) -> CheckResult:
        """The result with trials of its fixes."""
        if has_interrupted_search(result) or not (result.traces and self.update):
            return result
        trials = kind(
            first=result,
            subject=self.subject,
            search=self.search,
            progress=self.progress,
            update=self.update,
            until=self.end,
        )
        return with_trials(trials, self.expected)
