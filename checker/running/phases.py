"""The phases of a random search, which share one time limit.

A cluster with independent groups takes four phases: walks of each group alone, the confirmation of their
counterexamples on the whole cluster, trials of the fixes, and walks of the whole cluster.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial

import attrs
from attrs import field

from clusterproof.checker import work_clock
from clusterproof.checker.explore import ScopeChoice
from clusterproof.checker.explore.focus import Focus
from clusterproof.checker.reports.conclusion.expected import ExpectedFindings
from clusterproof.checker.reports.terminal.progress import ProgressLine
from clusterproof.checker.request.request import Request
from clusterproof.checker.request.subject import Preparation, Subject
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.stop_reason import (
    FIRST_REFUTATION,
    INTERRUPTED,
    StoppedBy,
    StopReason,
    seconds_bound,
    stopped_by,
)
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.running.groups.confirming import with_confirmation
from clusterproof.checker.running.groups.joined_groups import in_requested_order
from clusterproof.checker.running.groups.joined_searches import is_late, joined_searches
from clusterproof.checker.running.joined_properties import joined
from clusterproof.checker.running.one_search import OneSearch
from clusterproof.checker.running.trials.fix_trials import AnyTrials, TryUpdate, with_trials
from clusterproof.checker.running.trials.random_trials import RandomTrials
from clusterproof.checker.running.unexplored import unexplored
from clusterproof.data_classes import define

GROUPS_END, CONFIRMATION_END, TRIALS_END = 0.65, 0.85, 0.95
"""The shares of the time after which the phases end. Most take far less, and leave the rest to the whole cluster."""

WHOLE_SHARE = 0.2
"""The largest share of the time for the whole cluster, unless it has questions that no group could answer."""

LAST_WALK_END = 1.1
"""The share of the time after which even the first walk of a search is abandoned."""

WHOLE_NOT_WALKED = "no time was left for runs of all workloads together"


def _in_one_placement(prepare: Callable[[Preparation], Subject], preparation: Preparation) -> Subject:
    """A placement of a large cluster takes as long as many walks."""
    return prepare(attrs.evolve(preparation, first_only=True))


@define(eq=False)
class Phases:
    """One random search of a subject, and the time that it has."""

    subject: Subject
    search: OneSearch
    expected: ExpectedFindings
    progress: ProgressLine
    started: float
    seconds: float
    update: TryUpdate | None
    """None if no fixes are tried."""
    _cut: StopReason | None = field(init=False, default=None)
    """Why no further walks may begin."""

    def undivided(self, scopes: Sequence[ScopeChoice]) -> CheckResult:
        """The result for a subject without groups."""
        search = self.search.until(self.at(1))
        if not self.subject.is_cluster:
            return joined(search.result(self.subject, None, scopes))
        result = joined(search.result(self.subject, Focus(until=self.at(LAST_WALK_END)), scopes))
        return result if scopes else self.with_trials(result, self.at(1))

    def by_groups(self) -> CheckResult:
        """The result for a subject with groups."""
        results = self._of_groups()
        is_covered = len(results) == len(self.subject.groups)
        if results:
            until = 0.0 if self._cut is INTERRUPTED else self.at(CONFIRMATION_END)
            confirmed = with_confirmation(joined_searches(results, self.search.show), self.subject, until)
            if self._cut is FIRST_REFUTATION and not confirmed.traces:
                self._cut = None
            results = [self.with_trials(confirmed, self.at(TRIALS_END))]
        whole = self._of_whole(results, is_covered=is_covered)
        return in_requested_order(joined_searches([*results, whole], self.search.show), self.subject)

    def at(self, share: float) -> float:
        """The moment at which a share of the time is over."""
        return self.started + share * self.seconds

    def _of_groups(self) -> list[CheckResult]:
        """The results of the groups that get their turn. Small ones come first, and leave time to the others."""
        groups = sorted(self.subject.groups, key=lambda group: group.size)
        results: list[CheckResult] = []
        for number, group in enumerate(groups):
            now = work_clock.now()
            share = group.size / sum(each.size for each in groups[number:])
            end = now + share * (self.at(GROUPS_END) - now)
            if result := self._searched(group.prepare, group.request, end, Focus(until=self.at(LAST_WALK_END))):
                results.append(result)
        return results

    def _of_whole(self, of_groups: Sequence[CheckResult], *, is_covered: bool) -> CheckResult:
        """The result of walks with all groups. Without a walk, it has the properties that no group has tested."""
        subject = self.subject
        assert subject.prepare_together is not None
        answers = {one.key: one.verdict for each in of_groups for one in each.properties}
        refuted = {key for key, verdict in answers.items() if verdict is Verdict.REFUTED}
        untested = {each.name for each in subject.request.own_properties} - {name for name, _ in answers}
        end = self.at(1)
        prepare = subject.prepare_together
        if not (subject.is_crowded or untested):
            prepare = partial(_in_one_placement, prepare)
            end = min(end, work_clock.now() + WHOLE_SHARE * self.seconds)
        focus = Focus(skipped=refuted, until=self.at(LAST_WALK_END))
        if result := self._searched(prepare, subject.request, end, focus):
            return result
        nothing = unexplored(attrs.evolve(subject, incomplete=self._cut or seconds_bound(self.seconds), named=()))
        is_enough = is_covered and not subject.is_crowded and self._cut is not INTERRUPTED
        left = tuple(one for one in nothing.properties if not (is_enough and one.key in answers))
        return attrs.evolve(nothing, properties=left, warnings=() if self._cut else (WHOLE_NOT_WALKED,))

    def _searched(
        self, prepare: Callable[[Preparation], Subject], request: Request, end: float, focus: Focus
    ) -> CheckResult | None:
        """The result of a group or of the whole cluster; None if its search ended before it could say anything."""
        if self._cut or work_clock.now() > self.at(1):
            return None
        try:
            result = self.search.until(end).result_of_part(prepare, request, focus)
        except KeyboardInterrupt:
            self._cut = INTERRUPTED
            return None
        stops = {stopped_by(each.cut) for each in result.explorations}
        if StoppedBy.USER in stops:
            self._cut = INTERRUPTED
        elif result.traces and self.search.stop_at_first and self.search.stops_after_finding:
            self._cut = FIRST_REFUTATION
        return None if is_late(result) and not result.traces else result

    def with_trials(
        self, result: CheckResult, until: float, kind: Callable[..., AnyTrials] = RandomTrials
    ) -> CheckResult:
        """The result with trials of its fixes."""
        is_interrupted = StoppedBy.USER in {stopped_by(each.cut) for each in result.explorations}
        if is_interrupted or not (result.traces and self.update):
            return result
        trials = kind(
            first=result,
            subject=self.subject,
            search=self.search,
            progress=self.progress,
            update=self.update,
            until=until,
        )
        return with_trials(trials, self.expected)
