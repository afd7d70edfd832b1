"""Answers a request about recovery from events."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from clusterproof.checker.k8s.recovery.account.closing import with_closed_account
from clusterproof.checker.k8s.recovery.impossible import with_limits_of_plan, with_what_runs_missed
from clusterproof.checker.k8s.recovery.mistakes import with_mistakes
from clusterproof.checker.k8s.recovery.plan import EventPlan
from clusterproof.checker.k8s.recovery.planning import events_subject
from clusterproof.checker.k8s.recovery.selection import with_only_part
from clusterproof.checker.reports.terminal.progress import ProgressLine
from clusterproof.checker.request.request import Request
from clusterproof.checker.request.subject import Part, Preparation, Subject
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.running.procedure import Procedure
from clusterproof.checker.search.shared.machines import Machines
from clusterproof.checker.search.shared.options import Options

if TYPE_CHECKING:  # Hypothesis is slow to load
    from clusterproof.checker.explore import ScopeChoice
    from clusterproof.checker.running.timed_search import TimedSearch


class EventProcedure(Procedure):
    """The procedure for a cluster."""

    def prepared(self, request: Request, preparation: Preparation, title: str) -> Subject:
        """Plan the searches, and find the mistakes. Half a plan gives no report, so Ctrl-C is not deferred."""
        return with_mistakes(events_subject(title, request, preparation))

    def with_only_part(self, subject: Subject, part: Part) -> Subject:
        """Divide the searches by group and event."""
        return with_only_part(subject, part)

    def checked(
        self, subject: Subject, check: Options, progress: ProgressLine, machines: Machines | None
    ) -> CheckResult:
        """Simulate each event, and then search every order."""
        from clusterproof.checker.k8s.recovery.proving import check_events  # a random search does not need the engines

        return _closed(subject, check_events(subject, check, progress, machines))

    def scopes(self, request: Request) -> list[Request]:
        """A plan has one scope."""
        return [request]

    def explored(self, timed: TimedSearch, scopes: Sequence[ScopeChoice]) -> CheckResult:
        """Play each event alone, and then scenarios of several."""
        from clusterproof.checker.k8s.recovery.drawing import (  # Hypothesis is slow to load
            ScenarioTrials,
            explore_events,
        )

        assert not scopes
        result = explore_events(timed.subject, timed.search.until(timed.end), timed.progress)
        result = with_what_runs_missed(timed.subject, result) if result.coverage else result
        return timed.with_trials(_closed(timed.subject, result), ScenarioTrials)


def _closed(subject: Subject, result: CheckResult) -> CheckResult:
    """The result with a verdict on all that was asked, and that no search has answered."""
    return with_limits_of_plan(subject, with_closed_account(EventPlan.of(subject), result))
